"""Import dropped files in the background: `receiving` stores one, `running` works it off, and `states` has a director's decisions.

- A drop, which is an upload of problems: start in `receiving.py`. A background task finds the
  problems in the upload, and converts each of them in a process with resource limits. An importer
  returns a `Problem`, which `formats/writer.py` writes as an ICPC package. Settings that the ICPC
  format cannot express go into `assize.yaml`.
"""
