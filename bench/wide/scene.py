"""What the steps of one measurement share."""

import contextlib
import http.client
import json
import string
import time
import urllib.parse
from collections.abc import Callable

from support.network import Host
from wide.sites import PATIENCE, Site


class Failure(Exception):
    """A step has not had the expected result."""


class Scene(contextlib.ExitStack):
    """The texts of steps can have these variables:

    $p        a prefix that no other scene has
    $n        the number of targets; "$n" in JSON becomes a number
    $name     each target in turn, which is $p-0, $p-1 and so on unless a Pick has chosen others
    $escaped  the same as a segment of a URL
    $names    in JSON, the list of all targets
    $folder   the working directory of goaktctl
    """

    def __init__(self, site: Site, prefix: str, count: int) -> None:
        super().__init__()
        self.site, self.prefix, self.count = site, prefix, count
        self.names = [f"{prefix}-{number}" for number in range(count)]
        self.host: Host | None = None
        self.connections: dict[str, http.client.HTTPConnection] = {}

    def fill(self, text: object) -> str:
        """Replaces the variables that are the same for all targets. What is not a string becomes JSON."""
        template = text if isinstance(text, str) else json.dumps(text).replace('"$n"', "$n").replace('"$names"', json.dumps(self.names))
        return string.Template(template).safe_substitute(p=self.prefix, n=self.count, folder=self.site.folder)

    def each(self, text: object, repeats: bool = False) -> list[str]:
        """Returns the text for each target if it names one or `repeats`, and otherwise once."""
        filled = self.fill(text)
        if "$escaped" in filled:
            return [filled.replace("$escaped", urllib.parse.quote(name, safe="")) for name in self.names]
        return [filled.replace("$name", name) for name in self.names] if repeats or "$name" in filled else [filled]

    def connection(self, key: str, connect: Callable[[], http.client.HTTPConnection]) -> http.client.HTTPConnection:
        if key not in self.connections:
            self.connections[key] = self.enter_context(contextlib.closing(connect()))
        return self.connections[key]


def poll(attempt: Callable[[], str], patience: float = PATIENCE) -> str:
    """Repeats an attempt that fails. Unlike eventually(), it adds at most a millisecond and a tenth to the time."""
    begun = time.monotonic()
    while True:
        try:
            return attempt()
        except Failure:
            if (waited := time.monotonic() - begun) > patience:
                raise
        time.sleep(0.001 + waited / 10)
