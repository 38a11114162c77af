"""Parses the output of `goaktctl __docs`, and finds the commands that a shell line runs."""

import re
import shlex
import subprocess


class Command:
    def __init__(self, path):
        self.path = path
        self.calls = ""     # "GET /v1/actors"; empty if it sends no request
        self.exits = set()  # as documented in its help
        self.examples = []
        self.flags = {}     # {"--limit": "N", "--all": ""}
        self.arguments = []  # ["NAME", "NODE"]

    @property
    def example(self):
        return self.examples[0] if self.examples else ""


class Tree:
    def __init__(self, goaktctl):
        self.commands, self.flags, self.flags_with_values = {}, {}, set()
        self.parse(subprocess.run([goaktctl, "__docs"], check=True, capture_output=True, text=True).stdout)

    def parse(self, text):
        command = None
        for line in text.splitlines():
            if found := re.match(r"\| `(?:-\w, ?)?(-[\w-]+) ?(\w*)", line):
                (command or self).flags[found[1]] = found[2]
            elif command and (found := re.match(r"\| `([A-Z]+)[.`]", line)):
                command.arguments.append(found[1])
            if line.startswith("### "):
                command = self.commands.setdefault(line[4:], Command(line[4:]))
            elif command is None and (found := re.match(r"\| `(-[^ `]*) (TEXT|NODE|DURATION|N)`", line)):
                self.flags_with_values.update(found[1].split(","))
            elif command and line.startswith("    ") and "goaktctl " in line:
                if not line.startswith(f"    goaktctl {command.path} [") and "[flags]" not in line:
                    self.take_example(command, line.strip())
            elif command and "Exit codes:" in line:
                command.exits = {int(n) for n in re.search(r"Exit codes: ([\d, ]+)", line)[1].split(",")}
                if found := re.search(r"Admin API: `([^`]+)`", line):
                    command.calls = found[1]

    def take_example(self, command, line):
        """Skips the synopsis, which looks like an example but precedes the line with the exit codes."""
        if command.exits:
            command.examples.append(line)

    def called_by(self, line):
        """Returns the commands that a shell line runs, each with its arguments."""
        called = []
        for inner in re.findall(r"\$\(([^()]*)\)", line):
            called += self.called_by(inner)
        line = re.sub(r"\$\([^()]*\)", "X", line)
        for piece in re.split(r"goaktctl(?= )", line)[1:]:
            lexer = shlex.shlex(piece, posix=True, punctuation_chars="|&;()<>")
            lexer.whitespace_split = True
            words = []
            try:
                for word in lexer:
                    if word and word[0] in "|&;()<>":
                        break
                    words.append(word)
            except ValueError:  # a quote that is closed outside of this part
                pass
            if found := self.command_of(words):
                called.append((found, words))
        return called

    def command_of(self, words):
        plain, skip = [], False
        for word in words:
            if skip:
                skip = False
            elif word.startswith("-"):
                skip = word in self.flags_with_values
            else:
                plain.append(word)
        if not plain:
            return None
        for path in (" ".join(plain[:2]), plain[0]):
            if path in self.commands:
                return path
        return None
