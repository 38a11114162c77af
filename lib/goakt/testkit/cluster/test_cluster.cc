#include "goakt/testkit/cluster/test_cluster.h"

#include "goakt/actor/ports/remote.h"
#include "goakt/base/errors.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/testkit/cluster/process.h"
#include "goakt/testkit/test_run.h"

#include <algorithm>
#include <chrono>
#include <exception>
#include <optional>
#include <utility>

namespace goakt {

using testkit::Process;

class TestCluster::Impl {
 public:
  static constexpr std::size_t kMaxNodes = 254;  // Their addresses differ in one byte.

  Impl(std::uint64_t seed, TestClusterOptions options, TestPlugin plugin)
      : site(seed, std::move(options), std::move(plugin)), random(site.world.random()()) {
    site.run->run_cluster = std::bind_front(&testkit::World::run_until, &site.world);
  }

  ~Impl() {
    for (const auto& process : processes) process->crash();
    site.world.close();
    site.run->failures.clear();  // The test has already failed if any are left.
  }

  [[noreturn]] void fail(const std::string& text, TestLine at) const {
    throw TestFailure(site.run->describe(text, at));
  }

  void check(const Status& status, std::size_t number, const char* what, TestLine at) const {
    if (!status)
      fail("node " + std::to_string(number) + " has not " + what + ": " + status.error().message(),
           at);
  }

  Process& process(std::size_t number, TestLine at = {}) const {
    if (number >= nodes.size()) fail("the cluster has no node " + std::to_string(number), at);
    return *nodes[number];
  }

  void start(std::size_t number, TestLine at) {
    Process& process = *processes.emplace_back(std::make_unique<Process>(site, number));
    const Status started = process.start();
    if (!started) process.crash();
    check(started, number, "started", at);
    nodes.resize(std::max(nodes.size(), number + 1));
    nodes[number] = &process;
    for (Process* other : nodes)
      if (other->is_up()) other->update_members();
    process.start_maintenance();
  }

  void start_with_hooks(std::size_t number, TestLine at) {
    start(number, at);
    const Status started = process(number).run_start_hooks();
    if (!started) process(number).crash();
    check(started, number, "started", at);
  }

  // Runs the cluster until the operation has finished, and fails unless it has succeeded.
  void await_success(const OrProblem<operations::OperationPtr>& started, const std::string& what,
                     TestLine at) const {
    if (!started) fail(what + " was refused: " + started.error().detail(), at);
    any_kit().run_until([&] { return (*started)->has_finished(); }, std::chrono::hours(1), at);
    const operations::OperationStatus status = (*started)->status();
    if (status.problem) fail(what + " has failed: " + status.problem->message(), at);
    if (!status.failures.empty())
      fail(what + " has not moved " + status.failures[0].id + ": " + status.failures[0].detail, at);
  }

  template <class Has>
  std::optional<std::size_t> find_node(const Has& has) const {
    for (std::size_t i = 0; i < nodes.size(); ++i)
      if (nodes[i]->is_up() && !nodes[i]->is_frozen() && !nodes[i]->is_paused() &&
          has(nodes[i]->kit()))
        return i;
    return std::nullopt;
  }

  // Every kit runs all nodes, even if its own has crashed.
  TestKit& any_kit() const { return nodes.front()->kit(); }

  const int exceptions = std::uncaught_exceptions();  // when the cluster was created
  testkit::Site site;
  Rng random;
  std::vector<std::unique_ptr<Process>> processes;  // including those that have crashed
  std::vector<Process*> nodes;                      // the latest process of each
};

TestCluster::TestCluster(std::uint64_t seed, TestClusterOptions options, TestPlugin plugin,
                         TestLine at)
    : impl_(std::make_unique<Impl>(seed, std::move(options), std::move(plugin))) {
  const std::size_t count = impl_->site.options.nodes;
  if (count == 0 || count > Impl::kMaxNodes)
    fail("a cluster has 1 to 254 nodes, not " + std::to_string(count), at);
  for (std::size_t i = 0; i < count; ++i) impl_->start(i, at);
  for (std::size_t i = 0; i < count; ++i)
    impl_->check(impl_->process(i).run_start_hooks(), i, "started", at);
}

TestCluster::~TestCluster() {
  if (std::uncaught_exceptions() > impl_->exceptions) return;  // the test has already failed
  internal::finish_or_abort([this] { finish({}); });
}

std::uint64_t TestCluster::seed() const {
  return impl_->site.run->seed;
}

Rng& TestCluster::random() {
  return impl_->random;
}

std::size_t TestCluster::size() const {
  return impl_->nodes.size();
}

TestKit& TestCluster::node(std::size_t number, TestLine at) {
  Process& process = impl_->process(number, at);
  if (!process.is_up()) fail("node " + std::to_string(number) + " is down", at);
  return process.kit();
}

void TestCluster::add_stub(internal::ActivityFactory factory, TestLine at) {
  for (Process* const process : impl_->nodes)
    if (process->is_up()) process->kit().add_stub(factory, at);
  impl_->site.stubs.push_back(std::move(factory));
}

std::string TestCluster::address(std::size_t number) const {
  return testkit::address_of(number);
}

bool TestCluster::is_up(std::size_t number) const {
  return impl_->process(number).is_up();
}

std::optional<std::size_t> TestCluster::node_of(std::string_view name) const {
  return impl_->find_node(
      [&](TestKit& kit) { return static_cast<bool>(LocalActors(kit.system()).find({}, name)); });
}

std::optional<std::size_t> TestCluster::node_of(const GrainId& grain) const {
  return impl_->find_node([&](const TestKit& kit) { return kit.is_active(grain); });
}

std::size_t TestCluster::add_node(TestLine at) {
  if (size() == Impl::kMaxNodes) fail("a cluster has at most 254 nodes", at);
  impl_->start_with_hooks(size(), at);
  return size() - 1;
}

namespace {

cluster::AcceptedLosses losses_accepted_by(const TestDrainOptions& options) {
  if (options.require_lossless) return cluster::AcceptedLosses::none;
  return options.accept_losses ? cluster::AcceptedLosses::all : cluster::AcceptedLosses::minor;
}

std::vector<std::string> summaries_of_losses(const operations::Operation& operation) {
  std::vector<std::string> losses;
  if (const auto result = operation.status().result)
    for (const Json& loss : result->items("losses")) losses.push_back(loss.text("summary"));
  return losses;
}

}  // namespace

void TestCluster::drain(std::size_t number, TestLine at) {
  drain(number, TestDrainOptions(), at);
}

std::vector<std::string> TestCluster::drain(std::size_t number, const TestDrainOptions& options,
                                            TestLine at) {
  node(number, at);
  operations::DrainRequest request;
  request.limits.accepted = losses_accepted_by(options);
  const auto started = impl_->process(number).maintenance().drainer().start(request);
  impl_->await_success(started, "the drain of node " + std::to_string(number), at);
  return summaries_of_losses(**started);
}

void TestCluster::uncordon(std::size_t number, TestLine at) {
  node(number, at);
  if (const auto done = impl_->process(number).maintenance().cordons().uncordon({}); !done)
    fail(done.error().detail(), at);
}

void TestCluster::rebalance(TestLine at) {
  rebalance(TestDrainOptions(), at);
}

std::vector<std::string> TestCluster::rebalance(const TestDrainOptions& options, TestLine at) {
  const auto number = impl_->find_node([](const TestKit&) { return true; });
  if (!number) fail("no node can run a rebalance", at);
  operations::Rebalancer& rebalancer = impl_->process(*number).maintenance().rebalancer();
  const auto started =
      rebalancer.start({.min_age_ms = 0}, "test", {}, {.accepted = losses_accepted_by(options)});
  impl_->await_success(started, "the rebalance", at);
  return summaries_of_losses(**started);
}

void TestCluster::stop(std::size_t number, TestLine at) {
  node(number, at);
  Process& process = impl_->process(number);
  Status stopped = process.prepare_stop();
  process.maintenance().shut_down();
  // goaktd flushes its connections when it stops, but a simulated process loses what is in flight.
  impl_->site.world.run_until([] { return false; }, std::chrono::milliseconds(500));
  process.maintenance().finish_forwarding();
  errors::add(stopped, process.stop());
  for (Process* other : impl_->nodes)
    if (other->is_up()) other->update_members();
  impl_->check(stopped, number, "stopped", at);
}

void TestCluster::replace(std::size_t number, TestVersion version, TestLine at) {
  if (impl_->process(number, at).is_up()) stop(number, at);
  impl_->site.versions[number] = std::move(version);
  restart(number, at);
}

void TestCluster::crash(std::size_t number, TestLine at) {
  node(number, at);
  impl_->process(number).crash();
}

void TestCluster::restart(std::size_t number, TestLine at) {
  if (impl_->process(number, at).is_up()) fail("node " + std::to_string(number) + " is up", at);
  impl_->start_with_hooks(number, at);
}

void TestCluster::freeze(std::size_t number, TestLine at) {
  node(number, at);
  impl_->process(number).freeze();
}

void TestCluster::resume(std::size_t number, TestLine at) {
  impl_->process(number, at).resume();
}

void TestCluster::partition(const std::vector<std::size_t>& one,
                            const std::vector<std::size_t>& other) {
  for (const std::size_t a : one)
    for (const std::size_t b : other) {
      impl_->process(std::max(a, b));  // fails for a wrong number
      impl_->site.world.disconnect(a, b);
    }
}

void TestCluster::isolate(std::size_t number) {
  for (std::size_t other = 0; other < size(); ++other) partition({number}, {other});
  impl_->site.world.disconnect(number, testkit::kServers);
}

void TestCluster::disconnect_database(std::size_t number) {
  impl_->site.world.disconnect(number, testkit::kDatabaseServer);
}

void TestCluster::disconnect_registry(std::size_t number) {
  impl_->site.world.disconnect(number, testkit::kRegistryServer);
}

void TestCluster::heal() {
  impl_->site.world.heal();
}

void TestCluster::advance(Duration time, TestLine at) {
  impl_->any_kit().advance(time, at);
}

void TestCluster::run_until(const std::function<bool()>& condition, Duration within, TestLine at) {
  impl_->any_kit().run_until(condition, within, at);
}

void TestCluster::finish(TestLine at) {
  // All nodes stop before the first error is reported, so that another call has nothing to do.
  std::optional<std::pair<std::size_t, Status>> failure;
  const auto for_each_node = [&](const auto& step) {
    for (std::size_t i = 0; i < size(); ++i)
      if (is_up(i))
        if (Status done = step(impl_->process(i)); !done && !failure)
          failure.emplace(i, std::move(done));
  };
  advance(Duration::zero(), at);
  for_each_node(std::mem_fn(&Process::prepare_stop));
  // Otherwise actors could fail because the nodes before theirs have stopped.
  for (std::size_t i = 0; i < size(); ++i)
    if (is_up(i)) impl_->process(i).halt();
  for_each_node(std::mem_fn(&Process::stop));
  if (failure) impl_->check(std::move(failure->second), failure->first, "stopped", at);
  impl_->any_kit().finish(at);  // reports the failures of post_stop
}

void TestCluster::fail(const std::string& text, TestLine at) const {
  impl_->fail(text, at);
}

testkit::Site& testkit::ClusterAccess::site(TestCluster& cluster) {
  return cluster.impl_->site;
}

Process& testkit::ClusterAccess::process(TestCluster& cluster, Machine node) {
  return cluster.impl_->process(node);
}

void with_seeds(std::uint64_t count, const TestClusterOptions& options, const TestPlugin& plugin,
                const std::function<void(TestCluster&)>& test) {
  internal::for_each_seed(count, [&](std::uint64_t seed) {
    TestCluster cluster(seed, options, plugin, {});
    test(cluster);
    cluster.finish({});
  });
}

}  // namespace goakt
