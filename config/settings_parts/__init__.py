"""The longer parts of `config/settings.py`: `.env`, mail and logins, logging, production."""
