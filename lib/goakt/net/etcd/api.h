#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/etcd/types.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::etcd {

// The callback interface that receives the events of an etcd watch. Its methods are called on the
// thread of the watch, one at a time.
class GOAKT_INTERNAL_API WatchListener {
 public:
  WatchListener() = default;
  WatchListener(const WatchListener&) = delete;
  WatchListener& operator=(const WatchListener&) = delete;
  virtual ~WatchListener() = default;

  // The watch begins, or begins anew because etcd has deleted the history in which it would have
  // continued. There may have been changes that are not reported.
  virtual void on_reset() = 0;
  virtual void on_put(const KeyValue& entry) = 0;
  virtual void on_delete(const std::string& key, Revision revision) = 0;
};

// Ends the watch when it is destroyed, after a running call of the listener.
using Watch = std::shared_ptr<void>;

struct Renewal {
  // False if the lease has expired.
  bool is_alive = false;
  // The lease of the key afterwards, or 0. A lease outlives a key that is deleted.
  LeaseId lease_of_key = 0;
};

// The interface of the etcd requests that a cluster needs. The class Client implements it for a
// real server, and documents the errors. The simulator implements it with an in-memory model.
class GOAKT_INTERNAL_API Api {
 public:
  Api() = default;
  Api(const Api&) = delete;
  Api& operator=(const Api&) = delete;
  virtual ~Api() = default;

  virtual void get(std::string key, Callback<std::optional<KeyValue>> done) = 0;

  // Returns all keys that start with `prefix`, in order, as they were at one moment.
  void list(std::string prefix, Callback<std::vector<KeyValue>> done) {
    list_after(std::move(prefix), {}, SIZE_MAX, std::move(done));
  }

  // The same for the first `count` of them that are greater than `after`, which is empty or starts
  // with `prefix`.
  virtual void list_after(std::string prefix, std::string after, std::size_t count,
                          Callback<std::vector<KeyValue>> done) = 0;
  virtual void commit(Transaction transaction, Callback<TransactionResult> done) = 0;

  // Creates a lease. etcd may extend the time.
  virtual void grant(std::chrono::seconds ttl, Callback<LeaseId> done) = 0;
  // Restarts the time of a lease, and then reads the key.
  virtual void keep_key_alive(std::string key, LeaseId lease, Callback<Renewal> done) = 0;
  // Ends a lease and deletes its keys.
  virtual void revoke(LeaseId lease, Callback<void> done) = 0;

  // Reports all changes of keys that start with `prefix`, or only their deletions, from now on.
  // After a lost connection, it continues where it was. The listener must exist longer than the
  // watch, and the watch must end before this object.
  [[nodiscard]] virtual Watch watch(std::string prefix, bool only_deletions,
                                    WatchListener& listener) = 0;
};

}  // namespace goakt::etcd
