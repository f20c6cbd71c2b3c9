"""Judge `image@1` with Podman."""
