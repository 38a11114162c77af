"""The columns of goaktctl's tables, from the golden files that a unit test keeps equal to the program."""
from support import build

GOLDEN = build.SOURCE / "tests/unit/goaktctl/golden"


def table_kinds():
    return {file.stem for file in GOLDEN.glob("*.txt")}


def column_paths(kind):
    """Returns the JSON path of each column, such as "metrics.mailbox"."""
    return (GOLDEN / f"{kind}.txt").read_text().split("-- paths of the columns\n")[1].split()
