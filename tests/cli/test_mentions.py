"""Checks that the commands and flags exist that hints, the console, the packages, the examples and the documents mention."""
import re
import subprocess

from support import build

SOURCES = ("lib/**/*.h", "lib/**/*.cc", "cmd/**/*.h", "cmd/**/*.cc", "ui/src/**/*.ts*", "packaging/**/*", "examples/**/*.sh",
           "examples/**/*.md", "starter/**/*.md", "docs/**/*.md", "docs/openapi.yaml", "README.md")
# They describe other releases, or are generated.
OTHERS = ("docs/releases/migrating-", "docs/reference/goaktctl.md")
# Words that follow the name of the program in sentences, and in lists of programs.
PROSE = {"and", "cannot", "exits", "if", "itself", "libgoakt", "only", "processes", "reference", "uses"}
MENTION = re.compile(r"""(?<![\w.-])goaktctl ([a-z][a-z-]*)(?: ([a-z][a-z-]*))?(.*?)(?=$|[`"';|&),]|\. | #|goaktctl )""")


def documented_flags():
    """Returns the long flags of each command, including the global ones."""
    text = subprocess.run([build.goaktctl(), "__docs"], check=True, capture_output=True, text=True).stdout
    head, *sections = text.split("\n### ")

    def flags(section):
        names = re.findall(r"^\| `(?:-\w, ?)?--([a-z-]+)", section, re.MULTILINE)
        return {"help", *names, *(f"no-{name}" for name in names)}

    return {section.split("\n")[0]: flags(head) | flags(section) for section in sections}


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
    for file in sorted({file for pattern in SOURCES for file in build.SOURCE.glob(pattern) if file.is_file()}):
        name = str(file.relative_to(build.SOURCE))
        if name.startswith(OTHERS):
            continue
        for number, line in enumerate(file.read_text(encoding="utf-8", errors="replace").splitlines(), 1):
            if "goaktctl " not in line:
                continue
            # Only what a document or a comment marks as code is a command.
            is_text = not line.startswith(("    ", "$ ")) if file.suffix == ".md" else line.lstrip().startswith(("//", "#", "*", "/*"))
            for code in re.findall(r"`([^`]*)`", line) if is_text else [line]:
                found += [f"{name}:{number}: {mistake}" for mistake in mistakes(code, commands)]
    assert not found, "\n".join(found)


def test_the_release_notes_abbreviate_only_commands_that_exist():
    """They omit the name of the program in lists, as in "`goaktctl send` and `deadletter replay`"."""
    commands = documented_flags()
    notes = [file for file in build.SOURCE.glob("docs/releases/*.md") if not str(file.relative_to(build.SOURCE)).startswith(OTHERS)]
    items = [item for file in notes for item in re.split(r"\n[-\n]", file.read_text(encoding="utf-8")) if "`goaktctl" in item]
    spans = [" ".join(span.split()).removeprefix("goaktctl ") for item in items for span in re.findall(r"`([^`]*)`", item)]
    mentions = [span for span in spans if re.match(r"(?!goaktd )[a-z]+ [a-z-]", span)]
    assert mentions
    assert not [mistake for mention in mentions for mistake in mistakes(f"goaktctl {mention}", commands)]
