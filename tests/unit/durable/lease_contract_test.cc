// The simulations run on the model of the store lease, so it must behave as PostgreSQL does.
#include "goakt/durable/storage/lease/lease_pass.h"
#include "tests/unit/durable/contract.h"

namespace engine_test {
namespace {

// These are negative in SQL.
constexpr std::uint64_t kHolder = ~std::uint64_t{1};
constexpr Ticket kHolderTicket = ~Ticket{2};

// A store whose lease one process has taken and renewed.
struct LeasedStore {
  explicit LeasedStore(TestStore& store) : engine(store.open(kPatient)) {
    CHECK(exchange({.node = holder}).record == LeaseRecord());
    const LeaseChange take{.record = record};
    CHECK(exchange({.node = holder, .renews = true, .change = take}).record == record);
  }

  LeaseView exchange(const LeaseRequest& request) { return value_of(lease->exchange(request)); }

  const std::shared_ptr<Engine> engine;
  const std::unique_ptr<LeaseConnection> lease = engine->connect_lease("shop", kPatient.timeout);
  const std::shared_ptr<SharedLeasePass> pass = std::make_shared<SharedLeasePass>();
  const std::unique_ptr<Connection> member = engine->for_member(pass)->connect("shop");
  const LeaseNode holder{kHolder, "n1", "10.0.0.1:4256", "fra", 7};
  const LeaseNode rival{2, "n2", "10.0.0.2:4256"};
  // The second member has no row.
  const LeaseRecord record{"fra", 7, {1, 11}, 1h, {{kHolder, kHolderTicket}, {3, 33}}, kHolder};
};

void check_lease_admission(LeasedStore& leased) {
  const auto check_refused = [](Connection& db, std::string_view reason) {
    const std::string_view ids[] = {"k/1"};
    check_error(db.load(ids), ErrorCode::state_unavailable, reason);
    check_error(db.store_id(), ErrorCode::state_unavailable, reason);
  };
  check_refused(*leased.engine->connect("shop"), "a cluster serves the store");
  check_refused(*leased.member, "does not hold the store lease");
  leased.pass->set({kHolderTicket, 2});
  check_refused(*leased.member, "rewound");
  leased.pass->set({kHolderTicket, 0});
  Writer(*leased.member, "k/1").write("by a member that has not seen the last epoch");
  Writer(*leased.engine->connect(), "k/1").write("by a tool");
  CHECK(leased.engine->check("shop").has_value());
}

// The sender is the rival, and `seen` is the current view.
void check_lease_sample(LeasedStore& leased, const LeaseView& seen) {
  const LeaseSample sample{seen.record.epoch, seen.server, 2, {kHolder}};
  const LeaseView view = leased.exchange({.node = leased.rival, .renews = true, .sample = sample});
  CHECK((view.is_sample && view.server == seen.server));
  REQUIRE(view.rows.size() == 1);
  CHECK((view.rows[0].node.process == kHolder && view.rows[0].renewals == 1));
  CHECK(view.rows[0].silence > 1h);

  std::vector<LeaseSample> outdated(4, sample);
  ++outdated[0].epoch.number;
  ++outdated[1].epoch.token;
  ++outdated[2].server;
  --outdated[3].nodes;
  std::int64_t renewals = 1;
  for (const LeaseSample& one : outdated) {
    const LeaseView whole = leased.exchange({.node = leased.rival, .renews = true, .sample = one});
    CHECK((!whole.is_sample && whole.record == leased.record));
    REQUIRE(whole.rows.size() == 2);
    ++renewals;
    CHECK(whole.rows[0].renewals == renewals);
  }
}

void check_lease_contract(TestStore& store) {
  LeasedStore leased(store);
  check_lease_admission(leased);
  Writer grain(*leased.member, "k/1");

  store.pass(2h);
  CHECK(leased.engine->connect("shop")->store_id().has_value());
  const LeaseView seen = leased.exchange({.node = leased.rival});
  REQUIRE(seen.rows.size() == 2);
  CHECK((seen.rows[0].node == leased.rival && seen.rows[0].renewals == 0));
  CHECK((seen.rows[1].node == leased.holder && seen.rows[1].renewals == 1));
  CHECK(seen.rows[1].silence > 1h);
  check_lease_sample(leased, seen);

  const LeaseRecord next{.cluster = 8, .epoch = {2, 22}, .members = {{2, 44}}};
  const LeaseChange takeover{seen.record.epoch, next, seen.server, {{kHolder, 1}, {3, 0}}};
  std::vector<LeaseChange> stale(4, takeover);
  ++stale[0].expected.number;
  ++stale[1].expected.token;
  ++stale[2].server;
  --stale[3].unrenewed[0].renewals;
  for (const LeaseChange& change : stale)
    CHECK(leased.exchange({.node = leased.rival, .change = change}).record == leased.record);
  grain.write("an expiry alone refuses nobody");

  const LeaseView taken = leased.exchange({.node = leased.rival, .change = takeover});
  CHECK(taken.record == next);
  CHECK(taken.rows.size() == 1);
  check_error(grain.try_save(grain.next()), ErrorCode::state_unavailable, "does not hold");

  CHECK(leased.exchange({.node = leased.rival, .leaves = true}).rows.size() == 1);
  const LeaseChange release{next.epoch, {.epoch = {3, 1}}};
  const LeaseView left = leased.exchange({.node = leased.rival, .change = release, .leaves = true});
  CHECK(left.record == release.record);
  CHECK(left.rows.empty());
}

TEST_CASE("engine: the store lease admits its members, and changes only by a compare-and-set") {
  SUBCASE("memory") {
    MemoryStore store;
    check_lease_contract(store);
  }
  SUBCASE("PostgreSQL") {
    if (!PostgresStore::is_installed()) return;
    PostgresStore store;
    check_lease_contract(store);
  }
}

TEST_CASE("postgres: the store lease refuses each request without a ticket, but ends no session") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  LeasedStore leased(store);
  leased.pass->set({kHolderTicket, 1});
  Writer grain(*leased.member, "k/1");
  const std::string before = store.sql("SELECT clock_timestamp()");
  leased.pass->set({});
  check_all_refused(grain, "does not hold the store lease");
  leased.pass->set({kHolderTicket, 1});
  grain.write("admitted again");
  CHECK(store.sql("SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND "
                  "backend_type = 'client backend' AND backend_start > '" +
                  before + "'") == "0");

  // Only a reassignment to another system ends the lease.
  REQUIRE(leased.engine->connect()->reassign("shop").has_value());
  CHECK(leased.exchange({.node = leased.holder}).record == leased.record);
  REQUIRE(leased.engine->connect()->reassign("mail").has_value());
  CHECK(leased.engine->connect("mail")->store_id().has_value());
  check_error(leased.lease->exchange({.node = leased.holder}), ErrorCode::state_unavailable,
              "belongs to the actor system");
}

}  // namespace
}  // namespace engine_test
