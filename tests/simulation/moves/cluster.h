#pragma once

#include "tests/simulation/moves/node.h"
#include "tests/simulation/names/store.h"
#include "tests/simulation/world.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace sim::moves {

// Nodes that drain, rebalance and move actors while these get messages. Invariants:
//
//   one owner          At most one node handles the messages of a name.
//   state travels      An actor that starts on the target of a move has counted all messages so
//   far.
//                      The same holds on the source after a failed move, while no node fails.
//   no message lost    While no node fails, every message is handled, although requests are refused
//                      or late and responses are lost. After a start that has failed on the target,
//                      messages that were sent there may be refused.
//   operations end     Also after crashes and partitions; no actor remains paused.
//   drained            Without faults, a drain leaves no actor on its node.
class Cluster {
 public:
  static constexpr MachineId kStore = 0;

  explicit Cluster(std::uint64_t seed);
  ~Cluster();

  // Throws a Violation.
  void run();

  World world;
  names::Disk disk;
  names::Mail<Node&> mail;
  const bool can_watch;

  // For the nodes.
  enum class Start : std::uint8_t { spawn, on_target, on_source };

  std::vector<MachineId> running() const;
  Duration up_to(Duration most);
  // Returns true now and then: a request is refused or late, or a response is lost.
  bool has_trouble();
  bool fails_to_start(const std::string& name);
  void on_start(const std::string& name, std::uint64_t count, Start how);
  void on_handled(const std::string& name, std::uint64_t count, std::uint64_t messages);
  void on_refused(const std::string& name, std::uint64_t messages);

 private:
  enum class Mode : std::uint8_t { calm, trouble, failures };

  // What is true of a name, whatever the nodes know.
  struct Truth {
    std::uint64_t count = 0;
    std::uint64_t unhandled = 0;
    bool has_failed_start = false;
  };

  Node& node(MachineId id) { return static_cast<Node&>(world.machine(id)); }

  MachineId any_node();
  std::string any_name();
  std::vector<goakt::cluster::PlacedActor> placed_actors();
  std::vector<goakt::cluster::Host> hosts();

  void run_for(Duration how_long, Mode mode);
  void spawn_missing();
  void begin_operation(MachineId id);
  void drain(MachineId id);
  void cause_failure();
  void come_to_rest();
  void check_owners();
  // Throws after the current step, because exceptions must not pass the registry.
  void report(const std::string& invariant, const std::string& what);

  Mode mode_ = Mode::calm;
  bool has_had_failures_ = false;
  std::map<std::string, Truth> truths_;
};

}  // namespace sim::moves
