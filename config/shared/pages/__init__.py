"""What holds for every page: caching, refusals, and the status of a POST.

- The HTTP status of a POST that changed nothing: `not_done.py`. A view with a form returns a
  `FormResponse`, and a button without a form calls `complain`.
"""
