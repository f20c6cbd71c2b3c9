# The languages that this runner judges. `python -m runners.agent doctor` says which of them work on this machine.
#
# To add a language or change one, write a file like this with nothing but what differs, and name it in the environment variable
# ASSIZE_LANGUAGES of every runner and of the server. It is laid over this one: what it says replaces what stands here, key by key.
#
# Languages stand below their family. Configurations of problems can name either, in `languages` and in `overrideLimits`. What a family
# says holds for each of its languages that does not say otherwise. The first language of a family that has a file's extension is the one
# that a file without a language is taken for.
#
#   title          what people call the language
#   names          other names by which clients may call the language; capital letters do not matter
#   extensions     of its sources; any other one is a compilation error
#   version        the command that says which version is installed
#   release        a regular expression with one group, for the part of that version which a patch leaves alone; without it, two numbers
#   compiler_title what people call the compiler in front of its version, as in "GCC 16"; without it, the language's title
#   since          the oldest version that has the language, such as '1.85'. A runner with an older one does not offer it
#   compile        the command that makes a program of a source, or only checks the source
#   lenient        flags for a second attempt if `compile` refuses a source, so that a new compiler takes what older ones took. Each
#                  stands behind a regular expression with one group, and is used if the source has a match
#   newest         flags for further attempts, written like `lenient`. Each line whose expression matches adds its flags and is one attempt.
#                  {newest} is the `standard` of the compiler's language with the highest `since`
#   standard       the text for {standard} in `compile`
#   keep           the file or folder that `compile` leaves; without it the source itself is what is run
#   jar            true: `keep` is a folder of Java classes, of which the one with a main method is started
#   named_by       a regular expression for the name that the compiler demands for the source, without its extension: Java's public class.
#                  It is looked for outside braces, comments and strings. The source gets that name, whatever its author called it
#   bad_names      a regular expression with one group, for names without extension that mean something to the language, as `a_test` to Go.
#                  Such a source is renamed. So is a Python program that is called like a module of the standard library
#   finds_others   true: of several sources `compile` gets only the first, and finds the others by itself
#   run            the command that starts the program
#   entry          of several sources, the file to start with
#   memory         MiB that the language's own machinery may use beside the program: it is added to the memory limit
#   out_of_memory  what a program's standard error holds when it had to give up for want of memory
#   crash          what a checker's standard error holds when it crashed, in a language where that ends with the code 1 of a refusal;
#                  * stands for any text. Name more than one line: a checker may quote a line that only looks like a crash
#   environ        environment variables for `compile` and `run`. A language's are added to its family's
#   sees           files and folders outside /usr that the commands read; * stands for any part of a name
#   landmarks      a folder outside /usr is a compiler's own if it has `bin` and one of these. Only then is it shown to programs
#   parts          what is shown of such a folder, beside bin, lib, lib64, libexec, include and *-linux-*
#   folder_flags   further flags for `compile` of a compiler in such a folder, or in a toolchain. {folder} is its path in the sandbox
#   try            a program that prints the line that it reads. While it fails, the language is withdrawn
#   library        a program that uses the whole standard library, and prints the path of each of its files. While it fails, or one of
#                  those files is empty, the language is withdrawn. It is run again only after one of them has changed.
#                  A line such as `offers numpy 2.1.0` names a further library, in which runners may differ
#   library_script commands for sh, in place of compiling and running `library`. "$@" is the `compile` command for it, or else for `try`.
#                  The shipped ones begin by asking whether the compiler is of the kind that they know
#   offers         a quick program that prints only such `offers` lines, so that a runner knows them at its start
#   note           what teams read beside the language
#   note_for       a regular expression with one group, for the versions that need the note; without it, all do
#
# In `compile`, `run` and `environ`: {source} is the source; {program} what is to be run; {main} the class to start, or the name of the
# source without its extension; {memory} the memory limit in bytes, and {mib} in MiB; {stack} and {stack_kib} the same, but at most 1 GiB;
# {young} the bytes of it for Java's young objects. The default tools are the first in /usr/local/bin, /usr/bin, /bin and
# /usr/local/go/bin. Further versions are looked for where their installers put them.
#
# Many runtimes size their heaps and threads by the machine's cache, memory or cores. Fix those sizes, or a verdict depends on the runner.

c:
  extensions: [.c]
  version: gcc --version
  landmarks: &gcc_folder [lib*/gcc]
  release: &first_number '(\d+)'
  compiler_title: GCC
  # On Arm a char would be unsigned, and so never equal to EOF.
  compile: gcc -std={standard} -O2 -fsigned-char -x c -pipe -fdiagnostics-color=never -o main {source} -lm
  # From GCC 14 on, a missing declaration or a pointer of another type is an error.
  lenient: {(.): -fpermissive}
  keep: main
  run: ./{program}
  try: |
    #include <stdio.h>
    int main(void) { char line[99]; if (fgets(line, 99, stdin)) fputs(line, stdout); return 0; }
  library: |
    #include <stdlib.h>
    #include <math.h>
    int main(int count, char **words) { return cbrt(count) > 9 || __builtin_popcountll(count) > 9; }
  # The last filter leaves out the headers that are empty in musl.
  library_script: &headers |
    "$1" --version 2>&1 | grep -qE 'Free Software|clang version' || exit 0
    headers="assert ctype errno fcntl fenv float inttypes iso646 limits locale malloc math memory pthread setjmp signal stdalign stdarg
      stdbool stddef stdint stdio stdlib string strings sys/mman sys/resource sys/stat sys/time sys/types time unistd wchar wctype complex"
    for name in $headers; do echo "#include <$name.h>"; done > all.h
    printf '#ifndef __cplusplus\n#include <tgmath.h>\n#endif\n#ifdef __x86_64__\n#include <x86intrin.h>\n#endif\n' >> all.h
    TMPDIR=. "$@" -w -include all.h -MD -MP -MF headers -Wl,--trace > linked
    ./main
    for name in atcoder/all boost/version.hpp gmp.h; do printf '#if __has_include(<%s>)\noffers %s\n#endif\n' $name $name; done | "$1" -E -P -x c -
    sed -n 's/\\ / /g; s/:$//p' headers | cat - linked | grep -vE '/bits/(limits|mman|resource)\.h$'
  languages:
    c: {title: C, standard: gnu17, names: [gcc], newest: &newest_standard {(.): '-std={newest}'}}
    c11: {title: C 11, standard: gnu11, names: [c11-gcc, gnu11]}
    c17: {title: C 17, standard: gnu17, names: [c17-gcc, c18, gnu17]}
    # GCC 13 knows this standard only by the name of its draft.
    c23: {title: C 23, standard: gnu2x, since: '13.0', names: [c23-gcc, c2x, gnu23]}

cpp:
  extensions: [.cpp, .cc, .cxx, .c++, .cp, .C]
  version: g++ --version
  landmarks: *gcc_folder
  release: *first_number
  compiler_title: GCC
  compile: g++ -std={standard} -O2 -fsigned-char -x c++ -pipe -fdiagnostics-color=never -o main {source} -lm
  # GCC 13 and 14 refuse `#pragma GCC target` above the allocator's header. And newer headers include fewer others.
  # C's headers are preferred, because a `#define _GLIBCXX_DEBUG` must come before all of C++.
  lenient:
    '(GCC\s+target)': -include bits/allocator.h
    '(int\w{1,9}_t|INT\w{1,9}_(?:MAX|MIN|C)|SIZE_MAX)\b': -include stdint.h
    '(std::u?int)': -include cstdint
    '\b(assert)\b': -include assert.h
  keep: main
  run: ./{program}
  out_of_memory: std::bad_alloc
  try: |
    #include <iostream>
    int main() { std::string line; std::getline(std::cin, line); std::cout << line << "\n"; }
  library: |
    #include <cassert>
    #include <map>
    #ifdef __GLIBCXX__
    #include <bits/stdc++.h>
    #include <ext/numeric>
    #include <ext/pb_ds/assoc_container.hpp>
    #include <ext/pb_ds/priority_queue.hpp>
    #include <ext/pb_ds/tree_policy.hpp>
    #include <ext/rope>
    #endif
    int main() { std::map<int, int> map; return map[0]; }
  library_script: *headers
  languages:
    cpp: {title: C++, standard: gnu++20, names: [c++, cxx, g++], newest: *newest_standard}
    cpp11: {title: C++ 11, standard: gnu++11, names: [c++11, cpp11-gcc, gnu++11, g++11]}
    cpp14: {title: C++ 14, standard: gnu++14, names: [c++14, cpp14-gcc, gnu++14, g++14]}
    cpp17: {title: C++ 17, standard: gnu++17, names: [c++17, cpp17-gcc, gnu++17, g++17]}
    cpp20: {title: C++ 20, standard: gnu++20, names: [c++20, cpp20-gcc, gnu++20, g++20]}
    cpp23: {title: C++ 23, standard: gnu++23, since: '11.0', names: [c++23, cpp23-gcc, gnu++23, g++23]}
    cpp26: {title: C++ 26, standard: gnu++26, since: '14.0', names: [c++26, cpp26-gcc, gnu++26, g++26]}

python:
  extensions: [.py, .py3]
  bad_names: (numpy|scipy|sympy)
  entry: [__main__.py, main.py]
  out_of_memory: MemoryError
  crash: "Traceback (most recent call last):\n  File"
  environ: {PYTHONINTMAXSTRDIGITS: "0"}
  try: print(input())
  library: |
    from __future__ import print_function
    import os, sys
    if sys.version_info < (3, 8):
        sys.exit()
    sys.excepthook = lambda kind, error, trace: print(kind.__name__, error, file=sys.stderr)
    import pkgutil, warnings
    warnings.simplefilter("ignore")
    # The names are fixed, so that a new module which a distribution leaves out is no damage.
    needed = """_strptime abc argparse array ast asyncio atexit base64 binascii bisect calendar cmath cmd code codecs
        collections collections.abc colorsys concurrent.futures configparser contextlib contextvars copy copyreg cProfile csv
        dataclasses datetime decimal difflib dis doctest email.parser encodings encodings.ascii encodings.cp1252 encodings.latin_1
        encodings.utf_16 enum errno fcntl filecmp fileinput fnmatch fractions functools gc getopt getpass gettext glob graphlib hashlib
        heapq hmac html html.parser http.client inspect io ipaddress itertools json keyword linecache locale logging math mimetypes
        mmap multiprocessing multiprocessing.pool numbers operator optparse pathlib pdb pickle platform pprint queue random re reprlib
        resource runpy sched secrets select selectors shelve shlex shutil signal socket stat statistics string struct subprocess
        sysconfig tarfile tempfile textwrap threading time timeit token tokenize tomllib traceback types typing unicodedata unittest
        urllib.parse uuid warnings weakref xml.etree.ElementTree zipfile zoneinfo""".split()
    since = {"graphlib": (3, 9), "zoneinfo": (3, 9), "tomllib": (3, 11)}
    known = getattr(sys, "stdlib_module_names", None)
    needed = [name for name in needed if sys.version_info >= since.get(name, ()) and (not known or name.split(".")[0] in known)]
    for name in needed:
        exec("from %s import *" % name, {})
    files = {getattr(sys.modules[name], "__file__", None) for name in needed} - {None}
    compiled = {getattr(getattr(sys.modules[name], "__spec__", None), "cached", None) for name in needed} - {None}
    print(*files | compiled, sep="\n")
    for folder in {os.path.dirname(file) for file in files} | {path for path in sys.path if path.endswith("lib-dynload")}:
        for name in os.listdir(folder) if os.path.isdir(folder) else ():
            if name.endswith((".py", ".so")) and not name.endswith(("__init__.py", "customize.py")):
                print(os.path.join(folder, name))
    print(*(path for path in sys.path if path.endswith("-packages") and os.access(path, os.R_OK)), sep="\n")
  offers: |
    import os, pkgutil, sys
    for name in "bz2 ctypes gzip lzma sqlite3 ssl zlib".split():
        try:
            print("offers", __import__(name).__name__)
        except Exception:
            pass
    sites = [path for path in sys.path if path.endswith("-packages") and os.access(path, os.R_OK)]
    records = [name.lower().rpartition(".")[0] for site in sites for name in os.listdir(site) if name.endswith("-info")]
    versions = dict(record.split("-")[:2] for record in reversed(records) if "-" in record)
    for module in pkgutil.iter_modules(sites):
        if not module.name.startswith("_") and module.name not in ("pip", "pkg_resources", "setuptools", "wheel"):
            print("offers", module.name, versions.get(module.name.lower(), ""))
  languages:
    python3:
      title: Python 3
      names: [python, py, py3, cpython, cpython3, python3-cpython]
      version: python3 --version
      landmarks: [lib*/python3*/os.py]
      compiler_title: Python
      compile: python3 -I -X int_max_str_digits=0 -m py_compile {source}
      run: python3 {program}
      note: In Python 3.12 and 3.13, a recursion through functools.cache or lru_cache fails after a few thousand calls. Use a dict instead.
      note_for: ' 3\.(12|13)\b'
    pypy3:
      title: PyPy 3
      names: [pypy, python3-pypy]
      version: pypy3 --version
      landmarks: [lib/pypy3*, lib-python]
      parts: [lib-python, lib_pypy, site-packages]
      compiler_title: PyPy
      compile: pypy3 -I -X int_max_str_digits=0 -m py_compile {source}
      run: pypy3 {program}
      # The delta would be an eighth of the machine's memory.
      environ: {PYPY_GC_MAX: "{mib}MB", PYPY_GC_MAX_DELTA: "{mib}MB"}
      memory: 64

java:
  extensions: [.java]
  version: javac --version
  landmarks: [lib/modules]
  parts: [conf, release]
  release: *first_number
  compile: javac -encoding UTF-8 -J-Xmx1g -J-XX:-UsePerfData -J-XX:+UseSerialGC -J-XX:TieredStopAtLevel=1 -d classes {source}
  keep: classes
  jar: true
  bad_names: '(?!(?:package|module)-info)(\d.*|.*[^\w$].*)'
  named_by: '\bpublic\s+(?:(?:abstract|final|sealed|non-sealed|strictfp)\s+){0,5}(?:class|interface|enum|record)\s+([\w$]+)'
  # With fewer than three processors, CompletableFuture starts a thread for each task.
  run: >-
    java -Xmx{memory} -Xms{memory} -Xmn{young} -Xss{stack} -XX:StackReservedPages=0 -Dfile.encoding=UTF-8
    -XX:+UseSerialGC -XX:ActiveProcessorCount=3 -XX:-UsePerfData -cp {program} {main}
  entry: [Main.java]
  memory: 128
  out_of_memory: java.lang.OutOfMemoryError
  crash: "Exception in thread *\n\tat "
  sees: [/etc/java*, /etc/crypto-policies]
  try: |
    public class main {
        public static void main(String[] a) { System.out.println(new java.util.Scanner(System.in).nextLine()); }
    }
  # A slim JDK has fewer modules. Its file `release` says which.
  library: |
    import java.nio.file.*;
    public class main {
        public static void main(String[] a) throws Exception {
            Path home = Paths.get(System.getProperty("java.home")), release = home.resolve("release");
            if (System.getProperty("java.version").startsWith("1.")) return;
            Path modules = FileSystems.getFileSystem(java.net.URI.create("jrt:/")).getPath("/modules");
            for (String line : Files.exists(release) ? Files.readAllLines(release) : new java.util.ArrayList<String>())
                for (String name : line.startsWith("MODULES=") ? line.split("\"")[1].split(" ") : new String[0])
                    if (!Files.exists(modules.resolve(name))) throw new Error("the module " + name + " is gone");
            for (Object file : Files.walk(modules.resolve("java.base/java")).toArray())
                if (file.toString().endsWith(".class"))
                    Class.forName(file.toString().replaceAll("^/modules/java.base/|.class$", "").replace('/', '.'), false, null);
            new java.security.SecureRandom().nextInt();
            new java.util.zip.Deflater().end();
            java.time.ZoneId.of("Europe/Paris").getRules();
            for (Path module : Files.newDirectoryStream(modules, "java.*")) System.out.println("offers " + module.getFileName());
            for (java.io.File file : home.resolve("lib").toFile().listFiles())
                if (file.getName().matches(".*[.](so|dat)|modules")) System.out.println(file);
            System.out.println(home.resolve("conf/security/java.security"));
        }
    }
  languages:
    java: {title: Java, names: [openjdk, jdk]}

kotlin:
  extensions: [.kt]
  # A runner's start waits for this, and it takes twice as long without the flags.
  version: kotlinc -J-XX:+UseSerialGC -J-XX:TieredStopAtLevel=1 -version
  landmarks: [lib/kotlin-compiler.jar]
  parts: [build.txt]
  compile: kotlinc -J-XX:+UseSerialGC -J-XX:TieredStopAtLevel=1 {source} -include-runtime -d main.jar
  keep: main.jar
  run: >-
    java -Xmx{memory} -Xms{memory} -Xmn{young} -Xss{stack} -XX:StackReservedPages=0 -Dfile.encoding=UTF-8
    -XX:+UseSerialGC -XX:ActiveProcessorCount=3 -XX:-UsePerfData -jar {program}
  entry: [Main.kt, main.kt]
  memory: 128
  out_of_memory: java.lang.OutOfMemoryError
  crash: "Exception in thread *\n\tat "
  sees: [/etc/java*, /etc/crypto-policies]
  try: fun main() { println(readLine()) }
  library: |
    fun main() {
        java.security.SecureRandom().nextInt()
        java.time.ZoneId.of("Europe/Paris").rules
        val home = java.io.File(System.getProperty("java.home"))
        home.resolve("lib").listFiles()!!.filter { it.extension in setOf("so", "dat") || it.name == "modules" }.forEach(::println)
    }
  languages:
    kotlin: {title: Kotlin, names: [kt, kotlin-jvm]}

javascript:
  extensions: [.js, .mjs, .cjs]
  version: node --version
  landmarks: [include/node, lib/node_modules]
  release: *first_number
  compiler_title: Node.js
  compile: node --check {source}
  run: node --max-old-space-size={mib} --max-semi-space-size=16 --stack-size={stack_kib} {program}
  entry: [main.js]
  memory: 64
  out_of_memory: JavaScript heap out of memory
  crash: "\n\nNode.js v"
  note: &typed_arrays Node.js frees a dropped typed array late, and until then it counts as memory. Reuse large ones with fill().
  try: process.stdout.write(require("fs").readFileSync(0))
  languages:
    javascript: {title: JavaScript, names: [js, node, nodejs]}

# Reading input needs the types of Node.js: `npm install --global typescript @types/node`, or Debian's node-typescript and nodejs.
typescript:
  extensions: [.ts]
  version: tsc --version
  landmarks: [lib/node_modules/typescript]
  folder_flags: [--typeRoots, "{folder}/lib/node_modules/@types,/usr/local/lib/node_modules/@types,/usr/lib/node_modules/@types"]
  compile: >-
    tsc --target es2022 --lib es2022 --module commonjs --strict false --skipLibCheck --types node --outDir out
    --typeRoots /usr/local/lib/node_modules/@types,/usr/lib/node_modules/@types,/usr/share/nodejs/@types {source}
  # In a module, a program's own `class Event` hides the global one. Old types of Node.js leave TextDecoder to `dom`.
  # These cannot be in `compile`: tsc 4 has no es2023, and --esModuleInterop breaks `import * as process`.
  lenient:
    (.): --moduleDetection force --lib es2022,dom,dom.iterable
    '\.(findLast|findLastIndex|toReversed|toSorted|toSpliced|with)\b': --lib es2023,dom,dom.iterable
    '\b(import)\s+[\w$]+\s*(?:,|from\b)': --esModuleInterop
  # Only a module can have `await` at its top level, but a module has no `require`. So that is tried last.
  newest:
    (.): --target esnext --lib esnext,dom,dom.iterable
    '\b(await)\b': --module esnext --moduleResolution bundler
  keep: out
  run: node --max-old-space-size={mib} --max-semi-space-size=16 --stack-size={stack_kib} {program}/{main}.js
  entry: [main.ts]
  memory: 64
  out_of_memory: JavaScript heap out of memory
  crash: "\n\nNode.js v"
  note: *typed_arrays
  try: process.stdout.write(require("fs").readFileSync(0))
  library_script: |
    "$1" --version | grep -q ^Version || exit 0
    "$@" --listFiles
  languages:
    typescript: {title: TypeScript, names: [ts]}

csharp:
  extensions: [.cs]
  version: mcs --version
  landmarks: [lib/mono]
  compiler_title: Mono
  compile: mcs -optimize+ -r:System.Numerics -out:main.exe {source}
  keep: main.exe
  run: mono {program}
  # The usual, concurrent collector runs out of heap while garbage is left.
  environ: {MONO_GC_PARAMS: "max-heap-size={mib}m,major=marksweep"}
  memory: 64
  out_of_memory: OutOfMemoryException
  crash: "Unhandled Exception:\n"
  sees: [/etc/mono]
  try: class main { static void Main() { System.Console.WriteLine(System.Console.ReadLine()); } }
  library: |
    using System; using System.Collections.Generic; using System.Linq; using System.Numerics;
    class main { static void Main() {
        foreach (var type in new[] { typeof(object), typeof(Enumerable), typeof(SortedSet<int>), typeof(BigInteger) })
            Console.WriteLine(type.Assembly.Location);
    } }
  languages:
    csharp: {title: "C#", names: ["c#", cs, mono, csharp-mono]}

go:
  extensions: [.go]
  bad_names: '(.*[^A-Za-z0-9].*)'
  version: go version
  landmarks: [pkg/tool]
  parts: [pkg, src, go.env, VERSION]
  # Without the mode, a package that is not `main` would leave a library.
  # Tables for a debugger would only slow the linker.
  compile: go build -buildmode=exe -trimpath -ldflags=-w -o main {source}
  keep: main
  run: ./{program}
  environ: {GOMEMLIMIT: "{memory}B", CGO_ENABLED: "0", GOTOOLCHAIN: local, GOPROXY: "off"}
  memory: 32
  out_of_memory: out of memory
  crash: "\n\ngoroutine "
  try: |
    package main
    import ("io"; "os")
    func main() { io.Copy(os.Stdout, os.Stdin) }
  # Compiling all packages would take minutes, so the rarer ones are only read.
  library: |
    package main
    import (_ "bufio"; _ "bytes"; _ "container/heap"; _ "container/list"; _ "container/ring"; _ "fmt"; _ "index/suffixarray"; _ "io/ioutil")
    import (_ "log"; _ "math/big"; _ "math/cmplx"; _ "math/rand"; _ "regexp"; _ "sort"; _ "text/scanner"; _ "text/tabwriter")
    func main() {}
  library_script: |
    "$1" version | grep -q '^go version' || exit 0
    "$1" list -deps -f '{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}' std encoding/csv encoding/json hash/crc64 hash/fnv hash/maphash
    "$@"
  languages:
    go: {title: Go, names: [golang]}

rust:
  extensions: [.rs]
  version: rustc --version
  landmarks: [lib/rustlib]
  # Each test gets a copy of the program, and nine tenths of it would be the library's tables for a debugger.
  compile: rustc --edition={standard} -C opt-level=2 -C strip=debuginfo --crate-name main --crate-type bin -o main {source}
  keep: main
  run: ./{program}
  entry: [main.rs]
  finds_others: true
  out_of_memory: memory allocation of
  try: fn main() { let mut line = String::new(); std::io::stdin().read_line(&mut line).unwrap(); print!("{}", line); }
  languages:
    # `cargo new` has chosen the edition of 2024 since Rust 1.85.
    rust: {title: Rust, standard: '2021', names: [rs, rustc], lenient: {(.): --edition=2024}}
    rust2024: {title: Rust 2024, standard: '2024', since: '1.85'}

haskell:
  extensions: [.hs]
  version: ghc --version
  landmarks: [lib/ghc-*]
  compiler_title: GHC
  compile: ghc -O2 -v0 -outputdir objects -o main {source}
  keep: main
  run: ./{program}
  entry: [Main.hs, main.hs]
  out_of_memory: heap overflow
  crash: CallStack
  sees: [/var/lib/ghc]
  try: main = getLine >>= putStrLn
  library_script: |
    folder=$("$1" --print-libdir) || exit 0
    find "$folder/" -name '*.hi' -o -name '*.a'
    find "$folder/" -name '*.dyn_hi' | sed 's/dyn_hi$/hi/' | xargs -r -d '\n' ls
  languages:
    haskell: {title: Haskell, names: [hs, ghc]}

ocaml:
  extensions: [.ml]
  bad_names: (?i)(str|unix|stdlib)
  version: ocamlopt -version
  landmarks: [lib/ocaml]
  compile: ocamlopt -I +str -I +unix unix.cmxa str.cmxa -o main {source}
  keep: main
  run: ./{program}
  out_of_memory: Out of memory
  crash: Fatal error
  try: let () = print_endline (read_line ())
  library_script: |
    folder=$("$1" -where) || exit 0
    find "$folder/" -maxdepth 1 -name 'stdlib*.cm[ix]' | sed 's/.$/i/; p; s/.$/x/' | xargs -r -d '\n' ls
  languages:
    ocaml: {title: OCaml, names: [ml, ocamlopt]}

pascal:
  extensions: [.pas, .pp, .dpr]
  bad_names: (?i)(system|objpas|math|sysutils|strutils|strings|classes|types|crt|matrix)
  finds_others: true
  entry: [main.pas, grader.pas]
  version: fpc -iV
  compiler_title: Free Pascal
  compile: fpc -v0ew -O2 -omain {source}
  keep: main
  run: ./{program}
  out_of_memory: Runtime error 203
  sees: [/etc/fpc*]
  try: "var line: ansistring; begin readln(line); writeln(line); end."
  library: uses classes, math, strings, sysutils, types; begin end.
  library_script: |
    "$1" -iV || exit 0
    "$@" -vt > log || { tail -n 3 log; exit 1; }
    sed -n 's/^Using unit path: //p' log | while read -r folder; do find "$folder" -maxdepth 1 -name '*.ppu' -o -name '*.o'; done
  languages:
    pascal: {title: Pascal, names: [pas, fpc, freepascal]}

ruby:
  extensions: [.rb]
  version: ruby --version
  landmarks: [lib/ruby]
  compile: ruby -c {source}
  run: ruby {program}
  environ: {RUBY_THREAD_VM_STACK_SIZE: "{stack}"}
  memory: 32
  entry: [main.rb]
  out_of_memory: NoMemoryError
  crash: Error)
  try: puts gets
  library: |
    %w[date delegate forwardable monitor pp securerandom set singleton stringio strscan time timeout].each { |name| require name }
    puts $LOADED_FEATURES.grep(%r{^/}), Dir[RbConfig::CONFIG["rubylibdir"] + "/*.rb"]
    Gem::Specification.each { |gem| puts "offers #{gem.name} #{gem.version}" unless gem.default_gem? } if defined?(Gem)
  languages:
    ruby: {title: Ruby, names: [rb]}
