"""PYTHONPATH=tests /usr/bin/python3 bench/lease_renewal.py [--build DIR] [--rounds COUNT] [--budget]

Counts the pages that a renewal of the store lease touches in PostgreSQL, with 3, 100 and 1,000 members. A member reads either the whole
table of nodes, or only a sample of it, as in a calm cluster of more than seven. The stages follow each other:

  young       Each member has renewed once.
  old         Each one has renewed in each of the rounds, and no vacuum has followed.
  snapshot    The same again while a snapshot is open, as for pg_dump.

A node creates the store. The script then plays the members, with the statements of the node.
"""
import argparse
import pathlib
import re
import statistics
import sys
import tempfile

from aged_store import SETTINGS, Session
from support import build
from support.node import Node
from support.postgres import ChildPostgres

SIZES = 3, 100, 1000
MAX_PAGES = 50
REPETITIONS = 9
STATEMENTS = build.SOURCE / "lib/goakt/durable/storage/postgres/sql/statements/lease.sql"

# The names and addresses are as long as in Kubernetes. Keys and tickets are random, so that the record cannot be compressed.
FILL = """
    TRUNCATE lease_nodes, lease_exchanges;
    INSERT INTO lease_nodes SELECT hashint8extended(n, 1), 'shop-7d9f8b6c5d-' || 10000 + n,
      format('10.244.%s.%s:4256', 100 + n / 100, 100 + n % 100), '', 1 FROM generate_series(1, {size}) n;
    UPDATE meta SET (members, tickets) =
      (SELECT array_agg(process), array_agg(hashint8extended(process, 2)) FROM lease_nodes)"""

# Each round is a transaction, after which its dead rows can be removed.
RENEW = """
    DO $$ BEGIN
      FOR round IN 1..{rounds} LOOP
        PERFORM note_exchange(ROW(node.*), true) FROM lease_nodes node;
        COMMIT;
      END LOOP;
    END $$"""


class Members:
    """Renews through one session, which has the default settings as that of a node does."""

    def __init__(self, database):
        self.sql, self.others = Session(database), Session(database)
        self.others("CREATE EXTENSION pg_stat_statements SCHEMA goakt; SET search_path = goakt; SET enable_seqscan = off")
        _, begin, exchange = re.split(r"^-- name: .*", STATEMENTS.read_text("utf-8").replace("{schema}", '"goakt"'), flags=re.M)
        types = "text[], goakt.lease_node, bool, bool, bigint, bool, goakt.lease_condition, goakt.lease_record"
        self.sql(f"PREPARE whole ({types}) AS SELECT * FROM goakt.exchange_lease($1, $2, $3, $4, $5, $6, $7, $8)")
        self.sql(f"PREPARE begin_sample (text[]) AS {begin}")
        self.sql(f"PREPARE exchange_sample ({types}, bigint, bigint, bigint, bigint, bigint[]) AS {exchange}")

    def pages_of(self, statements):
        self.others("SELECT pg_stat_statements_reset()")
        self.sql(statements)
        return int(self.others("SELECT sum(shared_blks_hit + shared_blks_read) FROM pg_stat_statements WHERE query ~ 'PREPARE'"))

    def measure(self):
        """Returns the median pages for the whole table and for a sample, over several members."""
        caller, known = self.others("SELECT quote_literal(ARRAY[store::text, system, layout::text]), concat_ws(', ', epoch, epoch_token, "
                                    "hashtextextended(current_history(), 0) | 1, cardinality(members)) FROM meta").split("|")
        nodes = [row.split("|") for row in self.others("SELECT process, node FROM lease_nodes node ORDER BY process").splitlines()]
        whole, sample = [], []
        for repetition in range(REPETITIONS):
            (_, own), (first, _), (second, _) = (nodes[(repetition * 113 + step) % len(nodes)] for step in range(3))
            request = f"{caller}, '{own}', true, false, 60000, false, NULL, NULL"
            sample.append(self.pages_of(f"BEGIN; EXECUTE begin_sample({caller}); "
                                        f"EXECUTE exchange_sample({request}, {known}, '{{{first}, {second}}}'); COMMIT"))
            whole.append(self.pages_of(f"EXECUTE whole({request})"))
        return statistics.median_low(whole), statistics.median_low(sample)


def measure(database, rounds):
    """Yields the number of members, the stage, and the two counts."""
    members = Members(database)
    for size in SIZES:
        members.others(FILL.format(size=size))
        members.others(RENEW.format(rounds=1))
        yield size, "young", *members.measure()
        members.others(RENEW.format(rounds=rounds))
        yield size, "old", *members.measure()
        with database.holding("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1"):
            members.others(RENEW.format(rounds=rounds))
            yield size, "snapshot", *members.measure()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--build", metavar="DIR", type=pathlib.Path, default=build.folder, help="the build folder (default: build/dev)")
    add("--rounds", metavar="COUNT", type=int, default=10, help="how often each member renews in a stage (default: 10)")
    add("--budget", action="store_true", help=f"fails if a renewal with a sample touches more than {MAX_PAGES} pages")
    options = parser.parse_args()
    build.folder = options.build.absolute()
    with tempfile.TemporaryDirectory(prefix="goakt-") as name, ChildPostgres(folder := pathlib.Path(name), *SETTINGS) as database:
        with Node(folder / "node", f"--plugin={build.plugin('shop')}", "--state.engine=postgres",
                  f"--state.postgres.url={database.url}") as node:
            node.ready()
        counts = list(measure(database, options.rounds))
    print("| Members | Stage | Pages, whole table | Pages, sample |\n|---|---|---|---|")
    for size, stage, whole, sample in counts:
        print(f"| {size:,} | {stage} | {whole:,} | {sample:,} |")
    if options.budget and any(not 0 < sample <= MAX_PAGES for *_, sample in counts):
        sys.exit(f"a renewal with a sample must touch between 1 and {MAX_PAGES} pages")


if __name__ == "__main__":
    main()
