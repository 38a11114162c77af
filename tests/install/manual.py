#!/usr/bin/env python3
"""usage: manual.py PREFIX. Follows the paths that alerts and findings print, and the links of all pages, in an installed manual."""
import os
import pathlib
import sys

SOURCE = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCE / "scripts/checks"))

import links

prefix = pathlib.Path(sys.argv[1])
manual = prefix / "share/doc/goaktd/manual"
wanted = []
for file in prefix / "share/goaktd/monitoring/alerts.yml", SOURCE / "lib/goakt/server/admin/findings/finding.h":
    mentions = links.PAGE.findall(file.read_text(encoding="utf-8"))
    assert mentions, f"{file} names no page"
    wanted += [(file.name, *mention) for mention in mentions]

for page in manual.rglob("*.md"):
    name = page.relative_to(manual)
    for match in links.LINK.finditer(links.FENCE.sub("", page.read_text(encoding="utf-8"))):
        path, _, anchor = (match[1] or match[2]).partition("#")
        target = os.path.normpath(name.parent / path) if path else str(name)
        if ":" not in path:
            wanted.append((name, target, anchor))

broken = [f"{origin}: {target}#{anchor} is not installed" for origin, target, anchor in wanted
          if not (manual / target).exists() or anchor and anchor not in links.anchors((manual / target).read_text(encoding="utf-8"))]
sys.exit("\n".join(broken) or None)
