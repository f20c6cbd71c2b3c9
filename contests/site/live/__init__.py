"""The content of an open page's stream. contests/serving/page_streams.py sends it, and contests/static/site/live.js shows it.

A stream follows a state, not a log of events: its first message has the whole state, and later ones only what differs. So a page
that has lost its stream needs nothing but a new one. The state holds only what the reader's page would show.

Start with `watch.py`, which polls for one contest, and `page.py`, which makes one page's state.
"""
