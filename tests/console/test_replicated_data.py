"""Replicated data in the web console, in Chromium: scripts/test console. The screenshots are in BUILD/screenshots."""
from support.cluster import Cluster
from support.console import ADMIN_TOKEN, DIALOG, confirm, navigate, photograph, row_of, sign_in
from support.copies import converge, plugin_flag
from support.replicas import Replica

COPIES, VALUE = (f"//section[@aria-label='{title}']" for title in ("Copies", "Value"))


def test_a_viewer_compares_the_copies_of_a_key_and_an_admin_reads_and_deletes_it(folder, page, port, flags):
    cluster = Cluster(folder, 2, *flags, plugin_flag(), "--remoting.insecure=true", "--cluster.split-brain.strategy=off")
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0, f"--admin.listen=127.0.0.1:{port}") as first, first.ready() and cluster.start(1) as second:
        cluster.settled()
        replica = Replica(second)
        for key, word in (("set-online", "ada"), ("set-online", "<b>grace</b>"), ("set-online/lobby", "ada"), ("counter-visits", 1200)):
            replica.write(key, word)
        converge([first, second], {"counter-visits": 1200})

        page.driver.get(f"http://127.0.0.1:{port}/ui/")
        navigate(page, "Data", "Replicated data")
        page.shows("set", row_of("lobby"))
        page.shows("counter-visits")
        photograph(page, "data-keys")
        page.type("//input[@aria-label='Key begins with']", "set-on")
        page.eventually("the filtered list", lambda: page.has(row_of("lobby")) and not page.has(row_of("visits")))
        page.click("set-online", "//main")
        page.shows("The copies are equal", COPIES)
        page.shows(cluster.id(1), COPIES)
        page.shows("requires the role operator", VALUE)

        sign_in(page, port, ADMIN_TOKEN)
        navigate(page, "Data", "Replicated data")
        page.click("set-online", "//main")
        page.shows('"<b>grace</b>"', VALUE)
        page.shows("The copies are equal", COPIES)
        photograph(page, "data-key")
        page.click("Delete", "//main")
        page.shows("goaktctl data delete set-online", DIALOG)
        confirm(page, "Delete", "Done")
        converge([first, second], {"set-online": None})
        page.shows("deleted", COPIES)
        page.shows("has no value", VALUE)
