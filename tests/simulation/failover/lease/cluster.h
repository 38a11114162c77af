#pragma once

#include "tests/simulation/failover/lease/database.h"
#include "tests/simulation/failover/lease/node.h"
#include "tests/simulation/failover/lease/oracle.h"
#include "tests/simulation/world.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace sim::lease {

// One, two, three or five nodes that start at once on an empty database. A seed chooses their Setup
// and two rounds of faults (rounds.cc). No operator ever intervenes.
//
// Invariants, in addition to those of the Oracle:
// - progress: while a fault lasts, the nodes that should continue soon run all actors and commit.
// - recovery: after the faults, all nodes do so as one cluster, and the record lists only them.
// - rest: then the record does not change, and each node makes at most one request a second.
class Cluster {
 public:
  explicit Cluster(std::uint64_t seed);
  ~Cluster();

  void run();
  void print_history(std::ostream& out) const;

  World world;

 private:
  // Returns what is wrong, or an empty text.
  using Check = std::function<std::string()>;

  // -- rounds
  void run_round();
  void lose_nodes();
  void restart_all();
  void lose_database();
  void add_second_cluster();
  void succeed_cluster(const Ids& first, const Ids& second);
  void hiccup();
  void split();
  void forget_victory();
  void split_without_database();
  void split_and_disturb_database();
  void reject_connections();
  void disturb();
  void recover();
  void rest();

  // -- faults
  // Adds machines for the current options, without starting them.
  Ids add_machines(std::size_t count);
  void start(const Ids& ids);
  void stop(const Ids& ids);
  void kill(const Ids& ids);
  // The machines never respond again.
  void power_off(const Ids& ids);
  void freeze(const Ids& ids, Duration how_long);
  void separate(const Ids& one, const Ids& other);
  void heal();
  void set_database_down(bool is_down);
  void slow_down_database(Duration slowness);
  void restore_database();

  // -- invariants
  void wait_until(const std::string& invariant, Duration most, const Check& check);
  // Waits until these nodes run all actors and can commit, and no other one can.
  void wait_for_progress(const Ids& ids, Duration most);
  std::string check_actors(const Ids& ids);
  std::string check_serving(const Ids& ids);

  bool is_anchored() const { return options_.setup == Setup::anchored; }

  Duration timeout() const { return options_.split_brain.timeout; }

  Duration failover_time() const;

  bool chance(double probability) { return world.random().chance(probability); }

  Ids running() const;
  MachineId any(const Ids& ids);
  // Returns two random sides, of which the first is not the smaller one.
  std::pair<Ids, Ids> choose_sides();

  Node& node(MachineId id) { return node_at(world, id); }

  std::vector<std::string> history_;
  const Log log_;
  Database database_;
  Oracle oracle_;
  Node::Options options_;
  // The machines that are not lost, with the options of their next processes.
  std::map<MachineId, Node::Options> machines_;
  bool has_disks_ = false;
};

}  // namespace sim::lease
