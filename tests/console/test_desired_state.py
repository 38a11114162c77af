"""Declarations, mailboxes, rolls, the history and waiting nodes in the web console, in Chromium: scripts/test console."""
import re

from support import build
from support.admin import create_actor, post, request
from support.cluster import CRASH_DETECTION, NO_SPREAD, Cluster
from support.console import DIALOG, TOKEN, card, confirm, enter_token, navigate, photograph, plan_shows, row_of, sign_in, visit
from support.node import Node
from support.rolls import RolledCluster, Traffic, result_of

MARKUP = "<b>late</b>"


def test_declared_actors_that_do_not_run_have_their_reasons(folder, page, port, flags):
    with Cluster(folder, 1, *flags, "--remoting.trust-loopback=true").start(0, "--node.name=ash", f"--admin.listen=127.0.0.1:{port}").ready() as node:
        page.driver.get(f"http://127.0.0.1:{port}/ui/")
        navigate(page, "Actors")
        page.click("Declared")
        page.shows("No actor is declared")
        photograph(page, "declared-empty")

        actors = [{"name": "shop", "kind": "demo.echo"}, {"name": "till", "kind": "demo.counter", "count": 2}]
        assert request(node, "PUT", "/v1/declarations/shop", {"actors": actors})[0] == 200
        page.shows("The cluster agrees with its declarations")
        page.shows("2 of 2", row_of("till"))

        node.ctl("stop", "till-1", "--yes")
        probe = {"name": "probe", "kind": "demo.echo", "role": "edge"}
        assert request(node, "PUT", "/v1/declarations/edge?force=true", {"actors": [probe]})[0] == 200
        page.shows("Running: 2 of 4 declared actors")
        page.shows("till-1 stopped", row_of("till"))
        page.shows("probe unplaced", row_of("probe"))
        page.shows("lacks the role", row_of("probe"))
        photograph(page, "declared")
        page.choose("Only with differences")
        page.eventually("only the differences", lambda: page.has(row_of("till")) and not page.has(row_of("shop")))


def test_an_operator_suspends_an_actor_and_reads_and_purges_its_mailbox(folder, page, port, flags):
    def send(type_name, message):
        assert post(node, "/v1/actors/echo/messages", {"type": f"google.protobuf.{type_name}", "message": message})[0] == 202

    mailbox = card("Mailbox")
    with Node(folder, f"--admin.listen=127.0.0.1:{port}", *flags).ready() as node:
        create_actor(node, {"name": "echo", "kind": "demo.echo"})
        sign_in(page, port)
        visit(page, "actor?name=echo")
        page.shows("No message is waiting", mailbox)
        page.click("Suspend")
        confirm(page, "Suspend", "Done")
        send("StringValue", MARKUP)
        for number in range(21):
            send("Struct", {"number": number})
        page.eventually("all messages", lambda: not page.try_click("Update now") and "21" in page.text(mailbox + row_of("Struct")))
        page.driver.find_element("xpath", f"{mailbox}//summary").click()
        page.shows(MARKUP, mailbox)
        assert not page.has("//main//b")
        photograph(page, "mailbox")
        page.click("Next", mailbox)
        page.shows("22", f"{mailbox}//tr[2]/td[@data-title='Position']")

        page.click("Purge this type", row_of("Struct"))
        plan_shows(page, "21 dead letters for replay")
        page.shows("goaktctl mailbox purge echo --type google.protobuf.Struct", DIALOG)
        photograph(page, "purge")
        confirm(page, "Purge", r"Done\.\s+21 dead letters")
        page.shows("StringValue", f"{mailbox}//td[@data-title='Message']")
        assert request(node, "GET", "/v1/actors/echo/mailbox")[1]["total"] == 1

        page.click("Reinstate")
        confirm(page, "Reinstate", "Done")
        page.shows("No message is waiting", mailbox)
        page.shows("running", card("Details"))


def test_the_history_has_the_losses_of_a_member_that_has_left(folder, page, port, flags):
    cluster = Cluster(folder, 2, NO_SPREAD, *flags, "--remoting.trust-loopback=true", "--cluster.split-brain.strategy=off")
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0, "--node.name=ash", f"--admin.listen=127.0.0.1:{port}").ready(), cluster.start(1, "--node.name=birch") as birch:
        cluster.settled()
        page.driver.get(f"http://127.0.0.1:{port}/ui/#/operations")
        page.shows("No operations")
        create_actor(birch, {"name": "root", "kind": "demo.tree"})
        create_actor(birch, {"name": "visits", "kind": "demo.counter"})
        birch.ctl("drain", "birch", "--accept-losses", "--yes")
        birch.stop()

        visit(page, "actor?name=root")
        page.click("Moves and losses")
        page.shows("goaktctl op list --actor root")
        page.shows("with losses", row_of("node.drain"))
        photograph(page, "operations")
        page.click("node.drain")
        page.shows("Lost the state of 1 actor: root", card("Summary"))
        page.shows("by socket", card("Summary"))
        page.shows("moved", card("Actors") + row_of("visits"))
        photograph(page, "operation")


def test_a_roll_shows_its_steps_and_the_failures_of_each_version(folder, page, port, closed_flags):
    def highest_share(version):
        found = re.search(r"max ([\d.]+) %", page.text(f"//figure[@aria-label='Version {version}']"))
        return found and float(found[1])

    latest = card("Latest roll")
    with RolledCluster(folder, 2, f"--plugin={build.plugin('rolled_plugin')}", "--admin.rate=0", NO_SPREAD, closed_flags[0],
                       "--admin.loopback-role=viewer") as cluster:
        cluster.seeds = cluster.gossip[:1]
        cluster.launch(0, "--cluster.app-version=1", f"--admin.listen=127.0.0.1:{port}").ready()
        cluster.launch(1, "--cluster.app-version=1")
        cluster.settled()
        sign_in(page, port)
        navigate(page, "Members", "Roll")
        page.shows("There has been no roll", latest)
        photograph(page, "roll-empty")

        with Traffic(cluster):
            roll = cluster.roll()
            cluster.await_command(roll, 1)
            page.shows("The command is updating n1", latest)
            page.shows("pending", latest + row_of("n0"))
            cluster.replace(1, "--cluster.app-version=2", environment={"ROLLED_FAULT": "throw"})
            cluster.end_command()
            assert result_of(roll, 11) == {"n1": "unfinished", "n0": "pending"}
            page.shows("The new version was rejected", latest)
            page.shows("the total is wrong", card("Kinds, since each member started") + "//tr[td[2] = '2'][contains(., 'faulty')]")

            # The roll has taken the work back, perhaps between two readings of the page.
            cluster.started[0].ctl("uncordon", "n1")
            cluster.started[0].ctl("move", "faulty0", "--to", "n1", "--yes")
            page.eventually("only the new version fails", lambda: highest_share(2) and highest_share(1) == 0)
            photograph(page, "roll")

        page.click("Abandon", latest)
        confirm(page, "Abandon", "Done")
        page.shows("The roll was cancelled", latest)
        page.click("All rolls")
        page.click("cluster.roll")
        page.shows("unfinished", card("Members") + row_of("n1"))


def test_a_starting_node_says_what_it_waits_for(folder, page, port, closed_flags):
    cluster = Cluster(folder, 2, *closed_flags, "--remoting.trust-loopback=true", "--cluster.minimum-peers-quorum=2",
                      "--cluster.bootstrap-timeout=5m")
    with cluster.start(0, "--node.name=ash", f"--admin.listen=127.0.0.1:{port}") as first:
        first.said("waiting for other members")
        page.driver.get(f"http://127.0.0.1:{port}/ui/")
        page.shows("Sign in to see what the node waits for")
        assert "required" not in page.text()
        photograph(page, "starting-anonymous")
        enter_token(page, TOKEN)
        page.shows("ash is starting", "//h1")
        page.shows("waits for other members: 1 present, 2 required")
        page.shows("start their nodes", card("Discovery"))
        page.shows(f"127.0.0.1:{cluster.gossip[1]}", card("Discovery"))
        page.shows("waiting for other members", card("Latest warnings"))
        photograph(page, "starting")

        with cluster.start(1, "--node.name=birch") as second:
            page.shows("Overview", "//h1", CRASH_DETECTION)
            cluster.settled()
            second.stop()
        page.click("Why is it not ready?")
        page.shows("The check quorum fails", card("Why it is not ready"))
        page.shows("Finding quorum", card("Why it is not ready"))
        photograph(page, "not-ready")
