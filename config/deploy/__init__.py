"""The files of an installation. See docs/operate/install.md."""
