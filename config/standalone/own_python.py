"""Let the demo judge with the Python that runs it, on a machine whose only Python is conda's, pyenv's or uv's."""

import json
import os
import shlex
import sys
from pathlib import Path

from runners.agent.rules.language_table import VARIABLE, languages
from runners.agent.rules.languages import tool_path


def offer_own_python(folder: Path) -> None:
    """Write a table of languages for this process and all that it starts, unless there is a Python below /usr or an operator's table."""
    if tool_path("python3") or os.environ.get(VARIABLE):
        return
    program = Path(sys.executable).resolve()
    python = shlex.quote(str(program))
    language = {
        "version": f"{python} --version",
        "compile": f"{python} -I -X int_max_str_digits=0 -m py_compile {{source}}",
        "run": f"{python} {{program}}",
        "sees": [str(program), str(Path(sys.base_prefix).resolve() / sys.platlibdir)],
    }
    table = folder / "languages.yaml"
    table.write_text(json.dumps({"python": {"languages": {"python3": language}}}, ensure_ascii=False), encoding="utf-8")
    os.environ[VARIABLE] = str(table)
    languages.cache_clear()
