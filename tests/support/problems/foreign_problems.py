"""Small problems in the formats of other systems, as maps of file names to contents. All ask for the sum of two numbers."""

import io
import json
import re
import zipfile

from pypdf import PdfWriter
from pypdf.generic import DecodedStreamObject, DictionaryObject, NameObject

from contests.importing.formats import convert
from runners.agent.packages.icpc.package import read_package

TESTS = [("1 2\n", "3\n"), ("20 30\n", "50\n"), ("400 500\n", "900\n")]
ADD = "print(sum(map(int, input().split())))\n"
SMALL_ONLY = "print(sum(map(int, input().split())) % 100)\n"
NEAR = "import sys\nteam, jury = (int(open(name).read()) for name in sys.argv[2:])\nsys.exit(abs(team - jury) > 1)\n"
PDF = b"%PDF-1.4\n"


def pdf_saying(*lines):
    """Return a PDF whose only page has these lines."""
    writer, content = PdfWriter(), io.BytesIO()
    page = writer.add_blank_page(400, 400)
    font = {"/Type": "/Font", "/Subtype": "/Type1", "/BaseFont": "/Helvetica"}
    font = DictionaryObject({NameObject(key): NameObject(value) for key, value in font.items()})
    fonts = DictionaryObject({NameObject("/F"): font})
    page[NameObject("/Resources")] = DictionaryObject({NameObject("/Font"): fonts})
    drawing = DecodedStreamObject()
    shown = " ".join(f"({line}) Tj 0 -20 Td" for line in lines)
    drawing.set_data(f"BT /F 10 Tf 20 380 Td {shown} ET".encode())
    page.replace_contents(drawing)
    writer.write(content)
    return content.getvalue()


def pdf_of_pages(*pages):
    """Return a PDF with a page for each list of lines."""
    writer, content = PdfWriter(), io.BytesIO()
    for lines in pages:
        writer.append(io.BytesIO(pdf_saying(*lines)))
    writer.write(content)
    return content.getvalue()


def write_files(folder, files):
    """Write the files, except those whose content is None."""
    for name, content in files.items():
        if content is not None:
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_bytes(content if isinstance(content, bytes) else content.encode())
    return folder


def converted(folder, files):
    """Return the package as a runner reads it, and the notes as one text."""
    notes = convert(write_files(folder / "sum", files), folder / "package")
    return read_package(folder / "package"), "\n".join(notes)


def pairs(given, answer, first=1):
    return {name.format(at): text for at, test in enumerate(TESTS, first) for name, text in zip((given, answer), test, strict=True)}


def polygon(*, tests='<test sample="true"/><test/><test/>', groups="", judging="", assets="", more="", checker="check.py"):
    descriptor = f"""<?xml version="1.0" encoding="utf-8"?>
    <problem short-name="sum">
      <names><name language="english" value="Sum"/><name language="german" value="Größe"/></names>
      <judging {judging}><testset name="tests">
        <time-limit>1500</time-limit><memory-limit>268435456</memory-limit><test-count>3</test-count>
        <input-path-pattern>tests/%02d</input-path-pattern><answer-path-pattern>tests/%02d.a</answer-path-pattern>
        <tests>{tests}</tests><groups>{groups}</groups>
      </testset></judging>
      <assets><checker type="testlib"><source path="files/{checker}"/></checker>{assets}</assets>{more}
    </problem>"""
    return {"problem.xml": descriptor, "files/check.py": NEAR} | pairs("tests/{:02}", "tests/{:02}.a")


def cms(more='infile: ""\noutfile: ""\n'):
    task = f"name: total\ntitle: Sum\ntime_limit: 1.5\nmemory_limit: 256\nn_input: 3\n{more}"
    files = {"task.yaml": task, "gen/GEN": "# small\n#ST: 30\n#COPY: a.txt\n2 # seed\n\n# ST: 70\n3\n", "statement/statement.pdf": PDF}
    return files | pairs("input/input{}.txt", "output/output{}.txt", 0)


def tps(**more):
    subtasks = {"full": {"index": 2, "score": 70}, "samples": {"index": 0, "score": 0}, "small": {"index": 1, "score": 30}}
    return pairs("tests/{}-01.in", "tests/{}-01.out", 0) | {
        "problem.json": json.dumps({"name": "total", "title": "Sum", "type": "Batch", "time_limit": 1.5, "memory_limit": 256, **more}),
        "subtasks.json": json.dumps({"subtasks": subtasks}),
        "tests/mapping": "samples 0-01\nsmall 1-01\nfull 1-01\nfull 2-01\n",
    }


def dmoj(more=""):
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for name, text in pairs("t/{}.in", "t/{}.out").items():
            archive.writestr(name, text)
    cases = "[{in: t/1.in, out: t/1.out, points: 10}, {points: 90, batched: [{in: t/2.in, out: t/2.out}, {in: t/3.in, out: t/3.out}]}]"
    return {"init.yml": f"archive: t.zip\ntest_cases: {cases}\n{more}", "t.zip": packed.getvalue()}


def dmoj_tests(settings):
    """A problem of DMOJ with these settings, in which `{2` stands for the files of the second test."""
    return {"init.yml": re.sub(r"\{([123])", r"{in: \1.in, out: \1.out", settings)} | pairs("{}.in", "{}.out")


def domjudge():
    """A scored problem: 30 points for two small tests, and 70 for a large one."""
    tests = {"sample/1": 1, "secret/large/1": 10**12, "secret/small/1": 2, "secret/small/2": 3}
    return {
        "problem.yaml": "name: Sum\ntype: scoring",
        ".timelimit": "2",
        "data/testdata.yaml": "on_reject: continue",
        "data/secret/testdata.yaml": "on_reject: continue",
        "data/secret/small/testdata.yaml": "accept_score: 30",
        "data/secret/large/testdata.yaml": "accept_score: 70",
        "submissions/accepted/add.py": f"# @EXPECTED_SCORE@: 100\n{ADD}",
        **{f"data/{name}.in": f"{number} 1\n" for name, number in tests.items()},
        **{f"data/{name}.ans": f"{number + 1}\n" for name, number in tests.items()},
    }
