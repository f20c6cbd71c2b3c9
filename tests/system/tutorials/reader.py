"""A reader who follows a tutorial to the letter, with a browser and a terminal.

A tutorial's steps are its bold labels, its code blocks with a language, and its pictures. A test must take all of them, in
the order of the text. So neither the text nor the pages can change without the test noticing.
"""

import re
from collections import deque

from config.launcher.launch import PROJECT
from tests.system.tutorials.screenshots import save_picture

PATIENCE_MS = 90_000
STEP = re.compile(
    r"^```(?P<language>\w*)\n(?P<code>.*?)^```$"
    r"|\*\*(?P<label>[^*]+)\*\*"
    r"|!\[[^]]*\]\(\.\./pictures/(?P<picture>[\w-]+)\.png\)",
    re.DOTALL | re.MULTILINE,
)


def steps_of(text):
    """Yield the kind and the content of each step. A code block without a language only shows something."""
    for found in STEP.finditer(text):
        if found["label"]:
            yield "label", " ".join(found["label"].split())
        elif found["picture"]:
            yield "picture", found["picture"]
        elif found["language"]:
            yield found["language"], found["code"]


class Reader:
    def __init__(self, tutorial, *, pictures):
        self._steps = deque(steps_of((PROJECT / "docs/tutorials" / tutorial).read_text()))
        self._pictures = pictures

    def code(self, language):
        """Return the next step, which must be a code block in this language."""
        kind, content = self._steps.popleft()
        assert kind == language, f"The tutorial's next step is {kind}: {content}"
        return content

    def label(self, label):
        """Return the label, which must be the next step."""
        assert self._steps.popleft() == ("label", label)
        return label

    def press(self, place, label, *, of=None):
        """Press the button or link with this label, and return its page. In a list, `of` names the row, as a screen reader would."""
        words = f"{self.label(label)} {of}" if of else self.label(label)
        # An icon's name can stand before the label, and a count after it.
        name = re.compile(rf"^([a-z_]+ )?{re.escape(words)}( \d.*)?$")
        control = place.get_by_role("button", name=name).or_(place.get_by_role("link", name=name)).first
        control.wait_for()
        # A button does nothing before the page's scripts have seen it. No person is that fast.
        control.page.wait_for_load_state()
        has_touch_screen = control.page.evaluate("navigator.maxTouchPoints > 0")
        if has_touch_screen:
            control.tap()
        else:
            control.click()
        return control.page

    def open_dialog(self, place, label, *, of=None):
        """Press a button, and return the dialog that it opens."""
        page = self.press(place, label, of=of)
        dialog = page.get_by_role("dialog")
        dialog.get_by_role("heading", level=1).wait_for()
        return dialog

    def download(self, page, label, folder):
        """Press a link, save its file in the folder under the name that the site gives it, and return the path."""
        with page.expect_download() as download:
            self.press(page, label)
        path = folder / download.value.suggested_filename
        download.value.save_as(path)
        return path

    def field(self, place, label, *, exact=False):
        return place.get_by_label(self.label(label), exact=exact)

    def picture(self, name, *parts):
        """Take the picture that the tutorial shows here, of the area that these elements cover."""
        assert self._steps.popleft() == ("picture", name)
        save_picture(self._pictures / f"{name}.png", *parts)

    @property
    def steps_left(self):
        return list(self._steps)
