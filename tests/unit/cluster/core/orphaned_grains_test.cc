#include "goakt/cluster/placement/orphaned_grains.h"

#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/wire/grain_message.h"
#include "tests/unit/cluster/core/memory_store.h"
#include "tests/unit/manual_executor.h"

#include <doctest/doctest.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace orphaned_grains_test {

using namespace goakt;
using namespace goakt::cluster;

namespace {

constexpr int kLiveGrains = 100;

// The store cannot omit records, like etcd. A first sweep has found only grains of live nodes.
struct Sweeper {
  Sweeper() {
    join("a");
    join("b");
    for (int i = 0; i < kLiveGrains; ++i) add_grain("a", std::to_string(i));
    update();
  }

  static NodeSession session_of(const std::string& host) { return {NodeAddress(host + ":1"), 1}; }

  void join(const std::string& host) {
    sessions.push_back(session_of(host));
    present.push_back(sessions.back().node);
    store.create(session_key(sessions.back()), host + ":1", {}, [](const auto&) {});
  }

  void end_session(const std::string& host) {
    std::erase(sessions, session_of(host));
    const std::string key = session_key(session_of(host));
    store.remove(key, version_of(key), [](const auto&) {});
  }

  void add_grain(const std::string& host, const std::string& name, bool is_eager = false) {
    const ActorRecord record{.address = wire::grain_address(GrainId("k", name), "sys", host, 1),
                             .kind = "k",
                             .owner = session_of(host),
                             .is_eager = is_eager};
    store.create(actor_key(record.name()), record.encode(), {}, [](const auto&) {});
  }

  Version version_of(const std::string& key) {
    Version version = 0;
    store.get(key, [&](const auto& found) { version = found->value_or(StoreEntry()).version; });
    return version;
  }

  bool has_grain(const std::string& name) { return version_of("grains::k/" + name) != 0; }

  std::vector<NodeAddress> members() {
    std::vector<NodeAddress> now = present;
    if (joining) present.push_back(*std::exchange(joining, std::nullopt));
    return now;
  }

  void update() {
    strand->run([this] { grains.update(sessions, false); });
  }

  FakeClock clock;
  MemoryStore store{clock};
  std::vector<NodeSession> sessions;
  std::vector<NodeAddress> present;
  std::optional<NodeAddress> joining;  // becomes a member after the next look at them
  std::vector<std::string> activated;
  std::function<void()> on_activation = [] {};
  OrphanedGrains grains{store, [this] { return members(); },
                        [this](const GrainId& id) {
                          activated.push_back(id.to_string());
                          on_activation();
                        }};
  const std::shared_ptr<coro::Strand> strand =
      std::make_shared<coro::Strand>(clock, ManualExecutor(clock).executor());
};

}  // namespace

TEST_CASE_FIXTURE(Sweeper, "a join lets no grain be read, but late records are found in the end") {
  add_grain("gone", "late");
  join("c");
  update();
  CHECK(has_grain("late"));
  clock.advance(kLiveGrains * kIdleTimePerRecord);
  update();
  CHECK_FALSE(has_grain("late"));
  CHECK(has_grain("0"));
}

TEST_CASE_FIXTURE(Sweeper, "the grains of a node are cleared when it has no session and is gone") {
  add_grain("b", "lazy");
  add_grain("b", "eager", true);
  end_session("b");
  update();
  CHECK(has_grain("lazy"));
  present.pop_back();
  update();
  CHECK_FALSE(has_grain("lazy"));
  CHECK(has_grain("eager"));
  CHECK(activated == std::vector<std::string>{"k/eager"});
  CHECK(has_grain("0"));
}

TEST_CASE_FIXTURE(Sweeper, "a record with leftovers waits a minute for the next claim") {
  for (const std::string host : {"b", "gone"}) {
    ActorRecord record{.address = wire::grain_address(GrainId("k", host), "sys", host, 1),
                       .kind = "k",
                       .owner = session_of(host),
                       .has_leftovers = true};
    record.owner.number = NodeSession::kNone;
    store.create(actor_key(record.name()), record.encode(), {}, [](const auto&) {});
  }
  const auto sweep_after = [this](int seconds) {
    clock.advance(std::chrono::seconds(seconds));
    grains.suspect_all();
    update();
  };
  sweep_after(0);
  CHECK_FALSE(has_grain("gone"));
  sweep_after(59);
  CHECK(has_grain("b"));
  sweep_after(1);
  CHECK_FALSE(has_grain("b"));
}

TEST_CASE_FIXTURE(Sweeper, "a member that stays without a session loses only its eager grains") {
  add_grain("b", "lazy");
  add_grain("b", "eager", true);
  end_session("b");
  update();
  CHECK(activated.empty());
  clock.advance(kLostSessionGrace);
  update();
  CHECK(activated == std::vector<std::string>{"k/eager"});
  CHECK(has_grain("lazy"));
}

TEST_CASE_FIXTURE(Sweeper, "eager grains of a failed node do not wait for the removal of others") {
  const auto add_of_go = [&](const std::string& name, bool is_eager) {
    const ActorRecord record{.address = wire::grain_address(GrainId("k", name), "sys", "go", 1),
                             .kind = "k",
                             .owner = {NodeAddress("go:1"), 0},
                             .is_eager = is_eager};
    store.create(actor_key(record.name()), record.encode(), {}, [](const auto&) {});
  };
  add_of_go("eager", true);
  add_of_go("lazy", false);
  on_activation = [&] {
    CHECK_FALSE(has_grain("eager"));
    CHECK(has_grain("lazy"));
  };
  grains.suspect_all();
  update();
  CHECK(activated == std::vector<std::string>{"k/eager"});
  CHECK_FALSE(has_grain("lazy"));
  CHECK(has_grain("0"));
}

TEST_CASE_FIXTURE(Sweeper, "the grain of a node whose session has only just begun remains") {
  join("c");
  add_grain("c", "new");
  sessions.pop_back();
  present.pop_back();
  grains.suspect_all();
  update();
  CHECK(has_grain("new"));
}

TEST_CASE_FIXTURE(Sweeper,
                  "a member that joins during a sweep keeps its grains without a session") {
  add_grain("gone", "old");
  add_grain("c", "new");
  joining = session_of("c").node;
  grains.suspect_all();
  update();
  CHECK_FALSE(has_grain("old"));
  CHECK(has_grain("new"));
}

}  // namespace orphaned_grains_test
