#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/durable/storage/lease/lease_record.h"
#include "goakt/durable/storage/lease/server_rule.h"

#include <cstdint>

namespace goakt::storage {

// The fencing credentials that a member of a cluster sends with each database request. The `ticket`
// is a random number that identifies the member, and the database refuses the request unless the
// record of the store lease lists that number. The `epoch` is the latest version of that record
// that the member has seen. If the stored record is older, the database must have been rewound to
// an earlier state, so it refuses the request in that case too.
struct LeasePass {
  Ticket ticket = 0;
  std::int64_t epoch = 0;  // the highest number that the node has seen
  // The node is a standby, whose reads need no ticket.
  bool may_read = false;
  // From then on, the node presents neither. It is set only with datacenters, because another one
  // may then be promoted on a server that this one does not hear of.
  TimePoint expires = TimePoint::max();
  // The node opens its sessions only at these.
  ServerRule servers = {};

  bool operator==(const LeasePass&) const = default;

  // Returns what the node presents at that time.
  LeasePass as_of(TimePoint now) const { return now < expires ? *this : LeasePass{.epoch = epoch}; }
};

// Shares a node's current fencing credentials (LeasePass) among all of the node's database
// connections. A connection reads the credentials from this object for each request (see
// Engine::for_member). Thread-safe.
class SharedLeasePass : public Guarded<LeasePass> {
 public:
  SharedLeasePass() : Guarded(LeasePass()) {}
};

}  // namespace goakt::storage
