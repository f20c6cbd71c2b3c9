"""Run a site: its server, the supervisor of `assize start`, backups and the doctor's checks."""
