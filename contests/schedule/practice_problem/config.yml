# The problem of every practice contest: print the sum of two whole numbers.
type: standard-io@1
limits:
  timeMs: 2000
  memoryBytes: 268435456
groups:
  - group: 1
    points: 0
    examples: true
  - group: 2
    points: 1
