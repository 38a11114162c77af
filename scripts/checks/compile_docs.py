#!/usr/bin/env python3
"""Compiles the ```cpp blocks of pages: compile_docs.py PAGE.md... -- COMPILER FLAG...
With `-o FILE` instead of a compiler, writes them to a source file.

Blocks are independent: each one becomes a namespace of one translation unit, its includes hoisted.
Blocks with `file=` are parts of a project, which tests/install builds.
With a compiler, a ```proto block with `package NAME;` provides the header NAME.pb.h.
"""
import pathlib
import re
import subprocess
import sys
import tempfile

split = next(i for i, argument in enumerate(sys.argv) if argument in ("--", "-o"))
pages, command = sys.argv[1:split], sys.argv[split + 1:]
includes, bodies, protos = [], [], []
for page in pages:
    with open(page, encoding="utf-8") as file:
        text = file.read()
    protos += re.findall(r"^```proto\n(.*?^package (\w+);.*?)^```$", text, re.M | re.S)
    for match in re.finditer(r"^```cpp\n(.*?)^```$", text, re.M | re.S):
        line = text.count("\n", 0, match.start(1)) + 1
        body = []
        for offset, source in enumerate(match.group(1).splitlines()):
            if source.startswith("#include"):
                includes.append(f'#line {line + offset} "{page}"\n{source}')
                source = ""
            body.append(source)
        block = "\n".join(body)
        bodies.append(f'namespace block_{len(bodies)} {{\n#line {line} "{page}"\n{block}\n}}\n')
if not bodies:
    sys.exit("no ```cpp block found")
source = "\n".join(includes) + "\n" + "\n".join(bodies)
if sys.argv[split] == "-o":
    with open(command[0], "w", encoding="utf-8") as file:
        file.write(source)
    sys.exit()
with tempfile.TemporaryDirectory() as folder:
    for proto, package in protos:
        pathlib.Path(folder, f"{package}.proto").write_text(proto, encoding="utf-8")
        subprocess.run(["protoc", "--cpp_out=.", f"{package}.proto"], cwd=folder, check=True)
    unit = pathlib.Path(folder, "blocks.cc")
    unit.write_text(source, encoding="utf-8")
    done = subprocess.run([*command, "-isystem", folder, "-fsyntax-only", unit])
print(f"{len(bodies)} blocks {'compile' if done.returncode == 0 else 'DO NOT COMPILE'}")
sys.exit(done.returncode)
