"""Finds the commands and routes that no entry times."""

import re
import shlex
from collections.abc import Iterable

from support import build
from support.admin import admin_openapi
from support.cli_help import Tree
from wide.clients import Ctl, Http, Step
from wide.entry import Group
from wide.steps import Follow, Steps


def admin_routes() -> list[str]:
    return [f"{method.upper()} {path}" for path, methods in admin_openapi()["paths"].items() for method in methods if method != "parameters"]


def application_routes() -> list[str]:
    """Their OpenAPI document depends on the kinds of a node, so they are taken from the table of the manual.

    A further path of a row is another ending for the first one, or else a whole path.
    """
    page = (build.SOURCE / "docs/develop/http-api.md").read_text(encoding="utf-8")
    routes = []
    for method, path, more in re.findall(r"^\| `(GET|POST) (/\S+)`([^|]*)\|", page, re.MULTILINE):
        receiver = "".join(path.rpartition("{name}")[:2])
        routes += [f"{method} {path}", *(f"{method} {receiver}{ending}" for ending in re.findall(r"`(\S+)`", more))]
    return routes


def route_of(request: str, routes: list[str]) -> str:
    """As in the node, a fixed segment wins over a variable."""
    fitting = [route for route in routes if re.fullmatch(re.sub(r"\{\w+\}", "[^/]+", route), request.partition("?")[0])]
    assert fitting, f"{request} is not a route"
    return min(fitting, key=lambda route: route.count("{"))


def timed_part(step: Step) -> Step:
    if isinstance(step, Steps):
        return timed_part(step.parts[0])
    return step.source if isinstance(step, Follow) else step


def gaps(groups: Iterable[Group]) -> list[str]:
    steps = [timed_part(step) for group in groups for entry in group.entries for step in entry.ways]
    tree = Tree(build.goaktctl())
    commands = {tree.command_of(shlex.split(step.line)) for step in steps if isinstance(step, Ctl)}
    found = [f"goaktctl {command}" for command in tree.commands if command not in commands]
    for way, routes in (("http", admin_routes()), ("app", application_routes())):
        assert routes, f"no routes are known for {way}"
        timed = {route_of(step.request, routes) for step in steps if isinstance(step, Http) and step.way == way}
        found += [f"{route} ({way})" for route in routes if route not in timed]
    return found
