#pragma once

#include "goakt/base/clock.h"
#include "goakt/testkit/cluster/world.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <ostream>
#include <string_view>
#include <vector>

namespace sim::messages {

using goakt::Duration;
using goakt::TimePoint;
using goakt::testkit::Machine;
using goakt::testkit::World;

// Returns a random time below `limit`.
Duration up_to(World& world, Duration limit);

struct Fault {
  enum class Kind : std::uint8_t {
    // Of the link between two nodes.
    resets,    // at any byte; in a proxy, which may pass on the earlier bytes much later
    stalls,    // of single connections, in one direction
    refusals,  // of dials, while the open connections are reset
    partition,
    // Of one node.
    crash,
    store_loss,
    isolation,  // from the store and from all nodes
  };

  Kind kind;
  Machine node;
  Machine peer;  // equals `node` for the fault of a node
  TimePoint begin;
  TimePoint end;
  // The last of its stalls ends then.
  TimePoint last_effect = end;

  bool is_active(TimePoint now) const { return begin <= now && now < end; }

  // Returns true if it affects the messages between these nodes, which may be the same.
  bool affects(Machine a, Machine b) const;
  // Returns the time by which the cluster must have recovered.
  TimePoint recovery() const;
};

// The faults of one run: several of links, and at most one of a node. All of them begin in the
// first seconds, and that of the node may last until the load ends.
class Faults final : public goakt::testkit::ConnectionFaults {
 public:
  // `world` must outlive it.
  explicit Faults(World& world) : world_(world) {}

  // Draws the faults, which begin from now on. The caller carries out a crash.
  void plan(std::size_t nodes, Duration load_time);

  std::optional<Fault> of_node() const;
  // Returns true if a fault, or the recovery from it, affects those nodes within that period.
  bool disturb(Machine a, Machine b, TimePoint from, TimePoint until) const;
  // Returns true if a fault that has begun by now can make one of the nodes declare the other dead.
  bool have_separated(Machine a, Machine b) const;
  // Returns the time by which all links have recovered, apart from those of `except`.
  TimePoint recovery_of_links(std::optional<Machine> except) const;

  void print(std::ostream& out, TimePoint start) const;

  bool refuses_dial(Machine from, Machine to) override;
  Write on_write(Machine from, Machine to, std::string_view bytes) override;

 private:
  Fault* find_active(Fault::Kind kind, Machine a, Machine b);
  Duration draw_stall(Fault& fault);
  void update_partitions();

  World& world_;
  std::size_t nodes_ = 0;
  std::vector<Fault> faults_;
};

}  // namespace sim::messages
