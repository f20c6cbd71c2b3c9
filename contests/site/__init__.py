"""The public and the teams' site: pages that the server renders, of which a stream of events keeps parts fresh.

Every page is whole without JavaScript. What a page may show is decided by `contests.visibility.access` alone.
"""
