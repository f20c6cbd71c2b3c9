# Judges one submission, a program for the shell, and prints its verdict for the server.
# The package holds tests/NAME.in and tests/NAME.out. Nothing but the verdict may be printed here.
passed=0

verdict() {
  printf '{"verdict": "%s", "score": %d, "maxScore": %d}\n' "$1" "$passed" "$total"
  exit
}

# Only root can read the package and this folder, so the program cannot look up the answers.
mkdir -m 700 /tmp/judge && unzip -q /judge/package.zip -d /tmp/judge || exit 1
# Where root may not become another user, every program would seem to crash.
su -s /bin/sh nobody -c : || exit 1
total=$(ls /tmp/judge/tests/*.in | wc -l)

for input in /tmp/judge/tests/*.in; do
  # The program can kill the inner timer. The outer one works only if the runner grants CAP_KILL.
  timeout -s KILL 2 su -s /bin/sh nobody -c 'ulimit -f 2048; exec timeout -s KILL 2 sh /judge/submission/*' <"$input" >/tmp/judge/output 2>/dev/null
  case $? in
    0) ;;
    137) verdict "Time limit exceeded" ;; # A kill for memory has this code too.
    *) verdict "Runtime error" ;;
  esac
  cmp -s /tmp/judge/output "${input%.in}.out" || verdict "Wrong answer"
  passed=$((passed + 1))
done
verdict "Accepted"
