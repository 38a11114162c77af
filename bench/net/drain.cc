// The drain of a node whose actors get messages all the time. Both nodes share this process. The
// sender is an actor of the second one and uses names; every actor checks its sequence.

#include "bench/local/support.h"
#include "bench/net/cluster_node.h"
#include "bench/net/free_port.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/ports/prepared_spawn.h"
#include "goakt/actor/system.h"
#include "goakt/node/node.h"
#include "goakt/plugin/plugin.h"

#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <atomic>
#include <sstream>
#include <thread>

namespace goakt::bench {

namespace {

using google::protobuf::UInt64Value;

constexpr std::uint64_t kActors = 10'000;
constexpr double kMessagesPerSecond = 50'000;
constexpr double kLimitSeconds = 120;

std::vector<std::string> actor_names;
// Milliseconds for each actor: from its snapshot to its start, and the longest time that one of its
// messages has taken during the drain.
std::vector<double> pauses;
std::vector<double> delays;
std::atomic<std::uint64_t> moved{0};
std::atomic<std::uint64_t> in_sequence{0};
std::atomic<bool> is_draining{false};
Clock::time_point began;

// Message n goes to actor n modulo their number, and is due n / kMessagesPerSecond after `began`.
class Receiver final : public Actor {
  void count(const UInt64Value& message) {
    if (message.value() / actor_names.size() != received_++) return;
    const double late =
        seconds_since(began) - static_cast<double>(message.value()) / kMessagesPerSecond;
    double& longest = delays[message.value() % actor_names.size()];
    if (is_draining) longest = std::max(longest, 1e3 * late);
    ++in_sequence;
  }

  std::uint64_t received_ = 0;

 public:
  static constexpr auto handles = handlers(&Receiver::count);

  std::optional<std::string> save_snapshot() const override {
    return std::to_string(received_) + " " +
           std::to_string(Clock::now().time_since_epoch().count());
  }

  Status restore_snapshot(std::string_view snapshot) override {
    Clock::rep saved = 0;
    std::istringstream(std::string(snapshot)) >> received_ >> saved;
    pauses.at(moved++) = 1e3 * seconds_since(Clock::time_point(Clock::duration(saved)));
    return {};
  }
};

class Sender final : public Actor {
  void send_until(const std::uint64_t& end, ReceiveContext& ctx) {
    for (; next_.value() < end; next_.set_value(next_.value() + 1))
      ctx.tell(actor_names[next_.value() % actor_names.size()], next_);
  }

  UInt64Value next_;

 public:
  static constexpr auto handles = handlers(&Sender::send_until);
};

// A member of a tree. It counts the starts with a snapshot.
class Branch final : public Actor {
 public:
  static inline std::atomic<std::uint64_t> restored{0};

  UInt64Value echo(const UInt64Value& message) { return message; }

  static constexpr auto handles = handlers(&Branch::echo);

  std::optional<std::string> save_snapshot() const override { return std::string(100, 's'); }

  Status restore_snapshot(std::string_view) override {
    ++restored;
    return {};
  }
};

std::unique_ptr<node::Node> start_node(std::uint16_t gossip_port, std::uint16_t seed) {
  Kinds kinds;
  Plugin plugin(kinds, "bench");
  plugin.actor<Receiver>("bench.receiver");
  plugin.actor<Branch>("bench.branch");
  return start_member(gossip_port, seed, std::move(kinds));
}

double p99(std::vector<double> values) {
  std::sort(values.begin(), values.end());
  return values[values.size() * 99 / 100];
}

template <class Condition>
void wait_until(const char* failure, Condition is_met) {
  while (!is_met()) {
    if (seconds_since(began) > kLimitSeconds) give_up(Error(ErrorCode::request_timeout, failure));
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

}  // namespace

GOAKT_BENCHMARK("drain", "10,000 actors move to another node under 50,000 messages per second") {
  const std::uint64_t actors = run.count(kActors);
  for (std::uint64_t i = 0; i < actors; ++i) actor_names.push_back("actor-" + std::to_string(i));
  pauses.resize(actors);
  delays.resize(actors);
  const std::uint16_t seed = free_port();
  const auto staying = start_node(seed, seed);
  const auto leaving = start_node(free_port(), seed);
  for (auto& spawned : spawn_all<Receiver>(leaving->system(), actor_names, {}))
    must(std::move(spawned));
  const Pid sender = must(staying->system().spawn<Sender>("sender"));

  began = Clock::now();
  std::uint64_t sent = 0;
  std::jthread load([&](const std::stop_token& stop) {
    wait_until("the node has not stopped", [&] {
      sent = static_cast<std::uint64_t>(seconds_since(began) * kMessagesPerSecond);
      must(sender.tell(sent));
      return stop.stop_requested();
    });
  });
  wait_until("messages do not arrive", [&] { return in_sequence >= 10 * actors; });

  const auto start = Clock::now();
  is_draining = true;
  std::jthread stopping([&] { must(leaving->stop()); });
  wait_until("not all actors have moved", [&] { return moved == actors; });
  const double seconds = seconds_since(start);
  stopping.join();
  load.request_stop();
  load.join();
  wait_until("messages are lost or out of order", [&] { return in_sequence == sent; });
  run.report("", seconds, "s");
  run.report("pause-p99", p99(pauses), "ms");
  run.report("delay-p99", p99(delays), "ms");
}

GOAKT_BENCHMARK("drain-tree", "a tree of 10,000 actors with snapshots moves to another node") {
  const std::uint64_t size = run.count(kActors);
  constexpr std::size_t kFanOut = 10;
  const std::uint16_t seed = free_port();
  const auto staying = start_node(seed, seed);
  const auto leaving = start_node(free_port(), seed);
  std::vector<Pid> tree = {must(leaving->system().spawn<Branch>("tree"))};
  for (std::size_t i = 1; i < size; ++i)
    tree.push_back(
        must(spawn_child_from_outside(tree[(i - 1) / kFanOut], "branch-" + std::to_string(i),
                                      {internal::spec_of<Branch>({}), {}})));

  const std::string path = text_form(tree.back().path());
  Branch::restored = 0;
  began = Clock::now();
  std::jthread stopping([&] { must(leaving->stop()); });
  // The longest wait of a sender, which asks the last actor by its path.
  double longest = 0;
  wait_until("not all actors have moved", [&] {
    const bool has_moved = Branch::restored == size;
    const auto asked = Clock::now();
    must(staying->system().ask(path, UInt64Value(), std::chrono::seconds(60)));
    longest = std::max(longest, seconds_since(asked));
    return has_moved;
  });
  run.report("", 1e3 * seconds_since(began), "ms");
  run.report("longest-ask", 1e3 * longest, "ms");
}

}  // namespace goakt::bench
