#include "goakt/cluster/placement/io/relocator.h"

#include "goakt/base/host_port.h"
#include "goakt/base/names.h"
#include "goakt/cluster/go/adapter.h"
#include "goakt/cluster/go/grain_record.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/wire/member_requests.h"
#include "tests/unit/cluster/core/memory_store.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <internal/grain.pb.h>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace relocator_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

namespace {

std::string grain(const std::string& id, bool is_eager, const std::string& host = "gone") {
  internalpb::Grain record;
  record.mutable_grain_id()->set_value(id);
  record.set_host(host);
  record.set_port(1);
  record.set_eager_relocation(is_eager);
  return record.SerializeAsString();
}

Member member_at(const std::string& node, Abilities abilities = {}) {
  return {.id = MemberId(node), .abilities = abilities, .status = {.remoting = NodeAddress(node)}};
}

// The relocator of a:1, whose only goaktd peer is b:1. Requests to start actors wait for the test.
struct Leader final : wire::RpcClient {
  explicit Leader(decltype(RelocatorOptions::activate_grain) activate_grain = {}) {
    for (const char* node : {"a:1", "b:1"}) members.push_back(member_at(node));
    members[0].is_self = true;
    members[0].status.state = NodeState::drained;
    RelocatorOptions options;
    options.view = [this] { return ClusterView(members, quorum, is_settled); };
    options.rules = [] { return std::make_shared<const PlacementRules>(); };
    options.departed_go_nodes = departed_go_nodes;
    options.missing_grains = missing_grains;
    options.activate_grain = std::move(activate_grain);
    options.store_identity = [this] { return get(std::string(kStoreIdentityKey)).value; };
    options.on_relocated = [this](const auto& name, const auto&) { relocated.push_back(name); };
    options.on_begun = [this](const auto&, std::size_t) { reports.push_back("begun"); };
    options.on_failed = [this](std::size_t) { reports.push_back("failed"); };
    options.on_finished = [this](const auto&, const auto&) { reports.push_back("finished"); };
    const auto post = [this](Duration delay, std::function<void()> task) {
      tasks.emplace(clock.now() + delay, std::move(task));
    };
    relocator = std::make_unique<Relocator>(std::make_shared<ReconcileLoop>(clock, post), store,
                                            *this, placement, std::move(options));
  }

  void begin(const HostPort& to, std::shared_ptr<wire::AnyCall> open, Duration) override {
    const NodeAddress node(join_host_port(to.host, to.port));
    if (const auto* load = open->as<wire::GetLoad>()) return load->done(0u);
    if (const auto* kinds = open->as<wire::GetKinds>())
      return kinds->done(std::vector<std::string>{"kind"});
    if (silent.contains(node)) return open->finish(fail(ErrorCode::unreachable));
    if (const auto* relocate = open->as<wire::Relocate>()) {
      if (relocate->request.grains.empty()) sizes.push_back(relocate->request.actors.size());
      if (relocate->request.grains.empty()) return requests.push_back(relocate->done);
      return relocate->done(activate_grains(node, relocate->request));
    }
    if (const auto* list = open->as<wire::GetChildren>()) {
      if (list->request.name != names::kUserGuardian) return list->done(std::vector<Address>());
      on_listing();
      list->done(running[node]);
    }
  }

  std::size_t max_batch_bytes() const override { return batch_bytes; }

  // As GoAkt does, it removes the record of each grain before it tries to activate it.
  std::vector<wire::NotRelocated> activate_grains(const NodeAddress& node,
                                                  const wire::Relocate& request) {
    const NodeAddress departed(request.departed);
    std::vector<wire::NotRelocated> failures;
    for (const std::string& record : request.grains) {
      const std::string id = GrainRecord::decode(record)->id;
      const std::string key = std::string(kGrainPrefix) + id;
      const StoreEntry stored = get(key);
      if (stored.version != 0 && GrainRecord::decode(stored.value)->node != departed) continue;
      store.remove(key, stored.version, [](const auto&) {});
      if (without_grains.contains(node)) {
        failures.push_back({id, "grain type is not registered"});
      } else {
        put(key, grain(id, true, parse_host_port(node.text())->host));
        activated.insert(id + " on " + node.text());
      }
    }
    return failures;
  }

  void add_go_nodes(const std::vector<std::string>& nodes) {
    for (const std::string& node : nodes) members.push_back(member_at(node, abilities_of({})));
  }

  // It is working, but starts no actor.
  void add_elder(const std::string& node) {
    members.insert(members.begin(), member_at(node));
    members[0].status.state = NodeState::drained;
  }

  void lose_last_member() {
    run_for(1s);
    members.back().standing = Standing::gone;
    relocator->wake();
    run_for(1ms);
  }

  StoreEntry get(const std::string& key) {
    StoreEntry entry;
    store.get(key, [&](const auto& found) { entry = found->value_or(StoreEntry()); });
    return entry;
  }

  void put(const std::string& key, const std::string& value) {
    store.remove(key, get(key).version, [](const auto&) {});
    store.create(key, value, {}, [](const auto&) {});
  }

  // Writes the record of an actor whose node has failed.
  void abandon(const std::string& name) {
    const ActorRecord record{.address = *Address::parse("goakt://sys@gone:1/" + name),
                             .kind = "kind",
                             .owner = {"gone:1", 1},
                             .relocatable = true};
    store.create(actor_key(name), record.encode(), {}, [](const auto&) {});
  }

  void run_for(Duration how_long) {
    const TimePoint end = clock.now() + how_long;
    while (!tasks.empty() && tasks.begin()->first <= end) {
      const auto next = tasks.extract(tasks.begin());
      clock.advance(next.key() - clock.now());
      next.mapped()();
    }
    clock.advance(end - clock.now());
  }

  FakeClock clock;
  MemoryStore store{clock};
  std::vector<Member> members;
  std::size_t quorum = 1;
  bool is_settled = true;
  std::multimap<TimePoint, std::function<void()>> tasks;
  std::vector<goakt::Callback<std::vector<wire::NotRelocated>>> requests;
  std::vector<std::string> relocated, reports;
  std::shared_ptr<DepartedGoNodes> departed_go_nodes = std::make_shared<DepartedGoNodes>();
  std::shared_ptr<MissingGrains> missing_grains = std::make_shared<MissingGrains>();
  // The Go nodes.
  std::set<NodeAddress> silent, without_grains;
  std::map<NodeAddress, std::vector<Address>> running;
  std::function<void()> on_listing = [] {};
  std::multiset<std::string> activated;
  std::size_t batch_bytes = StartJob::kMaxBatchBytes;
  std::vector<std::size_t> sizes;  // of the requests
  PlacementService placement{nullptr};
  std::unique_ptr<Relocator> relocator;
};

}  // namespace

TEST_CASE("the relocator does not wait for one start before it requests another") {
  Leader leader;
  leader.abandon("slow");
  leader.run_for(1s);
  leader.abandon("fast");
  leader.relocator->wake();
  leader.run_for(1ms);
  REQUIRE(leader.requests.size() == 2);
  leader.requests[1](std::vector<wire::NotRelocated>());
  leader.run_for(1ms);
  CHECK(leader.relocated == std::vector<std::string>{"fast"});
}

TEST_CASE("a member gets a limited number of actors at a time") {
  Leader leader;
  const std::vector<std::size_t> sizes(StartJob::kParallelBatches, StartJob::kMaxBatch);
  for (std::size_t i = 0; i <= StartJob::kParallelBatches * StartJob::kMaxBatch; ++i)
    leader.abandon("n" + std::to_string(i));
  leader.run_for(1s);
  REQUIRE(leader.sizes == sizes);
  SUBCASE("a request ends") {
    const auto respond = leader.requests[0];
    respond(std::vector<wire::NotRelocated>());
    leader.run_for(1ms);
  }
  SUBCASE("the requests are slow") {
    leader.run_for(kSlowStartTime);
  }
  CHECK(leader.sizes.at(sizes.size()) == 1);
}

TEST_CASE("requests are limited by bytes, and a record that is too large has its own") {
  Leader leader;
  for (const char* name : {"1", "2", "3", "5"}) leader.abandon(name);
  const std::size_t size = leader.get(actor_key("1")).value.size();
  leader.abandon("4" + std::string(size + 1, 'x'));
  leader.batch_bytes = 2 * size;
  leader.run_for(1s);
  CHECK(leader.sizes == std::vector<std::size_t>{2, 1, 1, 1});
}

TEST_CASE("the relocator tries a start for as long as the record exists") {
  Leader leader;
  leader.abandon("x");
  for (std::size_t attempt = 0; attempt < 5; ++attempt) {
    leader.run_for(2 * kRetryReadInterval);
    REQUIRE(leader.requests.size() == attempt + 1);
    const auto respond = leader.requests.back();
    respond(std::vector<wire::NotRelocated>{{"x", "its pre_start has failed"}});
  }
}

TEST_CASE("the relocator begins only when the members are settled and have their quorum") {
  Leader leader;
  leader.abandon("x");
  leader.quorum = leader.members.size() + 1;
  leader.run_for(1min);
  leader.quorum = 1;
  leader.is_settled = false;
  leader.run_for(1min);
  CHECK(leader.requests.empty());
  leader.is_settled = true;
  leader.run_for(kUnsettledRelocatorInterval);
  CHECK(leader.requests.size() == 1);
}

TEST_CASE("the relocator takes over from an older member that cannot do the work") {
  Leader leader;
  auto& members = leader.members;
  leader.add_elder("old:1");
  leader.abandon("x");
  leader.run_for(kStandbyDelay);
  CHECK(leader.requests.empty());
  SUBCASE("it has lost its session") {
    members[0].standing = Standing::no_session;
  }
  SUBCASE("the resolver has paused it") {
    members[0].standing = Standing::split_off;
  }
  SUBCASE("it is shutting down") {
    members[0].status.state = NodeState::leaving;
  }
  leader.run_for(kIdleRelocatorInterval);
  CHECK(leader.requests.size() == 1);
}

TEST_CASE("members that stand by start the actors that remain missing, the oldest first") {
  for (const int elders : {1, 2}) {
    Leader member;
    for (int i = 0; i < elders; ++i) member.add_elder("old:" + std::to_string(i + 1));
    member.abandon("x");
    member.run_for(2 * elders * kStandbyDelay - 1s);
    CHECK(member.requests.empty());
    member.run_for(2s);
    REQUIRE(member.requests.size() == 1);
    member.requests[0](std::vector<wire::NotRelocated>());
    member.run_for(1s);
    CHECK(member.relocated == std::vector<std::string>{"x"});
    CHECK(member.reports == std::vector<std::string>{"finished"});
  }
}

TEST_CASE("a member that stands by does nothing while the coordinator makes progress") {
  Leader member;
  member.add_elder("old:1");
  const std::vector<std::string> names{"a", "b", "c", "d"};
  for (const std::string& name : names) member.abandon(name);
  member.run_for(1s);
  for (const std::string& name : names) {
    member.run_for(kStandbyDelay);
    member.put(actor_key(name), "started");
  }
  member.run_for(5min);
  CHECK(member.requests.empty());
  CHECK(member.reports.empty());
}

TEST_CASE("only the coordinator reports an actor that no member can start") {
  Leader member;
  member.add_elder("old:1");
  const ActorRecord record{.address = *Address::parse("goakt://sys@gone:1/x"),
                           .kind = "unknown",
                           .owner = {"gone:1", 1},
                           .relocatable = true};
  member.put(actor_key("x"), record.encode());
  member.run_for(5min);
  CHECK(member.reports.empty());
  CHECK(member.relocator->status(1).waiting == 0);
  member.members[0].standing = Standing::gone;
  member.run_for(1min);
  CHECK(member.reports == std::vector<std::string>{"begun", "failed", "finished"});
  CHECK(member.relocator->status(1).waiting == 1);
}

TEST_CASE("an idle relocator reads many records less often than few, but at once after a change") {
  Leader leader;
  const int count = 2 * (kIdleReadInterval / kIdleTimePerRecord);
  for (int i = 0; i < count; ++i)
    leader.store.create(actor_key(std::to_string(i)), "?", {}, [](const auto&) {});
  leader.run_for(kUnsettledTime + 10s);
  leader.abandon("x");
  leader.run_for(kIdleReadInterval);
  CHECK(leader.requests.empty());
  SUBCASE("the interval ends") {
    leader.run_for(kIdleReadInterval);
  }
  SUBCASE("the members change") {
    leader.relocator->wake();
    leader.run_for(1ms);
  }
  CHECK(leader.requests.size() == 1);
}

TEST_CASE("a member that stands by retries and reports its eager grain while that has a record") {
  int attempts = 0;
  Leader member([&](const GrainId&, const goakt::Callback<void>& done) {
    ++attempts;
    done(fail(ErrorCode::no_eligible_node));
  });
  member.add_elder("elder:1");
  member.run_for(1s);
  const GrainId id("kind", "a");
  const std::string key = actor_key(id.path());
  const ActorRecord record{.address = *Address::parse("goakt://sys@a:1/a"),
                           .kind = "kind",
                           .owner = {"a:1", 1, NodeSession::kNone}};
  member.put(key, record.encode());
  member.put(std::string(kStoreIdentityKey), "first");
  member.missing_grains->add(id, MissingGrains::Cause::displaced, member.clock.now());
  member.run_for(1ms);
  CHECK(attempts == 1);
  member.run_for((1 + 2 + 4) * kMinReadInterval);
  CHECK(attempts == 4);
  CHECK(member.relocator->status(1).examples.at(0).name == id.text());

  member.store.remove(key, member.get(key).version, [](const auto&) {});
  member.run_for(kRetryReadInterval);
  CHECK(attempts == 4);
  CHECK(member.relocator->status(1).waiting == 0);
}

TEST_CASE("an eager grain stays missing if the store has lost its data") {
  bool can_start = false;
  Leader member([&](const GrainId&, const goakt::Callback<void>& done) {
    done(can_start ? Status() : fail(ErrorCode::cluster_quorum));
  });
  member.put(std::string(kStoreIdentityKey), "first");
  member.missing_grains->add(GrainId("kind", "a"), MissingGrains::Cause::displaced,
                             member.clock.now());
  member.run_for(1ms);
  member.store.clear();
  member.run_for(1min);
  member.put(std::string(kStoreIdentityKey), "second");
  member.run_for(1min);
  CHECK(member.missing_grains->list().size() == 1);
  can_start = true;
  member.run_for(1min);
  CHECK(member.missing_grains->list().empty());
}

TEST_CASE("a relocator that is closed ignores late responses") {
  Leader leader;
  leader.abandon("x");
  leader.run_for(1s);
  leader.relocator.reset();
  leader.requests.at(0)(std::vector<wire::NotRelocated>());
  leader.run_for(1min);
  CHECK(leader.relocated.empty());
  CHECK(leader.tasks.empty());
}

TEST_CASE("the Go nodes share the eager grains of one that has crashed or left") {
  Leader leader;
  leader.add_go_nodes({"g:1", "h:1", "gone:1"});
  const std::vector grains{grain("k/a", true), grain("k/b", true), grain("k/lazy", false)};
  SUBCASE("it crashes") {
    for (const StoreEntry& entry : DepartedGoNodes::entries_of({}, grains))
      leader.put(entry.key, entry.value);
  }
  SUBCASE("it leaves") {
    leader.departed_go_nodes->add("gone:1", {}, grains);
  }
  leader.lose_last_member();
  const std::multiset<std::string> expected{"k/a on h:1", "k/b on g:1"};
  CHECK(leader.activated == expected);
  CHECK(leader.get("grains::k/lazy").version == 0);
  leader.run_for(5min);
  CHECK(leader.activated == expected);
}

TEST_CASE("an eager grain waits for a Go node that responds and has its kind") {
  Leader leader;
  leader.add_go_nodes({"g:1", "h:1", "gone:1"});
  for (const std::string id : {"k/a", "k/b"}) leader.put("grains::" + id, grain(id, true));
  leader.silent = {"g:1", "h:1"};
  leader.lose_last_member();
  CHECK(leader.activated.empty());
  leader.silent.clear();
  leader.without_grains = {"g:1"};
  leader.run_for(1s);
  CHECK(leader.activated == std::multiset<std::string>{"k/a on h:1", "k/b on h:1"});
}

TEST_CASE("a released grain stays on its node if that has returned") {
  Leader leader;
  leader.add_go_nodes({"gone:1", "g:1"});
  for (const std::string id : {"k/a", "k/b"})
    leader.put("grains::" + id, GrainRecord::released(grain(id, true)));
  leader.run_for(1s);
  CHECK(leader.activated == std::multiset<std::string>{"k/a on gone:1", "k/b on gone:1"});
}

TEST_CASE(
    "the session of a process that was replaced is reported, and its end is noticed at once") {
  Leader leader;
  const NodeSession previous{"b:1", 5};
  leader.members[1].birthdate = WallTime(Duration(previous.birthdate));
  leader.put(session_key(previous), "b:1");
  const ActorRecord record{*Address::parse("goakt://sys@b:1/orphan"), "kind", previous, true};
  leader.put(actor_key("orphan"), record.encode());
  leader.run_for(1s);
  CHECK(leader.relocator->status(1).restarted.empty());

  leader.members[1].birthdate += 1s;
  CHECK(leader.relocator->status(1).restarted == std::vector<std::string>{"b:1"});
  leader.relocator->wake();
  leader.run_for(21s);
  CHECK(leader.requests.empty());

  const std::string key = session_key(previous);
  leader.store.remove(key, leader.get(key).version, [](const auto&) {});
  leader.run_for(2 * kBusyRelocatorInterval);
  CHECK(leader.relocator->status(1).restarted.empty());
}

TEST_CASE("an actor that runs on a Go node gets its name back from a goaktd") {
  Leader leader;
  leader.add_go_nodes({"g:1", "h:1"});
  leader.silent = {"h:1"};
  const NodeSession goaktd{"b:1", 5};
  leader.put(session_key(goaktd), "b:1");
  const auto address = [](const std::string& node, const std::string& name) {
    return *Address::parse("goakt://sys@" + node + "/" + name);
  };
  const auto write = [&](const std::string& name, const NodeSession& owner) {
    const ActorRecord record{address(owner.node.text(), name), "kind", owner, true};
    leader.put(actor_key(name), record.encode());
  };
  const auto owner_of = [&](const std::string& name) {
    return ActorRecord::decode(leader.get(actor_key(name)).value)->owner;
  };
  write("twice", goaktd);
  write("ours", goaktd);
  write("theirs", {"h:1"});
  write("moves", {"g:1"});
  leader.abandon("waiting");
  for (const char* name : {"twice", "theirs", "moves", "waiting", "stops"})
    leader.running["g:1"].push_back(address("g:1", name));
  // The response is outdated when it arrives.
  leader.on_listing = [&] { write("moves", goaktd); };
  leader.run_for(kBusyRelocatorInterval);
  CHECK(owner_of("twice") == NodeSession{"g:1"});
  CHECK(owner_of("waiting") == NodeSession{"g:1"});
  CHECK(leader.requests.empty());
  CHECK(owner_of("ours") == goaktd);
  CHECK(owner_of("moves") == goaktd);
  CHECK(owner_of("theirs") == NodeSession{"h:1"});
  CHECK(leader.get(actor_key("stops")).version == 0);
}

}  // namespace relocator_test
