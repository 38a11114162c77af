// Trees that move between the nodes of a simulated cluster.

#include "goakt/actor/lookup.h"
#include "goakt/actor/ports/move.h"
#include "goakt/actor/router.h"
#include "goakt/node/operations/operations.h"
#include "goakt/testkit/cluster/process.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <numeric>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace testkit_trees_test {

using namespace std::chrono_literals;
using goakt::Duration;
using goakt::Pid;
using goakt::ReceiveContext;
using goakt::TestCluster;
using Number = google::protobuf::Int64Value;
using Text = google::protobuf::StringValue;
using Count = google::protobuf::UInt32Value;
using Numbers = std::vector<std::int64_t>;
using Texts = std::vector<std::string>;
using Script = std::function<void(ReceiveContext&)>;

Number number(std::int64_t value) {
  return goakt::make<Number>([&](Number& made) { made.set_value(value); });
}

Text text(const std::string& value) {
  return goakt::make<Text>([&](Text& made) { made.set_value(value); });
}

Numbers first_numbers(std::int64_t count) {
  Numbers numbers(static_cast<std::size_t>(count));
  std::iota(numbers.begin(), numbers.end(), 0);
  return numbers;
}

std::string path_of(const Pid& actor) {
  return actor ? goakt::text_form(actor.path()) : "";
}

// What the actors do and have done, in the memory that all nodes share.
struct World {
  // By the path of the parent.
  std::map<std::string, Texts> children;
  std::map<std::string, Script> on_start;
  // The time that an actor takes for a number.
  std::map<std::string, Duration> delays;
  // The release that cannot read the snapshots of these paths is "2".
  std::set<std::string> unreadable;
  bool has_snapshots = true;

  // By "SENDER>RECEIVER".
  std::map<std::string, Numbers> numbers;
  // By the receiver.
  std::map<std::string, Numbers> in_order;
  // "PATH:TEXT" for each text, tick and Terminated, and its time.
  std::multimap<std::string, goakt::TimePoint> notes;
  Texts hooks;
};

struct Run {
  Script script;
};

struct Tick {};

// It cannot be serialized.
struct Local {
  int value = 0;
};

class Part final : public goakt::Actor {
  void begin(const goakt::PostStart&, ReceiveContext& ctx) {
    for (const std::string& name : world_->children[path_]) spawn(ctx, name);
    if (const Script& script = world_->on_start[path_]) script(ctx);
  }

  goakt::Task<> take(const Number& m, ReceiveContext& ctx) {
    ++count_;
    world_->numbers[path_of(ctx.sender()) + ">" + path_].push_back(m.value());
    world_->in_order[path_].push_back(m.value());
    if (!world_->delays.contains(path_)) co_return;
    auto pause = ctx.sleep(world_->delays[path_]);
    static_cast<void>(co_await pause);
  }

  Count count(const Count&) const {
    return goakt::make<Count>(
        [&](Count& made) { made.set_value(static_cast<std::uint32_t>(count_)); });
  }

  void note(const Text& m, ReceiveContext& ctx) {
    world_->notes.emplace(path_ + ":" + m.value(), ctx.clock().now());
  }

  void tick(const Tick&, ReceiveContext& ctx) { note(text("tick"), ctx); }

  void local(const Local&, ReceiveContext& ctx) { note(text("local"), ctx); }

  void ended(const goakt::Terminated& m, ReceiveContext& ctx) {
    note(text("ended " + goakt::text_form(m.path)), ctx);
  }

  goakt::Status run(const Run& m, ReceiveContext& ctx) {
    m.script(ctx);
    return {};
  }

  void spawn(ReceiveContext& ctx, const std::string& name) {
    CHECK(ctx.spawn<Part>(name, {}, world_, is_new_release_, path_ + "/" + name));
  }

  World* world_;
  bool is_new_release_;
  std::string path_;
  std::uint64_t count_ = 0;

 public:
  Part(World* world, bool is_new_release, std::string path)
      : world_(world), is_new_release_(is_new_release), path_(std::move(path)) {}

  goakt::Status pre_start(goakt::Context& ctx) override {
    path_ = path_of(ctx.self());
    world_->hooks.push_back("start " + path_);
    return {};
  }

  goakt::Status post_stop(goakt::Context&) override {
    world_->hooks.push_back("stop " + path_);
    return {};
  }

  std::optional<std::string> save_snapshot() const override {
    if (!world_->has_snapshots && path_.ends_with("/plain")) return std::nullopt;
    return std::to_string(count_);
  }

  goakt::Status restore_snapshot(std::string_view snapshot) override {
    if (is_new_release_ && world_->unreadable.contains(path_))
      return goakt::fail("part.Unreadable", "unknown format");
    count_ = std::stoull(std::string(snapshot));
    return {};
  }

  static constexpr std::string_view kind = "part";
  static constexpr auto handles =
      goakt::handlers(&Part::begin, &Part::take, &Part::count, &Part::note, &Part::tick,
                      &Part::local, &Part::ended, &Part::run);
};

// A durable grain, whose tells leave when its change has been committed.
class Ledger final : public goakt::Durable<Number> {
  Count send(const Count& m, ReceiveContext& ctx) {
    for (std::uint32_t i = 0; i < m.value(); ++i) {
      ctx.tell("receiver", number(state().value()));
      change().set_value(state().value() + 1);
    }
    return m;
  }

 public:
  static constexpr std::string_view kind = "ledger";
  static constexpr auto handles = goakt::handlers(&Ledger::send);
};

goakt::TestPlugin parts(World& world, bool is_new_release = false) {
  return [&world, is_new_release](goakt::Plugin& plugin) {
    plugin.actor<Part>("part", {}, &world, is_new_release, std::string());
    plugin.grain<Ledger>();
    plugin.grain<Part>("part-grain", {}, &world, is_new_release, std::string());
  };
}

Pid spawn(TestCluster& cluster, std::size_t node, const std::string& name, bool may_move = true) {
  const Pid actor = cluster.node(node).spawn_on(
      name, "part", {.node = cluster.address(node), .actor = {.relocatable = may_move}});
  cluster.advance(1ms);
  return actor;
}

Pid find(TestCluster& cluster, const std::string& path) {
  const std::size_t node = cluster.node_of(path.substr(0, path.find('/'))).value();
  const auto found = goakt::find_actor(cluster.node(node).system(), path, goakt::NameMatch::exact);
  REQUIRE(found);
  return *found;
}

void run(TestCluster& cluster, const std::string& path, Script script) {
  const std::size_t node = cluster.node_of(path.substr(0, path.find('/'))).value();
  cluster.node(node).ask<goakt::Ack>(find(cluster, path), Run{std::move(script)});
}

void fill(const Pid& actor, std::int64_t from, std::int64_t to) {
  for (std::int64_t next = from; next < to; ++next) REQUIRE(actor.tell(number(next)));
}

std::uint64_t count_of(TestCluster& cluster, std::size_t through, const std::string& path) {
  return cluster.node(through).ask<Count>(path, Count(), 1min).value();
}

Numbers received_by(const World& world, const std::string& path) {
  Numbers all;
  for (const auto& [pair, numbers] : world.numbers)
    if (pair.ends_with(">" + path)) all.insert(all.end(), numbers.begin(), numbers.end());
  return all;
}

goakt::TimePoint now(TestCluster& cluster) {
  std::size_t node = 0;
  while (!cluster.is_up(node)) ++node;
  return cluster.node(node).clock().now();
}

// Checks that there is one such note, from about that time.
void check_once(const World& world, const std::string& note, goakt::TimePoint due) {
  INFO(note);
  REQUIRE(world.notes.count(note) == 1);
  const Duration late = world.notes.find(note)->second - due;
  CHECK(late >= -10ms);
  CHECK(late < 500ms);
}

constexpr goakt::TestDrainOptions kLossless{.require_lossless = true};

TEST_CASE("trees: the backlog of a child moves, ahead of what its parent sends next") {
  World world;
  world.children["site"] = {"d0"};
  world.delays["site/d0"] = 10ms;
  TestCluster cluster(1, {.nodes = 2}, parts(world));
  spawn(cluster, 0, "site");
  std::int64_t next = 0;
  run(cluster, "site", [&](ReceiveContext& ctx) {
    while (next < 900) ctx.tell(ctx.children().at(0), number(next++));
    // It is overdue when the tree arrives.
    ctx.schedule_once(Tick{}, 1s, "tick");
  });
  world.on_start["site"] = [&](ReceiveContext& ctx) {
    ctx.tell(ctx.self(), Run{[&](ReceiveContext& later) {
               while (next < 1'000) later.tell(later.children().at(0), number(next++));
             }});
  };
  CHECK(cluster.drain(0, kLossless).empty());
  cluster.stop(0);
  CHECK(count_of(cluster, 1, "site/d0") == 1'000);
  CHECK(world.numbers["site>site/d0"] == first_numbers(1'000));
  CHECK(world.notes.count("site:tick") == 1);
}

TEST_CASE("trees: post_stop runs from the bottom up, before anything starts on the new node") {
  World world;
  world.children = {{"site", {"d0"}}, {"site/d0", {"probe"}}};
  TestCluster cluster(1, {.nodes = 2}, parts(world));
  spawn(cluster, 0, "site");
  world.hooks.clear();
  cluster.drain(0);
  CHECK(world.hooks == Texts{"stop site/d0/probe", "stop site/d0", "stop site", "start site",
                             "start site/d0", "start site/d0/probe"});
}

TEST_CASE("trees: handles and watchers follow a child until it ends") {
  World world;
  world.children["site"] = {"d0"};
  TestCluster cluster(1, {}, parts(world));
  spawn(cluster, 0, "site");
  const Pid old = find(cluster, "site/d0");
  spawn(cluster, 0, "near", false);
  spawn(cluster, 2, "far", false);
  spawn(cluster, 0, "mover");
  for (const char* watcher : {"near", "mover"})
    run(cluster, watcher, [&](ReceiveContext& ctx) { ctx.watch(old); });
  run(cluster, "far", [](ReceiveContext& ctx) { ctx.watch("site/d0"); });
  cluster.advance(1s);
  for (const std::size_t target : {1U, 2U, 1U}) {
    for (const char* name : {"site", "mover"}) {
      std::optional<bool> has_moved;
      goakt::testkit::ClusterAccess::process(cluster, *cluster.node_of(name))
          .move({name}, target, [&](auto moved) { has_moved = moved && moved->at(0); });
      cluster.run_until([&] { return has_moved.has_value(); });
      REQUIRE(*has_moved);
    }
  }
  fill(old, 0, 3);
  cluster.advance(1s);
  CHECK(count_of(cluster, 2, "site/d0") == 3);
  CHECK(world.notes.empty());
  run(cluster, "site/d0", [](ReceiveContext& ctx) { ctx.shutdown(); });
  cluster.advance(1s);
  for (const std::string watcher : {"near", "far", "mover", "site"})
    CHECK(world.notes.count(watcher + ":ended site/d0") == 1);
}

TEST_CASE("trees: the messages of a child wait until its parent spawns it again") {
  World world;
  world.children["site"] = {"d0"};
  TestCluster cluster(1, {}, parts(world));
  spawn(cluster, 0, "site");
  const Pid old = find(cluster, "site/d0");
  spawn(cluster, 2, "far", false);
  run(cluster, "far", [](ReceiveContext& ctx) { ctx.watch("site/d0"); });
  fill(old, 0, 2);
  cluster.advance(1s);
  world.children.clear();
  CHECK(cluster.drain(0, goakt::TestDrainOptions()).empty());
  fill(old, 2, 5);
  cluster.advance(1min);
  CHECK(received_by(world, "site/d0").size() == 2);
  const auto spawn_child = [&] {
    run(cluster, "site", [&](ReceiveContext& ctx) {
      CHECK(ctx.spawn<Part>("d0", {}, &world, false, std::string()));
    });
    CHECK(count_of(cluster, 2, "site/d0") == 5);
    CHECK(received_by(world, "site/d0") == first_numbers(5));
    cluster.advance(goakt::kSnapshotLifetime);
    CHECK(world.notes.empty());
  };
  SUBCASE("on that node") {
    spawn_child();
  }
  SUBCASE("or on the next one") {
    cluster.uncordon(0);
    std::optional<bool> has_moved;
    goakt::testkit::ClusterAccess::process(cluster, *cluster.node_of("site"))
        .move({"site"}, 0, [&](auto moved) { has_moved = moved && moved->at(0); });
    cluster.run_until([&] { return has_moved.has_value(); });
    REQUIRE(*has_moved);
    cluster.advance(1s);
    spawn_child();
  }
  SUBCASE("for five minutes") {
    cluster.advance(goakt::kSnapshotLifetime);
    CHECK(cluster.node(*cluster.node_of("site")).dead_letters().size() == 3);
    CHECK(world.notes.count("far:ended site/d0") == 1);
    const auto history = goakt::testkit::ClusterAccess::process(cluster, *cluster.node_of("site"))
                             .operations()
                             .all();
    REQUIRE(history.size() == 1);
    CHECK(history[0]->status().result->items("losses").size() == 2);
  }
}

TEST_CASE("trees: a tree stays as it was if the new release cannot read a snapshot") {
  World world;
  world.children = {{"site", {"d0", "plain"}}, {"site/d0", {"probe"}}};
  world.has_snapshots = false;
  world.unreadable = {"site/d0/probe"};
  TestCluster cluster(1, {.nodes = 2, .node_versions = {{1, {"2", parts(world, true)}}}},
                      parts(world));
  spawn(cluster, 0, "site");
  const Texts paths = {"site", "site/d0", "site/d0/probe", "site/plain"};
  std::vector<Pid> handles;
  for (const std::string& path : paths) fill(handles.emplace_back(find(cluster, path)), 0, 7);
  const goakt::TimePoint due = now(cluster) + 2min;
  run(cluster, "site/plain", [](ReceiveContext& ctx) {
    ctx.schedule_once(Local{1}, 2min, "local");
    ctx.subscribe("news");
  });
  CHECK_THROWS_WITH_AS(cluster.drain(0, {.accept_losses = true}),
                       doctest::Contains("would lose the state of site/d0/probe"),
                       goakt::TestFailure);
  REQUIRE(cluster.node_of("site") == 0);
  for (std::size_t i = 0; i < paths.size(); ++i) {
    CHECK(find(cluster, paths[i]) == handles[i]);
    CHECK(count_of(cluster, 1, paths[i]) == 7);
    CHECK(std::ranges::count(world.hooks, "start " + paths[i]) ==
          std::ranges::count(world.hooks, "stop " + paths[i]) + 1);
  }
  REQUIRE(cluster.node(1).system().publish("news", text("news")));
  cluster.advance(3min);
  check_once(world, "site/plain:local", due);
  CHECK(world.notes.count("site/plain:news") == 1);
  CHECK(world.notes.size() == 2);
}

TEST_CASE("trees: a shutdown tries the other members, and then loses only what it must") {
  World world;
  world.children["site"] = {"d0", "d1"};
  world.unreadable = {"site/d1"};
  bool has_old_member = false;
  bool is_stored = true;
  SUBCASE("one can read all snapshots") {
    has_old_member = true;
  }
  SUBCASE("none can, so the database keeps them") {}
  SUBCASE("none can, and the tree is not stored") {
    is_stored = false;
  }
  const goakt::TestClusterOptions options{
      .node_versions = {{1, {"2", parts(world, true)}}, {2, {"2", parts(world, !has_old_member)}}}};
  TestCluster cluster(1, options, parts(world));
  goakt::SpawnOnOptions how{.node = cluster.address(0)};
  if (!is_stored) how.actor.passivation = goakt::Passivation::time_based(1h);
  cluster.node(0).spawn_on("site", "part", how);
  cluster.advance(1ms);
  for (const char* path : {"site", "site/d0", "site/d1"}) fill(find(cluster, path), 0, 7);
  cluster.stop(0);
  if (is_stored && !has_old_member) {
    world.unreadable.clear();
    cluster.advance(1min);
  }
  CHECK(count_of(cluster, 1, "site") == 7);
  CHECK(count_of(cluster, 1, "site/d0") == 7);
  CHECK(count_of(cluster, 1, "site/d1") == (is_stored ? 7U : 0U));
}

TEST_CASE("trees: timers, schedules and subscriptions move, with the time that remains") {
  World world;
  world.children["site"] = {"d0"};
  world.on_start["site"] = [](ReceiveContext& ctx) { ctx.schedule_once(Local{}, 30s, "again"); };
  TestCluster cluster(1, {.nodes = 2}, parts(world));
  const Pid site = spawn(cluster, 0, "site");
  const goakt::TimePoint began = now(cluster);
  run(cluster, "site/d0", [](ReceiveContext& ctx) {
    ctx.schedule_once(text("once"), 40s, "once");
    ctx.schedule(Tick{}, 50s, "tick");
    ctx.schedule_once(text("cancelled"), 60s, "cancelled");
    ctx.subscribe("news");
    CHECK(ctx.system().schedule_once("site", text("by name"), 70s, {.reference = "own"}));
  });
  REQUIRE(cluster.node(0).system().schedule_once(site, text("by handle"), 80s));
  cluster.advance(10s);
  world.on_start["site/d0"] = [](ReceiveContext& ctx) { ctx.cancel_schedule("cancelled"); };
  const goakt::TimePoint moved = now(cluster);
  CHECK(cluster.drain(0, kLossless).empty());
  cluster.stop(0);
  REQUIRE(cluster.node(1).system().publish("news", text("news")));
  cluster.advance(began + 90s - now(cluster));
  check_once(world, "site/d0:once", began + 40s);
  check_once(world, "site/d0:tick", began + 50s);
  check_once(world, "site:by name", began + 70s);
  check_once(world, "site:by handle", began + 80s);
  check_once(world, "site:local", moved + 30s);
  CHECK(world.notes.count("site/d0:news") == 1);
  CHECK(world.notes.size() == 6);
  cluster.advance(11s);
  CHECK(world.notes.count("site/d0:tick") == 2);
}

TEST_CASE("trees: a schedule that PostStart creates again is not doubled") {
  World world;
  world.on_start["site"] = [](ReceiveContext& ctx) {
    CHECK(ctx.system().schedule(ctx.self(), text("beat"), 1min));
  };
  TestCluster cluster(1, {.nodes = 2}, parts(world));
  spawn(cluster, 0, "site");
  CHECK(cluster.drain(0, kLossless).empty());
  CHECK(cluster.node(0).system().list_schedules().empty());
  CHECK(cluster.node(1).system().list_schedules().size() == 1);
}

TEST_CASE("trees: what cannot be serialized is a loss, which a lossless drain refuses") {
  World world;
  world.children["site"] = {"d0"};
  TestCluster cluster(1, {.nodes = 2}, parts(world));
  spawn(cluster, 0, "site");
  std::string expected;
  SUBCASE("a timer") {
    run(cluster, "site/d0", [](ReceiveContext& ctx) { ctx.schedule_once(Local{}, 1h, "late"); });
    expected = "1 timer: site/d0 (the timer \"late\": testkit_trees_test::Local cannot be";
  }
  SUBCASE("a message") {
    world.delays["site/d0"] = 1s;
    fill(find(cluster, "site/d0"), 0, 100);
    REQUIRE(find(cluster, "site/d0").tell(Local{}));
    expected = "waiting messages of 1 actor: site/d0 (1 that cannot be serialized)";
  }
  CHECK_THROWS_WITH_AS(cluster.drain(0, kLossless), doctest::Contains("would lose"),
                       goakt::TestFailure);
  CHECK(cluster.node_of("site") == 0);
  const Texts losses = cluster.drain(0, goakt::TestDrainOptions());
  REQUIRE(losses.size() == 1);
  CHECK(losses[0].substr(0, expected.size()) == expected);
}

TEST_CASE("trees: the timers of a grain follow it") {
  World world;
  TestCluster cluster(1, {.nodes = 2}, parts(world));
  const goakt::GrainId grain("part-grain", "g");
  const goakt::TimePoint began = now(cluster);
  world.on_start[grain.text()] = [&](ReceiveContext& ctx) {
    if (world.hooks.size() > 1) return ctx.schedule_once(text("replaced"), 1min, "again");
    ctx.schedule_once(text("once"), 40s, "once");
    ctx.schedule_once(text("first"), 50s, "again");
  };
  cluster.node(0).ask<Count>(grain, Count());
  const std::size_t first = cluster.node_of(grain).value();
  cluster.advance(10s);
  cluster.drain(first, {.accept_losses = true});
  cluster.stop(first);
  cluster.advance(2min);
  check_once(world, grain.text() + ":once", began + 40s);
  CHECK(world.notes.count(grain.text() + ":replaced") == 1);
  CHECK(world.notes.size() == 2);
}

// Delays what one node writes to another.
struct SlowLink final : goakt::testkit::ConnectionFaults {
  SlowLink(std::size_t sender, std::size_t receiver) : from(sender), to(receiver) {}

  Write on_write(goakt::testkit::Machine sender, goakt::testkit::Machine receiver,
                 std::string_view bytes) override {
    const bool is_slow = sender == from && receiver == to && bytes.find("Int64Value") != bytes.npos;
    return {.stall = is_slow && std::exchange(is_armed, false) ? Duration(1s) : Duration()};
  }

  std::size_t from;
  std::size_t to;
  // It stalls once, on the connection of tells.
  bool is_armed = true;
};

std::shared_ptr<SlowLink> slow_down(TestCluster& cluster, std::size_t from, std::size_t to) {
  auto link = std::make_shared<SlowLink>(from, to);
  goakt::testkit::ClusterAccess::site(cluster).world.set_connection_faults(link);
  return link;
}

bool move_to(TestCluster& cluster, const std::string& name, std::size_t target) {
  std::optional<bool> has_moved;
  goakt::testkit::ClusterAccess::process(cluster, *cluster.node_of(name))
      .move({name}, target, [&](auto moved) { has_moved = moved && moved->at(0); });
  cluster.run_until([&] { return has_moved.has_value(); });
  return *has_moved;
}

TEST_CASE("trees: a subscriber that moves, or fails to, gets each publication once and in order") {
  constexpr std::int64_t kPerNode = 1'000'000;
  for (std::uint64_t seed = 0; seed < 12; ++seed) {
    INFO("seed ", seed);
    const bool is_refused = seed % 4 == 3;
    World world;
    world.children["site"] = {"d0"};
    if (is_refused) world.unreadable = {"site/d0"};
    TestCluster cluster(seed + 1, {.node_versions = {{1, {"2", parts(world, true)}}}},
                        parts(world));
    spawn(cluster, 0, "site");
    spawn(cluster, 0, "single");
    const Texts subscribers = {"site", "site/d0", "single"};
    for (const std::string& path : subscribers)
      run(cluster, path, [](ReceiveContext& ctx) { ctx.subscribe("news"); });
    std::map<std::int64_t, std::int64_t> sent;
    bool is_sending = true;
    std::function<void(ReceiveContext&, std::int64_t)> beat = [&](ReceiveContext& ctx,
                                                                  std::int64_t node) {
      if (!is_sending) return;
      ctx.publish("news", number(node * kPerNode + sent[node]++));
      ctx.schedule_once(Run{[&beat, node](ReceiveContext& again) { beat(again, node); }}, 2ms,
                        "beat");
    };
    for (const std::int64_t node : {0, 1, 2}) {
      const std::string name = "publisher" + std::to_string(node);
      spawn(cluster, static_cast<std::size_t>(node), name, false);
      run(cluster, name, [&](ReceiveContext& ctx) { beat(ctx, node); });
    }
    // The source lags behind the target, or the target behind the source.
    const auto link = slow_down(cluster, 2, seed % 3);
    CHECK(move_to(cluster, "site", 1) == !is_refused);
    CHECK(move_to(cluster, "site", 2));
    CHECK(move_to(cluster, "single", 1));
    cluster.advance(50ms);
    CHECK(link->is_armed == (link->from == link->to));
    is_sending = false;
    cluster.advance(2s);
    for (const std::string& path : subscribers) {
      INFO(path);
      std::map<std::int64_t, Numbers> received;
      for (const std::int64_t one : world.in_order[path])
        received[one / kPerNode].push_back(one % kPerNode);
      for (const std::int64_t node : {0, 1, 2}) CHECK(received[node] == first_numbers(sent[node]));
    }
  }
}

TEST_CASE("trees: publications wait for a child that is spawned late, also through another move") {
  World world;
  world.children["site"] = {"d0"};
  TestCluster cluster(1, {}, parts(world));
  spawn(cluster, 0, "site");
  run(cluster, "site/d0", [](ReceiveContext& ctx) { ctx.subscribe("news"); });
  world.children.clear();
  std::int64_t next = 0;
  const auto publish = [&] {
    REQUIRE(cluster.node(0).system().publish("news", number(next++)));
    cluster.advance(1s);
  };
  for (const std::size_t target : {1U, 2U}) {
    REQUIRE(move_to(cluster, "site", target));
    publish();
  }
  run(cluster, "site",
      [&](ReceiveContext& ctx) { CHECK(ctx.spawn<Part>("d0", {}, &world, false, std::string())); });
  publish();
  CHECK(world.in_order["site/d0"] == first_numbers(3));
  CHECK(cluster.node(1).system().topics().empty());
}

TEST_CASE("trees: the tells of a sender that moves do not overtake those that are in flight") {
  // The receiver is on the source, on the target or on a third node.
  for (std::size_t seed = 0; seed < 6; ++seed) {
    INFO("seed ", seed);
    World world;
    TestCluster cluster(seed + 1, {}, parts(world));
    spawn(cluster, 0, "sender");
    spawn(cluster, seed % 3, "receiver", false);
    std::int64_t next = 0;
    const Script send = [&](ReceiveContext& ctx) {
      for (int i = 0; i < 10; ++i) ctx.tell("receiver", number(next++));
    };
    const auto link = slow_down(cluster, 0, seed % 3);
    run(cluster, "sender", send);
    world.on_start["sender"] = send;
    REQUIRE(move_to(cluster, "sender", 1));
    cluster.advance(2s);
    CHECK(link->is_armed == (link->from == link->to));
    CHECK(world.in_order["receiver"] == first_numbers(20));
  }
}

TEST_CASE("trees: the tells of a grain that moves do not overtake those that are in flight") {
  for (std::size_t seed = 0; seed < 6; ++seed) {
    INFO("seed ", seed);
    World world;
    TestCluster cluster(seed + 1, {}, parts(world));
    spawn(cluster, 2, "receiver", false);
    const bool is_durable = seed % 2 == 0;
    const goakt::GrainId grain(is_durable ? "ledger" : "part-grain", "g");
    std::int64_t next = 0;
    const auto send_through = [&](std::size_t node) {
      if (is_durable) {
        cluster.node(node).ask<Count>(grain,
                                      goakt::make<Count>([](Count& made) { made.set_value(10); }));
        return;
      }
      cluster.node(node).ask<goakt::Ack>(grain, Run{[&](ReceiveContext& ctx) {
                                           for (int i = 0; i < 10; ++i)
                                             ctx.tell("receiver", number(next++));
                                         }});
    };
    const auto link = slow_down(cluster, 0, 2);
    send_through(0);
    REQUIRE(cluster.node_of(grain) == 0);
    cluster.drain(0);
    send_through(1);
    cluster.advance(2s);
    CHECK_FALSE(link->is_armed);
    CHECK(world.in_order["receiver"] == first_numbers(20));
  }
}

TEST_CASE("trees: a sender that moves does not overtake its tells that wait for a full mailbox") {
  World world;
  world.delays["receiver"] = 100ms;
  TestCluster cluster(1, {}, parts(world));
  spawn(cluster, 0, "sender");
  const auto small = goakt::Mailbox::bounded(2, goakt::Overflow::block);
  cluster.node(2).spawn<Part>("receiver", {.mailbox = small}, &world, false, std::string());
  std::int64_t next = 0;
  const Script send = [&](ReceiveContext& ctx) {
    for (int i = 0; i < 20; ++i) ctx.tell("receiver", number(next++));
  };
  run(cluster, "sender", send);
  world.on_start["sender"] = send;
  REQUIRE(move_to(cluster, "sender", 1));
  cluster.advance(10s);
  CHECK(world.in_order["receiver"] == first_numbers(40));
}

TEST_CASE("trees: actors that tell each other keep the order when both leave their node at once") {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    INFO("seed ", seed);
    World world;
    // With two nodes, both have the same target.
    TestCluster cluster(seed, {.nodes = 2 + seed % 2}, parts(world));
    std::map<std::string, std::int64_t> sent;
    bool is_sending = true;
    std::function<void(ReceiveContext&)> beat = [&](ReceiveContext& ctx) {
      if (!is_sending) return;
      const std::string other = path_of(ctx.self()) == "left" ? "right" : "left";
      ctx.tell(other, number(sent[other]++));
      ctx.schedule_once(Run{beat}, 200us, "beat");
    };
    for (const char* name : {"left", "right"}) spawn(cluster, 0, name);
    for (const char* name : {"left", "right"}) {
      world.on_start[name] = beat;
      run(cluster, name, beat);
    }
    cluster.drain(0);
    is_sending = false;
    cluster.advance(5s);
    for (const char* name : {"left", "right"})
      CHECK(world.in_order[name] == first_numbers(sent[name]));
  }
}

// The newest message comes first.
struct Stack final : goakt::MailboxQueue {
  explicit Stack(int* numbers_pushed) : pushed(numbers_pushed) {}

  void push(goakt::Envelope* envelope) override {
    if (envelope->as<Number>() != nullptr) ++*pushed;
    messages.emplace_back(envelope);
  }

  goakt::Envelope* pop() override {
    if (messages.empty()) return nullptr;
    goakt::Envelope* const newest = messages.back().release();
    messages.pop_back();
    return newest;
  }

  std::size_t size() const override { return messages.size(); }

  int* pushed;
  std::vector<goakt::Message> messages;
};

TEST_CASE("trees: a move that fails keeps the order of a queue of the application") {
  World world;
  int pushed = 0;
  world.children["site"] = {"d1"};
  world.unreadable = {"site/d1"};
  world.delays["site/d0"] = 1s;
  TestCluster cluster(1, {.nodes = 2, .node_versions = {{1, {"2", parts(world, true)}}}},
                      parts(world));
  spawn(cluster, 0, "site");
  run(cluster, "site", [&](ReceiveContext& ctx) {
    const auto stack = goakt::Mailbox::custom([&] { return std::make_unique<Stack>(&pushed); });
    const auto child = ctx.spawn<Part>("d0", {.mailbox = stack}, &world, false, std::string());
    REQUIRE(child);
    for (std::int64_t next = 0; next < 100; ++next) ctx.tell(*child, number(next));
  });
  CHECK_FALSE(move_to(cluster, "site", 1));
  cluster.advance(2min);
  const Numbers& received = world.in_order["site/d0"];
  REQUIRE(received.size() == 100);
  CHECK(std::is_sorted(received.begin() + 1, received.end(), std::greater<>()));
  CHECK(pushed == 100);
}

TEST_CASE(
    "trees: a child that is spawned late and cannot read its snapshot waits for an operator") {
  World world;
  world.children["site"] = {"d0"};
  world.unreadable = {"site/d0"};
  TestCluster cluster(
      1, {.node_versions = {{1, {"2", parts(world, true)}}, {2, {"2", parts(world, true)}}}},
      parts(world));
  spawn(cluster, 0, "site");
  const Pid old = find(cluster, "site/d0");
  fill(old, 0, 7);
  world.children.clear();
  REQUIRE(move_to(cluster, "site", 1));
  int starts = 0;
  world.on_start["site/d0"] = [&](ReceiveContext&) { ++starts; };
  run(cluster, "site", [&](ReceiveContext& ctx) {
    CHECK(ctx.spawn<Part>("d0", {}, &world, true, std::string("site/d0")));
  });
  fill(old, 7, 9);
  cluster.advance(goakt::kSnapshotLifetime + 1s);
  const auto recorded_losses = [&] {
    return goakt::testkit::ClusterAccess::process(cluster, 1).operations().all().size();
  };
  CHECK(world.in_order["site/d0"].size() == 7);
  CHECK(starts == 0);
  CHECK(recorded_losses() == 0);
  world.children["site"] = {"d0"};
  SUBCASE("who moves it to a node that can") {
    CHECK_FALSE(move_to(cluster, "site", 2));
    cluster.advance(1s);
    CHECK(world.in_order["site/d0"].size() == 7);
    REQUIRE(move_to(cluster, "site", 0));
    // A move does not wait for its backlog.
    const goakt::TimePoint moved = now(cluster);
    cluster.run_until([&] { return world.in_order["site/d0"].size() == 9; });
    CHECK(now(cluster) - moved < 100ms);
    CHECK(count_of(cluster, 2, "site/d0") == 9);
    CHECK(recorded_losses() == 0);
  }
  SUBCASE("who resumes it without its state") {
    REQUIRE(find(cluster, "site/d0").reinstate());
    CHECK(count_of(cluster, 2, "site/d0") == 2);
    CHECK(starts == 1);
    cluster.advance(1s);
    CHECK(recorded_losses() == 1);
  }
}

TEST_CASE("trees: a drain is refused before its first move if a child has failed") {
  World world;
  TestCluster cluster(1, {.nodes = 2}, parts(world));
  cluster.node(0).allow_failures();
  spawn(cluster, 0, "other");
  spawn(cluster, 0, "site");
  run(cluster, "site", [&](ReceiveContext& ctx) {
    // A failure without a directive suspends the actor.
    const auto child = ctx.spawn<Part>("d0", {.supervisor = std::make_shared<goakt::Supervisor>()},
                                       &world, false, std::string());
    REQUIRE(child);
    ctx.tell(*child, Run{[](ReceiveContext& own) {
      own.err(goakt::Error(goakt::ErrorCode::internal, "broken"));
    }});
  });
  cluster.advance(1s);
  REQUIRE(find(cluster, "site/d0").is_suspended());
  CHECK_THROWS_WITH_AS(cluster.drain(0, goakt::TestDrainOptions()),
                       doctest::Contains("site/d0 (it has failed, and is suspended)"),
                       goakt::TestFailure);
  CHECK(cluster.node_of("other") == 0);
}

// Trees of three levels, each with a router. Senders outside tell numbers to all levels by their
// paths, and each top-level actor tells numbers to its child.
struct Plant {
  static constexpr int kTrees = 4;

  explicit Plant(std::uint64_t seed) : cluster(seed, {.nodes = 6}, parts(world)) {
    for (int i = 0; i < kTrees; ++i) add_tree("site" + std::to_string(i), i);
    spawn(cluster, kOutside, "sender", false);
    run(cluster, "sender", [this](ReceiveContext& ctx) {
      for (const std::string& path : paths) ctx.watch(path);
    });
  }

  void add_tree(const std::string& site, int node) {
    world.children[site] = {"d0"};
    world.children[site + "/d0"] = {"probe"};
    world.delays[site + "/d0/probe"] = 3ms;
    world.on_start[site] = [this](ReceiveContext& ctx) {
      CHECK(ctx.spawn<goakt::Router<Part>>("pool", {}, goakt::RouterOptions{.size = 2}, &world,
                                           false, std::string()));
    };
    spawn(cluster, static_cast<std::size_t>(node), site);
    for (const std::string& path : {site, site + "/d0", site + "/d0/probe"}) {
      paths.push_back(path);
      run(cluster, path, [](ReceiveContext& ctx) {
        for (int timer = 0; timer < 10; ++timer)
          ctx.schedule_once(number(timer), 1ms + timer * 700ms, std::to_string(timer));
      });
    }
    sites.push_back(site);
  }

  // Sends a number in each step for as long as `is_sending`, whatever the test waits for.
  void beat(ReceiveContext& ctx) {
    if (!is_sending) return;
    for (const std::string& path : paths) ctx.tell(path, number(sent));
    for (const std::string& site : sites) ctx.tell(site + "/pool", number(sent));
    ++sent;
    ctx.schedule_once(Run{[this](ReceiveContext& again) { beat(again); }}, 5ms, "beat");
  }

  void begin_load() {
    is_sending = true;
    run(cluster, "sender", [this](ReceiveContext& ctx) { beat(ctx); });
  }

  static constexpr std::size_t kOutside = 5;

  World world;
  TestCluster cluster;
  Texts sites;
  Texts paths;
  std::int64_t sent = 0;
  bool is_sending = false;
};

TEST_CASE("trees: in a roll of five nodes under load, each message and each timer arrives once") {
  for (std::uint64_t seed = 1; seed <= 2; ++seed) {
    INFO("seed ", seed);
    Plant plant(seed);
    World& world = plant.world;
    plant.begin_load();
    for (std::size_t node = 0; node < Plant::kOutside; ++node) {
      CHECK(plant.cluster.drain(node, kLossless).empty());
      plant.cluster.stop(node);
      plant.cluster.restart(node);
    }
    plant.is_sending = false;
    plant.cluster.advance(20s);
    for (const std::string& path : plant.paths) {
      INFO(path);
      CHECK(world.numbers["sender>" + path] == first_numbers(plant.sent));
      CHECK(count_of(plant.cluster, 0, path) == static_cast<std::uint64_t>(plant.sent) + 10);
      world.numbers.erase("sender>" + path);
      CHECK(received_by(world, path) == first_numbers(10));
    }
    for (const std::string& site : plant.sites) {
      Numbers routed = received_by(world, site + "/pool/poolRoutee0");
      for (const std::int64_t one : received_by(world, site + "/pool/poolRoutee1"))
        routed.push_back(one);
      std::ranges::sort(routed);
      CHECK(routed == first_numbers(plant.sent));
    }
    CHECK(world.notes.empty());
  }
}

TEST_CASE("trees: if either node dies at any step of a move, the tree runs in one place") {
  for (std::uint64_t step = 0; step < 24; ++step) {
    INFO("step ", step);
    World world;
    world.children = {{"site", {"d0"}}, {"site/d0", {"probe"}}};
    TestCluster cluster(step + 1, {}, parts(world));
    spawn(cluster, 0, "site");
    const Texts paths = {"site", "site/d0", "site/d0/probe"};
    for (const std::string& path : paths) fill(find(cluster, path), 0, 7);
    cluster.advance(1ms);
    world.hooks.clear();
    goakt::testkit::ClusterAccess::process(cluster, 0).move({"site"}, 1, [](auto) {});
    // The six hooks of the move, each with and without the time for a request.
    cluster.run_until([&] { return world.hooks.size() > step / 4; });
    cluster.advance(step % 4 < 2 ? 0ms : 1ms);
    cluster.crash(step % 2);
    cluster.advance(1min);
    REQUIRE(cluster.node_of("site"));
    const std::uint64_t count = count_of(cluster, 2, "site");
    CHECK((count == 7 || count == 0));
    for (const std::string& path : paths) {
      CHECK(count_of(cluster, 2, path) == count);
      int places = 0;
      for (std::size_t node = 0; node < 3; ++node)
        if (cluster.is_up(node) &&
            goakt::find_actor(cluster.node(node).system(), path, goakt::NameMatch::exact))
          ++places;
      CHECK(places == 1);
    }
  }
}

TEST_CASE("trees: if either node dies at any step of a move under load, no message arrives twice") {
  for (std::uint64_t step = 0; step < 28; ++step) {
    INFO("step ", step);
    World world;
    world.children = {{"site", {"d0"}}, {"site/d0", {"probe"}}};
    TestCluster cluster(step + 1, {}, parts(world));
    spawn(cluster, 0, "site");
    spawn(cluster, 2, "sender", false);
    const Texts paths = {"site", "site/d0", "site/d0/probe"};
    std::int64_t sent = 0;
    Duration interval = 1ms;
    std::function<void(ReceiveContext&)> beat = [&](ReceiveContext& ctx) {
      if (interval == Duration::zero()) return;
      for (const std::string& path : paths) ctx.tell(path, number(sent));
      ++sent;
      ctx.schedule_once(Run{beat}, interval, "beat");
    };
    run(cluster, "sender", beat);
    cluster.advance(20ms);
    world.hooks.clear();
    goakt::testkit::ClusterAccess::process(cluster, 0).move({"site"}, 1, [](auto) {});
    // After each of the six hooks of the move, and while its messages are forwarded.
    cluster.run_until([&] { return world.hooks.size() > std::min<std::uint64_t>(step / 4, 5); });
    cluster.advance(step % 4 < 2 ? 0ms : 1ms);
    if (step >= 24) cluster.advance(3ms);
    cluster.crash(step % 2);
    cluster.advance(20ms);
    interval = 250ms;
    cluster.advance(1min);
    const std::int64_t recovered = sent;
    cluster.advance(5s);
    interval = Duration::zero();
    cluster.advance(1s);
    for (const std::string& path : paths) {
      INFO(path);
      const Numbers& received = world.in_order[path];
      CHECK(std::set<std::int64_t>(received.begin(), received.end()).size() == received.size());
      Numbers since;
      for (const std::int64_t one : received)
        if (one >= recovered) since.push_back(one - recovered);
      CHECK(since == first_numbers(sent - recovered));
      CHECK(std::ranges::count_if(std::array<std::size_t, 3>{0, 1, 2}, [&](std::size_t node) {
              return cluster.is_up(node) &&
                     goakt::find_actor(cluster.node(node).system(), path, goakt::NameMatch::exact)
                         .has_value();
            }) == 1);
    }
  }
}

}  // namespace testkit_trees_test
