"""Sphinx's settings for the manual."""

from pathlib import Path

project = "Assize"
extensions = ["myst_parser"]

# The pages are written for a code host too, so links name headings as it does.
myst_heading_anchors = 4
highlight_language = "none"
# Examples leave parts out with "…", which no lexer accepts. They are then shown without colours.
suppress_warnings = ["misc.highlighting_failure"]
# It would turn the two hyphens of an option into a dash.
smartquotes = False

# This theme uses the reader's own fonts, and loads nothing from elsewhere.
html_theme = "furo"
html_title = "Assize manual"
html_static_path = [str(Path(__file__).with_name("manual.css"))]
html_css_files = ["manual.css"]
html_favicon = "icon.svg"
html_copy_source = False
html_show_copyright = False
html_use_index = False
