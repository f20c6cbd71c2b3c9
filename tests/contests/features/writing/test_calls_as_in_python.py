"""A call has the value that plain Python gives it, and is compared by a tolerance that fits its size."""

import ast
import random
import subprocess
import sys

import pytest

from contests.features.writing.functions.checks import call_fault
from contests.features.writing.functions.package_files import SHIPPED
from contests.problems.functions.shipped.validator import is_right, value_of

pytestmark = pytest.mark.quick

NUMBERS = ["0", "-3", "7", "10**30", "2**53 + 1", "0.1", "6.674e-11", "5e-324", "1.7e308", "-0.0", "1e22", "110000000000.00002", "2j"]
STATE = """
import dataclasses
score = {0}
log = []
rate = {1}
class Account:
    opened = 0
    def __init__(self, amount):
        Account.opened += 1
        self.amount = amount
    def pay(self, amount):
        global score
        self.amount -= amount
        score = score + amount
        return self
def add(amount):
    global score
    score += amount
    log.append(amount)
def scaled(amount): return amount * rate
def forget():
    global log, fresh
    log, fresh = [], {2}
def remember(item, seen=[]):
    seen.append(item)
    return seen
def turn(items): items.reverse()
def same(value): return value
"""
STEPS = [
    "add({0})",
    "score = {0}",
    "score += {0}",
    "rate = {0}",
    "forget(); add(fresh)",
    "log.append(scaled({0}))",
    "log = [{0}, {1}]",
    "turn(log)",
    "log += remember({0})",
    "add(Account({0}).pay({1}).amount)",
    "for step in range(2): add(step)",
    "add(len([add(n) for n in ({0}, {1})]))",
    "def scaled(amount): return -amount",
    "class Child(Account):\n    def pay(self, amount): return super().pay(-amount)\nChild({0}).pay({1})",
    "def typed(a: int): pass\nlog.append(typed.__annotations__['a'] is int)",
    "log.append(same('''a\n  \nb'''))",
]
VALUES = ["score", "scaled({0})", "{{'log': log, 'opened': Account.opened}}", "(score, rate, remember({0}))", "same(log)"]


def generated(seed):
    chance = random.Random(seed)

    def filled(text):
        return text.format(*(f"({chance.choice(NUMBERS)})" for _ in range(3)))

    steps = chance.choices(STEPS, k=chance.randrange(1, 6))
    return filled(STATE), [*map(filled, steps), filled(chance.choice(VALUES))]


def python(folder, *arguments, typed=""):
    return subprocess.run([sys.executable, "-S", *arguments], input=typed, cwd=folder, capture_output=True, text=True, check=False)


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.exhaustive) for seed in range(1, 8))])
def test_the_driver_gives_the_value_of_plain_python(tmp_path, seed):
    (tmp_path / "plain").mkdir()
    for case in range(seed * 5, seed * 5 + 5):
        program, lines = generated(case)
        (tmp_path / "main.py").write_text(program)
        script = "\n".join([program, *lines[:-1], f"print(repr({lines[-1]}))"])

        plain = python(tmp_path / "plain", "-c", script)
        driven = python(tmp_path, SHIPPED / "driver.py", typed="\n".join(lines))

        assert plain.returncode == 0, plain.stderr
        assert driven.stdout == plain.stdout, lines


def test_the_generated_calls_have_every_step():
    typed = "\n".join(line for seed in range(40) for line in generated(seed)[1])

    assert [step for step in STEPS if step.partition("{")[0] not in typed] == []
    assert ast.parse(typed).body


@pytest.mark.gate
@pytest.mark.parametrize("line", ["input = sys.stdin.buffer.readline", "sys.stdin.reconfigure(encoding='utf-8')", "sys.stdin.fileno()"])
def test_a_usual_first_line_about_input_does_no_harm_until_something_is_read(tmp_path, line):
    (tmp_path / "main.py").write_text(f"import sys\n{line}\ndef one(): return 1\ndef read(): return sys.stdin.buffer.read()")

    assert python(tmp_path, SHIPPED / "driver.py", typed="one()").stdout == "1\n"
    assert python(tmp_path, SHIPPED / "driver.py", typed="read()").stdout.startswith("# input\n")


def test_the_allowed_error_fits_small_and_large_values():
    right = [("6.674e-11", "6.6740000001e-11"), ("110000000000", "110000000000.00002"), ("0", "1.2e-16"), ("0.0", "-5e-17")]
    right += [("0.012346", "0.0123456"), ("6.02e23", "602000000000000000000000"), ("[1e-300]", "[1.0000000001e-300]")]
    wrong = [("6.674e-11", "0"), ("6.674e-11", "6.675e-11"), ("9.3436e-08", "0.0"), ("5e-324", "0"), ("1e-09j", "0")]
    wrong += [("110000000000", "110000000001.0"), ("10000000", "10000000.4"), (str(10**17 + 1), "1e17")]
    right += [("0.000123", "0.00012345679"), ("10000000.0", "10000000")]
    wrong += [("0.000123", "0.000124"), ("1e-09", "1.4e-09"), ("10000000.0", "10000001")]

    assert [pair for pair in right if not is_right(*pair, 1e-6)] == []
    assert [pair for pair in wrong if is_right(*pair, 1e-6)] == []
    assert value_of("6.674e-11") == 6.674e-11


def test_a_variable_with_a_name_of_pythons_own_is_no_silent_trap():
    assert "begin with: from main import sum" in call_fault(b"add(3)\nsum")
    assert call_fault(b"sum = total([3])\nsum") == ""
