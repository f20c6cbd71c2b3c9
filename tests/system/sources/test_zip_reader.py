"""ZIP files are read in one place, which bounds them."""

import ast

from config.launcher.launch import PROJECT

MAY_READ = {
    "runners/agent/packages/zip_reader.py",
    "runners/agent/programs/program_cache.py",  # only the files that the runner wrote itself
}


def reads_with_zipfile(text):
    for node in ast.walk(ast.parse(text)) if "zipfile" in text or "unpack_archive" in text else ():
        if isinstance(node, ast.Call) and ast.unparse(node.func).endswith(("ZipFile", "zipfile.Path", "unpack_archive")):
            modes = [ast.unparse(argument) for argument in node.args[1:2]]
            if modes != ["'w'"]:
                return True
    return False


def test_no_other_code_reads_with_zipfile():
    sources = [path for folder in ("config", "contests", "judging", "runners") for path in (PROJECT / folder).rglob("*.py")]

    assert {str(path.relative_to(PROJECT)) for path in sources if reads_with_zipfile(path.read_text())} == MAY_READ
