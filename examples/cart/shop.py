"""usage: shop.py add CUSTOMER ARTICLE [SECONDS] | checkout CUSTOMER | report"""
import contextlib
import http.client
import json
import os
import sqlite3
import sys
import time
import urllib.error
import urllib.parse
import urllib.request
import uuid

URL = os.environ.get("SHOP_URL", "http://127.0.0.1:4280")


def call(path, body=None, headers=()):
    """Repeats the request while the node is down or busy, or the outcome is unknown."""
    request = urllib.request.Request(URL + path, body, dict(headers))
    for _ in range(120):
        try:
            with urllib.request.urlopen(request, timeout=30) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            if error.code not in (429, 503, 504):
                sys.exit(json.load(error)["detail"])
        except (OSError, http.client.HTTPException):
            pass
        time.sleep(0.5)
    sys.exit(f"{URL} is not available")


def ask(customer, name, **fields):
    """All attempts have the same key, so the cart handles the message once."""
    path = f"/v1/grains/cart/{urllib.parse.quote(customer, safe='')}/ask/cart.{name}"
    return call(path, json.dumps(fields).encode(), {"Idempotency-Key": str(uuid.uuid4())})


def add(customer, article, seconds=0):
    print("in the cart:", *ask(customer, "Add", article=article, keepSeconds=int(seconds))["articles"])


def checkout(customer):
    print("sold:", *ask(customer, "CheckOut")["articles"])


def report():
    """Follows the feed into a table. The position is stored with the counts, so each event is counted once."""
    db = sqlite3.connect("report.db")
    db.executescript("""CREATE TABLE IF NOT EXISTS totals (outcome, article, count, PRIMARY KEY (outcome, article));
                        CREATE TABLE IF NOT EXISTS feed AS SELECT 0 AS cursor""")
    while True:
        totals = db.execute("SELECT count, article, outcome FROM totals ORDER BY outcome, article")
        print(", ".join("%d %s %s" % row for row in totals) or "no cart is closed yet", flush=True)
        (cursor,) = db.execute("SELECT cursor FROM feed").fetchone()
        while not (events := call(f"/v1/state/events?after={cursor}")["items"]):
            time.sleep(0.2)
        with db:  # one transaction
            for closed in (event["message"] for event in events if event["messageType"] == "cart.Closed"):
                for article in closed["articles"]:
                    db.execute("INSERT INTO totals VALUES (?, ?, 1) ON CONFLICT DO UPDATE SET count = count + 1",
                               (closed["outcome"], article))
            db.execute("UPDATE feed SET cursor = ?", (events[-1]["cursor"],))


commands = {"add": add, "checkout": checkout, "report": report}
if len(sys.argv) < 2 or sys.argv[1] not in commands:
    sys.exit(__doc__)
with contextlib.suppress(KeyboardInterrupt):
    commands[sys.argv[1]](*sys.argv[2:])
