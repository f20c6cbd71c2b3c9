"""The classes of Java's library that most programs use, loaded and linked, so that each test starts sooner.

All teams' programs get the same file, so they see it through a read-only mount. A sealed copy would
belong to them on a runner that is not root, and they could leave each other notes in its attributes.

The archive changes identity hashes, and so the order of some hash tables. So does one without linking.
"""

from dataclasses import dataclass, replace
from pathlib import Path, PurePosixPath

from runners.agent.programs.compilation import ProgramCommand
from runners.agent.programs.manifest import Manifest
from runners.agent.programs.precompiled import NAME, Maker
from runners.agent.rules.languages import Language, memory_sizes
from runners.agent.rules.mounts import Mount

PLACE = Path("/java-start.jsa")
"""Its path in the sandbox. Any folder could be one that a language `sees`, and so be read-only."""

FLAGS = (
    # Java would print on standard output why it cannot use an archive.
    "-Xlog:aot*=off,cds*=off",
    # At a random address, each start would rewrite the whole archive.
    "-XX:+UnlockDiagnosticVMOptions",
    "-XX:ArchiveRelocationMode=0",
)
SAMPLE_MEMORY = 256 << 20
FITTING_HEAPS = range(16 << 20, 31 << 30)
"""A tiny heap has no room for the archive's objects, and a huge one has wider pointers than they have."""

SCRIPT = f"""
"$@" -XX:TieredStopAtLevel=1 -m jdk.compiler/com.sun.tools.javac.Main main.java
"$@" -m jdk.jartool/sun.tools.jar.Main cfe main.jar main *.class
"$@" -XX:DumpLoadedClassList=classes -jar main.jar > /dev/null
"$@" -Xshare:dump -XX:+AOTClassLinking -XX:SharedClassListFile=classes -XX:SharedArchiveFile={NAME} > /dev/null
"$@" -Xshare:on -XX:SharedArchiveFile={NAME} -jar main.jar > /dev/null
"""
"""The archive is dumped without a class path, so it has none of the sample's classes, and no profile of
its code. The last line fails unless Java can use the archive. Before Java 24, the script fails."""

SAMPLE = r"""
import java.io.*;
import java.math.*;
import java.util.*;
import java.util.stream.*;
public class main {
    record Point(int x, long y) {}
    public static void main(String[] arguments) throws IOException {
        byte[] input = "3 1 2.5 word\nline\n".getBytes();
        Scanner in = new Scanner(new ByteArrayInputStream(input));
        String text = in.nextInt() + " " + in.nextLong() + in.nextDouble() + in.next() + in.nextLine();
        BufferedReader reader = new BufferedReader(new InputStreamReader(new ByteArrayInputStream(input)));
        text += new StringTokenizer(reader.readLine()).nextToken();
        text += new StreamTokenizer(reader).nextToken();
        text += Arrays.stream("3 1".split("\\s+")).mapToInt(Integer::parseInt).sum() + " ";
        Arrays.sort(new Random(1).ints(1000).toArray());
        Arrays.sort(new Random(1).longs(1000).toArray());
        Arrays.sort(new Random(1).doubles(1000).toArray());
        List<Point> points = new ArrayList<>(List.of(new Point(1, 2), new Point(0, 3)));
        points.sort(Comparator.comparingInt(Point::x).thenComparingLong(Point::y).reversed());
        Collections.sort(points, (a, b) -> a.x - b.x);
        new HashMap<Point, Integer>().merge(points.get(0), 1, Integer::sum);
        List<Collection<Integer>> all = List.of(
            new TreeSet<>(), new PriorityQueue<>(), new ArrayDeque<>(), new LinkedList<>(), new Stack<>()
        );
        for (Collection<Integer> one : all) {
            one.add(1);
            text += one.stream().filter(x -> x > 0).sorted().map(String::valueOf).collect(Collectors.joining());
        }
        PrintWriter out = new PrintWriter(new BufferedWriter(new OutputStreamWriter(System.out)));
        out.printf("%d %s %.3f%n", 1, points, 0.5);
        out.println(new BigDecimal(BigInteger.TEN.pow(30)) + " " + new BitSet());
        out.flush();
        System.out.println(text);
    }
}
"""


class StartArchive(Maker):
    """Java makes it from the list of the classes that the sample loads."""

    sample = SAMPLE

    def making(self, argv: tuple[str, ...]) -> tuple[str, ...]:
        java, *options = argv
        return ("/bin/sh", "-ec", SCRIPT, "sh", java, *FLAGS, *options)


START_ARCHIVE = StartArchive()


@dataclass(frozen=True, slots=True)
class HeldArchive:
    """An archive in the cache, and the manifest that tells whether it is still whole."""

    mount: Mount
    manifest: Manifest


def runtime_as_compiler(language: Language) -> Language | None:
    """Return the language whose compiler makes this one's archive, or None if Java does not run it."""
    runtime = language.run[0]
    if PurePosixPath(runtime).name != "java":
        return None
    sizes = memory_sizes(SAMPLE_MEMORY)
    options = (option.format(**sizes) for option in language.run_options)
    return replace(
        language,
        extensions=(".java",),
        compile=(runtime, *options),
        # The script names the sample, so the command has no `{source}` for others to follow.
        finds_others=True,
    )


def starting_from(archive: Mount, command: ProgramCommand, *, heap: int) -> ProgramCommand:
    """Return the command that runs a program with the archive."""
    if heap not in FITTING_HEAPS:
        return command
    java, *rest = command.argv
    argv = (java, f"-XX:SharedArchiveFile={PLACE}", *FLAGS, *rest)
    return replace(command, argv=argv, mounts=(*command.mounts, archive))
