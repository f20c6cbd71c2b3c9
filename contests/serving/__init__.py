"""What contests add to the server's event loop: the streams of open pages, and pages that readers share."""
