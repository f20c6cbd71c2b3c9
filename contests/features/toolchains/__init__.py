"""The site's toolchains: compilers that the server builds once, and that every runner fetches.

`managing.py` adds and deletes them, and `building.py` makes their archives. The runner's half is `runners/agent/toolchains/`.
"""
