#pragma once

#include "goakt/base/result.h"
#include "goakt/cluster/members/heartbeat.h"
#include "goakt/durable/storage/marks/marks.h"

#include <cstdint>
#include <string>
#include <vector>

// What the link monitor and the store lease (cluster/lease/server_agreement.h) tell each other.
namespace goakt::cluster {

// Identifies the PostgreSQL server that a node has last reached. Nodes exchange these reports to
// check that they use the same server. See storage::ServerIdentity for the meaning of the ids. A
// field is 0 if the node has no value for it.
struct ServerReport {
  std::uint64_t store = 0;
  std::uint64_t server = 0;
  std::uint64_t previous_server = 0;
  // The cluster that the store lease names, if it lists the node.
  std::uint64_t cluster = 0;
  // The token of the latest epoch of that record.
  std::uint64_t epoch = 0;
  // The last exchange with the server has succeeded, and was a moment ago.
  bool is_current = false;
  // The node does not take the server for a copy, and misses no commit there.
  bool is_complete = true;
  storage::Marks marks = {};
};

// Another node and the PostgreSQL server that it says it uses. This is the input of
// ServerCheck::compare.
struct PeerServer {
  MemberProcess process = {};
  std::string name = {};
  // It has ended its first search for other members.
  bool has_started = false;
  ServerReport report = {};
};

// An interface that keeps nodes from forming a cluster if they write to different PostgreSQL
// servers. Its functions are thread-safe, and do not block.
class ServerCheck {
 public:
  virtual ~ServerCheck() = default;

  virtual ServerReport report() const = 0;
  // Fails if the two nodes must not join each other. `has_started` is that of this node.
  virtual Status compare(const PeerServer& peer, bool has_started) = 0;
  // Returns the gossip addresses of the members and other nodes that should be compared again.
  virtual std::vector<std::string> in_doubt(const std::vector<MemberProcess>& members) const = 0;
};

}  // namespace goakt::cluster
