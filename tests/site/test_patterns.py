"""A pattern gives what its template would."""

from django.utils.safestring import SafeString

from contests.site import patterns


def test_values_stay_text_and_a_templates_own_braces_stay(monkeypatch):
    monkeypatch.setattr(patterns, "render_to_string", lambda _, values: f"{{set}} {values['name']} {values['mark']} {'none' in values}")

    html = patterns.filled("of this test", None, {"name": "{mark} <b>", "mark": SafeString("<hr>"), "none": 0})

    assert html == "{set} {mark} &lt;b&gt; <hr> False"
