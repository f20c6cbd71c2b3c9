"""Stored content, kept once per SHA-256 however many rows refer to it.

- Whether this server has the site's file storage: `why_away` in `presence.py`. When a runner
  claims a job, the server uses the last result of this function instead of checking the storage
  again.
"""

from judging.files.blobs import blob_name, open_file, readable_by
from judging.files.garbage import collect_unattached, remove_unattached
from judging.files.multipart import Form, SentFile, form_of
from judging.files.uploads import Draft, clean_name, storage_trouble, store
