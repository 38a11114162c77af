#pragma once

#include "goakt/base/async/timer_queue.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/random.h"
#include "goakt/net/function.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt {
class ActorSystem;
}

// The components of a TestCluster. None of them is thread-safe.
namespace goakt::testkit {

// The number of a node, or kServers.
using Machine = std::size_t;
// Has the store of names and the database.
inline constexpr Machine kServers = std::numeric_limits<Machine>::max();
// The two parts of kServers, from each of which a node can be disconnected alone.
inline constexpr Machine kDatabaseServer = kServers - 1;
inline constexpr Machine kRegistryServer = kServers - 2;

// The interface through which a simulation injects faults into the connections between two nodes.
// The base class injects none.
class ConnectionFaults {
 public:
  struct Write {
    Duration stall = {};  // delays these bytes and all that follow them
    // The number of bytes that arrive before the connection is reset. A stall delays the reset
    // for the receiver, but not for the sender.
    std::optional<std::size_t> reset_after = {};
  };

  virtual ~ConnectionFaults() = default;

  virtual bool refuses_dial(Machine /*from*/, Machine /*to*/) { return false; }

  virtual Write on_write(Machine /*from*/, Machine /*to*/, std::string_view /*bytes*/) {
    return {};
  }
};

// The scheduler of a deterministic simulation. It runs the actors of several actor systems, and the
// network events between those systems, on one fake clock. If more than one system or event is
// ready to run, a seeded random generator chooses among them. Running an actor takes no simulated
// time.
class GOAKT_INTERNAL_API World {
 public:
  using Task = net::Function<void()>;

  // `clock` must outlive it.
  World(std::uint64_t seed, FakeClock& clock) : clock_(clock), random_(seed) {}

  FakeClock& clock() const { return clock_; }

  Rng& random() { return random_; }

  void add(ActorSystem& system) { systems_.push_back(&system); }

  void remove(ActorSystem& system) { std::erase(systems_, &system); }

  // Tasks with the same time run in the order of the calls.
  void after(Duration delay, Task task);
  // Draws the time that a message takes between two machines.
  Duration latency();

  // As goakt::run_until().
  bool run_until(const std::function<bool()>& done, Duration limit);
  // Runs one turn or event or, if none is due, lets at most `limit` pass.
  void step_or_wait(Duration limit);

  void disconnect(Machine a, Machine b);
  // Undoes one call of disconnect().
  void reconnect(Machine a, Machine b);
  // Undoes all of them.
  void heal();
  // A silent machine is connected to no other, and heal() does not change that.
  void set_silent(Machine machine, bool is_silent);
  bool are_connected(Machine a, Machine b) const;

  // Runs the task when any link has been restored.
  void after_heal(Task task) { held_.push_back(std::move(task)); }

  ConnectionFaults& connection_faults() const { return *connection_faults_; }

  void set_connection_faults(std::shared_ptr<ConnectionFaults> faults) {
    connection_faults_ = std::move(faults);
  }

  // Drops all tasks, also later ones.
  void close();

 private:
  // These return false if nothing is due.
  bool step();
  bool run_event();
  TimePoint next() const;
  void release_held();

  FakeClock& clock_;
  Rng random_;
  std::vector<ActorSystem*> systems_;
  TimerQueue<Task> events_;
  std::multiset<std::pair<Machine, Machine>> cut_;
  std::set<Machine> silent_;
  std::vector<Task> held_;
  std::shared_ptr<ConnectionFaults> connection_faults_ = std::make_shared<ConnectionFaults>();
  bool is_closed_ = false;
};

// A simulated one-way network link between two machines. Each transmission is a task, which runs at
// the time of its arrival. Tasks arrive in order, after a latency. As with TCP, a network partition
// delays them until it is healed. Pending deliveries keep the channel alive.
class Channel : public std::enable_shared_from_this<Channel> {
 public:
  Channel(World& world, Machine from, Machine to) : world_(world), from_(from), to_(to) {}

  void send(World::Task task);
  // Lets no task pass for that time.
  void stall(Duration time);
  // Runs the oldest task without its latency. Returns false if there is none, or if it cannot pass.
  bool deliver_now();
  // Drops all tasks, also later ones.
  void close();

 private:
  void arrive();

  World& world_;
  const Machine from_;
  const Machine to_;
  std::deque<World::Task> tasks_;
  TimePoint stalled_until_ = TimePoint::min();
  bool is_closed_ = false;
};

}  // namespace goakt::testkit
