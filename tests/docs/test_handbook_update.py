import pytest
from support.handbook import Chapter
@pytest.mark.long
def test_x(site):
    site.run("""goaktctl ask bank.office/main --type bank.Open --json '{"accounts": 300, "balance": 1000}' --ask-timeout 1m""")
    with Chapter(site, "4-drain-and-update"):
        pass
