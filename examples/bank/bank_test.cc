#include "account.h"
#include "branch.h"
#include "crasher.h"
#include "database.h"
#include "office.h"

#include <goakt/testkit/testkit.h>

#include <doctest/doctest.h>

#include <chrono>
#include <memory>
#include <string>

// Tests of the bank's actors with the test kit (docs/testing-actors.md). They use doctest; the kit
// works with any framework. Each test has a database in memory.
namespace bank_test {

using namespace std::chrono_literals;
using goakt::TestKit;
using goakt::TestProbe;

std::shared_ptr<bank::Database> new_database() {
  return std::make_shared<bank::Database>(":memory:");
}

bank::Debit debit(const std::string& transfer, const std::string& to, std::int64_t amount) {
  bank::Debit m;
  m.set_transfer(transfer);
  m.set_to(to);
  m.set_amount(amount);
  return m;
}

bank::Credited credited(const std::string& transfer) {
  return goakt::make<bank::Credited>([&](bank::Credited& m) { m.set_transfer(transfer); });
}

TEST_CASE("an account pays what it has, and not more") {
  TestKit kit;
  const auto database = new_database();
  database->open("account", 100);
  const auto account = kit.spawn<bank::Account>("account", {}, database);
  CHECK(kit.ask(account, debit("1", "other", 90)).paid());
  CHECK_FALSE(kit.ask(account, debit("2", "other", 11)).paid());
  CHECK(kit.ask(account, bank::GetBalance()).amount() == 10);
}

TEST_CASE("an account does not take money from others") {
  TestKit kit;
  const auto account = kit.spawn<bank::Account>("account", {}, new_database());
  CHECK_FALSE(kit.ask(account, debit("1", "other", -5)).paid());
  CHECK(kit.ask(account, bank::GetBalance()).amount() == 0);
}

TEST_CASE("a repeated debit pays once") {
  TestKit kit;
  const auto database = new_database();
  database->open("account", 100);
  const auto account = kit.spawn<bank::Account>("account", {}, database);
  for (int i = 0; i < 3; ++i) CHECK(kit.ask(account, debit("1", "other", 90)).paid());
  CHECK(kit.ask(account, bank::GetBalance()).amount() == 10);
}

// The probe takes the place of the other account: the actor finds it by its name.
TEST_CASE("an account repeats a credit until it is confirmed") {
  TestKit kit;
  TestProbe other = kit.probe("other");
  const auto database = new_database();
  database->open("account", 100);
  const auto account = kit.spawn<bank::Account>("account", {}, database);
  kit.ask(account, debit("1", "other", 5));
  for (int i = 0; i < 3; ++i) CHECK(other.expect<bank::Credit>()->amount() == 5);
  other.tell(account, credited("1"));
  other.expect_none(1min);
}

TEST_CASE("an account that starts on another node sends what is left of its credits") {
  TestKit kit;
  TestProbe other = kit.probe("other");
  const auto database = new_database();
  database->open("account", 100);
  database->debit("account", {"1", "other", 5});  // then the first node has failed
  kit.spawn<bank::Account>("account", {}, database);
  CHECK(other.expect<bank::Credit>(0s)->transfer() == "1");
}

// After a partition of the network, an account can run on two nodes for a moment.
TEST_CASE("an account that runs twice pays once, and not more than it has") {
  TestKit kits[2];
  const auto database = new_database();
  database->open("account", 100);
  const auto first = kits[0].spawn<bank::Account>("account", {}, database);
  const auto second = kits[1].spawn<bank::Account>("account", {}, database);
  CHECK(kits[0].ask(first, debit("1", "other", 60)).paid());
  CHECK(kits[1].ask(second, debit("1", "other", 60)).paid());
  CHECK_FALSE(kits[1].ask(second, debit("2", "other", 60)).paid());
  CHECK(kits[0].ask(first, bank::GetBalance()).amount() == 40);
}

TEST_CASE("a repeated credit counts once, and is confirmed each time") {
  TestKit kit;
  TestProbe other = kit.probe("other");
  const auto account = kit.spawn<bank::Account>("account", {}, new_database());
  const auto credit = goakt::make<bank::Credit>([](bank::Credit& m) {
    m.set_transfer("1");
    m.set_amount(5);
  });
  for (int i = 0; i < 3; ++i) {
    other.tell(account, credit);
    other.expect(credited("1"));
  }
  CHECK(kit.ask(account, bank::GetBalance()).amount() == 5);
}

TEST_CASE("a clerk repeats a transfer with the same id until there is a reply") {
  TestKit kit;
  const auto orders = std::make_shared<bank::Orders>();
  REQUIRE(orders->unmarshal("1 2 2"));
  TestProbe accounts[] = {kit.probe("account-0"), kit.probe("account-1")};
  int asked = 0;
  std::string last;
  for (TestProbe& account : accounts)
    account.handle([&](const bank::Debit& m) -> goakt::Result<bank::Receipt> {
      if (++asked == 1) last = m.transfer();
      CHECK(m.transfer() == last);
      if (asked < 3) return goakt::fail("bank.Failed", "not now");
      last = "2";
      return bank::Receipt();
    });
  kit.spawn<bank::Clerk>("clerk", {}, orders, 1, 1);
  kit.advance(1min);
  CHECK(asked == 4);
}

TEST_CASE("transfers lose no money, whatever the order of events") {
  goakt::with_seeds(20, [](TestKit& kit) {
    const auto database = new_database();
    const auto orders = std::make_shared<bank::Orders>();
    REQUIRE(orders->unmarshal("1 100 3"));
    for (const char* name : {"account-0", "account-1", "account-2"}) {
      database->open(name, 100);
      kit.spawn<bank::Account>(name, {}, database);
    }
    kit.spawn<bank::Branch>("branch", {.dependencies = {orders}});
    const auto office = kit.spawn<bank::Office>("office", {}, database);
    for (int i = 0; i < 20; ++i) {
      const bank::Report report = kit.ask(office, bank::Audit());
      if (report.balances() + report.on_the_way() != 300) kit.fail("money is missing");
      kit.advance(1ms);
    }
    kit.advance(1min);
    const bank::Report report = kit.ask(office, bank::Audit());
    CHECK(report.balances() == 300);
    CHECK(report.on_the_way() == 0);
  });
}

TEST_CASE("the crasher counts its crashes, because it keeps its object") {
  TestKit kit;
  const auto restart = std::make_shared<goakt::Supervisor>();
  restart->any_error(goakt::Directive::restart);
  const auto crasher =
      kit.spawn<bank::Crasher>("crasher", {.supervisor = restart, .keep_on_restart = true});
  for (int i = 0; i < 3; ++i) {
    kit.tell(crasher, bank::Crash());
    kit.expect_failure(crasher);  // any other failure would fail the test
  }
  CHECK(kit.ask(crasher, bank::GetCrashes()).survived() == 3);
}

}  // namespace bank_test
