"""The shop of examples/cart. tests/install/run.sh runs the tutorial that builds it."""
import subprocess
import sys

from support import build
from support.cart_example import EXAMPLE, Shop
from support.waiting import eventually


def test_carts_reminders_and_payments_survive_a_crash(folder):
    shop = Shop(folder)
    with shop.node("first"):
        for customer, article in (("alice", "tea"), ("bob", "samovar"), ("carol", "cup")):
            assert shop.ask(f"cart/{customer}", "Add", article=article)["articles"] == [article]
        assert shop.ask("cart/alice", "CheckOut") == {"order": "alice-1"}
        assert shop.ask("cart/alice", "CheckOut") == 424

    with shop.payments, shop.node("second") as node:
        assert shop.ask("cart/bob", "CheckOut") == {"order": "bob-1"}
        (reminder,) = node.ctl("reminder", "list", "cart/carol", "-o", "name").split()
        node.ctl("state", "retry", reminder)
        eventually("the cart has expired", lambda: shop.ask("cart/carol", "GetCart")["articles"] == [])
        for status, order in (("PAID", "alice-1"), ("DECLINED", "bob-1")):
            eventually(f"{order} is {status}", lambda: shop.request(f"order?status={status}") == {"items": [{"name": order}]})
        assert shop.payments.log.read_text(encoding="utf-8").count("charged, but") == 1

        assert list(shop.ask("cart/alice", "ListOrders", shop.alice)["orders"]) == ["alice-1"]
        assert shop.ask("order/alice-1", "GetOrder", shop.alice)["receipt"] == "r-1"
        for grain, message in (("cart/bob", "ListOrders"), ("order/bob-1", "GetOrder"), ("order/alice-2-1", "GetOrder"),
                               ("order/alice-1", "Receipt")):
            assert shop.ask(grain, message, shop.alice) == 403
        # Behind a proxy on the same machine, the requests of a stranger look like these.
        assert shop.ask("cart/alice", "GetCart", "") == 401
        assert shop.request("cart/alice/events", token="") == 401
        assert shop.request("order?status=PAID", token="") == 401


def test_the_tutorial_ends_with_the_files_of_the_example(folder):
    subprocess.run([sys.executable, "tests/docs/run.py", "--save", folder, "docs/tutorial"], cwd=build.SOURCE, check=True)

    def texts(top):
        return {path.relative_to(top): path.read_text(encoding="utf-8") for path in top.rglob("*")
                if path.is_file() and path.name not in ("CMakeLists.txt", "README.md")}
    assert texts(folder) == texts(EXAMPLE)
    assert (folder / "CMakeLists.txt").read_text(encoding="utf-8") in (EXAMPLE / "README.md").read_text(encoding="utf-8")
