"""Small folders of tests, and problems of Themis and Rime, as maps of names to contents."""

import zlib

PDF = b"%PDF-1.4"
GENERATOR = "cxx_generator(src='generator.cc')\n"


def numbered(word, stem="{}", *, count=3, given="", answer=""):
    """Tests whose contents differ by the word."""
    files = {}
    for at in range(1, count + 1):
        files[(given or f"{stem}.in").format(at)] = f"{word} {at}\n"
        files[(answer or f"{stem}.out").format(at)] = f"{at}\n"
    return files


def themis(name, settings=None, cases=""):
    """The answer is the input's second word. With `settings`, the attributes of a Settings.cfg."""
    files = numbered(name, given=f"test0{{}}/{name}.inp", answer=f"test0{{}}/{name}.out")
    if settings is not None:
        files["Settings.cfg"] = zlib.compress(f"<ExamInformation {settings}>{cases}</ExamInformation>".encode())
    return files


def rime(testset=GENERATOR):
    """A problem whose tests are not built. Its sample is the first of `numbered("sum")`."""
    return {
        "PROBLEM": "pid = 'B'\nproblem(\n  time_limit=1.5,\n  id=pid,\n  title='Second Word',\n  wiki_name=u'B' + pid)\n",
        "tests/TESTSET": testset,
        "tests/00_sample.in": "sum 1\n",
        "ann/SOLUTION": "script_solution(src='main.py')\n",
        "ann/main.py": "print(input().split()[1])",
        "bob_WA/SOLUTION": "script_solution(src='main.py', challenge_cases=[])\n",
        "bob_WA/main.py": "print(1)",
    }
