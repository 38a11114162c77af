#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

// The records of the clusters that use a store, as an engine sees them. Only nodes interpret them;
// see cluster/records/records.h.
//
// The records of a cluster change in batches, which have consecutive positions. Each row has the
// position of the batch that has last written it, so a reader gets what has changed at the cost of
// those rows. A removed record keeps its row for as long as its batch is remembered.
namespace goakt::storage {

// The number of batches that the store remembers for each cluster.
inline constexpr std::int64_t kRememberedBatches = 10'000;

struct RecordRow {
  std::string kind;
  std::string key;
  // Nothing if the record has been removed.
  std::optional<std::string> value;
  std::string lineage;
  // The members write it again if the store loses it. It is not stored.
  bool is_restorable = false;

  bool operator==(const RecordRow&) const = default;
};

// Returns false if the batch must not count as an acknowledged commit. Members record a failure
// just when their server may fail too, and a failover that lacks only this has lost nothing.
inline bool raises_mark(std::span<const RecordRow> batch) {
  return !std::ranges::all_of(batch, &RecordRow::is_restorable);
}

// Identifies a batch. The default is the state before the first one.
struct RecordCursor {
  std::int64_t position = 0;
  // It is random, because a database that has been restored uses its positions again.
  std::int64_t tag = 0;

  bool operator==(const RecordCursor&) const = default;
};

struct RecordPage {
  // The last batch.
  RecordCursor end = {};
  // The store does not remember the reader's batch, so these are all rows.
  bool is_whole = false;
  std::vector<RecordRow> rows = {};
};

}  // namespace goakt::storage
