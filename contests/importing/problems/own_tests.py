"""Ask a package's importer for its tests, since no file's name shows those that are generated."""

from contests.importing.formats import IMPORTERS, Format
from contests.importing.formats.source import Source
from contests.importing.problems.places import Place, Workspace, by_name
from contests.importing.problems.shared_headers import add_shared_headers
from runners.agent.errors import Invalid
from runners.agent.packages.settings_files import check_settings

LISTING_TESTS = frozenset({Format.POLYGON, Format.DMOJ, Format.FPS})
"""Their settings list each test, so no other folder can stand in for those."""


def describes_tests(place: Place, workspace: Workspace) -> bool:
    """Return True if a package's settings list its tests, or have a recipe that can be followed."""
    if place.format in LISTING_TESTS:
        return True
    if place.format not in IMPORTERS:
        return False
    copy = workspace.assemble(place.folder.name, by_name(place.files, place.folder))
    add_shared_headers(copy, folder=place.folder, root=place.root)
    try:
        check_settings(copy)
        problem = IMPORTERS[place.format](Source(copy, workspace.new_folder()))
    except Invalid:
        return False
    return problem.generators is not None
