#include "goakt/cluster/names/registry.h"

#include "goakt/remote/wire/grain_message.h"
#include "tests/unit/cluster/core/memory_store.h"
#include "tests/unit/cluster/core/store_contract.h"
#include "tests/unit/manual_executor.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace registry_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

namespace {

constexpr std::size_t kMaxLookups = 100;

// One node's connection to the store that all nodes share.
class Link final : public Store {
 public:
  enum class State : std::uint8_t { up, down, loses_responses };

  explicit Link(Store& store) : store_(store) {}

  void get(std::string key, Callback<std::optional<StoreEntry>> done) override {
    ++reads;
    if (name_in_key(key)) ++record_reads;
    if (rival && rival->key == key) return done(rival);
    if (holds_reads && key.starts_with("actors::"))
      return held_reads.push_back([=, this] { store_.get(key, done); });
    if (auto through = pass(std::move(done))) store_.get(std::move(key), through);
  }

  void create(std::string key, std::string value, Duration ttl,
              Callback<StoreWrite> done) override {
    if (on_create) std::exchange(on_create, nullptr)();
    if (key.starts_with("actors::") && std::exchange(repeats_create, false)) {
      deliver_first_attempt = [=, this] { store_.create(key, value, ttl, [](const auto&) {}); };
      done = [done](Result<StoreWrite> result) {
        if (result) result->is_repeated = true;
        done(std::move(result));
      };
    }
    if (auto through = pass(std::move(done)))
      store_.create(std::move(key), std::move(value), ttl, through);
  }

  void replace(std::string key, std::string value, Expected expected,
               Callback<StoreWrite> done) override {
    if (loses_replacements)
      done = [done](const Result<StoreWrite>&) { done(fail(ErrorCode::request_timeout)); };
    if (auto through = pass(std::move(done)))
      store_.replace(std::move(key), std::move(value), expected, through);
  }

  void remove(std::string key, Expected expected, Callback<StoreWrite> done) override {
    if (std::exchange(delays_removal, false))
      done = [this, done](const Result<StoreWrite>& result) {
        REQUIRE(result);
        confirm_removal = [done, written = *result] { done(written); };
      };
    if (auto through = pass(std::move(done))) store_.remove(std::move(key), expected, through);
  }

  void renew(std::string key, Callback<bool> done) override {
    if (auto through = pass(std::move(done))) store_.renew(std::move(key), through);
  }

  void list(std::string prefix, Callback<std::vector<StoreEntry>> done) override {
    if (auto through = pass(std::move(done))) store_.list(std::move(prefix), through);
  }

  void increment(std::string key, Callback<std::uint64_t> done) override {
    if (auto through = pass(std::move(done))) store_.increment(std::move(key), through);
  }

  std::unique_ptr<StoreWatch> watch(std::string prefix, WatchedChanges changes,
                                    std::function<void(const StoreChange&)> on_change) override {
    if (!can_watch) return nullptr;
    return store_.watch(std::move(prefix), changes, std::move(on_change));
  }

  State state = State::up;
  bool loses_replacements = false;
  bool can_watch = true;
  int reads = 0;
  int record_reads = 0;
  // Reads of records reach the store only when their function is called.
  bool holds_reads = false;
  std::vector<std::function<void()>> held_reads;
  // What get() returns for its key.
  std::optional<StoreEntry> rival;
  // Called before the next create().
  std::function<void()> on_create;
  // The next create() of a record is sent twice, and the first attempt is held up.
  bool repeats_create = false;
  std::function<void()> deliver_first_attempt;
  // The response to the next remove() arrives only when `confirm_removal` is called.
  bool delays_removal = false;
  std::function<void()> confirm_removal;

 private:
  // Returns the function that the store calls, or null if the request does not reach it.
  template <class T>
  Callback<T> pass(Callback<T> done) {
    if (state == State::up) return done;
    if (state == State::loses_responses)
      return [done](const Result<T>&) { done(fail(ErrorCode::request_timeout)); };
    done(fail(ErrorCode::unreachable));
    return {};
  }

  Store& store_;
};

struct World {
  // The key must exist.
  StoreEntry entry(const std::string& key) {
    return **store_contract::wait<std::optional<StoreEntry>>(
        [&](auto done) { store.get(key, done); });
  }

  FakeClock clock;
  MemoryStore store{clock};
  // For the options of all nodes.
  RestartCheck check_restart = always_restart;
  decltype(RegistryOptions::take_over) take_over;
  decltype(RegistryOptions::has_actor) has_actor;
};

// A node of the cluster. It records the events of its registry.
class Node {
 public:
  // `members`: the addresses of the other nodes that gossip has found.
  Node(World& world, std::string address, bool can_watch = true,
       std::vector<NodeAddress> members = {}, decltype(RegistryOptions::admit) admit = {},
       bool trusts_gossip = false)
      : link(world.store), timers(world.clock), world_(world), address_(std::move(address)) {
    link.can_watch = can_watch;
    RegistryOptions options{.node = NodeAddress(address_), .birthdate = world.clock.wall()};
    options.ttl = 10s;
    options.max_lookups = kMaxLookups;
    options.admit = std::move(admit);
    present = std::move(members);
    options.members = [this] { return present; };
    options.trusts_gossip = trusts_gossip;
    options.check_restart = world.check_restart;
    options.take_over = world.take_over;
    options.has_actor = world.has_actor;
    options.on_deadline = [this](TimePoint time) { deadline = time; };
    options.on_suspended = [this] { events.push_back("suspended"); };
    options.on_resumed = [this] { events.push_back("resumed"); };
    options.on_lost = [this](const std::string& name) {
      events.push_back("lost " + name);
      deadline_at_loss = deadline;
    };
    options.on_singleton = [this](const StoreEntry& record) {
      reports_singleton = !record.value.empty();
    };
    registry = Registry::create(link, world.clock, timers.executor(), timers.executor(),
                                std::move(options));
    registry->start([this](Status result) { started = outcome(result); });
  }

  std::string claim(const std::string& name, bool is_relocatable = false,
                    decltype(&Claims::claim) how = &Claims::claim) {
    ActorRecord record{
        .address = *Address::parse("goakt://sys@" + address_ + "/" + name, Uuid::random()),
        .kind = "kind",
        .relocatable = is_relocatable};
    return outcome(store_contract::wait<void>(
        [&](auto done) { registry->serve(done, how, std::move(record)); }));
  }

  std::string release(const std::string& name) {
    return outcome(store_contract::wait<void>([&](auto done) {
      registry->serve(done, &Claims::release, name, Claims::Reason::stopped);
    }));
  }

  // Returns HOST:PORT of the actor, or the name of the error.
  std::string resolve(const std::string& name) {
    const auto address =
        store_contract::wait<Address>([&](auto done) { registry->resolve(name, done); });
    return address ? std::string(address->host_port())
                   : std::string(error_name(address.error().code()));
  }

  // Returns a text that becomes the result of resolve().
  std::shared_ptr<const std::string> begin_resolve(const std::string& name) {
    auto result = std::make_shared<std::string>("(waits)");
    registry->resolve(name, [result](const Result<Address>& address) {
      *result = address ? std::string(address->host_port())
                        : std::string(error_name(address.error().code()));
    });
    return result;
  }

  std::string stop() {
    return outcome(store_contract::wait<void>([&](auto done) { registry->stop(done); }));
  }

  static std::string outcome(const Status& result) {
    return result ? "ok" : std::string(error_name(result.error().code()));
  }

  Link link;
  ManualExecutor timers;
  std::string started = "(starting)";
  std::vector<std::string> events;
  TimePoint deadline = TimePoint::max();
  TimePoint deadline_at_loss;
  bool reports_singleton = false;
  // The other members.
  std::vector<NodeAddress> present;
  std::shared_ptr<Registry> registry;

 private:
  World& world_;
  std::string address_;
};

// Advances the time in steps of the retry delay. The other nodes are frozen.
void pass(World& world, Duration duration, std::initializer_list<Node*> nodes) {
  constexpr Duration kStep = 500ms;
  for (; duration > Duration::zero(); duration -= kStep) {
    world.clock.advance(kStep);
    world.store.expire();
    for (Node* node : nodes) node->timers.run_due();
  }
}

using Events = std::vector<std::string>;

// Three nodes whose store is like the map. They ask each other as their resolvers would.
struct MapCluster {
  decltype(RegistryOptions::admit) admit_on(std::size_t self) {
    return [this, self](const std::string& name, Version version, bool asks_all,
                        const goakt::Callback<void>& done) {
      if (!asks_all) return done({});
      const Node* const nodes[] = {&other, &target, &source};
      for (const Node* node : nodes) {
        if (node == nodes[self]) continue;
        if (node == &source && before_source_answers)
          std::exchange(before_source_answers, nullptr)();
        if (node->registry->use_of(name, version) != NameUse::none)
          return done(fail(ErrorCode::actor_already_exists));
      }
      done({});
    };
  }

  std::string take_over(const MovingName& moving) {
    ActorRecord record = moving.record;
    record.address = *Address::parse("goakt://sys@10.0.0.2:1/x", Uuid::random());
    return Node::outcome(store_contract::wait<void>(
        [&](auto done) { target.registry->serve(done, &Claims::take_over, record, moving); }));
  }

  std::string take_back(const MovingName& moving) {
    return Node::outcome(store_contract::wait<void>(
        [&](auto done) { source.registry->serve(done, &Claims::take_back, moving); }));
  }

  World world;
  std::function<void()> before_source_answers;
  Node source{world, "10.0.0.1:1", false, {}, admit_on(2)};
  Node target{world, "10.0.0.2:1", false, {}, admit_on(1)};
  Node other{world, "10.0.0.3:1", false, {}, admit_on(0)};
};

}  // namespace

TEST_CASE("a name belongs to the node that claims it first, and every node can resolve it") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  REQUIRE(a.started == "ok");
  CHECK(a.claim("x") == "ok");
  CHECK(a.claim("x") == "actor_already_exists");
  CHECK(b.claim("x") == "actor_already_exists");
  CHECK(a.resolve("x") == "10.0.0.1:1");
  CHECK(b.resolve("x") == "10.0.0.1:1");
  CHECK(b.resolve("y") == "actor_not_found");
  CHECK(a.release("x") == "ok");
  CHECK(b.resolve("x") == "actor_not_found");
  CHECK(b.claim("x") == "ok");
  CHECK(a.resolve("x") == "10.0.0.2:1");
}

TEST_CASE("a claim takes the place of the lookup of a grain, and a refusal returns the owner") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  const std::string name = GrainId("cart/1").path();
  // Returns HOST:PORT of the owner, "claimed", or the name of the error.
  const auto locate = [&](Node& node, const std::string& self) -> std::string {
    const ActorRecord record{
        .address = *Address::parse("goakt://sys@" + self + "/" + name, Uuid::random()),
        .kind = "cart"};
    const auto other = store_contract::wait<std::optional<Address>>(
        [&](auto done) { node.registry->serve(done, &Lookup::claim_or_resolve, record); });
    if (!other) return std::string(error_name(other.error().code()));
    return *other ? std::string((*other)->host_port()) : "claimed";
  };
  a.link.reads = b.link.reads = 0;
  REQUIRE(locate(a, "10.0.0.1:1") == "claimed");
  CHECK(a.link.reads == 1);  // its session
  CHECK(locate(a, "10.0.0.1:1") == "10.0.0.1:1");

  SUBCASE("the owner is cached") {
    CHECK(locate(b, "10.0.0.2:1") == "10.0.0.1:1");
    CHECK(b.link.reads == 1);  // the session of the owner
    CHECK(b.registry->use_of(name, 0) == NameUse::none);
    b.link.state = Link::State::down;
    CHECK(locate(b, "10.0.0.2:1") == "10.0.0.1:1");
  }
  SUBCASE("an owner that may have changed during the write is not cached") {
    b.link.on_create = [&] { b.registry->run(&Lookup::forget_name, name); };
    CHECK(locate(b, "10.0.0.2:1") == "10.0.0.1:1");
    CHECK_FALSE(b.registry->cached(name).has_value());
  }
  SUBCASE("a lookup during the write is answered") {
    std::shared_ptr<const std::string> found;
    b.link.on_create = [&] { found = b.begin_resolve(name); };
    CHECK(locate(b, "10.0.0.2:1") == "10.0.0.1:1");
    CHECK(*found == "10.0.0.1:1");
  }
  SUBCASE("the record of an ended session is left to an ordinary claim") {
    pass(world, 11s, {&b});
    CHECK(locate(b, "10.0.0.2:1") == "actor_not_found");
    CHECK(b.claim(name) == "ok");
  }
  SUBCASE("after a write without a response, the store is only read") {
    b.link.state = Link::State::loses_responses;
    CHECK(locate(b, "10.0.0.2:1") == "request_timeout");
    b.link.state = Link::State::up;
    b.link.on_create = [] { FAIL_CHECK("it has written"); };
    CHECK(locate(b, "10.0.0.2:1") == "10.0.0.1:1");
  }
  SUBCASE("a store that has lost its data gives no name away") {
    world.store.clear();
    CHECK(locate(b, "10.0.0.2:1") == "cluster_quorum");
  }
}

TEST_CASE("a resolved name is read from the store once") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  a.claim("x");
  a.claim("y");
  b.resolve("x");
  const int reads = b.link.reads;
  for (int i = 0; i < 100; ++i) CHECK(b.resolve("x") == "10.0.0.1:1");
  CHECK(b.registry->cached("x").has_value());
  CHECK(b.link.reads == reads);
  b.resolve("y");
  CHECK(b.link.reads == reads + 1);  // that node is known to be alive

  b.registry->run(&Lookup::forget, *b.registry->cached("x"));
  CHECK_FALSE(b.registry->cached("x").has_value());
  b.resolve("x");
  b.registry->forget_node("10.0.0.1:1");
  CHECK_FALSE(b.registry->cached("x").has_value());
}

TEST_CASE("without a watch, a name that its node does not confirm is read again") {
  World world;
  SUBCASE("the node cannot be asked") {}
  SUBCASE("the node denies it") {
    world.has_actor = [](const Address&, const auto& done) { done(false); };
  }
  SUBCASE("the node does not respond") {
    world.has_actor = [](const Address&, const auto& done) {
      done(fail(ErrorCode::request_timeout));
    };
  }
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1", false);
  a.claim("x");
  b.resolve("x");
  a.release("x");
  CHECK(b.resolve("x") == "10.0.0.1:1");
  pass(world, 5s, {&a, &b});
  CHECK(b.resolve("x") == "actor_not_found");
}

TEST_CASE("without a watch, a second round of lookups after a minute reads no record") {
  constexpr int kNames = 50;
  World world;
  int questions = 0;
  world.has_actor = [&](const Address&, const auto& done) {
    ++questions;
    done(true);
  };
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1", false);
  const auto resolve_all = [&] {
    for (int i = 0; i < kNames; ++i) REQUIRE(b.resolve(std::to_string(i)) == "10.0.0.1:1");
  };
  for (int i = 0; i < kNames; ++i) a.claim(std::to_string(i));
  resolve_all();
  b.link.reads = b.link.record_reads = 0;
  pass(world, 60s, {&a, &b});
  CHECK(b.link.reads <= 15);  // of the owner's session
  b.link.reads = 0;

  const CachedActor unconfirmed = b.registry->cache()->find("0");
  CHECK(bool(unconfirmed.actor));
  CHECK_FALSE(unconfirmed.is_confirmed);
  resolve_all();
  resolve_all();
  CHECK(questions == kNames);
  CHECK(b.link.reads == 0);
  CHECK(b.link.record_reads == 0);
}

TEST_CASE("without a watch, cached names are used only while the session of their owner lasts") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1", false);
  a.claim("x");
  b.resolve("x");
  const auto is_cached = [&] { return bool(b.registry->cache()->find("x").actor); };
  pass(world, 20s, {&a, &b});
  REQUIRE(is_cached());
  SUBCASE("the session ends") {
    pass(world, 15s, {&b});
    CHECK_FALSE(is_cached());
  }
  SUBCASE("the session cannot be read for a while") {
    b.link.state = Link::State::down;
    pass(world, 5s, {&a, &b});
    CHECK_FALSE(is_cached());
    b.link.state = Link::State::up;
    pass(world, 4s, {&a, &b});
    CHECK(is_cached());
  }
  SUBCASE("a session without cached names is not read") {
    b.registry->run(&Lookup::forget_name, "x");
    b.link.reads = 0;
    pass(world, 20s, {&a, &b});
    CHECK(b.link.reads == 0);
  }
}

TEST_CASE("an address that a node has reported is cached without a read if its session is known") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  for (const std::string name : {"x", "y"}) {
    a.claim(name);
    b.registry->run(&Lookup::remember, name, *Address::parse("goakt://sys@10.0.0.1:1/" + name));
    CHECK(bool(b.registry->cache()->find(name).actor));
  }
  CHECK(b.link.record_reads == 1);
  b.registry->forget_node("10.0.0.1:1");
  CHECK_FALSE(bool(b.registry->cache()->find("y").actor));
}

TEST_CASE("the names of a node that has departed are not cached again while its session lasts") {
  World world;
  Node a(world, "10.0.0.1:1");
  const NodeAddress owner("10.0.0.1:1");
  Node b(world, "10.0.0.2:1", false, {owner}, {}, /*trusts_gossip=*/true);
  a.claim("x", true);
  CHECK(b.resolve("x") == "10.0.0.1:1");
  b.present.clear();
  b.registry->forget_node(owner);
  CHECK(b.resolve("x") == "relocation_in_progress");
  CHECK_FALSE(b.registry->cached("x").has_value());
  b.present = {owner};
  CHECK(b.resolve("x") == "10.0.0.1:1");
}

TEST_CASE("the names of a node that has failed become free when its lease has expired") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  a.claim("x");
  CHECK(b.resolve("x") == "10.0.0.1:1");
  pass(world, 9s, {&b});
  CHECK(b.claim("x") == "actor_already_exists");
  pass(world, 1s, {&b});
  CHECK(b.resolve("x") == "actor_not_found");
  CHECK(b.claim("x") == "ok");
  CHECK(b.resolve("x") == "10.0.0.2:1");
}

TEST_CASE(
    "an actor of a failed node starts again only if that is allowed, and its record says so") {
  World world;
  bool is_allowed = false;
  world.check_restart = [&](const ActorRecord&) {
    return is_allowed ? Status() : Status(fail(ErrorCode::quarantined));
  };
  world.take_over = [](const ActorRecord& former, const Callback<Takeovers>& done) {
    done(Takeovers{former.takeovers.count + 1});
  };
  Node observer(world, "10.0.0.9:1");
  {
    Node failing(world, "10.0.0.1:1");
    REQUIRE(failing.claim("x", true) == "ok");
    pass(world, 10s, {&observer});
  }
  CHECK(observer.resolve("x") == "quarantined");
  CHECK(observer.claim("x", true) == "quarantined");
  is_allowed = true;
  CHECK(observer.resolve("x") == "relocation_in_progress");
  CHECK(observer.claim("x", true) == "ok");
  CHECK(ActorRecord::decode(world.entry("actors::x").value)->takeovers.count == 1);
}

TEST_CASE("a node without the store suspends its actors before their names become free") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  a.claim("x");
  a.link.state = Link::State::down;
  pass(world, 7s, {&a, &b});
  CHECK(a.events.empty());
  pass(world, 2s, {&a, &b});
  CHECK(a.events == Events{"suspended"});
  CHECK(b.claim("x") == "actor_already_exists");
  CHECK(a.claim("y") == "cluster_quorum");

  INFO("it resumes them if the lease has not expired");
  a.link.state = Link::State::up;
  pass(world, 500ms, {&a, &b});
  CHECK(a.events == Events{"suspended", "resumed"});
  CHECK(a.claim("y") == "ok");
  pass(world, 60s, {&a, &b});
  CHECK(a.events == Events{"suspended", "resumed"});
  CHECK(b.resolve("x") == "10.0.0.1:1");
}

TEST_CASE("the deadline of a node's actors precedes the expiry of its lease") {
  World world;
  Node a(world, "10.0.0.1:1");
  CHECK(a.deadline == world.clock.now() + 8s);
  pass(world, 20s, {&a});
  CHECK(a.deadline > world.clock.now() + 4s);
  const TimePoint before = a.deadline;
  for (int step = 0; step < 7 && a.deadline == before; ++step) pass(world, 500ms, {&a});
  CHECK(a.deadline == world.clock.now() + 8s);
  a.link.state = Link::State::down;
  pass(world, 7s, {&a});
  CHECK(a.deadline == world.clock.now() + 1s);
  pass(world, 1s, {&a});
  CHECK(a.deadline == TimePoint::min());
  a.link.state = Link::State::up;
  pass(world, 500ms, {&a});
  CHECK(a.deadline == world.clock.now() + 8s);
}

TEST_CASE("the lease is renewed while claims and their callbacks are stuck") {
  World world;
  Link link(world.store);
  ManualExecutor control(world.clock);
  ManualExecutor bulk(world.clock);
  std::atomic<TimePoint> deadline{TimePoint::max()};
  const auto registry = Registry::create(link, world.clock, control.executor(), bulk.executor(),
                                         {.node = "10.0.0.1:1",
                                          .birthdate = world.clock.wall(),
                                          .on_deadline = [&](TimePoint time) { deadline = time; }});
  REQUIRE(store_contract::wait<void>([&](auto done) { registry->start(done); }));
  const auto renew_on_another_thread = [&] {
    std::thread([&] {
      for (int step = 0; step < 60; ++step) {
        world.clock.advance(500ms);
        control.run_due();
      }
      // So are the heartbeats of the resolver answered.
      CHECK(registry->use_of("x", 0) == NameUse::none);
    }).join();
  };
  SUBCASE("in the strand") {
    // The registry converts an argument inside its strand.
    struct SlowName {
      operator std::string() const {  // NOLINT(google-explicit-constructor)
        wait();
        return "x";
      }

      std::function<void()> wait;
    };

    registry->run(&Claims::end_move, SlowName{renew_on_another_thread});
  }
  SUBCASE("in a callback") {
    registry->serve([&](const Status&) { renew_on_another_thread(); }, &Claims::release, "x",
                    Claims::Reason::stopped);
  }
  CHECK(world.clock.now() - FakeClock().now() == 30s);
  CHECK(deadline.load() > world.clock.now() + 4s);
}

TEST_CASE("a node whose lease has expired loses the names that others have taken over") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  for (const char* name : {"x", "y", "z"}) a.claim(name);
  a.link.state = Link::State::down;
  pass(world, 12s, {&a, &b});
  CHECK(b.claim("x") == "ok");
  CHECK(a.release("z") == "unreachable");
  a.link.state = Link::State::up;
  pass(world, 1s, {&a, &b});
  CHECK(a.events == Events{"suspended", "lost x", "resumed"});
  CHECK(a.deadline_at_loss == TimePoint::min());
  CHECK(a.resolve("x") == "10.0.0.2:1");
  CHECK(b.resolve("y") == "10.0.0.1:1");
  CHECK(b.claim("y") == "actor_already_exists");

  INFO("a name that was released in the meantime is released now");
  CHECK(b.claim("z") == "ok");
  CHECK(a.claim("x") == "actor_already_exists");
}

TEST_CASE("without a watch, a node notices another record with the version of its own") {
  World world;
  Node first(world, "10.0.0.1:1", false);
  Node second(world, "10.0.0.2:1", false);
  REQUIRE(first.claim("a") == "ok");
  REQUIRE(second.claim("b") == "ok");
  first.link.rival = world.entry("actors::a");
  first.link.rival->value = world.entry("actors::b").value;
  pass(world, 10s, {&first, &second});
  CHECK(first.events == Events{"lost a"});
}

TEST_CASE("without a watch, a node notices that its records have been lost or replaced") {
  World world;
  Node first(world, "10.0.0.1:1", false);
  Node second(world, "10.0.0.2:1", false);
  REQUIRE(first.claim("a") == "ok");
  REQUIRE(first.claim("b") == "ok");
  REQUIRE(second.claim("c") == "ok");
  const auto remove = [&](const std::string& key) {
    CHECK(store_contract::wait<StoreWrite>([&](auto done) {
            world.store.remove(key, world.entry(key).version, done);
          })->applied);
  };
  remove("actors::a");
  // As if the second node had claimed the name in the other half of the cluster.
  const std::string other = world.entry("actors::c").value;
  remove("actors::b");
  CHECK(store_contract::wait<StoreWrite>([&](auto done) {
          world.store.create("actors::b", other, {}, done);
        })->applied);
  pass(world, 10s, {&first, &second});
  CHECK(world.entry("actors::a").version != 0);
  CHECK(first.events == Events{"lost b"});
  CHECK(second.events.empty());
}

TEST_CASE("a node does not lose a name to its own earlier claim") {
  World world;
  Node node(world, "10.0.0.1:1", false);
  const auto entry = [&] {
    return **store_contract::wait<std::optional<StoreEntry>>(
        [&](auto done) { world.store.get("actors::a", done); });
  };
  REQUIRE(node.claim("a") == "ok");
  const StoreEntry earlier = entry();
  REQUIRE(node.release("a") == "ok");
  REQUIRE(node.claim("a") == "ok");
  const StoreEntry current = entry();
  // As a member of the map does that has hung with the earlier request in its socket.
  REQUIRE(store_contract::wait<StoreWrite>([&](auto done) {
            world.store.replace("actors::a", earlier.value, current.version, done);
          })->applied);
  pass(world, 10s, {&node});
  CHECK(node.events.empty());
  CHECK(entry().value == current.value);
}

TEST_CASE("if the store has lost its data, no node can take the name of a running actor") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  for (const char* name : {"x", "y"}) a.claim(name);
  b.claim("z");
  for (int loss = 0; loss < 2; ++loss) {
    CAPTURE(loss);
    a.events.clear();
    world.store.clear();
    CHECK(b.claim("x") == "cluster_quorum");
    const auto found = b.begin_resolve("x");
    const auto missing = b.begin_resolve("missing");
    pass(world, 1s, {&b});
    CHECK(b.claim("x") == "cluster_quorum");
    CHECK(*found == "(waits)");

    INFO("the nodes notice it and register their names");
    pass(world, 1s, {&a, &b});
    CHECK(*found == "10.0.0.1:1");
    CHECK(a.events == Events{"suspended", "resumed"});
    CHECK(a.resolve("z") == "10.0.0.2:1");
    CHECK(b.claim("new") == "cluster_quorum");
    CHECK(*missing == "(waits)");

    INFO("after the time that each node has for that, new names can be claimed");
    pass(world, 10s, {&a, &b});
    CHECK(*missing == "actor_not_found");
    CHECK(b.claim("x") == "actor_already_exists");
    CHECK(b.claim("new") == "ok");
    CHECK(b.release("new") == "ok");
    CHECK(a.events == Events{"suspended", "resumed"});
  }
}

TEST_CASE("a node that has lost a name does not get it back if the store loses its data") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  for (const char* name : {"x", "y"}) a.claim(name);
  a.link.state = Link::State::down;
  pass(world, 12s, {&a, &b});
  CHECK(b.claim("x") == "ok");
  world.store.clear();
  a.link.state = Link::State::up;

  INFO("it is the first that registers the name, but it does not use it");
  pass(world, 1s, {&a});
  CHECK(a.events == Events{"suspended"});
  pass(world, 1s, {&a, &b});
  CHECK(b.events == Events{"suspended", "resumed"});
  CHECK(a.events == Events{"suspended"});
  pass(world, 10s, {&a, &b});
  CHECK(a.events == Events{"suspended", "lost x", "resumed"});
  CHECK(b.events == Events{"suspended", "resumed"});
  CHECK(a.resolve("x") == "10.0.0.2:1");
  CHECK(b.resolve("y") == "10.0.0.1:1");
}

TEST_CASE("a name that another node has claimed and released remains lost") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  a.claim("x");
  a.link.state = Link::State::down;
  pass(world, 12s, {&a, &b});
  CHECK(b.claim("x") == "ok");
  CHECK(b.release("x") == "ok");
  a.link.state = Link::State::up;
  pass(world, 2s, {&a, &b});
  CHECK(a.events == Events{"suspended", "lost x", "resumed"});
  CHECK(a.resolve("x") == "actor_not_found");
}

TEST_CASE("the nodes of a new cluster wait for each other, not for the names of an earlier store") {
  World world;
  Node a(world, "10.0.0.1:1", true, {"10.0.0.2:1"});
  pass(world, 1s, {&a});
  CHECK(a.started == "(starting)");
  CHECK(a.registry->run(&Session::startup_blocker)
            .starts_with("the actor registry is new or has lost its data"));
  Node b(world, "10.0.0.2:1", true, {"10.0.0.1:1"});
  CHECK(b.started == "ok");
  pass(world, 500ms, {&a, &b});
  CHECK(a.started == "ok");

  INFO("a node that starts while the store is new, but knows that others run, waits for them");
  world.store.clear();
  b.claim("x");
  Node c(world, "10.0.0.3:1", true, {"10.0.0.1:1", "10.0.0.2:1"});
  pass(world, 9s, {&a, &b, &c});
  CHECK(c.started == "(starting)");
  pass(world, 2s, {&a, &b, &c});
  CHECK(c.started == "ok");
}

TEST_CASE("a restarted node waits until the session of its predecessor has expired") {
  World world;
  auto before = std::make_unique<Node>(world, "10.0.0.1:1");
  before->claim("x");
  pass(world, 1s, {before.get()});
  Node after(world, "10.0.0.1:1");
  pass(world, 8s, {&after});
  CHECK(after.started == "(starting)");
  pass(world, 2s, {&after});
  CHECK(after.started == "ok");
  CHECK(after.claim("x") == "ok");
}

TEST_CASE("a node does not start at the address of another one") {
  World world;
  Node a(world, "10.0.0.1:1");
  world.clock.set_wall(world.clock.wall() + 1s);
  Node twin(world, "10.0.0.1:1");
  pass(world, 31s, {&a, &twin});
  CHECK(twin.started == "address_in_use");
  CHECK(twin.claim("x") == "cluster_quorum");
  CHECK(a.events.empty());
}

TEST_CASE("a node does not wait for a session that it has created itself without a response") {
  World world;
  // It does not expire, as if the clock of this node were ahead.
  const NodeSession first{"10.0.0.1:1", world.clock.wall().time_since_epoch() / 1ns};
  Link link(world.store);
  ManualExecutor timers(world.clock);
  const auto registry = Registry::create(link, world.clock, timers.executor(), timers.executor(),
                                         {.node = first.node, .birthdate = world.clock.wall()});
  link.on_create = [&] {
    world.store.create(session_key(first), first.node.text(), {}, [](auto) {});
  };
  bool has_started = false;
  registry->start([&](const Status& started) { has_started = started.has_value(); });
  for (int i = 0; i < 30; ++i) {
    world.clock.advance(500ms);
    timers.run_due();
  }
  CHECK(has_started);
}

TEST_CASE("a claim with an unknown outcome is withdrawn") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  a.link.state = Link::State::loses_responses;
  CHECK(a.claim("x") == "request_timeout");
  CHECK(a.claim("y") == "request_timeout");
  a.link.state = Link::State::up;
  CHECK(a.claim("y") == "ok");
  CHECK(a.resolve("x") == "actor_not_found");
  pass(world, 500ms, {&a, &b});
  CHECK(b.resolve("x") == "actor_not_found");
  CHECK(b.claim("x") == "ok");
  pass(world, 60s, {&a, &b});
  CHECK(b.resolve("x") == "10.0.0.2:1");
  CHECK(b.resolve("y") == "10.0.0.1:1");
}

TEST_CASE("the first attempt of a repeated write is withdrawn if it arrives after the release") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  SUBCASE("a claim") {
    a.link.repeats_create = true;
    REQUIRE(a.claim("x") == "ok");
  }
  SUBCASE("a claim that finds the name taken") {
    REQUIRE(b.claim("x") == "ok");
    a.link.repeats_create = true;
    REQUIRE(a.claim("x") == "actor_already_exists");
  }
  SUBCASE("the registration of a running actor") {
    REQUIRE(a.claim("x") == "ok");
    a.link.repeats_create = true;
    world.store.remove("actors::x", world.entry("actors::x").version, [](const auto&) {});
  }
  pass(world, 1s, {&a, &b});
  for (Node* node : {&a, &b}) REQUIRE(node->release("x") == "ok");
  a.link.deliver_first_attempt();
  pass(world, 6s, {&a, &b});
  CHECK(b.claim("x") == "ok");
}

TEST_CASE("a move with an unknown outcome leaves the record of the actor on its source") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  a.claim("x", true);
  const MovingName moving = *a.registry->run(&Claims::begin_move, "x");
  ActorRecord arriving = moving.record;
  arriving.address = *Address::parse("goakt://sys@10.0.0.2:1/x", Uuid::random());
  a.link.loses_replacements = b.link.loses_replacements = true;
  const auto fails = [](const Status& claimed) { CHECK_FALSE(claimed); };
  SUBCASE("on the target") {
    b.registry->serve(fails, &Claims::take_over, arriving, moving);
  }
  SUBCASE("on the source") {
    a.registry->serve(fails, &Claims::take_back, moving);
  }
  CHECK(b.resolve("x") == "10.0.0.1:1");
  CHECK(b.claim("x") == "actor_already_exists");
  pass(world, 60s, {&a, &b});
  CHECK(b.claim("x") == "actor_already_exists");
  pass(world, 11s, {&b});
  CHECK(b.resolve("x") == "relocation_in_progress");
}

TEST_CASE("a moving actor gets its record back if the store has lost its data") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  a.claim("x", true);
  const MovingName moving = *a.registry->run(&Claims::begin_move, "x");
  std::string expected = "relocation_in_progress";
  SUBCASE("it has not arrived") {}
  SUBCASE("it runs on the target, which notices the loss later") {
    ActorRecord arriving = moving.record;
    arriving.address = *Address::parse("goakt://sys@10.0.0.2:1/x", Uuid::random());
    b.registry->serve(nullptr, &Claims::take_over, arriving, moving);
    expected = "10.0.0.2:1";
  }
  world.store.clear();
  pass(world, 5s, {&a});
  a.registry->serve(nullptr, &Claims::take_back, moving);
  INFO("the source fails before names can be claimed again");
  pass(world, 20s, {&b});
  CHECK(b.resolve("x") == expected);
}

TEST_CASE("actors move to a node that has joined after the map had lost its identity") {
  World world;
  Node a(world, "10.0.0.1:1", false);
  REQUIRE(a.claim("x", true) == "ok");
  REQUIRE(store_contract::wait<StoreWrite>([&](auto done) {
            world.store.remove("goaktd.store", world.entry("goaktd.store").version, done);
          })->applied);
  Node b(world, "10.0.0.2:1", false);
  REQUIRE(b.started == "ok");
  const MovingName moving = *a.registry->run(&Claims::begin_move, "x");
  ActorRecord arriving = moving.record;
  arriving.address = *Address::parse("goakt://sys@10.0.0.2:1/x", Uuid::random());
  CHECK(store_contract::wait<void>(
      [&](auto done) { b.registry->serve(done, &Claims::take_over, arriving, moving); }));
  CHECK(a.resolve("x") == "10.0.0.2:1");
}

TEST_CASE("the record of a source is removed if its actor runs elsewhere") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  a.claim("x", true);
  a.link.loses_replacements = true;
  a.registry->serve(nullptr, &Claims::take_back, *a.registry->run(&Claims::begin_move, "x"));
  a.registry->run(&Claims::end_move, "x");
  pass(world, 1s, {&a, &b});
  CHECK(b.claim("x") == "ok");
}

TEST_CASE("a source's record that the target puts back does not undo what the source has done") {
  MapCluster map;
  const auto nodes = {&map.source, &map.target, &map.other};
  REQUIRE(map.source.claim("x", true) == "ok");
  const MovingName moving = *map.source.registry->run(&Claims::begin_move, "x");
  map.target.link.state = Link::State::loses_responses;
  REQUIRE(map.take_over(moving) == "request_timeout");
  const std::string late = map.world.entry("actors::x").value;
  const auto overwrite = [&](const std::string& value) {
    map.world.store.replace("actors::x", value, map.world.entry("actors::x").version,
                            [](const auto&) {});
  };
  // The member that has got the write hangs, and its copy prevails when it returns.
  overwrite(moving.encoded);
  REQUIRE(map.take_back(moving) == "ok");
  map.target.link.state = Link::State::up;
  std::string outcome = "relocation_in_progress";
  SUBCASE("an offer that finds the record of the target") {
    overwrite(late);
    map.source.registry->serve(nullptr, &Claims::offer, "x");
  }
  SUBCASE("an offer that the record of the target replaces") {
    map.source.registry->serve(nullptr, &Claims::offer, "x");
    overwrite(late);
  }
  SUBCASE("a stop") {
    outcome = "actor_not_found";
    overwrite(late);
    REQUIRE(map.source.release("x") == "ok");
  }
  SUBCASE("an offer that another node has accepted") {
    outcome = "10.0.0.3:1";
    map.source.registry->serve(nullptr, &Claims::offer, "x");
    REQUIRE(map.other.claim("x", true) == "ok");
    overwrite(late);
    pass(map.world, 6s, {&map.source, &map.target});
    CHECK(map.world.entry("actors::x").value == moving.encoded);
  }
  pass(map.world, 12s, nodes);
  CHECK(map.other.resolve("x") == outcome);
}

TEST_CASE("a paused actor does not resume while its replacement is moving") {
  MapCluster map;
  REQUIRE(map.other.claim("x", true) == "ok");
  map.other.link.state = Link::State::down;
  pass(map.world, 12s, {&map.source, &map.target, &map.other});
  REQUIRE(map.source.claim("x", true) == "ok");
  const MovingName moving = *map.source.registry->run(&Claims::begin_move, "x");
  std::string owner = "10.0.0.1:1";
  SUBCASE("the target has not got the request") {}
  SUBCASE("the source has failed to take the name back") {
    REQUIRE(map.take_back(moving) == "actor_already_exists");
  }
  SUBCASE("the actor moves after the answer of the target, and before that of the source") {
    owner = "10.0.0.2:1";
    map.before_source_answers = [&] {
      CHECK(map.take_over(moving) == "ok");
      map.source.registry->run(&Claims::end_move, "x");
    };
  }
  map.other.link.state = Link::State::up;
  pass(map.world, 2s, {&map.source, &map.target, &map.other});
  CHECK(map.other.events == Events{"suspended", "lost x", "resumed"});
  CHECK(map.other.resolve("x") == owner);
  CHECK((map.take_back(moving) == "ok") == (owner == "10.0.0.1:1"));
}

TEST_CASE(
    "an actor that has moved keeps its name against a source that does not know the outcome") {
  MapCluster map;
  map.source.claim("x", true);
  const MovingName moving = *map.source.registry->run(&Claims::begin_move, "x");
  REQUIRE(map.take_over(moving) == "ok");
  // A merge of the map brings the former record back.
  map.world.store.replace("actors::x", moving.encoded, map.world.entry("actors::x").version,
                          [](const auto& written) { REQUIRE(written->applied); });
  pass(map.world, 10s, {&map.source, &map.target, &map.other});
  CHECK(map.target.events.empty());
  CHECK(map.other.resolve("x") == "10.0.0.2:1");
  REQUIRE(map.target.registry->run(&Claims::begin_move, "x"));
  CHECK(map.take_back(moving) == "actor_already_exists");

  INFO("a record that no member uses is no obstacle");
  map.target.registry->run(&Claims::end_move, "x");
  CHECK(map.take_back(moving) == "ok");
}

TEST_CASE("a moving singleton belongs to its source until the outcome is known") {
  MapCluster map;
  // The options are an internalpb.Actor with an empty field `singleton`.
  ActorRecord record{.address = *Address::parse("goakt://sys@10.0.0.1:1/x", Uuid::random()),
                     .kind = "kind",
                     .relocatable = true};
  record.options = std::string("\x1a\0", 2);
  map.source.registry->serve([](const Status& claimed) { REQUIRE(claimed); }, &Claims::claim,
                             record);
  const MovingName moving = *map.source.registry->run(&Claims::begin_move, "x");
  map.source.link.state = Link::State::down;
  REQUIRE(map.take_back(moving) == "unreachable");
  CHECK(map.source.registry->use_of("x", 0) == NameUse::held);
  CHECK(map.take_over(moving) == "ok");
  CHECK(map.source.reports_singleton);
  map.source.registry->run(&Claims::end_move, "x");
  CHECK_FALSE(map.source.reports_singleton);
  CHECK(map.source.registry->run(&Claims::singletons).empty());
  CHECK(map.target.registry->run(&Claims::singletons) == std::vector<std::string>{"x"});
}

TEST_CASE("a lost response to the transfer to a new session does not lose the name") {
  World world;
  Node a(world, "10.0.0.1:1");
  a.claim("x");
  a.link.state = Link::State::down;
  pass(world, 12s, {&a});
  a.link.state = Link::State::up;
  a.link.loses_replacements = true;
  pass(world, 2s, {&a});
  CHECK(a.events == Events{"suspended"});
  a.link.loses_replacements = false;
  pass(world, 500ms, {&a});
  CHECK(a.events == Events{"suspended", "resumed"});
  CHECK(a.claim("x") == "actor_already_exists");
  CHECK(a.resolve("x") == "10.0.0.1:1");
}

TEST_CASE("a late request does not open a store that has lost its data again") {
  World world;
  Node a(world, "10.0.0.1:1");
  a.claim("x");
  world.store.clear();
  pass(world, 5s, {&a});
  a.link.on_create = [&] { world.store.clear(); };
  for (int tick = 0; tick < 30 && a.link.on_create; ++tick) pass(world, 500ms, {&a});
  REQUIRE(!a.link.on_create);
  pass(world, 5s, {&a});
  CHECK(a.claim("y") == "cluster_quorum");
  pass(world, 10s, {&a});
  CHECK(a.claim("y") == "ok");
  CHECK(a.resolve("x") == "10.0.0.1:1");
}

TEST_CASE("a node that stops releases its names and its address") {
  World world;
  Node a(world, "10.0.0.1:1");
  a.claim("x");
  a.claim("y");
  CHECK(a.stop() == "ok");
  CHECK(a.claim("z") == "system_shutting_down");
  const auto left =
      store_contract::wait<std::vector<StoreEntry>>([&](auto done) { world.store.list("", done); });
  REQUIRE(left->size() == 1);
  CHECK(left->front().key == "goaktd.store");
  Node again(world, "10.0.0.1:1");
  CHECK(again.started == "ok");
}

TEST_CASE("a relocatable actor of a node that stops can be started by another node") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  a.claim("moves", true);
  a.claim("stays");
  a.claim("stopped", true);
  a.release("stopped");
  for (const char* name : {"moves", "stays"})
    a.registry->serve(nullptr, &Claims::release, name, Claims::Reason::node_stopping);
  CHECK(b.claim("moves") == "actor_already_exists");
  CHECK(a.stop() == "ok");
  CHECK(b.resolve("moves") == "relocation_in_progress");
  CHECK(b.resolve("stays") == "actor_not_found");
  CHECK(b.resolve("stopped") == "actor_not_found");
  CHECK(b.claim("moves") == "ok");
  CHECK(b.resolve("moves") == "10.0.0.2:1");
}

TEST_CASE("the records of relocatable actors outlast the last node, also if they did not stop") {
  World world;
  Node a(world, "10.0.0.1:1");
  for (const char* name : {"handed-over", "stuck"}) a.claim(name, true);
  a.registry->serve(nullptr, &Claims::release, "handed-over", Claims::Reason::node_stopping);
  CHECK(a.stop() == "ok");
  Node later(world, "10.0.0.2:1");
  for (const char* name : {"handed-over", "stuck"})
    CHECK(later.resolve(name) == "relocation_in_progress");
}

TEST_CASE("after the restore of a backup, the records are again those of the running actors") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  for (const char* name : {"kept", "old", "moved"}) a.claim(name, true);
  const auto restore = world.store.back_up();
  SUBCASE("with the sessions of the backup") {}
  SUBCASE("with sessions that have begun since") {
    pass(world, 12s, {});
    pass(world, 1s, {&a, &b});
  }
  for (const char* name : {"old", "moved"}) REQUIRE(a.release(name) == "ok");
  for (const char* name : {"new", "moved"}) REQUIRE(b.claim(name, true) == "ok");
  restore();
  pass(world, 3s, {&b, &a});
  for (Node* node : {&a, &b}) {
    CHECK(node->resolve("kept") == "10.0.0.1:1");
    CHECK(node->resolve("new") == "10.0.0.2:1");
    CHECK(node->resolve("moved") == "10.0.0.2:1");
    CHECK(node->resolve("old") == "actor_not_found");
  }
  CHECK(a.claim("new") == "actor_already_exists");
}

TEST_CASE("of two actors that a restore has given the same name, one is stopped") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  const auto restore = world.store.back_up();
  a.claim("x");
  restore();
  REQUIRE(b.claim("x") == "ok");
  pass(world, 11s, {&a, &b});
  CHECK(a.events == Events{"lost x"});
  CHECK(b.events.empty());
}

TEST_CASE("a deleted record or session is written again") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  a.claim("x");
  std::string key = "actors::x";
  SUBCASE("the record") {}
  SUBCASE("the session") {
    key = session_key(ActorRecord::decode(world.entry(key).value)->owner);
  }
  world.store.remove(key, world.entry(key).version, [](const auto&) {});
  pass(world, 1s, {&a, &b});
  CHECK(b.resolve("x") == "10.0.0.1:1");
  CHECK(b.claim("x") == "actor_already_exists");
}

TEST_CASE("an actor that fails to start after the failure of its node keeps its record") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  a.claim("x", true);
  pass(world, 11s, {&b});
  for (int attempt = 0; attempt < 2; ++attempt) {
    REQUIRE(b.claim("x", true) == "ok");
    b.registry->serve(nullptr, &Claims::release, "x", Claims::Reason::start_failed);
    CHECK(b.resolve("x") == "relocation_in_progress");
  }
  INFO("a new actor leaves none");
  b.claim("y", true);
  b.registry->serve(nullptr, &Claims::release, "y", Claims::Reason::start_failed);
  CHECK(b.resolve("y") == "actor_not_found");
}

TEST_CASE("a relocation does not start an actor that has been stopped since it began") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  a.claim("x", true);
  CHECK(b.claim("x", true, &Claims::adopt) == "actor_already_exists");
  pass(world, 11s, {&b});
  SUBCASE("while it waited") {
    world.store.remove("actors::x", world.entry("actors::x").version, [](const auto&) {});
  }
  SUBCASE("after an earlier request had started it") {
    REQUIRE(b.claim("x", true, &Claims::adopt) == "ok");
    b.release("x");
  }
  CHECK(b.claim("x", true, &Claims::adopt) == "actor_not_found");
  CHECK(b.resolve("x") == "actor_not_found");
  CHECK(b.claim("x", true) == "ok");
}

TEST_CASE("an offered actor keeps its record if its claim fails halfway") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  a.claim("x", true);
  a.registry->serve(nullptr, &Claims::offer, "x");
  // The first attempt finds the offered record. The second write is the notice for the caches.
  b.link.on_create = [&] { b.link.on_create = [&] { b.link.state = Link::State::down; }; };
  CHECK(b.claim("x", true) == "unreachable");
  b.link.state = Link::State::up;
  pass(world, 1s, {&a, &b});
  CHECK(a.resolve("x") == "relocation_in_progress");
}

TEST_CASE("an offered record stays until the claim replaces it, and caches still learn of that") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  Node c(world, "10.0.0.3:1");
  a.claim("x", true);
  REQUIRE(c.resolve("x") == "10.0.0.1:1");
  bool was_removed = false;
  const auto watch =
      world.store.watch("actors::", WatchedChanges::removals, [&](const StoreChange& change) {
        was_removed = was_removed || change.entry.key == "actors::x";
      });
  a.registry->serve(nullptr, &Claims::offer, "x");
  CHECK(b.claim("x", true) == "ok");
  CHECK_FALSE(was_removed);
  CHECK(c.resolve("x") == "10.0.0.2:1");
}

TEST_CASE("the reads of an idle node do not grow with the number of its names") {
  const auto idle_reads = [](int names, bool can_watch) {
    World world;
    Node node(world, "10.0.0.1:1", can_watch);
    for (int i = 0; i < names; ++i) node.claim(std::to_string(i));
    node.link.reads = 0;
    pass(world, 10s, {&node});
    return node.link.reads;
  };
  CHECK(idle_reads(1'000, true) == 0);
  CHECK(idle_reads(3'000, false) == idle_reads(1'000, false));
}

TEST_CASE("a node that has lost many records reads a few at a time, and restores all of them") {
  constexpr int kNames = 1'000;
  World world;
  Node node(world, "10.0.0.1:1");
  const auto key = [](int number) { return "actors::" + std::to_string(number); };
  for (int i = 0; i < kNames; ++i) node.claim(std::to_string(i));
  for (int i = 0; i < kNames; ++i)
    world.store.remove(key(i), Expected(world.entry(key(i)).version), [](const auto&) {});
  node.link.holds_reads = true;
  pass(world, 2s, {&node});
  CHECK(node.link.held_reads.size() == 256);

  node.link.holds_reads = false;
  for (const auto& read : std::exchange(node.link.held_reads, {})) read();
  int restored = 0;
  for (int i = 0; i < kNames; ++i)
    world.store.get(key(i), [&](const auto& entry) { restored += entry->has_value() ? 1 : 0; });
  CHECK(restored == kNames);
}

TEST_CASE("lookups are refused while too many wait for the store") {
  World world;
  Node node(world, "10.0.0.1:1");
  node.claim("own");
  node.link.holds_reads = true;
  for (std::size_t i = 0; i < kMaxLookups; ++i)
    REQUIRE(*node.begin_resolve(std::to_string(i % 10)) == "(waits)");
  CHECK(*node.begin_resolve("further") == "mailbox_full");
  CHECK(node.resolve("own") == "10.0.0.1:1");
  node.link.holds_reads = false;
  for (const auto& read : std::exchange(node.link.held_reads, {})) read();
  pass(world, 500ms, {&node});
  CHECK(node.resolve("further") == "actor_not_found");
}

TEST_CASE("a node remembers a limited number of ended sessions") {
  World world;
  Node node(world, "10.0.0.1:1");
  // Returns the number of reads that it takes to find out that the session has ended.
  const auto reads_for = [&](std::int64_t birthdate) {
    const int before = node.link.reads;
    NodeSession other{NodeAddress("10.0.0.2:1"), birthdate};
    other.number = 1;
    const auto ended = store_contract::wait<bool>(
        [&](auto done) { node.registry->serve(done, &Session::has_ended, other); });
    REQUIRE(ended.value_or(false));
    return node.link.reads - before;
  };
  CHECK(reads_for(1) == 1);
  CHECK(reads_for(1) == 0);
  for (std::int64_t birthdate = 2; birthdate < 4'100; ++birthdate) reads_for(birthdate);
  CHECK(reads_for(1) == 1);
}

TEST_CASE("after close(), a registry does not use its store") {
  World world;
  Node a(world, "10.0.0.1:1");
  a.claim("x");
  a.registry->close();
  a.link.reads = 0;
  CHECK(a.claim("y") == "system_shutting_down");
  CHECK(a.resolve("y") == "system_shutting_down");
  CHECK(a.release("x") == "system_shutting_down");
  pass(world, 30s, {&a});
  CHECK(a.link.reads == 0);
  CHECK(a.events.empty());
}

TEST_CASE("a late release does not remove a record that has got the same version in a new store") {
  World world;
  Node a(world, "10.0.0.1:1");
  a.claim("x");
  const StoreEntry own = world.entry("actors::x");
  world.store.clear();
  for (Version i = 1; i < own.version; ++i)
    world.store.create(std::to_string(i), "filler", {}, [](const auto&) {});
  world.store.create("actors::x", "another record", {}, [](const auto&) {});
  REQUIRE(world.entry("actors::x").version == own.version);
  CHECK(a.release("x") == "ok");
  CHECK(world.entry("actors::x").value == "another record");
}

TEST_CASE("a claim that waits for the release of its name ends as the order of the calls says") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  REQUIRE(a.claim("x") == "ok");
  const auto begin_claim = [&] {
    const auto address = Address::parse("goakt://sys@10.0.0.1:1/x", Uuid::random());
    a.registry->serve(nullptr, &Claims::claim, {.address = *address, .kind = "kind"});
  };
  a.link.delays_removal = true;
  a.registry->serve(nullptr, &Claims::release, "x", Claims::Reason::stopped);

  SUBCASE("a spawn that has timed out meanwhile leaves the name free") {
    begin_claim();
    a.registry->serve(nullptr, &Claims::release, "x", Claims::Reason::start_failed);
    a.link.confirm_removal();
    CHECK(b.claim("x") == "ok");
  }
  SUBCASE("a release before the claim does not end it") {
    a.registry->serve(nullptr, &Claims::release, "x", Claims::Reason::start_failed);
    begin_claim();
    a.link.confirm_removal();
    CHECK(b.claim("x") == "actor_already_exists");
  }
}

TEST_CASE("names are at most as long as in GoAkt's clusters") {
  World world;
  Node a(world, "10.0.0.1:1");
  CHECK(a.claim(std::string(247, 'a')) == "ok");
  CHECK(a.claim(std::string(248, 'a')) == "invalid_argument");
}

TEST_CASE("an actor that its node offers can be started by another node at once") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  const auto offer = [&](const std::string& name) {
    return *store_contract::wait<std::optional<std::string>>(
        [&](auto done) { a.registry->serve(done, &Claims::offer, name); });
  };
  a.claim("moves", true);
  a.claim("stays");
  const auto offered = offer("moves");
  REQUIRE(offered);
  CHECK(ActorRecord::decode(*offered)->address.host_port() == "10.0.0.1:1");
  CHECK(b.resolve("moves") == "relocation_in_progress");
  CHECK(b.claim("moves") == "ok");
  CHECK(a.claim("moves") == "actor_already_exists");
  CHECK_FALSE(offer("stays"));
  CHECK(b.resolve("stays") == "actor_not_found");
}

TEST_CASE("the claim of a grain learns of a node that has leftovers") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  const GrainId id("k", "x");
  const auto claim = [&](Node& node, const std::string& host) {
    const ActorRecord record{.address = wire::grain_address(id, "sys", host, 1), .kind = "k"};
    REQUIRE(store_contract::wait<void>(
        [&](auto done) { node.registry->serve(done, &Claims::claim, record); }));
    const auto predecessor = node.registry->predecessor_of(id.path());
    return predecessor ? std::string(predecessor->host_port()) : "none";
  };
  CHECK(claim(a, "10.0.0.1") == "none");
  a.registry->serve(nullptr, &Claims::release_with_leftovers, id.path(), Claims::Reason::stopped);
  CHECK(b.resolve(id.path()) == "actor_not_found");
  CHECK(claim(b, "10.0.0.2") == "10.0.0.1:1");
  b.registry->serve(nullptr, &Claims::release, id.path(), Claims::Reason::start_failed);
  CHECK(claim(b, "10.0.0.2") == "10.0.0.1:1");
  b.registry->serve(nullptr, &Claims::release, id.path(), Claims::Reason::stopped);
  CHECK(claim(a, "10.0.0.1") == "none");
}

TEST_CASE("an actor that is stopping for an offer is no longer resolved to its node") {
  World world;
  Node a(world, "10.0.0.1:1");
  a.claim("moves", true);
  a.claim("stays");
  a.registry->run(&Claims::prepare_offer, "moves");
  a.registry->run(&Claims::prepare_offer, "stays");
  CHECK(a.resolve("moves") == "relocation_in_progress");
  CHECK(a.resolve("stays") == "10.0.0.1:1");
  a.registry->serve(nullptr, &Claims::offer, "moves");
  a.registry->serve(nullptr, &Claims::offer, "stays");
  CHECK(a.resolve("moves") == "relocation_in_progress");
  CHECK(a.resolve("stays") == "actor_not_found");
}

TEST_CASE("in the map, an offered duplicate does not start while the actor runs") {
  MapCluster map;
  REQUIRE(map.source.claim("x", true) == "ok");
  // The other side of a split has started the actor too, and its record has won the merge.
  const StoreEntry entry = map.world.entry("actors::x");
  ActorRecord offered = *ActorRecord::decode(entry.value);
  offered.owner = {"10.0.0.3:1", 1, NodeSession::kNone};
  map.world.store.replace(entry.key, offered.encode(), entry.version, [](const auto&) {});
  CHECK(map.target.claim("x", true) == "actor_already_exists");
}

TEST_CASE("an offer whose response was lost is repeated") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  a.claim("moves", true);
  a.link.loses_replacements = true;
  bool has_failed = false;
  a.registry->serve([&](const auto& offered) { has_failed = !offered; }, &Claims::offer, "moves");
  CHECK(has_failed);
  a.link.loses_replacements = false;
  pass(world, 500ms, {&a});
  CHECK(b.claim("moves") == "ok");
  pass(world, 500ms, {&a});
  CHECK(b.resolve("moves") == "10.0.0.2:1");
}

TEST_CASE("the unknown fields of a record survive a relocation and a move") {
  World world;
  Node a(world, "10.0.0.1:1");
  Node b(world, "10.0.0.2:1");
  // Field 15 of the record, and field 15 of its passivation strategy (5).
  const std::string unknown = "\x7a\x03top";
  const std::string nested = "\x7a\x06nested";
  const ActorRecord departed{.address = *Address::parse("goakt://sys@10.0.0.9:1/x"),
                             .kind = "kind",
                             .owner = {.node = "10.0.0.9:1", .birthdate = 1},
                             .relocatable = true,
                             .options = unknown + "\x2a\x08" + nested};
  world.store.create("actors::x", departed.encode(), {}, [](const auto&) {});
  const auto check_record = [&](const std::string& node) {
    const std::string value = world.entry("actors::x").value;
    CHECK(ActorRecord::decode(value)->owner.node.text() == node);
    for (const std::string& field : {unknown, nested}) {
      CHECK(value.find(field) != std::string::npos);
      CHECK(value.find(field) == value.rfind(field));
    }
  };
  REQUIRE(a.claim("x", true) == "ok");
  check_record("10.0.0.1:1");

  const MovingName moving = *a.registry->run(&Claims::begin_move, "x");
  const ActorRecord arriving{.address = *Address::parse("goakt://sys@10.0.0.2:1/x", Uuid::random()),
                             .kind = "kind",
                             .options = std::string("\x2a\x00", 2)};
  REQUIRE(store_contract::wait<void>(
      [&](auto done) { b.registry->serve(done, &Claims::take_over, arriving, moving); }));
  check_record("10.0.0.2:1");
}

}  // namespace registry_test
