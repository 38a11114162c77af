#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/uuid.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

// What a database reports for its upkeep. The cost of reading it does not grow with the tables.
namespace goakt::storage {

// The estimated size of a table.
struct TableSize {
  std::string name;        // without the schema
  std::int64_t rows = 0;   // without dead ones
  std::int64_t bytes = 0;  // with its indexes
};

// An MVCC snapshot that keeps PostgreSQL from vacuuming dead rows. It is held by a session, a
// standby server, a replication slot or a prepared transaction.
struct Snapshot {
  std::string holder;        // for example "the replication slot reports"
  std::int64_t horizon = 0;  // the id of the oldest transaction that it does not see
  std::int64_t age = 0;      // the number of transactions that have written since

  // Returns true if it makes requests noticeably slower. `earlier` is from the previous reading.
  // The age is not a time, because PostgreSQL shows the times of a session only to its own role.
  bool is_old(const std::optional<Snapshot>& earlier) const {
    const bool has_lasted = earlier && earlier->horizon == horizon;
    return age >= (has_lasted ? 1'000 : 100'000);
  }
};

// The status of one streaming replica, as the PostgreSQL primary reports it.
struct Replica {
  std::string name;  // its application_name
  // A role without pg_monitor sees neither of these.
  std::optional<bool> is_synchronous = {};
  std::optional<Duration> lag = {};  // until it has replayed a commit
};

// The replication status of a PostgreSQL primary: its replicas, and whether commits wait for them.
struct Replication {
  // The setting synchronous_standby_names. If it is empty, commits wait for no replica.
  std::string synchronous_standbys = {};
  std::vector<Replica> replicas = {};  // in the order of their names
};

// Says how close a PostgreSQL server is to transaction id wraparound. It names the database with
// the oldest unfrozen transaction id, and gives the age of that id.
struct TransactionIdAge {
  std::string database = {};
  std::int64_t age = 0;  // of its oldest transaction id that is not frozen, in transactions

  // The server refuses all writes at about 2.1 billion, and warns only 40 million before that.
  bool is_near_wraparound() const { return age >= 1'500'000'000; }
};

// The health statistics of a store. They include the sizes of its tables. For PostgreSQL, they also
// include the oldest MVCC snapshot, the status of replication, and the distance from transaction id
// wraparound.
struct Vitals {
  std::vector<TableSize> tables = {};            // in the order of their names
  std::optional<Snapshot> oldest_snapshot = {};  // only of PostgreSQL
  std::optional<Replication> replication = {};   // likewise
  TransactionIdAge transaction_ids = {};         // likewise
  // A recent warning of the server, or else its refusal to show a statistic. It can quote a state.
  std::string problem = {};
};

// The database row of a durable grain that has no state. Such a row exists because loading a grain
// creates its row, even if the grain never saves a state.
struct EmptyRow {
  std::string id;            // KIND/NAME
  Uuid token;                // of its last load
  std::int64_t version = 0;  // of its last save
  std::int64_t created = 0;  // see Loaded::created
  Duration age{};            // since then
};

// See Connection::list_last_replies. A reply that is still deferred is always smaller.
inline constexpr std::size_t kMaxListedReplyBytes = 256;

// The result of erasing one page of the replies that a durable grain has stored under idempotency
// keys.
struct ErasedReplies {
  std::int64_t count = 0;     // of those that were not erased before
  std::string last_key = {};  // The next page begins after it. It is empty at the end.
};

}  // namespace goakt::storage
