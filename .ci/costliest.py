#!/usr/bin/env python3
"""Print the test files that took longest, from JUnit reports such as .artefacts/times-wide.xml."""

import re
import sys
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

SHOWN = 20


def main(reports: list[str]) -> None:
    milliseconds: Counter[tuple[str, str]] = Counter()
    for report in reports:
        section = Path(report).stem.removeprefix("times-")
        for case in ElementTree.parse(report).iter("testcase"):
            # A class's name follows that of its module. A skipped module has only a name.
            module = re.sub(r"\.[A-Z].*", "", case.get("classname") or case.get("name", ""))
            file = f"{module.replace('.', '/')}.py"
            milliseconds[section, file] += round(1000 * float(case.get("time", 0)))

    lines = [f"The {SHOWN} costliest files. Several tests run at once, so these add up to more than the run:"]
    for (section, file), spent in milliseconds.most_common(SHOWN):
        lines.append(f"{spent / 1000:6.0f} s  {section:<10} {file}")
    sys.stdout.write("\n" + "\n".join(lines) + "\n")


if __name__ == "__main__":
    main(sys.argv[1:])
