#include "goakt/cluster/placement/partition_recovery.h"

#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"
#include "tests/unit/cluster/core/memory_store.h"
#include "tests/unit/cluster/core/store_contract.h"
#include "tests/unit/manual_executor.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace partition_recovery_test {

using namespace goakt;
using namespace goakt::cluster;

namespace {

using Keys = std::vector<std::string>;

// The keys end with the number of their partition.
std::size_t partition_of(const std::string& key) {
  return static_cast<std::size_t>(key.back() - '0') % 3;
}

StoreEntry singleton(const std::string& name, const std::string& node, Version version) {
  const ActorRecord record{.address = *Address::parse("goakt://sys@" + node + "/" + name),
                           .kind = "kind",
                           .owner = {NodeAddress(node), 1},
                           .relocatable = true};
  return {actor_key(name), record.encode(), version};
}

struct Leader {
  void recover() {
    view = ClusterView(members);
    strand->serve<void>([](const Status& done) { CHECK(done.has_value()); },
                        [&] { return recovery.recover(view); });
  }

  std::vector<StoreEntry> list(std::string_view prefix) {
    return *store_contract::wait<std::vector<StoreEntry>>(
        [&](auto done) { store.list(std::string(prefix), done); });
  }

  void lose(std::size_t partition) {
    for (const StoreEntry& entry : list(""))
      if (partition_of(entry.key) == partition)
        store.remove(entry.key, entry.version, [](const auto&) {});
  }

  Keys actors() {
    Keys keys;
    for (const StoreEntry& entry : list(kActorPrefix)) keys.push_back(entry.key);
    return keys;
  }

  void add_member(const char* node, bool takes_notices) {
    members.push_back({.birthdate = WallTime(std::chrono::nanoseconds(1)),
                       .abilities = {.takes_notices = takes_notices},
                       .status = {.remoting = NodeAddress(node)}});
  }

  FakeClock clock;
  MemoryStore store{clock};
  const std::shared_ptr<coro::Strand> strand =
      std::make_shared<coro::Strand>(clock, ManualExecutor(clock).executor());
  KnownSingletons known;
  std::vector<Member> members;
  ClusterView view;
  std::vector<std::size_t> losses;
  PartitionRecovery recovery{
      store, {3, partition_of}, known, [this](std::size_t lost) { losses.push_back(lost); }};
};

}  // namespace

TEST_CASE_FIXTURE(Leader, "each loss of partitions is reported once, and a new map is none") {
  SUBCASE("the map is empty") {}
  SUBCASE("another leader has begun to mark it") {
    store.create(std::string(kMarkerPrefix) + "0", "incomplete", {}, [](const auto&) {});
  }
  recover();
  recover();
  CHECK(losses.empty());
  lose(0);
  lose(2);
  recover();
  recover();
  lose(2);
  recover();
  CHECK(losses == std::vector<std::size_t>{2, 1});
  strand->run([&] { recovery.forget_old_losses(); });
  CHECK(recovery.recently_lost() == 2);
  clock.advance(kUnsettledTime);
  strand->run([&] { recovery.forget_old_losses(); });
  CHECK(recovery.recently_lost() == 0);
}

TEST_CASE_FIXTURE(Leader, "the singletons of departed nodes are restored in lost partitions only") {
  recover();
  KnownSingletons gone, present;
  for (const char* name : {"lost1", "stopped1", "moved1", "removed2"})
    gone.set_own(singleton(name, "gone:1", 1));
  const std::string outdated = gone.report().encoded;
  gone.set_own({actor_key("stopped1"), {}, 0});
  present.set_own(singleton("moved1", "present:1", 2));
  for (const std::string& report : {present.report().encoded, gone.report().encoded, outdated})
    known.receive(report);
  add_member("present:1", true);
  lose(1);
  SUBCASE("among goaktd nodes") {
    recover();
    CHECK(actors() == Keys{"actors::lost1"});
    // It fails before it has registered its singleton again.
    members[0].standing = Standing::gone;
    recover();
    CHECK(actors() == Keys{"actors::lost1", "actors::moved1"});
  }
  SUBCASE("not beside a GoAkt node") {
    add_member("go:1", false);
    recover();
    CHECK(actors().empty());
  }
  CHECK(losses == std::vector<std::size_t>{1});
}

}  // namespace partition_recovery_test
