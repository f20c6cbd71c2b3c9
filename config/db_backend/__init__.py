"""Django's PostgreSQL engine, where no call waits for its database without limit."""
