#include "goakt/server/daemon/initial_actors.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/base/async/completion.h"
#include "goakt/cluster/stored/stored_actors.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/plugin/plugin.h"
#include "tests/unit/server/admin/support.h"

#include <doctest/doctest.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>

namespace initial_actors_test {

using namespace goakt;
using namespace goakt::daemon;

namespace {

class Idle final : public Actor {
 public:
  static constexpr auto handles = handlers();
};

class Failing final : public Actor {
 public:
  Status pre_start(Context&) override { return fail("test.Broken", "the ledger is locked"); }

  static constexpr auto handles = handlers();
};

class Prices final : public Dependency {
 public:
  std::string id() const override { return "prices"; }

  std::string type_name() const override { return "test.Prices"; }

  Result<std::string> marshal() const override { return std::string(); }

  Status unmarshal(std::string_view bytes) override {
    if (bytes.empty()) return fail(ErrorCode::invalid_argument, "no prices");
    return {};
  }
};

// Reports the second start of its actor, and holds it until `opened` is finished.
struct Gate {
  std::atomic<int> starts{0};
  Completion<> reached;
  Completion<> opened;
};

class Gated final : public Actor {
 public:
  explicit Gated(Gate* gate) : gate_(gate) {}

  Status pre_start(Context&) override {
    if (++gate_->starts != 2) return {};
    gate_->reached.finish({});
    return gate_->opened.wait(std::chrono::minutes(2));
  }

  static constexpr auto handles = handlers();

 private:
  Gate* gate_;
};

Kinds test_kinds() {
  Kinds kinds;
  Plugin plugin(kinds, "test");
  plugin.actor<Idle>("test.idle");
  plugin.actor<Failing>("test.failing");
  plugin.dependency<Prices>();
  return kinds;
}

config::Settings settings_with(const std::string& actors, config::Settings::KeyValues given = {}) {
  given.insert(
      given.end(),
      {{"remoting.enabled", "false"}, {"system.actor-init-max-retries", "1"}, {"actors", actors}});
  auto settings = config::Settings::load(given, {});
  if (!settings) FAIL(settings.error().message());
  return *std::move(settings);
}

std::string text_of(const Error& error) {
  return error.message() + (error.hint().empty() ? "" : " | " + std::string(error.hint()));
}

// A node that has started, but not its initial actors.
struct Started {
  explicit Started(const std::string& list, Kinds kinds = test_kinds(),
                   config::Settings::KeyValues more = {}) {
    if (more.empty()) more = {{"data.dir", folder / "data"}};
    const config::Settings settings = settings_with(list, std::move(more));
    actors = read_initial_actors(settings, kinds);
    for (const Error& error : actors.errors) FAIL(error.message());
    auto created = node::Node::create(settings, std::move(kinds));
    REQUIRE(created);
    node = *std::move(created);
    REQUIRE(node->start());
  }

  // Returns "ready" or the error.
  std::string start() const {
    const Status ready = start_initial_actors(*node, actors.requests, Logger());
    return ready ? "ready" : text_of(ready.error());
  }

  admin::ScratchFolder folder;
  InitialActors actors;
  std::unique_ptr<node::Node> node;
};

}  // namespace

TEST_CASE("start hooks run before the actors of the list start, both in order") {
  std::string order;
  Kinds kinds = test_kinds();
  Plugin first(kinds, "first");
  first.on_start([&](ActorSystem& system) -> Status {
    order += system.num_actors() == 0 ? "first " : "late ";
    GOAKT_CHECK(system.spawn<Idle>("vault"));
    return {};
  });
  Plugin second(kinds, "second");
  second.on_start([&](ActorSystem& system) -> Status {
    order += system.num_actors() == 1 ? "second" : "wrong";
    return {};
  });
  const Started started(R"({"name": "a", "kind": "test.idle", "parent": "vault"},
                           {"name": "b", "kind": "Test.Idle", "parent": "vault/a"},
                           {"name": "vault", "kind": "test.idle"})",
                        std::move(kinds));
  CHECK(order.empty());
  CHECK(started.start() == "ready");
  CHECK(order == "first second");
  CHECK(operations::find_here(started.node->local(), "vault/a/b"));
  CHECK(started.node->system().num_actors() == 3);
}

TEST_CASE("a slow start of a declared actor delays neither another one nor a stored spawn") {
  const admin::ScratchFolder folder;
  const config::Settings::KeyValues database{{"state.engine", "sqlite"},
                                             {"data.dir", folder / "data"}};
  {
    Gate slow;
    Gate quick;
    quick.opened.finish({});
    Kinds kinds = test_kinds();
    Plugin plugin(kinds, "gates");
    plugin.actor<Gated>("gates.slow", {}, &slow);
    plugin.actor<Gated>("gates.quick", {}, &quick);
    const Started started(
        R"({"name": "slow", "kind": "gates.slow"}, {"name": "quick", "kind": "gates.quick"})",
        std::move(kinds), database);
    REQUIRE(started.start() == "ready");
    const operations::LocalNode& local = started.node->local();
    local.stored().start();
    const auto is_started_again = [&](const std::string& name, Gate& gate) {
      const Result<Pid> actor = operations::find_here(local, name);
      return actor && actor->stop_blocking() && gate.reached.wait(std::chrono::minutes(1));
    };
    CHECK(is_started_again("slow", slow));
    CHECK(is_started_again("quick", quick));
    const std::shared_ptr<void> expected = local.stored().expect("kept");
    CHECK(started.node->spawner().spawn({"kept", "test.idle"}));
    CHECK(local.stored().commit("kept"));
    slow.opened.finish({});
  }
  const Started again("", test_kinds(), database);
  REQUIRE(again.start() == "ready");
  again.node->local().stored().start();
  CHECK(operations::find_here(again.node->local(), "kept"));
}

TEST_CASE("a start hook that fails or throws is reported with the name of its plugin") {
  const auto result_of = [](std::function<Status(ActorSystem&)> hook) {
    Kinds kinds = test_kinds();
    Plugin plugin(kinds, "bank");
    plugin.on_start(std::move(hook));
    const Started started(R"({"name": "a", "kind": "test.idle"})", std::move(kinds));
    const std::string result = started.start();
    CHECK(started.node->system().num_actors() == 0);
    return result;
  };
  CHECK(result_of([](ActorSystem&) -> Status {
          return fail(ErrorCode::system_shutting_down, "no vault");
        }) == "plugin bank: its start hook failed: no vault");
  CHECK(result_of([](ActorSystem&) -> Status { throw std::runtime_error("no key"); }) ==
        "plugin bank: its start hook failed: exception: no key");
  CHECK(result_of([](ActorSystem&) -> Status { throw 1; }) ==
        "plugin bank: its start hook failed: exception: unknown exception");
}

TEST_CASE("the first actor that does not start is reported, and later ones are not started") {
  const Started failing(R"({"name": "a", "kind": "test.idle"},
                           {"name": "b", "kind": "test.failing"},
                           {"name": "c", "kind": "test.idle"})");
  const std::string why = failing.start();
  CAPTURE(why);
  CHECK(why.starts_with("actors: b: cannot be started: "));
  CHECK(why.find("the ledger is locked") != std::string::npos);
  CHECK(operations::find_here(failing.node->local(), "a"));
  CHECK(!operations::find_here(failing.node->local(), "c"));

  CHECK(Started(R"({"name": "a", "kind": "test.idle", "parent": "p"},
                   {"name": "p", "kind": "test.idle"})")
            .start() ==
        "actors: p/a: its parent p does not exist | list the parent before its children");
}

TEST_CASE("no hook runs and no actor starts after the node has stopped") {
  int runs = 0;
  Kinds kinds = test_kinds();
  Plugin(kinds, "bank").on_start([&](ActorSystem& system) -> Status {
    ++runs;
    return system.stop();
  });
  Plugin(kinds, "shop").on_start([&](ActorSystem&) -> Status {
    ++runs;
    return {};
  });
  const Started started(R"({"name": "a", "kind": "test.idle"})", std::move(kinds));
  CHECK(started.start().starts_with("plugin shop: "));
  CHECK(runs == 1);
}

TEST_CASE("a grain of the list is activated, and has the options of its kind") {
  const auto grain_kinds = [] {
    Kinds kinds;
    Plugin plugin(kinds, "test");
    plugin.grain<Idle>("test.idle", {});
    plugin.grain<Failing>("test.failing", {});
    return kinds;
  };
  const Started started(R"({"name": "a", "kind": "Test.Idle"})", grain_kinds());
  CHECK(started.start() == "ready");
  CHECK(GrainAccess(started.node->system()).find(GrainId("test.idle/a")).is_running());

  const std::string failure =
      Started(R"({"name": "b", "kind": "test.failing"})", grain_kinds()).start();
  CHECK(failure.starts_with("actors: b: cannot be started"));
  CHECK(failure.find("the ledger is locked") != std::string::npos);

  const auto actors = read_initial_actors(
      settings_with(R"({"name": "c", "kind": "test.idle", "long-lived": true})"), grain_kinds());
  REQUIRE(actors.errors.size() == 1);
  CHECK(actors.errors[0].message() == "actors: c: a grain has only a name and a kind");
}

TEST_CASE("unknown kinds, invalid supervisors and dependencies are found without a node") {
  const auto actors = read_initial_actors(settings_with(R"({"name": "a", "kind": "test.idel"},
                       {"name": "b", "kind": "other"},
                       {"name": "c", "kind": "test.idle", "supervisor": {"strategy": "all"}},
                       {"name": "d", "kind": "test.idle", "dependencies": [{"type": "test.Prices"}]},
                       {"name": "e", "kind": "test.idle"})"),
                                          test_kinds());
  CHECK(actors.requests.size() == 5);
  REQUIRE(actors.errors.size() == 4);
  CHECK(text_of(actors.errors[0]) ==
        "actors: a: no kind \"test.idel\" is registered | did you mean test.idle?");
  CHECK(text_of(actors.errors[1]).find("`goaktd kinds` lists the kinds") != std::string::npos);
  CHECK(text_of(actors.errors[2]).starts_with("actors: c: supervisor/strategy must be one of"));
  CHECK(text_of(actors.errors[3]).starts_with("actors: d: dependencies test.Prices: no prices"));
}

}  // namespace initial_actors_test
