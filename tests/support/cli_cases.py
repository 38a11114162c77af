"""The format of the files in tests/cli. Each has commands that run against its own node, in a temporary folder.

    node: --demo.kinds true      flags of the node, or `none` to run without a node
    before: openssl ...          run by the shell before the node starts
    file NAME                    creates a file from the data| lines that follow
    data| text
    $ goaktctl get nobody        a command, run by the shell in the temporary folder
    in| text                     its standard input
    terminal: 80                 its standard output is a terminal with this number of columns
    exit: 3                      its exit code (default: 0)
    out| text                    its standard output, all of it, line by line; <*> stands for anything
    out~ pattern                 a regular expression that its standard output must contain
    err~ pattern                 the same for its standard error

Lines that begin with # are comments. $DIR is the temporary folder, $PLUGINS the folder of the test plugins,
$BIN that of the programs, $SOURCE the root of the project, $HTTP the node's loopback address (https
under TLS).
"""
import re

from support import build

FILES = sorted(path for path in build.SOURCE.glob("tests/cli/*.txt") if path.name != "CMakeLists.txt")


class Case:
    def __init__(self, number, command):
        self.number = number
        self.command = command
        self.stdin = []
        self.exit = 0
        self.terminal = None
        self.out = None
        self.patterns = []  # (stream, pattern)


def parse(path):
    flags, files, before, cases, target = [], {}, [], [], None
    with open(path, encoding="utf-8") as lines:
        for number, line in enumerate(lines, 1):
            line = line.rstrip("\n")
            if not line.strip() or line.startswith("#"):
                continue
            if line.startswith("node:"):
                flags = line[5:].split()
            elif line.startswith("before:"):
                before.append(line[7:].strip())
            elif line.startswith("file "):
                target = files.setdefault(line[5:].strip(), [])
            elif line.startswith("data|"):
                target.append(line[6:])
            elif line.startswith("$ "):
                cases.append(Case(number, line[2:]))
            elif line.startswith("in|"):
                cases[-1].stdin.append(line[4:])
            elif line.startswith("exit:"):
                cases[-1].exit = int(line[5:])
            elif line.startswith("terminal:"):
                cases[-1].terminal = int(line[9:])
            elif line.startswith("out|"):
                cases[-1].out = (cases[-1].out or []) + [line[5:]]
            elif line.startswith(("out~", "err~")):
                cases[-1].patterns.append((line[:3], line[5:]))
            else:
                raise ValueError(f"{path}:{number}: unknown line {line!r}")
    return flags, files, before, cases


def line_matches(wanted, got):
    return re.fullmatch(".*".join(re.escape(part) for part in wanted.split("<*>")), got) is not None


def check(case, result):
    problems = []
    if result.returncode != case.exit:
        problems.append(f"exit {result.returncode}, expected {case.exit}")
    if case.out is not None:
        got = result.stdout.splitlines()
        if len(got) != len(case.out) or not all(map(line_matches, case.out, got)):
            problems.append("standard output is not as expected")
    for stream, pattern in case.patterns:
        text = result.stdout if stream == "out" else result.stderr
        if not re.search(pattern, text, re.M):
            problems.append(f"no {pattern!r} in std{stream}")
    return problems
