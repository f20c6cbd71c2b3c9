"""Judge `image@1` with Podman.

- A judge image: start in `kind.py`. The runner sends the container's output to the server, where
  an adapter turns it into a verdict.
"""
