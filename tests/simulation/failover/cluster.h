#pragma once

#include "tests/simulation/failover/moves/workload.h"
#include "tests/simulation/failover/node.h"
#include "tests/simulation/failover/record_copies.h"
#include "tests/simulation/names/store.h"
#include "tests/simulation/world.h"

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace sim::failover {

// Two to six nodes with singletons and other actors. A seed chooses the store, the strategy of the
// split-brain resolver, whether the clocks are hours apart, and two rounds of faults. With etcd,
// it also chooses whether cuts refuse connections. With the map they never do: a known limitation.
//
// Invariants:
// - once: no two nodes handle the messages of a singleton at the same time, whatever happens,
//   even if one of them is frozen and would continue now. The same holds for other actors, with the
//   exceptions below.
// - relocation: when a node leaves or is killed, its actors soon run elsewhere (with etcd, after
//   its lease has expired), and the resolver pauses no other node.
// - placement: such a singleton runs on the oldest member that has its role, unless sessions expire
//   early: a member refuses actors while it has none.
// - spawn: each spawn ends, and that of a singleton does not fail because the singleton exists.
// - split: the side that the strategy names continues, and all others stop their actors.
// - progress: while a fault lasts, the healthy members keep working, and every actor that they can
//   run soon handles messages somewhere. With the map, they are the side that the strategy names
//   in a single split. With etcd, they are a majority that reaches etcd and each other, or all that
//   are left when one node loses only etcd and another one is killed.
// - recovery: after the faults, all nodes work, have the same members and the same leader, and find
//   each actor on the one node that runs it. Only a forwarder may have to correct a cached name.
//
// With `has_moves`, the actors also get messages, and are drained, rebalanced and moved during the
// faults. A node drains before it leaves. The invariants of moves::Ledger and moves::Workload then
// apply in addition, and "placement" does not.
//
// What is not guaranteed:
// - An actor that is no singleton may run twice in the rest of a round once the map has lost all
//   copies of its record or of its node's session. So it may if the clocks differ and the members
//   do not share their time, as beside GoAkt (Go) members: sessions then expire early.
// - An actor may have to be spawned again if a working node has had no member with a copy of its
//   record in that round (RecordCopies). With etcd, none has to. Nor has a singleton when
//   machines are lost for good, even if it is moving, unless its start can fail or the last report
//   of such a machine (KnownSingletons) has not arrived.
// - With the map, successive splits may leave no side that continues, because a node that has
//   paused needs all members.
// The singletons without a role are also spawned at random in some rounds, which hides their loss.
class Cluster {
 public:
  Cluster(std::uint64_t seed, bool has_moves);
  ~Cluster();

  void run();

  void print_history(std::ostream& out) const { workload.print_history(out); }

  World world;
  moves::Workload workload;

 private:
  using Ids = std::vector<MachineId>;
  // Returns what is wrong, or an empty text.
  using Check = std::function<std::string()>;

  // -- rounds
  void end_one_node();
  void split();
  void lose_store();
  void break_links();
  void lose_majority();
  void disturb();
  void recover();

  // -- faults
  MachineId add_machine();
  // Lets the fault that follows meet moves in all of their steps.
  void begin_moves();
  void drain_and_leave(MachineId id);
  void kill(MachineId id);
  void report_lost_connection(MachineId id, MachineId peer);
  void separate(const Ids& one, const Ids& other);
  // Returns two random sides, each with its oldest node first.
  std::pair<Ids, Ids> choose_sides();
  // Lets time pass, while applications may try to spawn the singletons on any node.
  void run_for(Duration how_long);

  // -- invariants
  // Finds the actors to which the exceptions above apply.
  void find_lost_records();
  void watch_records();
  void check_once(MachineId id);
  void wait_until(const std::string& invariant, Duration most, const Check& check);
  // Waits until each actor that these nodes can run handles messages on some node.
  void wait_for_progress(const Ids& healthy, Duration most);
  // With etcd: returns the members of all majorities whose members reach etcd and each other.
  Ids find_healthy_members();
  bool are_linked(MachineId a, MachineId b) const;
  std::string check_working(const Ids& ids);
  // Checks that each actor that these nodes can run does so on exactly one of them.
  std::string check_actors(const Ids& ids);
  std::string check_lookups();
  bool should_win(const Ids& side, const Ids& other);

  bool sessions_expire_early() const {
    return has_skew_ && !options_.uses_etcd && !options_.map.shares_time;
  }

  // Returns the nodes that are up, the oldest first.
  Ids running();
  Ids hosts_of(const std::string& name, Ids ids);
  MachineId any(const Ids& ids);

  void log(const std::string& text) { workload.log(text); }

  Node& node(MachineId id) { return static_cast<Node&>(world.machine(id)); }

  std::unique_ptr<names::Disk> disk_;
  Node::Options options_;
  const bool has_moves_;
  bool has_skew_ = false;
  bool spawns_singletons_ = false;
  // The actors that may run twice in the rest of this round, unless they are singletons.
  std::set<std::string>& may_double_ = workload.ledger.may_double;
  // The actors that the checker may spawn: at first all, then those whose records are lost.
  std::set<std::string> may_spawn_{workload.names.begin(), workload.names.end()};
  // The singletons that it must not spawn nevertheless.
  std::set<std::string> must_return_;
  RecordCopies copies_;
  std::set<MachineId> frozen_;
};

}  // namespace sim::failover
