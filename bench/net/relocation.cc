// C2 and C3: for how long actors are gone when their node is shut down, or its process is killed.
// That node is a process of its own; the two nodes on which the actors start again share this one.

#include "bench/local/support.h"
#include "bench/net/cluster_node.h"
#include "bench/net/free_port.h"
#include "bench/net/name_store.h"
#include "bench/net/second_process.h"
#include "goakt/actor/system.h"
#include "goakt/node/node.h"
#include "goakt/plugin/plugin.h"

#include <atomic>
#include <csignal>

namespace goakt::bench {

namespace {

constexpr std::uint64_t kActors = 10'000;
constexpr std::chrono::seconds kLimit{120};

std::atomic<std::uint64_t> started{0};

class Idle final : public Actor {
 public:
  Status pre_start(Context&) override {
    ++started;
    return {};
  }

  static constexpr auto handles = handlers();
};

std::unique_ptr<node::Node> start_node(std::uint16_t gossip_port, std::uint16_t seed,
                                       const NameStore& store) {
  Kinds kinds;
  Plugin(kinds, "bench").actor<Idle>("bench.idle");
  auto flags = store.flags();
  flags.emplace_back("shutdown.drain", "false");
  return start_member(gossip_port, seed, std::move(kinds), std::move(flags));
}

char receive(int pipe) {
  char byte = 0;
  return ::read(pipe, &byte, 1) == 1 ? byte : '\0';
}

void send(int pipe, char byte) {
  if (::write(pipe, &byte, 1) != 1) give_up(Error(ErrorCode::internal, "the pipe is closed"));
}

void shut_down(const SecondProcess& node) {
  send(node.out(), 'l');
}

void crash(const SecondProcess& node) {
  node.signal(SIGKILL);
}

void freeze(const SecondProcess& node) {
  node.signal(SIGSTOP);
}

// `end` makes the node disappear. `store_kind`: the value of cluster.store.
void measure(Run& run, void (*end)(const SecondProcess&), const std::string& store_kind,
             std::uint64_t count = kActors) {
  const NameStore store(store_kind);
  const std::uint64_t actors = run.count(count);
  const std::uint16_t seed = free_port();
  const SecondProcess leaving([&](int in, int out) {
    if (receive(in) == '\0') return;
    const auto node = start_node(free_port(), seed, store);
    std::vector<std::string> names;
    for (std::uint64_t i = 0; i < actors; ++i) names.push_back("actor-" + std::to_string(i));
    for (auto& spawned : spawn_all<Idle>(node->system(), names, {})) must(std::move(spawned));
    send(out, 'r');
    receive(in);
    static_cast<void>(node->stop());
  });
  const auto first = start_node(seed, seed, store);
  const auto second = start_node(free_port(), seed, store);
  send(leaving.out(), 's');
  if (receive(leaving.in()) != 'r') give_up(Error(ErrorCode::internal, "the node has not started"));

  const auto start = Clock::now();
  end(leaving);
  double first_actor = 0;
  while (started < actors) {
    if (first_actor == 0 && started > 0) first_actor = seconds_since(start);
    if (Clock::now() - start > kLimit) give_up(Error(ErrorCode::request_timeout));
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  run.report("", seconds_since(start), "s");
  run.report("first", first_actor, "s");
  leaving.signal(SIGKILL);
}

}  // namespace

GOAKT_BENCHMARK("relocate-leave", "10,000 actors run again after their node was shut down") {
  measure(run, shut_down, "map");
}

GOAKT_BENCHMARK("relocate-leave-etcd", "the same with the names in etcd") {
  measure(run, shut_down, "etcd");
}

GOAKT_BENCHMARK("relocate-crash", "10,000 actors run again after their process was killed") {
  measure(run, crash, "map");
}

GOAKT_BENCHMARK("relocate-crash-100k", "the same with 100,000 actors") {
  measure(run, crash, "map", 100'000);
}

GOAKT_BENCHMARK("relocate-crash-etcd", "10,000 actors again, with the names in etcd") {
  measure(run, crash, "etcd");
}

GOAKT_BENCHMARK("relocate-lost",
                "10,000 actors run again after their process froze, like a lost host") {
  measure(run, freeze, "map");
}

GOAKT_BENCHMARK("relocate-lost-etcd", "the same with the names in etcd") {
  measure(run, freeze, "etcd");
}

}  // namespace goakt::bench
