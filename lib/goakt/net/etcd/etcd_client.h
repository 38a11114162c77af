#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/etcd/api.h"

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::etcd {

// A client of etcd 3.4 or later, which talks to the server through its JSON gateway.
//
// Each call returns at once, and later calls `done` exactly once, on a thread of the client. `done`
// must not block. While a request is in flight, further gets and commits are queued and then sent
// in batches of up to 100, so that etcd writes many transactions to disk at once. Reads are
// linearizable. If the connection is lost, the request is retried.
//
// Errors: `unreachable` (no endpoint has received the request), `request_timeout` (it is unknown
// whether the request was processed), `request_canceled` (the client was destroyed),
// `permission_denied`, `address_not_found` (the lease does not exist), `invalid_argument` (etcd
// rejects the request).
//
// Thread-safe. The program must ignore SIGPIPE.
class GOAKT_INTERNAL_API Client final : public Api {
 public:
  explicit Client(Options options);
  // Lets all open calls fail. Must not be called by one of their functions.
  ~Client() override;

  void get(std::string key, Callback<std::optional<KeyValue>> done) override;
  void list_after(std::string prefix, std::string after, std::size_t count,
                  Callback<std::vector<KeyValue>> done) override;
  void commit(Transaction transaction, Callback<TransactionResult> done) override;
  void grant(std::chrono::seconds ttl, Callback<LeaseId> done) override;
  // Restarts the time of a lease. The result is false if it has expired.
  void keep_alive(LeaseId lease, Callback<bool> done);
  void keep_key_alive(std::string key, LeaseId lease, Callback<Renewal> done) override;
  void revoke(LeaseId lease, Callback<void> done) override;
  [[nodiscard]] Watch watch(std::string prefix, bool only_deletions,
                            WatchListener& listener) override;

 private:
  class Impl;

  std::unique_ptr<Impl> impl_;
};

}  // namespace goakt::etcd
