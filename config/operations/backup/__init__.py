"""Back up an installation into one ZIP file, and restore it."""
