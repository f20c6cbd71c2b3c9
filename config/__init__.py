"""The project around the three apps.

- Settings: `settings.py`, `settings_parts/`, `features.py` and `urls.py`.
- Code that the apps share: `shared/`, `admin_site/`, `manual/`, and the static files and templates.
- Running a site: `launcher/` starts every command, and `operations/` serves, supervises, backs up
  and examines a site. Users' own files name `asgi.py`, `wsgi.py`, `gunicorn.py`, `deploy/`,
  `db_backend/` and `dev_postgres/`, so those stand here.
"""
