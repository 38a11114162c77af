from support.handbook import Chapter
import pytest
@pytest.mark.long
def test_x(site):
    site.run("""goaktctl ask bank.office/main bank.Open '{"accounts": 100, "balance": 1000}' || for i in $(seq 30); do goaktctl ask bank.account/a$i bank.Credit '{"amount": 5}'; done""")
    with Chapter(site, "4-drain-and-update"):
        pass
