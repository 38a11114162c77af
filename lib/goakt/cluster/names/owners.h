#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/store.h"

#include <cstdint>
#include <map>
#include <unordered_set>
#include <vector>

// Decides whether the owner of a record is gone. Only a response of the store is evidence for that.
// After an error, the state of the owner is unknown, and nothing may be started or removed.
namespace goakt::cluster {

// Returns true if the records of the session no longer protect their names, so that a claim may
// replace them.
coro::Task<Result<bool>> has_session_ended(Store& store, NodeSession session);

enum class OwnerState : std::uint8_t {
  // The process has a session. If that is a later one, it is registering its names again.
  alive,
  // The member has been without a session for less than kLostSessionGrace.
  in_grace,
  // The member has been without one for longer. What must run starts elsewhere, but its other
  // records remain, because it may return.
  cut_off,
  // The process has left the cluster, or has given the record up.
  gone,
};

inline bool needs_successor(OwnerState state) {
  return state == OwnerState::cut_off || state == OwnerState::gone;
}

// Determines whether the node that owns a registry record is still alive (its OwnerState), by
// comparing the record with the live sessions and the current members. Background tasks, such as
// relocation, use the result to decide when they may replace or remove a record. That is never
// allowed before the owner's session has ended. Not thread-safe.
class Owners {
 public:
  // `sessions` must have been read after the records whose owners are judged. `present` has the
  // remoting addresses of the members.
  void update(const std::vector<NodeSession>& sessions, const std::vector<NodeAddress>& present,
              TimePoint now);

  // The grace period of a member begins with the first call that finds it without a session. A
  // GoAkt (Go) node has no sessions, and is alive while it is a member.
  OwnerState state_of(const NodeSession& owner);

  bool is_member(const NodeAddress& node) const { return members_.contains(node); }

  // Returns true if a node has a session but is not a member.
  bool has_absent() const;

 private:
  struct Lapse {
    NodeSession session;
    TimePoint since;
  };

  bool may_return(const NodeAddress& node) const {
    return is_member(node) && !sessions_.contains(node);
  }

  std::map<NodeAddress, std::vector<NodeSession>> sessions_;
  std::unordered_set<NodeAddress> members_;
  std::vector<Lapse> lapses_;
  TimePoint now_{};
};

}  // namespace goakt::cluster
