"""Write a problem on the site, or edit one. The package is the only thing stored: the form is read from it and written to it.

`content` describes what the form holds. `opening` and `tests_reader` read it from a package, `package_writer` and `tests_writer` write
it back, and `saving` makes the version. Until then `drafts` keeps the form, with the files of `uploads`. `preview` shows its text.
"""
