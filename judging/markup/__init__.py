"""The queue's values as HTML, for pages and template tags.

It is apart from `judging.admin`, because Unfold loads every template tag while that package is still being imported.
"""
