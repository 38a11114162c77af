#!/usr/bin/env python3
"""What users must not write does not compile, and the compiler says why in one line.

usage: refused.py SOURCE COMPILER FLAG...
"""
import collections
import pathlib
import re
import subprocess
import sys
import tempfile


def precompile(compiler, text, folder):
    """Returns the compiler's command with the includes of the source as a precompiled header."""
    header = pathlib.Path(folder, "includes.h")
    header.write_text("".join(re.findall(r"^#include .*\n", text, re.M)), encoding="utf-8")
    subprocess.run([*compiler, "-x", "c++-header", header], check=True)
    return [*compiler, "-include", header]


def compile_case(compiler, source, case):
    return subprocess.run([*compiler, "-fsyntax-only", f"-DCASE={case}", source], capture_output=True, text=True)


def main(folder):
    source, *compiler = sys.argv[1:]
    code = pathlib.Path(source).read_text(encoding="utf-8")
    compiler = precompile(compiler, code, folder)
    cases = re.findall(r"#elif CASE == (\d+) +// expect( only| quoted| each)?: (.*)", code)
    if not cases:
        sys.exit("no cases found")
    failures = 0
    good = compile_case(compiler, source, 0)
    if good.returncode != 0:
        failures += 1
        print("what is allowed does not compile:\n" + good.stderr)
    for case, how, text in cases:
        result = compile_case(compiler, source, case)
        errors = [line for line in result.stderr.splitlines() if "error:" in line]
        if result.returncode == 0:
            failures += 1
            print(f"case {case} compiles, but must not: {text}")
        elif how == " each":
            for wanted, count in collections.Counter(re.findall(r"// refused: (.*)", code)).items():
                if sum(wanted in line for line in errors) != count:
                    failures += 1
                    print(f"case {case} does not say '{wanted}' {count} times:\n" + "\n".join(errors))
        elif text not in (result.stderr if how == " quoted" else "\n".join(errors)):
            failures += 1
            print(f"case {case} is refused without saying '{text}':\n" + "\n".join(errors))
        elif how == " only" and len(errors) != 1:
            failures += 1
            print(f"case {case} is refused with more than one error:\n" + "\n".join(errors))
    print(f"{len(cases)} refused forms, {failures} failures")
    sys.exit(1 if failures else 0)


with tempfile.TemporaryDirectory() as temporary:
    main(temporary)
