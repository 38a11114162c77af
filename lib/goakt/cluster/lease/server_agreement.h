#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/lease/lease_status.h"
#include "goakt/cluster/members/server_check.h"
#include "goakt/durable/storage/lease/server_rule.h"

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace goakt::cluster {

// Ensures that all members of a cluster write to the same PostgreSQL server
// (docs/internals/membership.md#one-server).
//
// This node knows that a peer uses the same server if the peer reports that server, or if this node
// sees the peer's lease renewals in the database. If two nodes report different servers, at most
// one of them switches: it stops using its current server, and tries the other hosts in its
// database URL. If one of the servers lacks a commit, the marks settle that
// (storage::KnownCommits); this class decides before either has. Not thread-safe.
class GOAKT_INTERNAL_API ServerAgreement {
 public:
  // Takes the outcome of each exchange of the store lease.
  void observe(TimePoint now, const LeaseStatus& lease);

  // See ServerCheck.
  ServerReport report(TimePoint now) const;
  Status compare(TimePoint now, const PeerServer& peer, bool has_started);
  std::vector<std::string> in_doubt(TimePoint now, const std::vector<MemberProcess>& members) const;

  storage::ServerRule rule() const;
  // Returns why this node has to wait for the running members, or an empty text.
  std::string obstacle() const;
  // Returns true if the node may enter the record beside these members, or take the store.
  bool may_enter(const std::set<ProcessKey>& members) const;

  // Returns the names of the running nodes that have used another server for more than a moment.
  std::vector<std::string> on_other_servers(TimePoint now) const;
  // Returns for how long this node has reached its server without seeing a write of the process.
  Duration silence_of(TimePoint now, ProcessKey process) const;

 private:
  // A record of a running peer that may use a different database server than this node. This node
  // must not join such a peer.
  struct Conflict {
    PeerServer peer;
    TimePoint since;
    TimePoint confirmed_at;
    // The peer reports another server. Otherwise, nothing shows that it uses this one.
    bool is_certain = false;
    bool gives_way = false;  // this node does

    bool is_lasting() const;
    bool is_outdated(TimePoint now) const;
  };

  bool is_current(TimePoint now) const;
  bool has_just_reached_server() const;
  bool is_comparing() const;
  void note_writes(const LeaseStatus& lease);
  // Counts the listed processes that are known to use this node's server.
  std::ptrdiff_t listed_on_own_server() const;
  bool should_give_way(const ServerReport& theirs, bool has_started) const;
  Status note_conflict(TimePoint now, const PeerServer& peer, bool is_certain, bool gives_way);
  static std::string describe(const Conflict& conflict);

  // As of the last exchange that has succeeded.
  LeaseStatus lease_;
  bool has_failed_since_ = false;
  TimePoint reached_since_{};
  std::uint64_t previous_server_ = 0;
  TimePoint moved_at_ = TimePoint::min();  // from that one
  // When each process was last seen to use this node's server.
  std::map<ProcessKey, TimePoint> sharing_;
  // The stores that other processes have reported, also before this node has reached a server.
  // Their marks have come with them. A process that has not examined a server yet can report
  // neither.
  std::map<ProcessKey, std::uint64_t> stores_;
  std::map<ProcessKey, Conflict> conflicts_;
};

}  // namespace goakt::cluster
