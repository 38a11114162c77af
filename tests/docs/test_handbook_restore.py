"""Follows docs/handbook/7-back-up-and-restore.md."""
import json
import pathlib
import re
import shlex
import socket
import struct

import pytest

from support.handbook import Chapter
from support.waiting import eventually

SOCKET = "/var/lib/goaktd/drill.sock"


def deposit(amount):
    return f"""goaktctl ask bank.account/ann --type bank.Credit --json '{{"amount": {amount}}}' --jq .message.amount"""


def interfaces_of_drill(site):
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect(str(site.machines["spare"].path(SOCKET)))
        [pid] = struct.unpack("i", connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 4))
    return re.findall(r"(\w+):", pathlib.Path(f"/proc/{pid}/net/dev").read_text(encoding="ascii"))


@pytest.mark.long
def test_a_drill_leaves_production_alone_and_a_restore_returns_to_the_backup(site):
    site.add_database("spare", "10.0.0.20").sql("CREATE ROLE postgres SUPERUSER LOGIN")
    site.run(deposit(100))
    with Chapter(site, "7-back-up-and-restore") as chapter:
        chapter.run("pg_dump")
        site.run(deposit(20))

        chapter.run("pg_restore")
        with site.running(re.search(r"^\$ (ssh -t spare .*)", chapter.page.read_text(encoding="utf-8"), re.M)[1]):
            assert "100" in chapter.run("bank.GetBalance")
            assert site.run(f"ssh spare {shlex.quote(f'{deposit(1)} --endpoint unix://{SOCKET}')}").split() == ["101"]
            assert interfaces_of_drill(site) == ["lo"]
        assert site.run(deposit(0)).split() == ["120"]
        assert json.loads(site.run("goaktctl cluster check -o json"))["findings"] == []

        chapter.run("cluster check", retry=True)
        assert "100" in chapter.run("state get")

        # The same backup is restored once more, while the account is active with a later state.
        assert site.run(deposit(5)).split() == ["105"]
        site.run("ssh db sudo -iu postgres pg_restore --clean --single-transaction --dbname bank <bank.dump")
        eventually("the account notices the loss", lambda: site.try_run(deposit(0)) and "data-loss" in site.try_run("goaktctl cluster check")[1])
        eventually("nothing else is wrong", lambda: len(json.loads(site.try_run("goaktctl cluster check -o json 2>/dev/null")[1])["findings"]) == 1)
        chapter.run("cluster check", code=11, retry=True, varies=r"\(seen by .*")
    eventually("the finding ends", lambda: site.run("goaktctl cluster check --fail-on warning"))
    assert site.run(deposit(0)).split() == ["100"]
