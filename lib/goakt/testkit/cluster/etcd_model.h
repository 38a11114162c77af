#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/net/etcd/watch_cursor.h"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::testkit {

// An in-memory model of an etcd server for tests: keys with revisions, leases, and the history of
// changes. The simulations in tests/simulation use it, too.
class EtcdModel {
 public:
  explicit EtcdModel(Clock& clock) : clock_(clock) {}

  std::optional<etcd::KeyValue> get(const std::string& key) const;
  std::vector<etcd::KeyValue> list(std::string_view prefix, std::string_view after = {},
                                   std::size_t count = SIZE_MAX) const;
  Result<etcd::TransactionResult> commit(const etcd::Transaction& transaction);

  etcd::LeaseId grant(Duration ttl);
  bool keep_alive(etcd::LeaseId lease);
  Status revoke(etcd::LeaseId lease);
  // Revokes the leases whose time has passed.
  void expire();

  etcd::Revision revision() const { return state_.revision; }

  // Returns the events from that revision on, or cancels the watch if they have been compacted.
  etcd::WatchResponse changes(etcd::Revision from, std::string_view prefix,
                              bool only_deletions) const;
  void compact();

  // The revisions begin again.
  void clear() { state_ = {}; }

  // Returns a function that restores the current data and revision. The leases then begin again.
  std::function<void()> back_up();

  // For the checks of a scenario.
  std::function<void(const etcd::Event&)> on_event = [](const etcd::Event&) {};
  // For the server, after all events of a revision.
  std::function<void()> on_revision = [] {};

 private:
  struct Lease {
    Duration ttl;
    TimePoint renewed_at;
  };

  struct State {
    etcd::Revision revision = 1;
    etcd::Revision compacted = 0;
    std::map<std::string, etcd::KeyValue> keys;
    std::map<etcd::LeaseId, Lease> leases;
    std::vector<etcd::Event> history;
  };

  void apply(const std::vector<etcd::Write>& writes);

  Clock& clock_;
  State state_;
  // etcd derives them from the time, so they remain unique after a loss of data.
  etcd::LeaseId last_lease_ = 0;
};

}  // namespace goakt::testkit
