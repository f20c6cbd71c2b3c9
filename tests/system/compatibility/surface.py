"""List what a checkout offers to programs. At a release, run this file in its folder to write `released.txt`.

Each line names a thing and, after a tab, its members: methods, flags, fields or arguments.
"""

import argparse
import contextlib
import dataclasses
import importlib
import inspect
import os
import pkgutil
import re
import sys
from pathlib import Path
from unittest import mock

import django
from django.conf import settings
from django.core import management
from django.test import Client

STORED = Path(__file__).with_name("released.txt")
OURS = ("config", "contests", "judging", "queue_contract", "runners")
API_PREFIXES = ("api/", "v0/", "v2/", "runner/", "metrics")
JUDGE = "runners.judge"
"""The manual describes every attribute of this module's classes."""


def stored():
    lines = (line.partition("\t") for line in STORED.read_text().splitlines())
    return {name: set(members.split()) for name, _, members in lines}


def stored_imports():
    return [name.removeprefix("import ") for name in stored() if name.startswith("import ")]


def sources(pattern):
    return sorted(path for folder in OURS for path in Path(folder).rglob(pattern))


def module_of(path):
    return ".".join(path.with_suffix("").parts).removesuffix(".__init__")


def routes():
    # As a program, this file finds the project only after its start.
    from tests.support.pages.routes import all_routes, filled

    for route in all_routes():
        path = filled(route.pattern, {}, otherwise="*")
        if path.startswith(API_PREFIXES):
            yield f"route /{path}", set(getattr(route.entry.callback, "actions", ())) - {"head"}


def api_fields():
    document = Client().get("/api/v1/schema/", headers={"Accept": "application/json"}).json()
    for path, methods in document["paths"].items():
        for method, operation in methods.items():
            answers = [answer for status, answer in operation["responses"].items() if status.startswith("2")]
            query = [each for each in operation.get("parameters", []) if each.get("in") in {"query", "header"}]
            as_object = {
                "properties": {each["name"]: each["schema"] for each in query},
                "required": [each["name"] for each in query if each.get("required")],
            }
            name = f"{method.upper()} {re.sub('{[^}]*}', '*', path)}"
            yield f"request {name}", set(_fields([as_object, operation.get("requestBody")], document))
            yield f"response {name}", set(_fields(answers, document))


def _fields(node, document, path=""):
    """Yield each member as `outer.inner` and `outer.inner:type`, and a required one also as `outer.inner!`."""
    for key, value in node.items() if isinstance(node, dict) else enumerate(node) if isinstance(node, list) else ():
        if key == "properties":
            for name, inner in value.items():
                member = f"{path}.{name}".removeprefix(".")
                yield member
                if name in node.get("required", ()):
                    yield f"{member}!"
                yield from _fields(inner, document, member)
        elif key == "type" and path:
            yield f"{path}:{value}"
        elif key == "$ref":
            yield from _fields(document["components"]["schemas"][value.split("/")[-1]], document, path)
        else:
            yield from _fields(value, document, path)


def commands():
    everywhere = next(_flags("", management.BaseCommand().create_parser("", "")))[1]
    for name, app in management.get_commands().items():
        if app.split(".")[0] in OURS:
            for command, flags in _flags(f"manage.py {name}", management.load_command_class(app, name).create_parser("", name)):
                yield command, flags - everywhere
    for path in sources("__main__.py"):
        name = module_of(path).removesuffix(".__main__")
        yield from _flags(f"python -m {name}", _parser_of("runners.agent.cli" if name == "runners.agent" else module_of(path)))


def _parser_of(module):
    """Run a program until it parses its arguments. One that does not use argparse has no flags."""
    main = getattr(importlib.import_module(module), "main", None)
    if main is None or "argparse" not in main.__globals__:
        return argparse.ArgumentParser()
    with mock.patch.object(argparse.ArgumentParser, "parse_args", autospec=True, side_effect=SystemExit) as parse:
        with contextlib.suppress(SystemExit):
            main(*[[] for _ in inspect.signature(main).parameters])
        return parse.call_args.args[0]


def _flags(name, parser):
    flags = set(parser._option_string_actions) - {"-h", "--help"}
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for word, inner in action.choices.items():
                yield from _flags(f"{name} {word}", inner)
        else:
            flags |= {f"{''.join(action.option_strings[-1:])}={choice}" for choice in action.choices or ()}
    yield f"command {name}", flags


def variables():
    for path in [Path("manage.py"), *sources("*.py")]:
        for name in re.findall(r'"((?:ASSIZE|DATABASE)_[A-Z0-9_]*[A-Z0-9])"', path.read_text()):
            yield f"variable {name}", set()
    # A feature can have limits of its own.
    of_features = [importlib.import_module(module_of(path)) for path in sorted(Path("contests").glob("features/*/limits.py"))]
    all_limits = [settings.LIMITS, *(module.LIMITS for module in of_features if hasattr(module, "LIMITS"))]
    for field in (field for limits in all_limits for field in dataclasses.fields(limits)):
        yield f"variable ASSIZE_{field.name.upper()}{'' if isinstance(field.default, int) else '_SECONDS'}", set()


def public_modules():
    table = Path("docs/reference/python.md").read_text().partition("## Find a module")[2]
    rows = "\n".join(line for line in table.partition("##")[0].splitlines() if line.startswith("|"))
    return set(re.findall(rf"`((?:{'|'.join(OURS)})\.[\w.]+)`", rows))


def public_names():
    """Return the modules of the manual's table, and as `module:name` what its examples take from them."""
    modules = public_modules()
    pages = [Path("README.md"), *Path("docs").rglob("*.md")]
    examples = [code for page in pages for code in re.findall(r"```python\n(.*?)```", page.read_text(), re.DOTALL)]
    code = "\n".join(examples)
    names = set(modules)
    for module, imported in re.findall(r"^\s*from ([\w.]+) import ([\w, ]+)", code, re.MULTILINE):
        for name in imported.strip().split(", "):
            if f"{module}.{name}" in modules:
                used = re.findall(rf"(?<![\w./]){name}\.(\w+)\(", code)
                names.update(f"{module}.{name}:{member}" for member in used)
            elif module in modules:
                names.add(f"{module}:{name}")
    return sorted(names)


def imports(names):
    for name in names:
        try:
            thing = pkgutil.resolve_name(name)
        except ImportError, AttributeError:
            continue
        has_members = inspect.isfunction(thing) or name.startswith(f"{JUDGE}:")
        yield f"import {name}", set(_members(thing)) if has_members else set()


def _members(thing):
    """Yield the arguments of a function as `0:first` and `keyword=`; of a class also `.attribute` and `.method(keyword=)`."""
    if inspect.isfunction(thing):
        yield from _arguments(thing)
    if not inspect.isclass(thing):
        return
    yield from _arguments(thing.__init__)
    for base in (base for base in thing.__mro__ if base.__module__.split(".")[0] in OURS):
        for name in {*vars(base), *inspect.get_annotations(base)}:
            if not name.startswith("_"):
                yield f".{name}"
                yield from (f".{name}({argument})" for argument in _arguments(vars(base).get(name)))


def _arguments(function):
    parameters = inspect.signature(function).parameters.values() if inspect.isfunction(function) else ()
    for place, parameter in enumerate(each for each in parameters if each.name != "self"):
        if parameter.kind is parameter.POSITIONAL_OR_KEYWORD:
            yield f"{place}:{parameter.name}"
        elif parameter.kind is parameter.KEYWORD_ONLY:
            yield f"{parameter.name}="


def offered(names):
    found = {}
    for name, members in (*routes(), *api_fields(), *commands(), *variables(), *imports(names)):
        found.setdefault(name, set()).update(members)
    return found


if __name__ == "__main__":
    sys.path[:1] = [str(Path.cwd()), str(Path("tests/contract").resolve())]
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "config.settings")
    django.setup()
    lines = [f"{name}\t{' '.join(sorted(members))}" for name, members in offered(public_names()).items()]
    STORED.write_text("".join(f"{line.rstrip()}\n" for line in sorted(lines)))
