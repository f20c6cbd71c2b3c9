# The cheap part of `bash .ci/run static`, before each commit. Run that once, for its .venv, and then `pre-commit install`.
# The hooks use the programs in .venv, so that their versions are pinned in one place.
default_install_hook_types: [pre-commit, commit-msg]
default_stages: [pre-commit]

repos:
  - repo: local
    hooks:
      - id: ruff-check
        name: ruff check
        language: system
        entry: .venv/bin/ruff check --force-exclude
        types: [python]
      - id: ruff-format
        name: ruff format
        language: system
        entry: .venv/bin/ruff format --force-exclude
        types: [python]
      - id: format
        name: format templates, CSS and JavaScript
        language: system
        entry: bash .ci/format
        types_or: [html, css, javascript]
        pass_filenames: false
      - id: commit-message
        name: a subject of at most 72 characters, and a body
        language: pygrep
        entry: '\A(fixup! |squash! |Merge |.{1,72}\n\n+[^#\s])'
        args: [--multiline, --negate]
        stages: [commit-msg]
