"""The pages of the kinds in the web console."""
from urllib.parse import quote

from support.admin import create_actor, post
from support.cluster import Cluster
from support.console import DIALOG, change, confirm, navigate, row_of, sign_in
from support.node import Node

MEMBERS, FAILURES, RULES = (f"//section[@aria-label='{title}']" for title in ("Where it runs", "Failures", "Placement rules"))


def shows_cell(page, row, title, text):
    cell = f"{row}/td[@data-title='{title}']"
    page.eventually(f"{cell} is {text}", lambda: page.text(cell) == text)


def test_a_kind_has_its_members_failures_and_rules(folder, page, port, flags):
    cluster = Cluster(folder, 2, *flags, "--remoting.trust-loopback=true", "--cluster.split-brain.strategy=off")
    with cluster.start(0, "--node.name=ash", f"--admin.listen=127.0.0.1:{port}") as ash, cluster.start(1, "--node.name=birch") as birch:
        cluster.settled()
        for node, name, kind in ((ash, "calm", "demo.crasher"), (birch, "faulty", "demo.crasher"), (birch, "idle", "demo.crasher"),
                                 (birch, "stranger", "demo.echo")):
            create_actor(node, {"name": name, "kind": kind})
        post(birch, "/v1/actors/faulty/messages", {"type": "google.protobuf.StringValue", "message": "boom"})
        for name in ("idle", "stranger"):
            ash.ctl("placement", "pin", name, "birch")
        ash.ctl("placement", "set", "--strategy", "random")

        sign_in(page, port)
        navigate(page, "Kinds")
        shows_cell(page, row_of("demo.crasher"), "Active", "3")
        navigate(page, "Actors")
        page.click("demo.crasher", row_of("faulty"))
        for member, active, failures in (("ash", "1", "0"), ("birch", "2", "1")):
            shows_cell(page, MEMBERS + row_of(member), "Active", active)
            shows_cell(page, MEMBERS + row_of(member), "Failures", failures)
        page.shows("birch", FAILURES + row_of("faulty"))
        assert "calm" not in page.text(FAILURES)
        page.shows("birch", RULES + row_of("idle"))
        assert "stranger" not in page.text(RULES)

        page.shows("random", RULES + row_of("default"))
        page.click("Add a policy", RULES)
        page.choose("hash")
        page.shows("--kind demo.crasher", DIALOG)
        confirm(page, "Set", "Done")
        page.shows("hash", RULES + row_of("demo.crasher"))

        navigate(page, "Placement")
        page.click("demo.crasher", "//section[@aria-label='Policies']")
        page.click("2", MEMBERS + row_of("birch"))
        page.shows("goaktctl ls --kind demo.crasher --node birch")


def test_a_viewer_opens_kinds_on_a_standalone_node(folder, page, port, flags):
    with Node(folder, f"--admin.listen=127.0.0.1:{port}", *flags).ready() as node:
        change(node, "/v1/grains/bank.account/alice/ask", {"type": "bank.Credit", "message": {"amount": 500}})
        page.driver.get(f"http://127.0.0.1:{port}/ui/#/grain?id=bank.account/alice")
        page.click("bank.account", "//main")
        page.shows("A kind of durable grain")
        shows_cell(page, f"{MEMBERS}//tbody/tr", "Active", "1")
        page.shows("None", "//section[@aria-label='Failed durable messages']")
        page.shows("has failed", FAILURES)
        page.shows("not a member of a cluster", RULES)
        assert not page.has("//main//*[@role='alert']")

        for name, word in (('<img src="x" onerror="alert(1)">', """'<img src="x" onerror="alert(1)">'"""), ("..", ".."),
                           ("__proto__", "__proto__"), ("--endpoint=http://evil", "' --endpoint=http://evil'")):
            page.driver.get(f"http://127.0.0.1:{port}/ui/#/kind?name={quote(name)}")
            page.shows(f"goaktctl kinds {word}", MEMBERS)
            page.shows("No responding member has registered this kind")
            shows_cell(page, f"{MEMBERS}//tbody/tr", "Active", "0")
            assert page.text("//h1") == name and not page.has("//main//img | //main//*[@role='alert']")
