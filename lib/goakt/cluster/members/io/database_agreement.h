#pragma once

#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace goakt::cluster {
class MemberList;
class MemberStates;
}  // namespace goakt::cluster

namespace goakt::remote {
class Client;
}

namespace goakt::storage {
class Connection;
}

namespace goakt::cluster {

// Ensures that all members use the same database. In a different one, a durable actor would
// start empty. Each member announces the id of its database in its status before its first request.
// The database that was announced first wins; after simultaneous announcements, that of the older
// member.
//
// A refusal lasts until the node restarts, even if all other members leave. Thread-safe.
class DatabaseAgreement {
 public:
  explicit DatabaseAgreement(Logger log) : log_(std::move(log)) {}

  // Call it when the node has joined the cluster.
  void open(std::weak_ptr<const MemberList> membership, std::shared_ptr<MemberStates> states,
            std::weak_ptr<remote::Client> client);

  // For storage::Options::admit. It fails until all other goaktd have acknowledged the
  // announcement, or one has announced the same database; until then, each call waits for their
  // responses. Errors: state_unavailable.
  Status admit(storage::Connection& connection);

 private:
  Status confirm(const MemberList& membership) GOAKT_REQUIRES(mutex_);
  Status compare(const MemberList& membership, const std::string& own) GOAKT_REQUIRES(mutex_);
  void set_announced(const std::string& database) GOAKT_REQUIRES(mutex_);
  // See MemberStates::announce.
  std::vector<std::string> exchange_statuses(const MemberList& membership) GOAKT_REQUIRES(mutex_);

  const Logger log_;
  Mutex mutex_;
  std::weak_ptr<const MemberList> membership_ GOAKT_GUARDED_BY(mutex_);
  std::shared_ptr<MemberStates> states_ GOAKT_GUARDED_BY(mutex_);
  std::weak_ptr<remote::Client> client_ GOAKT_GUARDED_BY(mutex_);
  std::string announced_ GOAKT_GUARDED_BY(mutex_);
  bool is_confirmed_ GOAKT_GUARDED_BY(mutex_) = false;
  std::string refusal_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::cluster
