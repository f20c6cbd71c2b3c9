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
#   compile        the command that makes a program of a source, or only checks the source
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
#   environ        environment variables for `compile` and `run`
#   sees           files and folders outside /usr that the commands read; * stands for any part of a name
#   try            a program for `doctor`, which prints the line that it reads
#
# In `compile`, `run` and `environ`: {source} is the source; {program} what is to be run; {main} the class to start, or the name of the
# source without its extension; {memory} the memory limit in bytes, and {mib} in MiB; {stack} and {stack_kib} the same, but at most 1 GiB;
# {young} the bytes of it for Java's young objects. Programs are looked for in /usr/local/bin, /usr/bin, /bin and /usr/local/go/bin.

c:
  extensions: [.c]
  version: gcc --version
  compile: gcc -std={standard} -O2 -x c -pipe -fdiagnostics-color=never -o main {source} -lm
  keep: main
  run: ./{program}
  try: |
    #include <stdio.h>
    int main(void) { char line[99]; if (fgets(line, 99, stdin)) fputs(line, stdout); return 0; }
  languages:
    c: {title: C, standard: gnu17, names: [gcc]}
    c11: {title: C 11, standard: gnu11, names: [c11-gcc, gnu11]}
    c17: {title: C 17, standard: gnu17, names: [c17-gcc, c18, gnu17]}

cpp:
  extensions: [.cpp, .cc, .cxx, .c++, .cp, .C]
  version: g++ --version
  compile: g++ -std={standard} -O2 -x c++ -pipe -fdiagnostics-color=never -o main {source} -lm
  keep: main
  run: ./{program}
  out_of_memory: std::bad_alloc
  try: |
    #include <iostream>
    int main() { std::string line; std::getline(std::cin, line); std::cout << line << "\n"; }
  languages:
    cpp: {title: C++, standard: gnu++20, names: [c++, cxx, g++]}
    cpp11: {title: C++ 11, standard: gnu++11, names: [c++11, cpp11-gcc, gnu++11, g++11]}
    cpp14: {title: C++ 14, standard: gnu++14, names: [c++14, cpp14-gcc, gnu++14, g++14]}
    cpp17: {title: C++ 17, standard: gnu++17, names: [c++17, cpp17-gcc, gnu++17, g++17]}
    cpp20: {title: C++ 20, standard: gnu++20, names: [c++20, cpp20-gcc, gnu++20, g++20]}
    cpp23: {title: C++ 23, standard: gnu++23, names: [c++23, cpp23-gcc, gnu++23, g++23]}

python:
  extensions: [.py, .py3]
  bad_names: (numpy|scipy|sympy)
  entry: [__main__.py, main.py]
  out_of_memory: MemoryError
  crash: "Traceback (most recent call last):\n  File"
  try: print(input())
  languages:
    python3:
      title: Python 3
      names: [python, py, py3, cpython, cpython3, python3-cpython]
      version: python3 --version
      compile: python3 -I -m py_compile {source}
      run: python3 {program}
    pypy3:
      title: PyPy 3
      names: [pypy, python3-pypy]
      version: pypy3 --version
      compile: pypy3 -I -m py_compile {source}
      run: pypy3 {program}
      environ: {PYPY_GC_MAX: "{mib}MB"}
      memory: 64

java:
  extensions: [.java]
  version: javac --version
  compile: javac -encoding UTF-8 -J-XX:-UsePerfData -J-XX:+UseSerialGC -J-XX:TieredStopAtLevel=1 -d classes {source}
  keep: classes
  jar: true
  bad_names: '(?!(?:package|module)-info)(\d.*|.*[^\w$].*)'
  named_by: '\bpublic\s+(?:(?:abstract|final|sealed|non-sealed|strictfp)\s+){0,5}(?:class|interface|enum|record)\s+([\w$]+)'
  run: java -Xmx{memory} -Xms{memory} -Xmn{young} -Xss{stack} -XX:StackReservedPages=0 -Dfile.encoding=UTF-8 -XX:+UseSerialGC -XX:-UsePerfData -cp {program} {main}
  entry: [Main.java]
  memory: 128
  out_of_memory: java.lang.OutOfMemoryError
  crash: "Exception in thread *\n\tat "
  sees: [/etc/java*]
  try: |
    public class main {
        public static void main(String[] a) { System.out.println(new java.util.Scanner(System.in).nextLine()); }
    }
  languages:
    java: {title: Java, names: [openjdk, jdk]}

kotlin:
  extensions: [.kt]
  version: kotlinc -version
  compile: kotlinc -J-XX:TieredStopAtLevel=1 {source} -include-runtime -d main.jar
  keep: main.jar
  run: java -Xmx{memory} -Xms{memory} -Xmn{young} -Xss{stack} -XX:StackReservedPages=0 -Dfile.encoding=UTF-8 -XX:+UseSerialGC -XX:-UsePerfData -jar {program}
  entry: [Main.kt, main.kt]
  memory: 128
  out_of_memory: java.lang.OutOfMemoryError
  crash: "Exception in thread *\n\tat "
  sees: [/etc/java*]
  try: fun main() { println(readLine()) }
  languages:
    kotlin: {title: Kotlin, names: [kt, kotlin-jvm]}

javascript:
  extensions: [.js, .mjs, .cjs]
  version: node --version
  compile: node --check {source}
  run: node --max-old-space-size={mib} --stack-size={stack_kib} {program}
  entry: [main.js]
  memory: 64
  out_of_memory: JavaScript heap out of memory
  crash: "\n\nNode.js v"
  try: process.stdout.write(require("fs").readFileSync(0))
  languages:
    javascript: {title: JavaScript, names: [js, node, nodejs]}

# Reading input needs the types of Node.js: `npm install --global typescript @types/node`, or Debian's node-typescript and nodejs.
typescript:
  extensions: [.ts]
  version: tsc --version
  compile: >-
    tsc --target es2022 --module commonjs --skipLibCheck --types node --outDir out
    --typeRoots /usr/local/lib/node_modules/@types,/usr/lib/node_modules/@types,/usr/share/nodejs/@types {source}
  keep: out
  run: node --max-old-space-size={mib} --stack-size={stack_kib} {program}/{main}.js
  entry: [main.ts]
  memory: 64
  out_of_memory: JavaScript heap out of memory
  crash: "\n\nNode.js v"
  try: process.stdout.write(require("fs").readFileSync(0))
  languages:
    typescript: {title: TypeScript, names: [ts]}

csharp:
  extensions: [.cs]
  version: mcs --version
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
  languages:
    csharp: {title: "C#", names: ["c#", cs, mono, csharp-mono]}

go:
  extensions: [.go]
  bad_names: '(.*[^A-Za-z0-9].*)'
  version: go version
  compile: go build -trimpath -o main {source}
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
  languages:
    go: {title: Go, names: [golang]}

rust:
  extensions: [.rs]
  version: rustc --version
  compile: rustc --edition 2021 -C opt-level=2 --crate-name main -o main {source}
  keep: main
  run: ./{program}
  entry: [main.rs]
  finds_others: true
  out_of_memory: memory allocation of
  try: fn main() { let mut line = String::new(); std::io::stdin().read_line(&mut line).unwrap(); print!("{}", line); }
  languages:
    rust: {title: Rust, names: [rs, rustc]}

haskell:
  extensions: [.hs]
  version: ghc --version
  compile: ghc -O2 -v0 -outputdir objects -o main {source}
  keep: main
  run: ./{program}
  entry: [Main.hs, main.hs]
  out_of_memory: heap overflow
  crash: CallStack
  sees: [/var/lib/ghc]
  try: main = getLine >>= putStrLn
  languages:
    haskell: {title: Haskell, names: [hs, ghc]}

ocaml:
  extensions: [.ml]
  bad_names: (?i)(str|unix|stdlib)
  version: ocamlopt -version
  compile: ocamlopt -I +str -I +unix unix.cmxa str.cmxa -o main {source}
  keep: main
  run: ./{program}
  out_of_memory: Out of memory
  crash: Fatal error
  try: let () = print_endline (read_line ())
  languages:
    ocaml: {title: OCaml, names: [ml, ocamlopt]}

pascal:
  extensions: [.pas, .pp, .dpr]
  bad_names: (?i)(system|objpas|math|sysutils|strutils|strings|classes|types|crt|matrix)
  finds_others: true
  entry: [main.pas, grader.pas]
  version: fpc -iV
  compile: fpc -v0ew -O2 -omain {source}
  keep: main
  run: ./{program}
  out_of_memory: Runtime error 203
  sees: [/etc/fpc*]
  try: "var line: ansistring; begin readln(line); writeln(line); end."
  languages:
    pascal: {title: Pascal, names: [pas, fpc, freepascal]}

ruby:
  extensions: [.rb]
  version: ruby --version
  compile: ruby -c {source}
  run: ruby {program}
  environ: {RUBY_THREAD_VM_STACK_SIZE: "{stack}"}
  memory: 32
  entry: [main.rb]
  out_of_memory: NoMemoryError
  crash: Error)
  try: puts gets
  languages:
    ruby: {title: Ruby, names: [rb]}
