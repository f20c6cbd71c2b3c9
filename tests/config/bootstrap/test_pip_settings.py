"""uv takes packages from where the user's pip would, or is not used."""

import pytest

from config.launcher import pip_settings

pytestmark = pytest.mark.quick


def test_variables_override_the_section_of_install_and_that_the_global_one():
    listing = r"""
:env:.cert='/env.pem'
:env:.index-url=''
download.no-index='true'
global.cert='/global.pem'
global.index-url='https://global.example'
install.cert='/install.pem'
install.index-url='https://install.example/?a=b'
"""

    settings = pip_settings.read(listing)

    assert settings == {"cert": "/env.pem", "index-url": "https://install.example/?a=b"}


@pytest.mark.parametrize("name", ["no-index", "proxy", "client-cert", "constraint", "of-a-later-pip"])
def test_a_setting_that_uv_would_bypass_is_named(name):
    settings = {name: "1", "timeout": "5", "index-url": "https://own.example"}

    assert pip_settings.only_for_pip(settings) == [name]


def test_uv_gets_the_sources_of_pip_and_no_others(monkeypatch):
    monkeypatch.setenv("UV_DEFAULT_INDEX", "https://other.example")
    settings = {
        "index-url": "https://own.example",
        "extra-index-url": "\nhttps://a.example\nhttps://b.example",
        "find-links": "/one /two",
        "cert": "/our files/authority.pem",
    }

    environment = pip_settings.uv_environment(settings)

    assert "UV_DEFAULT_INDEX" not in environment
    assert environment["UV_INDEX_URL"] == "https://own.example"
    assert environment["UV_EXTRA_INDEX_URL"] == "https://a.example https://b.example"
    assert environment["UV_FIND_LINKS"] == "/one,/two"
    assert environment["SSL_CERT_FILE"] == "/our files/authority.pem"
