#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/lease/lease_record.h"
#include "goakt/durable/storage/lease/server_rule.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace goakt::storage {

// The row of a process that the record does not list is removed after this much silence.
inline constexpr auto kLeaseRowRetention = std::chrono::seconds(60);

// A compare-and-set of the record. It is applied only if all its conditions hold.
struct LeaseChange {
  // The number of renewals that a process is expected to have. It is 0 if the process has no row.
  struct Counter {
    std::uint64_t process = 0;
    std::int64_t renewals = 0;
  };

  Epoch expected = {};       // The record has this epoch.
  LeaseRecord record = {};   // replaces it, including the epoch
  std::uint64_t server = 0;  // Unless it is 0, LeaseView::server has this value.
  // These counters are unchanged. So a renewal that succeeds refutes an expiry seen before it.
  std::vector<Counter> unrenewed = {};
};

// Restricts a lease request to reading some rows of the table of nodes and removing none. The
// restriction is ignored unless the store is still as described here.
struct LeaseSample {
  Epoch epoch = {};
  std::uint64_t server = 0;                   // see LeaseView
  std::size_t nodes = 0;                      // the number of rows
  std::vector<std::uint64_t> processes = {};  // whose rows are read; others than the sender
};

// The request that each process sends to the store lease once a second. It writes the row of the
// process, and can renew the lease or change its record.
struct LeaseRequest {
  LeaseNode node = {};  // is inserted or replaced
  bool renews = false;  // increments the counter of the row
  std::optional<LeaseChange> change = {};
  bool leaves = false;  // removes the row instead, unless the record still lists the process
  Duration retention = kLeaseRowRetention;
  std::optional<LeaseSample> sample = {};  // only if the request neither changes nor leaves
};

// The lease after a request, which is committed.
struct LeaseView {
  LeaseRecord record = {};          // has the epoch of the change if that was applied
  std::vector<LeaseRow> rows = {};  // in the order of their processes
  std::uint64_t server = 0;         // changes with each failover, restart and restore; never 0
  // Unlike `server`, it can be compared between nodes. It is set only for a member of a cluster,
  // and not if a pooler has led to a server that the node refuses.
  ServerIdentity identity = {};
  // The view has no record, and only the rows of the sample, whose nodes have only their processes.
  bool is_sample = false;
};

// A connection for the store lease. It shares no session with other requests, so it works when
// those are congested. Use it from one thread at a time.
class LeaseConnection {
 public:
  LeaseConnection() = default;
  LeaseConnection(const LeaseConnection&) = delete;
  LeaseConnection& operator=(const LeaseConnection&) = delete;
  virtual ~LeaseConnection() = default;

  // Applies the request in one transaction. It needs no ticket, and otherwise blocks and fails as a
  // call of Connection does: a read-only server is an error, and a request that has failed may
  // still be applied later.
  virtual Result<LeaseView> exchange(const LeaseRequest& request) = 0;
};

}  // namespace goakt::storage
