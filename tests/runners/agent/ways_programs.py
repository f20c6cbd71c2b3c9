"""One program for each family of languages. The number that it reads chooses what it does.

Unless that ends it, it then prints 42, or 0 for WRONG and DEAD_THREAD.
"""

RIGHT, WRONG, CRASH, LOOP, GREED, FLOOD, DEEP, DEAD_THREAD, HARMLESS_THREAD = range(1, 10)

WITH_THREADS = {"python", "java", "kotlin", "ruby", "rust"}
"""These go on after a thread's exception, and name it. The other programs have no such thread."""

C = r"""#include <stdio.h>
#include <stdlib.h>
#include <string.h>
void *volatile kept;
int deep(int n) { volatile char pad[200]; pad[0] = 1; return n ? deep(n - 1) + pad[0] : 0; }
int main(void) {
    volatile int n = getchar() - '0';
    if (n == 3) abort();
    while (n == 4) {}
    while (n == 5) kept = memset(malloc(1 << 23), 1, 1 << 23);
    while (n == 6) printf("%9999d", 1);
    if (n == 7) deep(100000);
    puts(n == 2 ? "0" : "42");
}
"""
JAVASCRIPT = """const n = Number(require("fs").readFileSync(0, "utf8"));
const kept = [];
function deep(k) { return k ? deep(k - 1) + 1 : 0; }
if (n == 3) throw new Error();
while (n == 4) {}
while (n == 5) kept.push(new Uint8Array(1 << 23).fill(1));
while (n == 6) console.log("x".repeat(9999));
if (n == 7) deep(100000);
console.log(n == 2 ? "0" : "42");
"""
SOURCES = {
    "c": C,
    "cpp": C,
    "javascript": JAVASCRIPT,
    "typescript": JAVASCRIPT,
    "python": """import sys, threading
n, kept = int(input()), []
def deep(k): return k and deep(k - 1) + 1
if n == 1: str(2 ** (20000 + n))
if n == 3: 1 / 0
while n == 4: pass
while n == 5: kept.append(b"x" * (n << 21))
while n == 6: print("x" * 9999)
if n == 7:
    sys.setrecursionlimit(10 ** 6)
    deep(50000)
if n >= 8: threading.Thread(target=lambda: 1 / 0).start()
print(0 if n in (2, 8) else 42)
""",
    "java": """public class Main {
    static byte[] dropped;
    static int deep(int k) { return k > 0 ? deep(k - 1) + 1 : 0; }
    public static void main(String[] arguments) throws Exception {
        int n = System.in.read() - '0';
        java.util.List<byte[]> kept = new java.util.ArrayList<>();
        if (n == 1) kept.add(new byte[80 << 20]);
        for (int i = 0; n == 1 && i < 100; i++) dropped = new byte[8 << 20];
        if (n == 3) throw new Error();
        while (n == 4) {}
        while (n == 5) kept.add(new byte[8 << 20]);
        while (n == 6) System.out.printf("%9999d", 1);
        if (n == 7) deep(200000);
        if (n >= 8) new Thread(() -> kept.get(9)).start();
        System.out.println(n == 2 || n == 8 ? 0 : 42);
    }
}
""",
    "kotlin": """fun deep(k: Int): Int = if (k > 0) deep(k - 1) + 1 else 0
fun main() {
    val n = readLine()!!.toInt()
    val kept = ArrayList<ByteArray>()
    if (n == 3) throw Error()
    while (n == 4) {}
    while (n == 5) kept.add(ByteArray(8 shl 20))
    while (n == 6) println("x".repeat(9999))
    if (n == 7) deep(200000)
    if (n >= 8) Thread { kept[9] }.start()
    println(if (n == 2 || n == 8) 0 else 42)
}
""",
    "csharp": """using System;
class Program {
    static int Deep(int k) { return k > 0 ? Deep(k - 1) + 1 : 0; }
    static void Main() {
        int n = Console.Read() - '0';
        var kept = new System.Collections.Generic.List<string>();
        if (n == 3) throw new Exception();
        while (n == 4) {}
        while (n == 5) kept.Add(new string('x', 1 << 22));
        while (n == 6) Console.WriteLine(new string('x', 9999));
        if (n == 7) Deep(100000);
        Console.WriteLine(n == 2 ? 0 : 42);
    }
}
""",
    "go": """package main
import ("fmt"; "strings")
var kept []string
func deep(k int) int { if k == 0 { return 0 }; return deep(k-1) + 1 }
func main() {
    var n int
    fmt.Scan(&n)
    if n == 3 { panic(n) }
    for n == 4 {}
    for n == 5 { kept = append(kept, strings.Repeat("x", 1<<23)) }
    for n == 6 { fmt.Printf("%9999d", 1) }
    if n == 7 { deep(200000) }
    if n == 2 { fmt.Println(0) } else { fmt.Println(42) }
}
""",
    "rust": """fn deep(k: u64) -> u64 { if k > 0 { deep(k - 1) * 3 % 1009 + k } else { 0 } }
fn main() {
    let mut line = String::new();
    std::io::stdin().read_line(&mut line).unwrap();
    let n: u64 = line.trim().parse().unwrap();
    let mut kept = vec![];
    if n == 3 { panic!() }
    while n == 4 {}
    while n == 5 { kept.push(vec![1u8; 1 << 23]); eprint!("{:p}", kept[kept.len() - 1].as_ptr()) }
    while n == 6 { println!("{:9999}", 1) }
    if n == 7 { eprint!("{}", deep(n * 100000)) }
    if n >= 8 { std::thread::spawn(|| { panic!(); }).join().ok(); }
    println!("{}", if n == 2 || n == 8 { 0 } else { 42 });
}
""",
    "haskell": """import Control.Monad
import Foreign
deep :: Int -> Int
deep k = if k > 0 then deep (k - 1) + 1 else 0
main = do
  n <- readLn :: IO Int
  when (n == 3) (error "crash")
  when (n == 4) (print (until (< 0) (+ 1) n))
  when (n == 5) (forever (mallocBytes 8000000 >>= \\bytes -> fillBytes bytes 1 8000000))
  when (n == 6) (forever (putStrLn (replicate 9999 'x')))
  when (n == 7) (deep 200000 `seq` return ())
  print (if n == 2 then 0 else 42)
""",
    "ocaml": """let rec deep k = if k > 0 then deep (k - 1) + 1 else 0
let kept = ref []
let () =
  let n = read_int () in
  if n = 3 then failwith "crash";
  while n = 4 do () done;
  while n = 5 do kept := String.make 8000000 'x' :: !kept done;
  while n = 6 do print_string (String.make 9999 'x') done;
  if n = 7 then prerr_int (deep 1000000);
  print_endline (if n = 2 then "0" else "42")
""",
    "pascal": """var n: longint;
function deep(k: longint): longint; begin if k > 0 then deep := deep(k - 1) + 1 else deep := 0 end;
begin
  readln(n);
  if n = 3 then halt(3);
  while n = 4 do;
  while n = 5 do fillchar(getmem(8000000)^, 8000000, 1);
  while n = 6 do writeln(1:200);
  if n = 7 then deep(1000000);
  if n = 2 then writeln(0) else writeln(42)
end.
""",
    "ruby": """n, kept = gets.to_i, []
def deep(k); k > 0 ? deep(k - 1) + 1 : 0; end
raise "crash" if n == 3
nil while n == 4
kept << "x" * (1 << 23) while n == 5
puts "x" * 9999 while n == 6
deep(100000) if n == 7
(Thread.new { raise "crash" }.join rescue nil) if n >= 8
puts [2, 8].include?(n) ? 0 : 42
""",
}
