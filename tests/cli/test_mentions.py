"""Checks that the commands and flags exist that hints, the console, the packages, the examples and the documents mention."""
import functools
import re

from support import build
from support.cli_help import Tree

TREE = Tree(build.goaktctl())
SOURCES = ("lib/**/*.h", "lib/**/*.cc", "cmd/**/*.h", "cmd/**/*.cc", "ui/src/**/*.ts*", "packaging/**/*", "examples/**/*.sh",
           "examples/**/*.md", "starter/**/*.md", "starter/**/*.sh", "scripts/*", "docs/**/*.md", "docs/openapi.yaml", "README.md",
           "CHANGELOG.md")
# It is generated.
OTHERS = ("docs/reference/goaktctl.md",)
# This section of the changelog names what no longer exists.
REMOVED = re.compile(r"^#### Removed .*?(?=^#)", re.M | re.S)
# Words that follow the name of the program in sentences, and in lists of programs.
PROSE = {"and", "cannot", "exits", "if", "itself", "libgoakt", "only", "processes", "reference", "uses"}
MENTION = re.compile(r"""(?<![\w.-])goaktctl ([a-z][a-z-]*)(?: ([a-z][a-z-]*))?(.*?)(?=$|[`"';|&),]|\. | #|goaktctl )""")


def documented_flags():
    """Returns the long flags of each command, including the global ones."""
    def flags(command):
        names = [flag.removeprefix("--") for flag in (*TREE.flags, *command.flags)]
        return {"help", *names, *(f"no-{name}" for name in names)}

    return {path: flags(command) for path, command in TREE.commands.items()}


@functools.cache
def source_lines():
    files = sorted({file for pattern in SOURCES for file in build.SOURCE.glob(pattern) if file.is_file()})
    texts = {str(file.relative_to(build.SOURCE)): file.read_text(encoding="utf-8", errors="replace") for file in files}
    texts["CHANGELOG.md"] = REMOVED.sub(lambda section: "\n" * section[0].count("\n"), texts["CHANGELOG.md"])
    return {name: text.splitlines() for name, text in texts.items()}


def mistakes(line, commands):
    for first, second, rest in MENTION.findall(line):
        groups = {path.split()[0] for path in commands if " " in path}
        path = f"{first} {second}" if first in groups and second else first
        if path in commands:
            yield from (f"{path} has no --{flag}" for flag in re.findall(r" --([a-z-]+)", rest) if flag not in commands[path])
        elif path not in groups | PROSE:
            yield f"there is no command {path}"


def test_mistakes_are_found():
    line = "Run `goaktctl lst`, `goaktctl state lst`, `goaktctl ls --grians` or goaktctl drain ID --cancel -o json; goaktctl exits."
    assert list(mistakes(line, documented_flags())) == [
        "there is no command lst", "there is no command state lst", "ls has no --grians"]


def test_every_mentioned_command_exists():
    commands, found = documented_flags(), []
    for name, lines in source_lines().items():
        if name.startswith((*OTHERS, "scripts/")):  # Scripts use the name of the program in many other ways.
            continue
        for number, line in enumerate(lines, 1):
            if "goaktctl " not in line:
                continue
            # Only what a document or a comment marks as code is a command.
            is_text = not line.startswith(("    ", "$ ")) if name.endswith(".md") else line.lstrip().startswith(("//", "#", "*", "/*"))
            for code in re.findall(r"`([^`]*)`", line) if is_text else [line]:
                found += [f"{name}:{number}: {mistake}" for mistake in mistakes(code, commands)]
    assert not found, "\n".join(found)


def test_an_exempt_file_exists():
    assert not {*OTHERS} - source_lines().keys()


def test_the_changelog_abbreviates_only_commands_that_exist():
    """It may omit the name of the program in lists, as in "`goaktctl send` and `deadletter replay`"."""
    commands = documented_flags()
    items = [item for item in re.split(r"\n[-\n]", "\n".join(source_lines()["CHANGELOG.md"])) if "`goaktctl" in item]
    spans = [" ".join(span.split()).removeprefix("goaktctl ") for item in items for span in re.findall(r"`([^`]*)`", item)]
    mentions = [span for span in spans if re.match(r"(?!goaktd )[a-z]+ [a-z-]", span)]
    assert mentions
    assert not [mistake for mention in mentions for mistake in mistakes(f"goaktctl {mention}", commands)]
