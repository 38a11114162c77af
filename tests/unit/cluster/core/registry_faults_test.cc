#include "goakt/base/random.h"
#include "goakt/cluster/names/registry.h"
#include "tests/unit/cluster/core/memory_store.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

// Random faults between several registries and their store, on virtual time.
namespace registry_faults_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

namespace {

constexpr int kNodes = 3;
constexpr int kNames = 4;
constexpr Duration kStep = 100ms;
constexpr Duration kTimeout = 5s;

struct World {
  explicit World(std::uint64_t seed) : random(seed) {}

  void at(Duration delay, std::function<void()> action) {
    actions.emplace(clock.now() + delay, std::move(action));
  }

  void advance() {
    clock.advance(kStep);
    store.expire();
    while (!actions.empty() && actions.begin()->first <= clock.now())
      actions.extract(actions.begin()).mapped()();
  }

  // Most messages are fast, some are very late.
  Duration delay() {
    return 1ms * random.below(has_late_messages && random.chance(0.05) ? 20'000 : 50);
  }

  bool has_late_messages = true;

  Rng random;
  FakeClock clock;
  MemoryStore store{clock};
  std::multimap<TimePoint, std::function<void()>> actions;
};

// A connection to the store that delays and loses requests, responses and changes.
class Link final : public Store {
 public:
  explicit Link(World& world) : world_(world) {}

  void get(std::string key, Callback<std::optional<StoreEntry>> done) override {
    send(std::move(done), [=, this](auto reply) { world_.store.get(key, reply); });
  }

  void create(std::string key, std::string value, Duration ttl,
              Callback<StoreWrite> done) override {
    send(std::move(done), [=, this](auto reply) { world_.store.create(key, value, ttl, reply); });
  }

  void replace(std::string key, std::string value, Expected expected,
               Callback<StoreWrite> done) override {
    send(std::move(done),
         [=, this](auto reply) { world_.store.replace(key, value, expected, reply); });
  }

  void remove(std::string key, Expected expected, Callback<StoreWrite> done) override {
    send(std::move(done), [=, this](auto reply) { world_.store.remove(key, expected, reply); });
  }

  void renew(std::string key, Callback<bool> done) override {
    send(std::move(done), [=, this](auto reply) { world_.store.renew(key, reply); });
  }

  void list(std::string prefix, Callback<std::vector<StoreEntry>> done) override {
    send(std::move(done), [=, this](auto reply) { world_.store.list(prefix, reply); });
  }

  void increment(std::string key, Callback<std::uint64_t> done) override {
    send(std::move(done), [=, this](auto reply) { world_.store.increment(key, reply); });
  }

  std::unique_ptr<StoreWatch> watch(std::string prefix, WatchedChanges changes,
                                    std::function<void(const StoreChange&)> on_change) override {
    on_change_ = std::move(on_change);
    return world_.store.watch(prefix, changes, [this](const StoreChange& change) {
      changes_.push_back(change);
      world_.at(world_.delay(), [this] { deliver(); });
    });
  }

  // Delivers the changes so far in order, unless the connection is cut.
  void deliver() {
    if (is_cut) return;
    for (const StoreChange& change : std::exchange(changes_, {})) on_change_(change);
  }

  bool is_cut = false;
  double loss = 0;

 private:
  template <class T, class Request>
  void send(Callback<T> done, Request request) {
    const auto is_done = std::make_shared<bool>(false);
    const auto finish = [is_done, done = std::move(done)](Result<T> result) {
      if (!std::exchange(*is_done, true)) done(std::move(result));
    };
    world_.at(kTimeout, [finish] { finish(fail(ErrorCode::request_timeout)); });
    if (is_lost()) return;
    world_.at(world_.delay(), [this, request, finish] {
      request([this, finish](Result<T> result) {
        if (is_lost()) return;
        world_.at(world_.delay(), [finish, shared = std::make_shared<Result<T>>(
                                               std::move(result))] { finish(std::move(*shared)); });
      });
    });
  }

  bool is_lost() { return is_cut || world_.random.chance(loss); }

  World& world_;
  std::function<void(const StoreChange&)> on_change_;
  std::vector<StoreChange> changes_;
};

// A process that runs actors under the names that it has claimed.
class Process {
 public:
  Process(World& world, int number) : link(world), address_("10.0.0." + std::to_string(number)) {
    RegistryOptions options{.node = NodeAddress(address()),
                            .birthdate = WallTime(world.clock.now().time_since_epoch())};
    options.on_suspended = [this] { is_suspended = true; };
    options.on_resumed = [this] { is_suspended = false; };
    options.on_lost = [this](const std::string& name) { running.erase(name); };
    const Executor executor = [this, &world](Duration delay, std::function<void()> task) {
      world.at(delay, [this, task = std::move(task)] {
        if (is_alive) task();
      });
    };
    registry = Registry::create(link, world.clock, executor, executor, std::move(options));
    start();
  }

  ~Process() { registry->close(); }

  void spawn(const std::string& name) {
    const auto parsed =
        Address::parse("goakt://sys@" + address() + "/" + name, Uuid(1, ++spawned_));
    registry->serve(
        [this, name](const Status& claimed) {
          if (claimed) running.insert(name);
        },
        &Claims::claim, {.address = *parsed, .kind = "kind"});
  }

  void stop_actor(const std::string& name) {
    if (running.erase(name) != 0)
      registry->serve(nullptr, &Claims::release, name, Claims::Reason::stopped);
  }

  std::string address() const { return address_ + ":1"; }

  bool handles_messages(const std::string& name) const {
    return is_alive && !is_suspended && running.contains(name);
  }

  Link link;
  std::shared_ptr<Registry> registry;
  bool is_alive = true;
  bool is_suspended = false;
  std::set<std::string> running;

 private:
  void start() {
    registry->start([this](const Status& started) {
      if (!started && is_alive) start();
    });
  }

  std::string address_;
  std::uint64_t spawned_ = 0;
};

class Cluster {
 public:
  explicit Cluster(std::uint64_t seed) : world_(seed) {
    for (int i = 0; i < kNodes; ++i) restart(i);
  }

  void run_with_faults(int steps) {
    for (int i = 0; i < steps; ++i) {
      act();
      step();
    }
  }

  void heal() {
    world_.has_late_messages = false;
    for (auto& process : processes_) process->link.loss = 0;
    for (Process* node : nodes_) connect(*node, true);
    // Late requests arrive, old sessions expire, and claims with unknown outcome are withdrawn.
    for (int i = 0; i < 900; ++i) step();
  }

  // Every actor can be found from every node, and every other name can be claimed.
  void check_names() {
    for (int name = 0; name < kNames; ++name) {
      const std::string text = std::to_string(name);
      std::string owner = "actor_not_found";
      for (Process* node : nodes_)
        if (node->handles_messages(text)) owner = node->address();
      for (Process* node : nodes_) CHECK(resolve(*node, text) == owner);
      if (owner != "actor_not_found") continue;
      nodes_[0]->spawn(text);
      for (int i = 0; i < 20; ++i) step();
      CHECK(nodes_[0]->handles_messages(text));
    }
  }

 private:
  void step() {
    world_.advance();
    for (int name = 0; name < kNames; ++name) {
      const auto owners = std::count_if(nodes_.begin(), nodes_.end(), [&](const Process* node) {
        return node->handles_messages(std::to_string(name));
      });
      REQUIRE(owners <= 1);
    }
  }

  void act() {
    const auto index = static_cast<int>(world_.random.below(kNodes));
    Process& node = *nodes_[static_cast<std::size_t>(index)];
    const std::string name = std::to_string(world_.random.below(kNames));
    const auto dice = world_.random.below(1'000);
    if (dice < 300)
      node.spawn(name);
    else if (dice < 400)
      node.stop_actor(name);
    else if (dice < 410)
      connect(node, false);
    else if (dice < 425)
      connect(node, true);
    else if (dice < 435)
      node.link.loss = world_.random.chance(0.5) ? 0 : 0.5;
    else if (dice < 437)
      restart(index);
  }

  void connect(Process& node, bool connected) {
    node.link.is_cut = !connected;
    node.link.deliver();
  }

  // The old process ends without notice. Its requests may still be on their way.
  void restart(int index) {
    const auto at = static_cast<std::size_t>(index);
    if (nodes_[at]) nodes_[at]->is_alive = false;
    processes_.push_back(std::make_unique<Process>(world_, index));
    nodes_[at] = processes_.back().get();
  }

  std::string resolve(Process& node, const std::string& name) {
    std::string result = "(no response)";
    node.registry->resolve(name, [&](const Result<Address>& address) {
      result = address ? std::string(address->host_port())
                       : std::string(error_name(address.error().code()));
    });
    for (int i = 0; i < 100 && result == "(no response)"; ++i) step();
    return result;
  }

  World world_;
  // Also those that have ended, because their requests refer to them.
  std::vector<std::unique_ptr<Process>> processes_;
  std::vector<Process*> nodes_ = std::vector<Process*>(kNodes);
};

}  // namespace

TEST_CASE("a name has at most one owner that handles messages, whatever fails") {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    CAPTURE(seed);
    Cluster cluster(seed);
    cluster.run_with_faults(2'000);
    cluster.heal();
    cluster.check_names();
  }
}

}  // namespace registry_faults_test
