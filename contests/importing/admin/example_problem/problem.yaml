problem_format_version: 2025-09
name: Ferry
uuid: 5b0e7c52-3f0d-4a39-9a55-6c1f0f3a8e41
limits:
  time_limit: 1  # seconds for one test
  memory: 256  # MiB
