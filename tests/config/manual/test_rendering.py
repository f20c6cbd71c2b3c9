"""What the generator makes of a small manual."""

from bs4 import BeautifulSoup

from config.manual import render

PAGES = {
    "docs/README.md": "# Manual\n\n## Start\n\n[Guide](../GUIDE.md#look-its-here), [gone](gone.md), [lost](../GUIDE.md#lost)\n",
    "GUIDE.md": "# Guide\n\n## Look, it's here\n\n[Index](docs/README.md), [file](deploy/site.conf), [none](deploy/no.conf), `[a](b)`\n",
    "deploy/site.conf": "listen 80;\n",
}


def test_links_into_the_repository_work_and_each_broken_one_is_named(tmp_path):
    for name, text in PAGES.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)

    warnings = render.render(tmp_path / "html", project=tmp_path).splitlines()

    assert len(warnings) == 3, warnings
    for broken in ("gone", "lost", "no.conf"):
        assert any(broken in warning for warning in warnings), warnings
    folder = tmp_path / "html" / "repository"
    guide = BeautifulSoup((folder / "GUIDE.html").read_text(), "html.parser").article
    assert guide.find("a", string="Index")["href"] == "../index.html"
    assert (folder / guide.find("a", string="file")["href"]).read_text() == "listen 80;\n"
    assert guide.code.get_text() == "[a](b)"
