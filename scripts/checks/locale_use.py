#!/usr/bin/env python3
"""Functions whose result depends on the locale of the process, which a plugin may set: goakt/base/text.h and
goakt/base/formats/timestamp.h have replacements."""

import re

from files import PRODUCT, finish, project_files, read

FORBIDDEN = re.compile(
    r"\b(?:is(?:alnum|alpha|digit|lower|print|punct|space|upper|xdigit)|to(?:lower|upper)"
    r"|strto(?:d|f|ld)|atof|sto(?:d|f|ld))\("
    r"|%[-+ #0-9.*]*L?[efgG]\b(?!\w)")


def main():
    problems = []
    for name in project_files(".h", ".cc"):
        if not name.startswith(PRODUCT):
            continue
        for number, line in enumerate(read(name).splitlines(), 1):
            for match in FORBIDDEN.finditer(line.split("//")[0]):
                problems.append(f"{name}:{number}: depends on the locale: {match.group()}")
    finish(problems)


if __name__ == "__main__":
    main()
