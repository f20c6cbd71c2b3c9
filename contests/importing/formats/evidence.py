"""Infer a file's purpose from its text, without running it. Its name is only a hint."""

import re
from collections.abc import Iterable
from pathlib import Path

from contests.importing.formats.documents import MAX_CONTEST_PAGES, text_of
from contests.importing.formats.source import beginning
from runners.agent.rules.python_modules import STANDARD_MODULES

OPENING_CALL = (
    r"\b(?:f|fre)?[oO]pen|\bi?fstream(?:\s+\w+)?|\bFile(?:Reader|InputStream)?|\b[rR]ead(?:File(?:Sync)?|AllLines|String|_to_string)"
    r"|\bfile_get_contents|\bloadtxt|(?<![.\w>])[rR]eset"
)
ARGUMENTS = r"(?:[^()\n;]|\([^()\n]{0,100}\)){0,200}"
OPENS = re.compile(
    rf"(?:{OPENING_CALL})\s*[({{](?=(?P<arguments>{ARGUMENTS}))"
    # Perl needs no brackets, and marks writing with >.
    r"""|\bopen +(?:my \$\w{1,30}|[A-Z]{1,20}) ?,(?! ?["']>)"""
    # These do not show which file they open. The last is a second stream in one declaration of C++.
    r"|\.read_(?:text|bytes)\s*\(|\bFileType\b|\bfileinput\b|\bmap\s*\(\s*open\b|\)\s*,\s*(?!ato|sto|int|float)\w+\s*\(\s*argv\b"
)
FOR_WRITING = re.compile(
    r""",\s*(?:mode\s*=\s*)?["'][wax][bt+]{0,2}["']|\b(?:ios|ios_base)::out\b"""
    r"""|\A(?:mode=)?["']w[bt]?["']"""  # as in path.open("w")
)
STANDARD_INPUTS_NAME = re.compile(r"""\s*["'](?:php://|/dev/)stdin["']""")
FIRST_ARGUMENT = re.compile(r"\s*(?:sys\.)?argv\s*\[\s*1\s*\]")
FIXED_NAME = re.compile(r"""\s*["'][\w./-]{1,200}["']\s*(?:,|\Z)""")
TAKES_ARGUMENTS = re.compile(r"\barg[sv]\b|\bargparse\b|\bparamstr\b", re.IGNORECASE)
READS_STANDARD_INPUT = re.compile(
    r"\b(?:input|scanf|getchar\w{0,9}|read[lL](?:ine|n))\s*\(|\bopen\s*\(\s*0\b"  # calls
    r"|\b(?:[sS]tdin|STDIN|cin|System\.in)\b"  # streams
)
MAY_READ = re.compile(r"read|scan|stdin|\b(?:f?get(?:s|c|line|contents)|interact|io\.lines)|<>|\$<|ARGF", re.IGNORECASE)
"""Loose on purpose: each language has its own calls, and a solution that is not tried finds no wrong answer file."""
PRINTS = re.compile(r"print|\b(?:cout|puts|putchar|stdout|console\.log|write)", re.IGNORECASE)
IMPORT = re.compile(r"(?m)^[ \t]*(?:from[ \t]+([\w.]+)|import[ \t]+([\w., \t]+))")
OWN_INCLUDE = re.compile(r'#\s*include\s*"(?!bits/)')
PROTOTYPE = re.compile(
    r"(?m)^\w[\w:<>,*& ]{0,100}[ *&]\w+ ?\([^(){};]{0,300}\) ?;"
    r"|\bextern\b"
    # A class can declare methods that the team writes, unless it has only fields.
    r"|\b(?:class|struct)\b(?![\w\s]{0,100}\{[^(){}]{0,500}\})"
)
DRAWS_LOTS = re.compile(r"\b(?:[rR]andom|s?rand|randint|randrange|mt19937\w*|registerGen)\b")
NAMES_AN_INPUT = re.compile(r"(?<![a-z])in(?:put|file)?(?![a-z])", re.IGNORECASE)
COMPILED = (b"\x7fELF", b"\xcf\xfa\xed\xfe", b"\xca\xfe\xba\xbe", b"MZ\x90\x00")
"""The first bytes of a program for Linux, macOS (two kinds) and Windows."""

SHELL = re.compile(r"\A#!.*\b(?:ba|z|da)?sh\b")
SHELL_ENDINGS = frozenset({".sh", ".bash"})
SHELL_COMMENT = re.compile(r"(?m)(?:^|\s)#.*")
PLAIN_COMPARISON = re.compile(r"\b(?:diff|cmp)\b")
FILTER = re.compile(r"\b(?:awk|bc|sed|sort|tr|cut|grep|head|tail|uniq|perl|numdiff)\b|\bpython\S{0,9} +(?:-c|- |<<)")
LENIENT_DIFF = re.compile(r"\bdiff\b[^\n|;]{0,200}\s(?:-[a-zA-Z]*[iI]|--ignore-(?:case|matching))")
ELSEWHERE = re.compile(r"\.\./|(?<![\w.}])/(?!dev/|tmp/)|~/")
LATER_ARGUMENT = re.compile(r"\$\{?[2-9]")
NAMES_AN_ANSWER = re.compile(
    r"(?<!\ba)\.(?:out|ans|a|diff|ok|res|sol)\b|output|answer",
    re.IGNORECASE,
)
LOADS_CODE = re.compile(r"\b(?:exec|eval|__import__|importlib|runpy)\b")

RULE_WORDS = "limit|timeout|memory|scor|point|subtask|weight|toleran|epsilon"
NAMED_FOR_RULES = re.compile(rf"{RULE_WORDS}|time|config|setting|grad|mark", re.IGNORECASE)
RULE = re.compile(
    rf"(?:{RULE_WORDS}|time)\w{{0,20}}[\"']?(?: ?[:=>][ \t\"'\[]{{0,9}}| )[0-9]|GroupMin",
    re.IGNORECASE,
)
"""Such a word with a number for its value, as in `time_limit: 2`."""

SUBTASKS = re.compile(
    r"sub-?task|GroupMin|sottoproblem|подзадач|підзадач|子任务|子任務|小課題|부분 ?문제|podzadan|subtar[ef]+a|sous-tâche|teilaufgabe",
    re.IGNORECASE,
)
POINTS = re.compile(r"([0-9]+)\W{0,3}(?:p(?:oin|un|on|unk)?t|балл|бал|分|点|점)", re.IGNORECASE)
WHOLE_SUBTASK = re.compile(
    rf"(?:{SUBTASKS.pattern}).{{0,200}}?(?:(?<![0-9])1|\\item|\n *[-*])\W{{1,6}}100\W{{0,3}}[^\W\d]", re.IGNORECASE | re.DOTALL
)
"""A first subtask with all points. Elsewhere, 100 points are the total of a table."""
SECOND_SUBTASK = re.compile(rf"(?:{SUBTASKS.pattern})\w{{0,3}}\W{{0,3}}2", re.IGNORECASE)
WRITES_FILES = re.compile(r"\.write_(?:text|bytes)\b")
UNSEEN_TEXT = re.compile(r"(?m)(?<!\\)%.*|<!--.{0,500}?-->|^.*\\(?:re)?new(?:command|environment|counter).*")
"""Comments and definitions, which a template of statements has for every problem."""


def is_executable(path: Path) -> bool:
    """Return True for a script or a binary without an ending."""
    return not path.suffix and beginning(path).startswith(("#!", "\x7fELF"))


def is_compilers_output(path: Path) -> bool:
    """Return True for a program that was compiled without a name, and so looks like an answer."""
    if path.name not in {"a.out", "a.exe"}:
        return False
    with path.open("rb") as file:
        return file.read(4) in COMPILED


def _files_read(text: str) -> list[str]:
    """Return what follows each call that opens a file for reading."""
    arguments = [found["arguments"] or "" for found in OPENS.finditer(text)]
    # In Python, the file 0 is the standard input.
    named = [one for one in arguments if one != "0" and not STANDARD_INPUTS_NAME.match(one)]
    return [one for one in named if not FOR_WRITING.search(one)]


def reads_files(program: Path) -> bool:
    return bool(_files_read(beginning(program)))


def _is_shell_script(path: Path, text: str) -> bool:
    return path.suffix.lower() in SHELL_ENDINGS or bool(SHELL.match(text))


def may_judge(program: Path) -> bool:
    """Return False if a program reads too little to compare an output with anything: a generator reads no file, a validator one."""
    text = beginning(program)
    if "\0" in text:
        return True
    if _is_shell_script(program, text):
        compares = PLAIN_COMPARISON.search(text) or FILTER.search(text)
        return bool(compares and LATER_ARGUMENT.search(text))
    read = _files_read(text)
    if not TAKES_ARGUMENTS.search(text):
        return len(read) > 1
    # One call can open several arguments, in a loop or in a function.
    is_one_name = len(read) == 1 and FIXED_NAME.match(read[0])
    is_one_file = is_one_name or all(map(FIRST_ARGUMENT.match, read))
    return bool(read) and (not is_one_file or bool(READS_STANDARD_INPUT.search(text)))


def _imported(text: str) -> set[str]:
    """Return the modules that a program in Python imports. A relative one has an empty name."""
    parts = ",".join(alone or several for alone, several in IMPORT.findall(text)).split(",")
    return {part.split()[0].partition(".")[0] for part in parts if part.strip()}


def may_solve(program: Path) -> bool:
    """Return True for a source that needs no other, and reads nothing but the input."""
    text = beginning(program)
    if OWN_INCLUDE.search(text) or may_judge(program):
        return False
    if program.suffix == ".py" and not STANDARD_MODULES.issuperset(_imported(text)):
        return False
    # Many solutions read the input from a file on their author's computer.
    opens_only_input = all(map(NAMES_AN_INPUT.search, _files_read(text)))
    return opens_only_input and bool(READS_STANDARD_INPUT.search(text))


def makes_tests(program: Path) -> bool:
    """Return True for a program that makes random inputs, and reads nothing that it could judge."""
    text = beginning(program)
    if not draws_lots(program) or may_judge(program):
        return False
    if writes_inputs(program):
        return True
    # A driver can draw lots too, but it calls the team's code, which it must import or declare.
    is_alone = _needs_no_other_source(program, text)
    opens_input = any(map(NAMES_AN_INPUT.search, _files_read(text)))
    reads_input = READS_STANDARD_INPUT.search(text) or opens_input
    return is_alone and bool(PRINTS.search(text)) and not reads_input


def draws_lots(program: Path) -> bool:
    return bool(DRAWS_LOTS.search(beginning(program)))


def reads_nothing(program: Path) -> bool:
    text = beginning(program)
    return not (_files_read(text) or READS_STANDARD_INPUT.search(text) or MAY_READ.search(text))


def writes_inputs(program: Path) -> bool:
    text = beginning(program)
    opened = [found["arguments"] or "" for found in OPENS.finditer(text)]
    written = [*filter(FOR_WRITING.search, opened), *filter(WRITES_FILES.search, text.splitlines())]
    return any(map(NAMES_AN_INPUT.search, written))


def _needs_no_other_source(program: Path, text: str) -> bool:
    if program.suffix in {".c", ".cc", ".cpp"}:
        return not OWN_INCLUDE.search(text) and not PROTOTYPE.search(text)
    return program.suffix == ".py" and STANDARD_MODULES.issuperset(_imported(text))


def only_runs_programs(program: Path) -> bool:
    """Return True for a shell script that compares nothing more leniently than Assize does."""
    text = beginning(program)
    if not _is_shell_script(program, text):
        return False
    commands = SHELL_COMMENT.sub("", text)
    if FILTER.search(commands) or LENIENT_DIFF.search(commands):
        return False
    # A program in the problem's folder gets its own warning. One elsewhere could be a checker.
    may_call_checker = LATER_ARGUMENT.search(commands) or ELSEWHERE.search(commands)
    return bool(PLAIN_COMPARISON.search(commands)) or not may_call_checker


def only_helps(program: Path) -> bool:
    """Return True for a script that neither calls the team's code nor looks at an answer."""
    text = beginning(program)
    if _is_shell_script(program, text):
        commands = SHELL_COMMENT.sub("", text)
        return not PLAIN_COMPARISON.search(commands) and not NAMES_AN_ANSWER.search(commands)
    is_alone = program.suffix == ".py" and STANDARD_MODULES.issuperset(_imported(text))
    return is_alone and not LOADS_CODE.search(text) and not READS_STANDARD_INPUT.search(text)


def may_set_rules(path: Path) -> bool:
    """Return True for a file that looks as if it sets points or limits."""
    return bool(NAMED_FOR_RULES.search(path.name) or RULE.search(beginning(path)))


def may_hold_tests(path: Path) -> bool:
    """Return False only for an empty file, and for words in a file not named like a test."""
    text = beginning(path)
    if not text:
        return False
    if "\0" in text or NAMES_AN_INPUT.search(path.name) or NAMES_AN_ANSWER.search(path.name):
        return True
    return sum(map(str.isdigit, text)) >= sum(map(str.isalpha, text))


def modules_driven_by(program: Path, others: Iterable[Path]) -> list[Path]:
    """Return the modules of Python that a program imports, if it reads the input and they do not."""
    text = beginning(program)
    if not READS_STANDARD_INPUT.search(text):
        return []
    imported = _imported(text)
    modules = [path for path in others if path != program and path.stem in imported]
    return [path for path in modules if not READS_STANDARD_INPUT.search(beginning(path))]


def speaks_of_subtasks(document: Path) -> bool:
    text = text_of(document, max_pages=MAX_CONTEST_PAGES)
    if document.suffix.lower() in {".tex", ".html"}:
        text = UNSEEN_TEXT.sub("", text)
    names_only_100 = set(POINTS.findall(text)) == {"100"}
    has_only_one = names_only_100 and WHOLE_SUBTASK.search(text) and not SECOND_SUBTASK.search(text)
    return bool(SUBTASKS.search(text)) and not has_only_one
