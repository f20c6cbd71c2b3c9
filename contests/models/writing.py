"""Problems that are being written on the site."""
