"""Each page of the operators' site links to the section of the manual that explains it."""

from fnmatch import fnmatchcase
from pathlib import PurePosixPath

import pytest

from config.manual import sources, topics
from tests.factories import UserFactory
from tests.support.pages.reading import attributes
from tests.support.pages.routes import all_routes

pytestmark = pytest.mark.quick

MANUAL_LINKS = 'a[href^="/manual/"]'
ALERT_LINKS = f".az-alarms {MANUAL_LINKS}"


def operators_views():
    routes = (route for route in all_routes() if route.pattern.startswith("admin/"))
    return {route.namespace + route.entry.name for route in routes if route.entry.name}


def test_every_view_of_the_operators_site_has_a_topic():
    views = operators_views()

    assert "admin:runners_runner_changelist" in views
    unexplained = sorted(name for name in views if topics.topic_of(name) is None)
    assert unexplained == [], "Name them in a comment <!-- explains: … --> below a heading of the manual"


def test_every_pattern_is_declared_once_and_fits_a_view():
    patterns = [pattern for pattern, _ in topics.declared(sources.read())]
    views = operators_views()

    assert [pattern for pattern in patterns if patterns.count(pattern) > 1] == []
    assert [pattern for pattern in patterns if not any(fnmatchcase(view, pattern) for view in views)] == []


def test_a_comment_belongs_to_the_heading_above_it_and_an_example_to_none():
    page = b"""# Pools
<!-- explains: pool_* -->

## Raise nginx's limits

<!-- explains: one
     two -->

```
## Example
<!-- explains: three -->
```
"""

    assert topics.declared({PurePosixPath("docs/operate/pools.md"): page}) == [
        ("pool_*", "operate/pools.html"),
        ("one", "operate/pools.html#raise-nginxs-limits"),
        ("two", "operate/pools.html#raise-nginxs-limits"),
    ]


def test_the_longest_pattern_decides():
    assert topics.topic_of("admin:runners_runner_change") == "operate/runners.html"
    assert topics.topic_of("admin:runners_runner_retag") == "operate/pools.html#retag-a-runner"


@pytest.mark.gate
@pytest.mark.parametrize(
    ("address", "topic"),
    [
        ("/admin/runners/pool/", "operate/pools.html"),
        ("/admin/reaper/", "operate/reaper.html"),
        ("/admin/health/", "operate/alerts.html"),
    ],
)
def test_a_page_links_to_its_topic(client, db, address, topic):
    client.force_login(UserFactory(superuser=True))

    page = client.get(address)

    of_alerts = attributes(page, ALERT_LINKS, "href")
    assert attributes(page, MANUAL_LINKS, "href") == [f"/manual/{topic}", *of_alerts]


def test_an_alert_links_to_its_trouble(client, db):
    client.force_login(UserFactory(superuser=True))

    links = attributes(client.get("/admin/health/"), ALERT_LINKS, "href")

    assert links == ["/manual/operate/troubles.html#the-reaper-has-stopped"]


def test_the_login_links_to_its_topic(client, db):
    assert attributes(client.get("/admin/login/"), MANUAL_LINKS, "href") == ["/manual/operate/operators.html"]
