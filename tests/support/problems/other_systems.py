"""Small problems of Hydro, Sinol, BOCA, UOJ and FPS, as maps of file names to contents. All ask for the sum of two numbers."""

from tests.support.problems.foreign_problems import PDF, TESTS, pairs

BOCA_COMPARE = '#!/bin/bash\n# Compares.\ndiff -q "$1" "$2" >/dev/null\nif [ "$?" == "0" ]; then\n  exit 4\nfi\necho "Differs"\nexit 6\n'


def hydro(config="time: 1500ms\nmemory: 256MB\n", tests=None):
    record = {"problem.yaml": "pid: P5\ntitle: Sum\ntag: [easy]\n", "problem_en.md": "Add two numbers.\n", "testdata/config.yaml": config}
    return record | (pairs("testdata/{}.in", "testdata/{}.out") if tests is None else tests)


def hydro_subtasks(first="", second="", more=""):
    """30 points for two small tests, and 70 for a large one."""
    return hydro(
        f"{more}subtasks:\n"
        f"- {{id: 1, score: 30, {first} cases: [{{input: 1.in, output: 1.out}}, {{input: 2.in, output: 2.out}}]}}\n"
        f"- {{id: 2, {second} cases: [{{input: 3.in, output: 3.out}}]}}\n"
    )


def sinol(more="scores: {1: 30, 2: 70}\n"):
    files = {"config.yml": f"title: Sum\ntime_limit: 1500\nmemory_limit: 262144\n{more}", "doc/addzad.pdf": PDF}
    for name, (given, answer) in zip(("0", "1a", "2a"), TESTS, strict=True):
        files |= {f"in/add{name}.in": given, f"out/add{name}.out": answer}
    return files


def boca_limits(seconds=3, repetitions=2, megabytes=256):
    return f"#!/bin/bash\n# seconds\necho {seconds}\necho {repetitions}\necho {megabytes} # MB\necho 1024\nexit 0\n# The end.\n"


def boca():
    return pairs("input/A_{}", "output/A_{}") | {
        "description/problem.info": 'basename=A\nfullname="Sum"\ndescfile=A.pdf\n',
        "description/A.pdf": PDF,
        "limits/cpp": boca_limits(),
        "compare/cpp": BOCA_COMPARE,
    }


def uoj(more="use_builtin_checker ncmp\n"):
    conf = "use_builtin_judger on\nn_tests 3\ninput_pre t\ninput_suf in\noutput_pre t\noutput_suf out\ntime_limit 1.5\nmemory_limit 256\n"
    return {"problem.conf": conf + more} | pairs("t{}.in", "t{}.out")


def fps_item(more="", *, title="Sum", description="<p>Add two numbers.</p>", names=("", "", "")):
    tests = "".join(
        f'<test_input name="{name}">{given}</test_input><test_output name="{name}">{answer}</test_output>'
        for name, (given, answer) in zip(names, TESTS, strict=False)
    )
    limits = '<time_limit unit="ms">1500</time_limit><memory_limit unit="mb">256</memory_limit>'
    return f"<item><title>{title}</title>{limits}<description><![CDATA[{description}]]></description>{tests}{more}</item>"


def fps_file(*items, encoding="UTF-8"):
    doctype = '<!DOCTYPE fps PUBLIC "-//fps//EN" "fps.dtd">'
    return f'<?xml version="1.0" encoding="{encoding}"?>\n{doctype}\n<fps version="1.5"><generator name="a"/>{"".join(items)}</fps>'


def fps(more="", **parts):
    return {"fps-item.xml": fps_file(fps_item(more, **parts))}
