#pragma once

#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"

#include <map>
#include <string>
#include <vector>

namespace goakt::crdt::internal {

// Finds out which remote nodes run a replicator, the system actor that exchanges replicated data.
// This is needed for nodes that do not announce their replicator: members that run GoAkt (Go), and
// the nodes of other datacenters.
//
// Looking the replicator up by its name is avoided, because GoAkt logs an error for each lookup or
// message that finds no actor. Instead, each of these nodes is asked for the list of its system
// actors. This class does no I/O: its caller sends the requests. Not thread-safe.
class ReplicatorFinder {
 public:
  struct Node {
    std::string host_port;
    // Tells the processes at one address apart, if it is known.
    WallTime birthdate = {};

    auto operator<=>(const Node&) const = default;
  };

  // Returns the address of the node's replicator, or an empty text while it has none that is known.
  std::string find(const Node& node);
  // Forgets the nodes that have not been passed to find() since the last call. Returns those to ask
  // now; call answered() for each.
  std::vector<Node> take_due(TimePoint now);
  void answered(const Node& node, const Result<std::vector<Address>>& system_actors, TimePoint now);
  // Returns true if each node has answered, or failed to, at least once.
  bool has_asked_all() const;
  // Returns when take_due() has a node to return.
  TimePoint next_due() const;

 private:
  struct Known {
    std::string address;
    TimePoint due = TimePoint::min();  // max() while the node is being asked, and once it is found
    unsigned attempts = 0;
    bool is_wanted = false;
  };

  std::map<Node, Known> nodes_;
};

}  // namespace goakt::crdt::internal
