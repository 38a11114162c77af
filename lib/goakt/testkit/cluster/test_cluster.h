#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/log.h"
#include "goakt/base/random.h"
#include "goakt/plugin/plugin.h"
#include "goakt/testkit/testkit.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// Tests of a plugin on several nodes. docs/develop/testing.md is an introduction.

namespace goakt {

namespace testkit {
struct ClusterAccess;
}

// The body of a plugin, as after GOAKT_PLUGIN(). It runs again for each start of each node.
using TestPlugin = std::function<void(Plugin&)>;

// One version of the application under test, which a node of a TestCluster can run, for example in
// a rolling update.
struct TestVersion {
  std::string version;  // cluster.app-version of the nodes that run it
  TestPlugin plugin;    // its kinds and classes
};

// The options of a TestCluster, such as the number of its nodes and their settings.
struct TestClusterOptions {
  // Pairs of a configuration key and its value as text: {{"shop.limit", "5"}}.
  using Settings = std::vector<std::pair<std::string, std::string>>;

  std::size_t nodes = 3;        // from 1 to 254
  std::string plugin = "test";  // the name of the plugin, as in GOAKT_PLUGIN()
  Settings settings = {};       // of all nodes
  // Further settings by the number of the node, such as cluster.roles. They take precedence.
  std::map<std::size_t, Settings> node_settings = {};
  // By the number of the node: what it runs instead of the cluster's plugin.
  std::map<std::size_t, TestVersion> node_versions = {};
  Logger log = {};  // of all nodes; discards everything by default
};

// The options of a drain or a rebalance in a TestCluster. They correspond to the flags of goaktctl.
struct TestDrainOptions {
  // The drain fails instead of losing something, as with --require-lossless.
  bool require_lossless = false;
  // Actors without a snapshot move too, and lose their state, as with --accept-losses.
  bool accept_losses = false;
};

// A simulated cluster in one process, for tests of failover, network partitions and rolling
// updates:
//
//   goakt::TestCluster cluster(1, {.nodes = 3}, [](goakt::Plugin& p) { p.grain<Cart>(); });
//   const goakt::GrainOf<Cart> cart("4711");
//   cluster.node(0).ask(cart, shop::Get());
//   cluster.crash(*cluster.node_of(cart));
//
// The nodes run goaktd's code for remoting, the actor registry, placement, drains and relocation
// over a simulated network. They share an etcd and a database in memory. Everything runs on the
// test's thread and on one fake clock. The seed, which is the first argument of the constructor,
// determines all scheduling and latencies.
//
// The nodes are numbered from 0, and node() returns the TestKit that controls a node. Whenever a
// method of the cluster or of any kit waits, the actors of all nodes run. All methods throw
// TestFailure if they fail, or if an actor on any node fails unexpectedly.
//
// Not thread-safe. Actors must not call the cluster's methods. The cluster must outlive the
// TestProbe and TestAsk objects that its kits have created.
class GOAKT_API TestCluster {
 public:
  // Starts the nodes in the order of their numbers, and then runs their start hooks.
  TestCluster(std::uint64_t seed, TestClusterOptions options, TestPlugin plugin,
              TestLine at = TestLine::current());
  // Calls finish(), as the destructor of TestKit does.
  ~TestCluster();
  TestCluster(const TestCluster&) = delete;
  TestCluster& operator=(const TestCluster&) = delete;

  // Returns the seed that determines the run.
  std::uint64_t seed() const;
  // Returns random numbers that depend on the seed, for choices of the test such as the time of a
  // crash.
  Rng& random();

  // -- Nodes

  // Returns the number of nodes, including those that have crashed.
  std::size_t size() const;
  // Returns the kit of a node that is up. After a crash, its system has stopped, and a restart
  // creates another kit.
  TestKit& node(std::size_t number, TestLine at = TestLine::current());
  // Returns HOST:PORT of the node, for SpawnOnOptions::node.
  std::string address(std::size_t number) const;
  // Returns false between the crash or stop of the node and its restart.
  bool is_up(std::size_t number) const;

  // Returns the node that runs the top-level actor of that name, if any does. Nodes that are frozen
  // or have paused their actors do not count.
  std::optional<std::size_t> node_of(std::string_view name) const;
  // The same for an active grain.
  std::optional<std::size_t> node_of(const GrainId& grain) const;

  // As TestKit::stub, for all nodes, including those that start later.
  template <class A>
  void stub(ActivityStub<A> run, const StubOptions& how = {}, TestLine at = TestLine::current()) {
    add_stub(internal::stub_factory_of<A>(std::move(run), how), at);
  }

  // -- Updates

  // Starts a further node, with its start hooks, and returns its number.
  std::size_t add_node(TestLine at = TestLine::current());
  // Drains a node as `goaktctl drain` does, and returns when that has succeeded. Its actors move to
  // the other nodes with their snapshots and messages, and its grains are deactivated. The node
  // stays up, but gets no new actors. It fails if an actor would lose its state.
  void drain(std::size_t number, TestLine at = TestLine::current());
  // The same with options. Returns a phrase for each kind of loss, as goaktctl prints them, such as
  // "the state of 1 actor: cart (it saves no snapshot)".
  std::vector<std::string> drain(std::size_t number, const TestDrainOptions& options,
                                 TestLine at = TestLine::current());
  // Lets a drained node take actors again.
  void uncordon(std::size_t number, TestLine at = TestLine::current());
  // Spreads actors and grains as `goaktctl placement rebalance --min-age 0s` does, and returns when
  // that has succeeded.
  void rebalance(TestLine at = TestLine::current());
  // The same with options. Returns the losses as drain() does.
  std::vector<std::string> rebalance(const TestDrainOptions& options,
                                     TestLine at = TestLine::current());
  // Stops a node as SIGTERM does, with its stop hooks and the drain of the settings shutdown.*.
  // Actors that the drain cannot move are relocated without their state.
  void stop(std::size_t number, TestLine at = TestLine::current());
  // One step of a rolling update: stops the node if it is up, and starts it with that version,
  // which it keeps in later restarts.
  void replace(std::size_t number, TestVersion version, TestLine at = TestLine::current());

  // -- Faults

  // Kills the process of a node. Whatever it has sent but has not arrived yet is lost, and its
  // connections are reset. The other nodes declare it dead after 5 seconds, and its names are free
  // when its lease has expired. No time passes during the call.
  void crash(std::size_t number, TestLine at = TestLine::current());
  // Starts a node that is down again, with its start hooks. As goaktd does, it first waits for the
  // lease of the previous process to expire; the other nodes run meanwhile.
  void restart(std::size_t number, TestLine at = TestLine::current());
  // Suspends the process of a node, as SIGSTOP does, while the clock goes on. Do not use its kit
  // until it has resumed.
  void freeze(std::size_t number, TestLine at = TestLine::current());
  // Lets a frozen node continue.
  void resume(std::size_t number, TestLine at = TestLine::current());
  // Cuts the links between two groups of nodes. Both still reach etcd and the database, so they
  // keep their actors.
  void partition(const std::vector<std::size_t>& one, const std::vector<std::size_t>& other);
  // Cuts a node off from all others, etcd and the database. It pauses its actors before its lease
  // expires, and the other nodes take them over.
  void isolate(std::size_t number);
  // Cuts a node off from the database only. It hands its durable grains over if another node still
  // has the database.
  void disconnect_database(std::size_t number);
  // Cuts a node off from etcd only. It pauses its actors before its lease expires.
  void disconnect_registry(std::size_t number);
  // Restores all links. Bytes that were sent over open connections meanwhile arrive now.
  void heal();

  // -- Time

  // As TestKit::advance.
  void advance(Duration time, TestLine at = TestLine::current());
  // As TestKit::run_until. The default leaves enough time for a relocation.
  void run_until(const std::function<bool()>& condition, Duration within = 6 * kTestTimeout,
                 TestLine at = TestLine::current());

  // -- Ending the test

  // Stops the nodes that are up, with their stop hooks. Throws TestFailure if a hook or an actor
  // fails meanwhile.
  void finish(TestLine at = TestLine::current());
  // Throws TestFailure with that text, the line and the seed.
  [[noreturn]] void fail(const std::string& text, TestLine at = TestLine::current()) const;

 private:
  friend struct testkit::ClusterAccess;
  class Impl;

  void add_stub(internal::ActivityFactory factory, TestLine at);

  const std::unique_ptr<Impl> impl_;
};

// As with_seeds() for a kit, each time with a new cluster.
GOAKT_API void with_seeds(std::uint64_t count, const TestClusterOptions& options,
                          const TestPlugin& plugin, const std::function<void(TestCluster&)>& test);

}  // namespace goakt
