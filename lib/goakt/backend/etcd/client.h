#pragma once

#include "goakt/backend/etcd/types.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::etcd {

// The events of a watch. Called on the thread of the watch, one at a time.
class GOAKT_API WatchListener {
 public:
  WatchListener() = default;
  WatchListener(const WatchListener&) = delete;
  WatchListener& operator=(const WatchListener&) = delete;
  virtual ~WatchListener();

  // The watch begins, or begins anew because etcd has deleted the history in which it would have
  // continued. There may have been changes that are not reported.
  virtual void on_reset() = 0;
  virtual void on_put(const KeyValue& entry) = 0;
  virtual void on_delete(const std::string& key, Revision revision) = 0;
};

// Ends the watch when it is destroyed, after a running call of the listener.
class GOAKT_API Watch {
 public:
  class Impl;

  explicit Watch(std::unique_ptr<Impl> impl);
  ~Watch();
  Watch(Watch&&) noexcept;
  Watch& operator=(Watch&&) noexcept;

 private:
  std::unique_ptr<Impl> impl_;
};

// A client of etcd 3.4 or later, through its JSON gateway.
//
// Calls return at once. They call `done` exactly once, on a thread of the client; it must not
// block. Calls that are made while others are in flight share a request: etcd writes the changes of
// up to 100 transactions to disk at once. Reads are linearizable.
//
// Errors: `unreachable` (no endpoint has received the request), `request_timeout` (it is unknown
// whether the request was processed), `request_canceled` (the client was destroyed),
// `permission_denied`, `address_not_found` (the lease does not exist), `invalid_argument` (etcd
// rejects the request). After a lost connection, requests are repeated.
//
// Thread-safe. The program must ignore SIGPIPE.
class GOAKT_API Client {
 public:
  template <class T>
  using Callback = std::function<void(Result<T>)>;

  explicit Client(Options options);
  // Lets all open calls fail. Must not be called by one of their functions.
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  void get(std::string key, Callback<std::optional<KeyValue>> done);
  // Returns all keys that start with `prefix`, in order, as they were at one moment.
  void list(std::string prefix, Callback<std::vector<KeyValue>> done);
  void commit(Transaction transaction, Callback<TransactionResult> done);

  // Creates a lease. etcd may extend the time.
  void grant(std::chrono::seconds ttl, Callback<LeaseId> done);
  // Restarts the time of a lease. The result is false if it has expired.
  void keep_alive(LeaseId lease, Callback<bool> done);
  // The same, but the result is also false if `key` does not exist or belongs to another lease,
  // because a lease outlives a key that is deleted. Costs one read more.
  void keep_key_alive(std::string key, LeaseId lease, Callback<bool> done);
  // Ends a lease and deletes its keys.
  void revoke(LeaseId lease, Callback<void> done);

  // Reports all changes of keys that start with `prefix`, or only their deletions, from now on.
  // After a lost connection, it continues where it was. The listener must exist longer than the
  // watch, and the watch must end before the client.
  [[nodiscard]] Watch watch(std::string prefix, bool only_deletions, WatchListener& listener);

 private:
  class Impl;

  std::unique_ptr<Impl> impl_;
};

}  // namespace goakt::etcd
