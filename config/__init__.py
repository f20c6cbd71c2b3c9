"""The site's settings, server and command line."""

from config import earlier_names

# Here, because Django imports this package before it loads the database engine.
earlier_names.keep_importable()
