"""Problems and submissions as contests have them."""

import random
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from typing import Self

Tests = Iterator[tuple[str, str]]
"""Inputs with their answers."""

TIME_LIMIT_S = 20

ALL_HEADERS = "#include <bits/stdc++.h>\n"
CPP = """#include <bits/stdc++.h>
using namespace std;
int main(int argc, char **argv) {
    ios::sync_with_stdio(false);
    cin.tie(nullptr);
    %s
}
"""
NODE = """const numbers = require("fs").readFileSync(0, "utf8").trim().split(/\\s+/).map(Number).slice(1);
console.log(numbers.sort((a, b) => a - b).join(" "));
"""
SORT = {
    "c": """#include <stdio.h>
#include <stdlib.h>
int a[100000];
int compare(const void *x, const void *y) { return *(int *) x - *(int *) y; }
int main(void) {
    int n;
    scanf("%d", &n);
    for (int i = 0; i < n; i++) scanf("%d", a + i);
    qsort(a, n, sizeof *a, compare);
    for (int i = 0; i < n; i++) printf("%d ", a[i]);
}
""",
    "cpp": CPP % "int n; cin >> n; vector<int> a(n); for (int &x : a) cin >> x; sort(begin(a), end(a)); for (int x : a) cout << x << ' ';",
    "python": "input()\nprint(*sorted(map(int, input().split())))\n",
    "java": """import java.io.*;
import java.util.*;
public class Main {
    public static void main(String[] arguments) throws IOException {
        StreamTokenizer in = new StreamTokenizer(new BufferedReader(new InputStreamReader(System.in)));
        in.nextToken();
        int[] a = new int[(int) in.nval];
        for (int i = 0; i < a.length; i++) { in.nextToken(); a[i] = (int) in.nval; }
        Arrays.sort(a);
        StringBuilder out = new StringBuilder();
        for (int x : a) out.append(x).append(' ');
        System.out.println(out);
    }
}
""",
    "kotlin": """fun main() {
    readln()
    println(readln().split(" ").map { it.toInt() }.sorted().joinToString(" "))
}
""",
    "javascript": NODE,
    "typescript": NODE,
    "rust": """use std::io::{self, BufWriter, Write};
fn main() {
    let text = io::read_to_string(io::stdin()).unwrap();
    let mut a: Vec<i32> = text.split_whitespace().skip(1).map(|x| x.parse().unwrap()).collect();
    a.sort();
    let mut out = BufWriter::new(io::stdout());
    for x in a { write!(out, "{x} ").unwrap(); }
}
""",
    "go": """package main
import ("bufio"; "fmt"; "os"; "sort")
func main() {
    in, out, n := bufio.NewReader(os.Stdin), bufio.NewWriter(os.Stdout), 0
    fmt.Fscan(in, &n)
    a := make([]int, n)
    for i := range a { fmt.Fscan(in, &a[i]) }
    sort.Ints(a)
    for _, x := range a { fmt.Fprintln(out, x) }
    out.Flush()
}
""",
}
SORT_AFTER_PRAGMA = '#pragma GCC optimize("O3")\n' + SORT["cpp"]
SORT_WITH_IOSTREAM = SORT["cpp"].replace(ALL_HEADERS, "#include <iostream>\n#include <vector>\n#include <algorithm>\n")
SORT_WITH_STDIO = """#include <cstdio>
#include <algorithm>
#include <vector>
int main() {
    int n;
    scanf("%d", &n);
    std::vector<int> a(n);
    for (int &x : a) scanf("%d", &x);
    std::sort(a.begin(), a.end());
    for (int x : a) printf("%d ", x);
}
"""
ROOTS = CPP % r'int n, x; cin >> n; while (n-- && cin >> x) printf("%.9f\n", sqrt(x));'
SUM = CPP % "long long x, sum = 0; while (cin >> x) sum += x; cout << sum << endl;"
DOUBLE = CPP % "int x; while (cin >> x && x) cout << 2 * x << endl;"
CHECKER = CPP % "ifstream answer(argv[2]); int x, y; while (answer >> x) if (!(cin >> y) || x != y) return 43; return 42;"
INTERACTOR = CPP % "int n, y; ifstream(argv[1]) >> n; for (; cout << n << endl, n; n--) if (!(cin >> y) || y != 2*n) return 43; return 42;"


@dataclass(frozen=True, slots=True)
class Workload:
    """A right submission and its ICPC package. `tests` divides their sizes by its argument; `most` is the target against bare."""

    name: str
    language: str
    source: str
    tests: Callable[[int], Tests]
    settings: str = ""
    validator: str = ""
    most: float | None = None
    share: int = 0
    """Its weight in the mix: the percentage of 955 C++ solutions by the juries of real contests that begin in this way."""

    dmoj_checker: str = ""
    """The checker of DMOJ's judge that compares in the same way. Without one, that judge is not measured."""

    most_of_dmoj: float = 1
    may_be_near_bare: bool = False
    """True if being near the bare time is enough where DMOJ's judge cannot run it, or where bare misses `most_of_dmoj` too."""

    def in_round(self, number: int) -> Self:
        """Return it with a source that no compiler has seen. Go would not link again for a comment, but does for moved lines."""
        return replace(self, source="\n" * number + self.source)


def _numbers(count: int, seed: int) -> tuple[str, list[int]]:
    numbers = random.Random(seed).choices(range(10**9), k=count)
    return f"{count}\n{' '.join(map(str, numbers))}\n", numbers


def _sorting(divisor: int) -> Tests:
    for seed, count in enumerate([100] * (30 // divisor) + [100_000 // divisor] * max(10 // divisor, 1)):
        given, numbers = _numbers(count, seed)
        yield given, " ".join(map(str, sorted(numbers))) + "\n"


def _roots(divisor: int) -> Tests:
    """The answers have fewer digits than the output, so no two tokens are the same."""
    for seed in range(10):
        given, numbers = _numbers(200_000 // divisor, seed)
        yield given, "".join(f"{number**0.5:.7f}\n" for number in numbers)


def _rounds(divisor: int) -> Tests:
    yield f"{100_000 // divisor}\n", "\n"


def _large(divisor: int) -> Tests:
    count = 10_000_000 // divisor
    yield "123456789\n" * count, f"{123456789 * count}\n"


def _many_large(divisor: int) -> Tests:
    """Twenty tests of 10 MB."""
    count = 1_000_000 // divisor
    for number in range(100_000_000, 100_000_020):
        yield f"{number}\n" * count, f"{number * count}\n"


def _language(name: str, language: str, family: str) -> Workload:
    """Return the row of a language: the same short program in 40 tests."""
    work = Workload(name, language, SORT[family], _sorting, dmoj_checker="standard")
    if language == "java":
        return replace(work, most_of_dmoj=0.4)
    return replace(work, most_of_dmoj=0.5, may_be_near_bare=True)


WORKLOADS = (
    _language("C", "c", "c"),
    Workload("C++, bits/stdc++.h first", "cpp", SORT["cpp"], _sorting, most=0.5, share=24, dmoj_checker="standard"),
    Workload("C++, a pragma first", "cpp", SORT_AFTER_PRAGMA, _sorting, most=1.05, share=3, dmoj_checker="standard"),
    Workload("C++, iostream, vector, algorithm", "cpp", SORT_WITH_IOSTREAM, _sorting, most=0.8, share=39, dmoj_checker="standard"),
    Workload("C++, cstdio, algorithm, vector", "cpp", SORT_WITH_STDIO, _sorting, share=35, dmoj_checker="standard"),
    _language("Python", "python3", "python"),
    _language("PyPy", "pypy3", "python"),
    _language("Java", "java", "java"),
    _language("Kotlin", "kotlin", "kotlin"),
    _language("JavaScript", "javascript", "javascript"),
    _language("TypeScript", "typescript", "typescript"),
    _language("Go", "go", "go"),
    _language("Rust", "rust", "rust"),
)
RARER_WORKLOADS = (
    Workload("C++, 2,000,000 floats", "cpp", ROOTS, _roots, "validator_flags: float_tolerance 1e-6", most=0.9, dmoj_checker="floats"),
    Workload("C++, 200 MB of tests", "cpp", SUM, _many_large, dmoj_checker="standard"),
    Workload("C++, sorting with a checker", "cpp", SORT["cpp"], _sorting, "validation: custom", CHECKER),
    Workload("C++, a dialogue of 100,000 rounds", "cpp", DOUBLE, _rounds, "validation: custom interactive", INTERACTOR),
    Workload("C++, an input of 100 MB", "cpp", SUM, _large),
)
