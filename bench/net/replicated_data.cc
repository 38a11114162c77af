// Replicated data in a cluster of three nodes, which are all in this process.

#include "bench/local/support.h"
#include "bench/net/cluster_node.h"
#include "goakt/data.h"

#include <fstream>
#include <utility>

namespace goakt::bench {

namespace {

using namespace std::chrono_literals;
using Count = crdt::Replicated<crdt::Counter>;

constexpr std::size_t kNodes = 3;
constexpr std::uint64_t kOperations = 5'000'000;
constexpr std::uint64_t kSetSize = 100;
constexpr std::uint64_t kRounds = 1'000;
constexpr std::uint64_t kBurst = 1'000;
constexpr int kIdleKeys = 100;

class Replicas {
 public:
  explicit Replicas(const std::string& anti_entropy_interval = "30s") {
    const std::uint16_t seed = free_port();
    for (std::size_t i = 0; i < kNodes; ++i)
      nodes_.push_back(
          start_member(i == 0 ? seed : free_port(), seed, {},
                       {{"replication.anti-entropy-interval", anti_entropy_interval}}));
    // The members move partitions to each other meanwhile. GoAkt's benchmark waits equally long.
    std::this_thread::sleep_for(2'500ms);
  }

  ~Replicas() {
    for (const auto& node : nodes_) static_cast<void>(node->stop());
  }

  Replicas(const Replicas&) = delete;
  Replicas& operator=(const Replicas&) = delete;

  ActorSystem& operator[](std::size_t index) { return nodes_[index]->system(); }

  // Waits until the value of the key satisfies the condition on all nodes.
  template <class T, class Condition>
  void await(const std::string& key, Condition holds) {
    const auto start = Clock::now();
    for (const auto& node : nodes_) {
      const crdt::Replicated<T> copy(node->system(), key);
      while (!holds(copy.get())) {
        if (seconds_since(start) > 60) give_up(Error(ErrorCode::internal, key + " still differs"));
        std::this_thread::yield();
      }
    }
  }

  void await_count(const std::string& key, std::uint64_t count) {
    await<crdt::Counter>(
        key, [&](const crdt::Counter& counter) { return std::cmp_equal(counter.value(), count); });
  }

 private:
  std::vector<std::unique_ptr<node::Node>> nodes_;
};

void increment(const Count& count, std::uint64_t times) {
  for (std::uint64_t i = 0; i < times; ++i)
    must(count.update([](crdt::Counter& counter) { counter.increment(); }));
}

// Counts the packets of all processes, with their headers.
double loopback_bytes() {
  double bytes = 0;
  std::ifstream("/sys/class/net/lo/statistics/tx_bytes") >> bytes;
  return bytes;
}

// Replaces the values of all keys, and returns the bytes per second after they have spread.
double idle_traffic(Run& run, Replicas& replicas, std::size_t value_size) {
  using Text = crdt::Register<std::string>;
  const std::string value(value_size, 'x');
  for (int i = 0; i < kIdleKeys; ++i) {
    const std::string key = "text-" + std::to_string(i);
    must(crdt::Replicated<Text>(replicas[0], key).update([&](Text& text) { text.set(value); }));
    replicas.await<Text>(key, [&](const Text& text) { return text.value() == value; });
  }
  const auto period = run.is_quick() ? 200ms : 3'000ms;
  std::this_thread::sleep_for(period);
  const double before = loopback_bytes();
  const auto start = Clock::now();
  std::this_thread::sleep_for(period);
  return (loopback_bytes() - before) / seconds_since(start);
}

GOAKT_BENCHMARK("data-update", "one thread updates replicated data on one of three nodes") {
  Replicas replicas;
  const Count count(replicas[0], "count");
  run.report_rate("", "op/s", kOperations, [&](std::uint64_t times) { increment(count, times); });

  const crdt::Replicated<crdt::Set<std::int64_t>> numbers(replicas[0], "numbers");
  run.report_rate("set", "op/s", kOperations, [&](std::uint64_t times) {
    for (std::uint64_t i = 0; i < times; ++i)
      must(numbers.update([&](auto& set) { set.add(static_cast<std::int64_t>(i % kSetSize)); }));
  });
}

GOAKT_BENCHMARK("data-read", "one thread reads a counter that three nodes have incremented") {
  Replicas replicas;
  for (std::size_t i = 0; i < kNodes; ++i) increment(Count(replicas[i], "count"), 1);
  replicas.await_count("count", kNodes);
  const Count count(replicas[0], "count");
  run.report_rate("", "op/s", kOperations, [&](std::uint64_t times) {
    for (std::uint64_t i = 0; i < times; ++i)
      if (std::cmp_not_equal(count.get().value(), kNodes))
        give_up(Error(ErrorCode::internal, "the counter is wrong"));
  });
}

GOAKT_BENCHMARK("data-converge", "the time until an update is visible on three nodes") {
  Replicas replicas;
  std::uint64_t keys = 0;
  run.report_nanoseconds("", kRounds, [&](std::uint64_t rounds) {
    for (std::uint64_t i = 0; i < rounds; ++i) {
      const std::string key = "count-" + std::to_string(++keys);
      increment(Count(replicas[0], key), 1);
      replicas.await_count(key, 1);
    }
  });

  const auto start = Clock::now();
  on_threads(kNodes, [&](unsigned i) { increment(Count(replicas[i], "burst"), kBurst); });
  replicas.await_count("burst", kNodes * kBurst);
  run.report("burst", seconds_since(start), "s");
}

GOAKT_BENCHMARK("data-idle", "the traffic of three idle nodes with 100 large or small values") {
  Replicas replicas("200ms");
  const double small = idle_traffic(run, replicas, 10);
  run.report("", idle_traffic(run, replicas, 10'000), "B/s");
  run.report("small", small, "B/s");
}

}  // namespace

}  // namespace goakt::bench
