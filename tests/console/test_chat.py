"""The chat of examples/chat in Chromium, behind nginx: scripts/test console. The screenshots are in BUILD/screenshots."""
import contextlib
import http.server
import json
import re
import shutil
import subprocess
import sys
import threading
import urllib.request

from support import build
from support.admin import get, post
from support.browser import Browser
from support.cluster import CRASH_DETECTION, Cluster, three_nodes
from support.ports import free_ports, listens
from support.server import Server
from support.waiting import DEADLINE, eventually

EXAMPLE = build.SOURCE / "examples/chat"
STATUS, ACTIVITY = "//*[@id='status']", "//*[@id='activity']"
ONLINE = "//*[@id='online']"
MARKUP = '<img src="x" onerror="alert(1)"> is only text, é'


class Proxy(Server):
    """nginx with the example's configuration. It uses the first of the nodes for as long as that one accepts connections."""

    def __init__(self, folder, nodes):
        (self.port,) = free_ports(1)
        folder.mkdir()
        shutil.copy(EXAMPLE / "index.html", folder)
        servers = "".join(f"server 127.0.0.1:{port} max_fails=0 {'backup' if n else ''};" for n, port in enumerate(nodes))
        text = re.sub(r"(?<=upstream nodes {)[^}]*", servers, (EXAMPLE / "nginx.conf").read_text(encoding="utf-8"))
        (folder / "nginx.conf").write_text(text.replace(":8080", f":{self.port}"), encoding="utf-8")
        super().__init__([shutil.which("nginx") or "/usr/sbin/nginx", "-e", "stderr", "-p", folder, "-c", "nginx.conf"], folder / "nginx.log")

    def is_ready(self):
        return listens(self.port)


class User(Browser):
    def __init__(self, name, token, proxy):
        super().__init__()
        self.name, self.said = name, []
        self.address = f"http://127.0.0.1:{proxy.port}/#token={token}"

    def enter(self, room="lobby"):
        self.driver.get("about:blank")
        self.driver.get(f"{self.address}&room={room}")

    def say(self, *texts):
        """Does not wait for the responses."""
        self.said += texts
        self.driver.execute_script("""for (const text of arguments) {
            document.querySelector("input").value = text;
            document.querySelector("form").requestSubmit();
        }""", *texts)

    def lines(self):
        return self.driver.execute_script("""return [...document.querySelectorAll("li")].map(
            (line) => [line.querySelector("small").textContent.split(" ")[0], line.querySelector("p").textContent])""")

    def sees_online(self, *names):
        self.eventually(f"{names} are online", lambda: self.text(ONLINE).split() == list(names), CRASH_DETECTION)

    def sees_typing(self, other):
        def look():
            other.type("//input", "Well")
            return self.text(ACTIVITY) == f"{other.name} is typing…"
        self.eventually(f"{other.name} is typing", look, CRASH_DETECTION)

    def photograph(self, title):
        (build.folder / "screenshots").mkdir(exist_ok=True)
        self.driver.save_screenshot(str(build.folder / f"screenshots/chat-{title}.png"))


class BadGateway(http.server.ThreadingHTTPServer):
    """Takes the place of a proxy, and responds as one whose nodes are down."""

    def __init__(self, port):
        self.paths = paths = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_error(502)
                paths.append(self.path)

        super().__init__(("127.0.0.1", port), Handler)
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


def sign(folder, user, *rooms):
    return subprocess.check_output([sys.executable, EXAMPLE / "sign.py", folder / "jwks.json", user, *rooms], text=True).strip()


def watch(port, token):
    """Opens the stream that a page reads."""
    request = urllib.request.Request(f"http://127.0.0.1:{port}/v1/grains/room/lobby/ask/chat.Watch", b"{}",
                                     {"Authorization": f"Bearer {token}", "Content-Type": "application/json"})
    return urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=DEADLINE)


def last_seen(node, user):
    """Returns 0 if the user is not online."""
    return next((one["value"] for one in json.loads(get(node, "/v1/data/online-lobby")[1]).get("value", []) if one["key"] == user), 0)


def drains(node):
    with contextlib.suppress(subprocess.TimeoutExpired):
        return node.try_ctl("drain", "self", "-y").returncode == 0
    return False


def converse(users, when):
    for number in (1, 2, 3):
        for user in users:
            user.say(f"Line {number} of {user.name}, {when}")


def assert_each_line_is_seen_once_and_in_order(users):
    for reader in users:
        reader.eventually("the last line of each user", lambda reader=reader: all(
            [user.name, user.said[-1]] in reader.lines() for user in users), CRASH_DETECTION)
    lines = users[0].lines()
    for user in users:
        assert user.lines() == lines
        assert [text for name, text in lines if name == user.name] == user.said


def test_two_users_see_each_line_once_while_nodes_fail_and_leave(folder):
    tokens = {"ada": sign(folder, "ada", "lobby", "engines"), "grace": sign(folder, "grace", "lobby", "engines", "compilers"),
              "alan": sign(folder, "alan", "lobby")}
    ports = free_ports(3)
    # Without the resolver, no member stops itself if a busy machine makes it suspect the others.
    cluster = Cluster(folder, 3, f"--plugin={build.plugin('chat')}", f"--state.sqlite.path={folder}/chat.db",
                      "--cluster.split-brain.strategy=off", "--api.jwt.issuer=chat-demo", "--api.jwt.audience=chat",
                      f"--api.jwt.jwks={folder}/jwks.json", "--state.timeout=60s", "--cluster.grain-rebalance-rate=0",
                      "--remoting.trust-loopback=true")
    cluster.seeds = cluster.gossip[:1]
    with three_nodes(cluster, *([f"--api.listen=127.0.0.1:{port}"] for port in ports)) as nodes, contextlib.ExitStack() as stack:
        eventually("the room is active", lambda: post(nodes[0], "/v1/grains/room/lobby/activate", {})[0] == 200)
        owner = eventually("the node of the room", lambda: json.loads(get(nodes[0], "/v1/grains/room/lobby")[1]).get("node"))
        of_ada, of_grace, of_room = sorted(range(3), key=lambda number: cluster.id(number) == owner)
        assert cluster.id(of_room) == owner

        def connect(name, number):
            proxy = stack.enter_context(Proxy(folder / name, ports[number:] + ports[:number]))
            user = stack.enter_context(User(name, tokens[name], proxy))
            user.enter()
            user.shows("Live", STATUS)
            return user, proxy

        (ada, proxy_of_ada), (grace, _) = connect("ada", of_ada), connect("grace", of_grace)
        users = ada, grace
        for user, text in ((ada, "The engine weaves algebraic patterns, as the loom weaves flowers and leaves."),
                           (grace, "Does it still do so if I pull the plug of a node?"),
                           (ada, "Try it. We should not miss a line."), (grace, "It is easier to ask forgiveness than permission.")):
            user.say(text)
            ada.shows(text)
        # Alan has two pages, which do not reconnect, at the node that is going to be killed.
        pages = [stack.enter_context(watch(ports[of_room], tokens["alan"])) for _ in range(2)]
        ada.sees_online("ada", "alan", "grace")
        pages[0].close()
        closed = eventually("another node has him", lambda: last_seen(nodes[of_ada], "alan"))
        eventually("his other page keeps him online", lambda: last_seen(nodes[of_ada], "alan") > closed + 2)
        ada.driver.set_window_size(960, 620)  # for docs/images/chat.png
        ada.sees_typing(grace)
        ada.photograph("typing")
        grace.say(MARKUP)

        converse(users, "before the crash")
        nodes[of_room].kill()
        converse(users, "during the failover")
        assert_each_line_is_seen_once_and_in_order(users)
        grace.sees_typing(ada)
        for user in users:
            user.sees_online("ada", "grace")
        grace.photograph("after-the-crash")

        converse(users, "before the drain")
        eventually("the drain", lambda: drains(nodes[of_ada]), CRASH_DETECTION)
        converse(users, "after the drain")
        nodes[of_ada].stop()
        converse(users, "after the stop")
        assert_each_line_is_seen_once_and_in_order(users)
        ada.sees_typing(grace)
        ada.photograph("after-the-drain")

        # These lines are certain to be said while Ada has no connection.
        proxy_of_ada.stop()
        ada.shows("Reconnecting", STATUS)
        converse(users, "without the proxy")
        grace.shows(grace.said[-1])
        proxy_of_ada.start()
        assert_each_line_is_seen_once_and_in_order(users)

        before = ada.lines()
        ada.driver.set_window_size(390, 800)
        ada.enter()
        ada.eventually("the history", lambda: ada.lines() == before[-50:])
        ada.sees_online("ada", "grace")
        ada.photograph("narrow")

        # A page that has not had any line yet misses none either, although its EventSource gives up.
        for user in users:
            user.enter("engines")
            user.shows("Live", STATUS)
        proxy_of_ada.stop()
        with BadGateway(proxy_of_ada.port) as gateway:
            eventually("the page gets status 502", lambda: any("/events" in path for path in gateway.paths))
            grace.say(*(f"Line {number}" for number in range(1, 52)))
            grace.shows("Line 51", deadline=CRASH_DETECTION)
        proxy_of_ada.start()
        ada.eventually("all lines", lambda: ada.lines() == grace.lines())

        ada.enter("compilers")
        ada.shows("does not admit you", STATUS)
        assert [user.errors() for user in users] == [[], []]


def test_the_server_is_short():
    assert len((EXAMPLE / "chat.cc").read_text(encoding="utf-8").splitlines()) <= 80
