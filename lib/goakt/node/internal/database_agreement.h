#pragma once

#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <memory>
#include <string>
#include <utility>

namespace goakt::cluster {
class Membership;
}

namespace goakt::state {
class Connection;
}

namespace goakt::node {

// Ensures that all members use the same database. In a different one, a durable actor would
// start empty. Each member announces the id of its database before its first request. The database
// that was announced first wins; after simultaneous announcements, that of the older member.
//
// A refusal lasts until the node restarts, even if all other members leave. Thread-safe.
class DatabaseAgreement {
 public:
  explicit DatabaseAgreement(Logger log) : log_(std::move(log)) {}

  // Call it when the node has joined the cluster.
  void open(std::weak_ptr<cluster::Membership> membership);

  // For state::Options::admit. Errors: state_unavailable, and those of the connection.
  Status admit(state::Connection& connection);

 private:
  Status compare(cluster::Membership& membership, const std::string& own) GOAKT_REQUIRES(mutex_);

  const Logger log_;
  Mutex mutex_;
  std::weak_ptr<cluster::Membership> membership_ GOAKT_GUARDED_BY(mutex_);
  std::string announced_ GOAKT_GUARDED_BY(mutex_);
  std::string refusal_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::node
