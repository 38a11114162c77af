#include "goakt/cluster/records/replica.h"

#include "goakt/base/assert.h"

#include <algorithm>

namespace goakt::records {

std::vector<Row> Replica::prepare(const Transaction& transaction, Writer writer,
                                  std::int64_t now_ms) {
  GOAKT_ASSERT(!transaction.is_outdated_by(snapshot_));
  // A revision is used up even if the append fails, because it may have been applied nevertheless.
  ++highest_;
  std::vector<Row> rows = transaction.writes();
  for (Row& row : rows) {
    const Row* const former = snapshot_.find(row.kind, row.key);
    row.succeed(former, writer, highest_);
    row.written_ms = now_ms;
  }
  return rows;
}

void Replica::absorb(Place source, const Batch& batch) {
  GOAKT_ASSERT(places_.contains(source));
  if (batch.wants_all_kinds && mirrors_) stop_mirroring();
  std::set<Path>& lacking = lacking_[index_of(source)];
  for (const Row& row : batch.rows) {
    highest_ = std::max(highest_, row.revision());
    if (is_mirrored(row)) {
      if (source == Place::database) mirror(row);
    } else if (merge_in(row)) {
      lacking.emplace(row.kind, row.key);
    } else {
      lacking.erase({row.kind, row.key});
    }
  }
  if (batch.is_whole) compare_with_whole(source, batch);
  forget_old_removals();
}

void Replica::accept(const std::vector<Row>& rows) {
  for (const Row& row : rows) {
    GOAKT_ASSERT(!is_mirrored(row) && row.revision() == highest_);
    merge_in(row);
  }
  forget_old_removals();
}

void Replica::keep(Row row) {
  if (!row.value) removals_.emplace(row.revision(), Path(row.kind, row.key));
  snapshot_.set(std::move(row));
}

void Replica::mirror(const Row& row) {
  for (std::set<Path>& lacking : lacking_) lacking.erase({row.kind, row.key});
  const Row* const own = snapshot_.find(row.kind, row.key);
  if (own == nullptr || *own != row) keep(row);
}

void Replica::stop_mirroring() {
  for (const auto& kind : snapshot_.kinds())
    for (const auto& [key, row] : kind.second)
      if (is_mirrored(row)) lacking_[index_of(Place::registry)].emplace(row.kind, key);
  mirrors_ = false;
}

bool Replica::merge_in(const Row& row) {
  const Row* const own = snapshot_.find(row.kind, row.key);
  Row merged = own != nullptr ? merge(*own, row) : row;
  GOAKT_ASSERT(merged.revision() <= highest_);
  const bool has_more = merged != row;
  if (own != nullptr && merged == *own) return has_more;
  for (const Place place : places_) lacking_[index_of(place)].emplace(row.kind, row.key);
  keep(std::move(merged));
  return has_more;
}

void Replica::compare_with_whole(Place source, const Batch& batch) {
  std::set<Path> present;
  for (const Row& row : batch.rows) present.emplace(row.kind, row.key);
  const Snapshot own = snapshot_;
  for (const auto& kind : own.kinds()) {
    for (const auto& [key, row] : kind.second) {
      if (present.contains({row.kind, key})) continue;
      if (!is_mirrored(row))
        lacking_[index_of(source)].emplace(row.kind, key);
      else if (source == Place::database)
        snapshot_.erase(row.kind, key);
    }
  }
}

void Replica::forget_old_removals() {
  while (!removals_.empty() && highest_ - removals_.begin()->first > kRemovalLifetime) {
    const auto& [revision, path] = *removals_.begin();
    const Row* const row = snapshot_.find(path.first, path.second);
    if (row != nullptr && !row->value && row->revision() == revision) {
      // A journal that lacks the removal may still have the record.
      for (const std::set<Path>& lacking : lacking_)
        if (lacking.contains(path)) return;
      snapshot_.erase(path.first, path.second);
    }
    removals_.erase(removals_.begin());
  }
}

std::size_t Replica::merged_rows() const {
  std::size_t count = 0;
  for (const auto& [kind, rows] : snapshot_.kinds())
    if (!rows.empty() && !is_mirrored(rows.begin()->second)) count += rows.size();
  return count;
}

Batch Replica::rows_for(Place place, bool is_whole) const {
  Batch batch{{}, is_whole, /*wants_all_kinds=*/!places_.contains(Place::database)};
  if (is_whole) {
    GOAKT_ASSERT(place != Place::database);
    for (const auto& kind : snapshot_.kinds())
      for (const auto& entry : kind.second)
        if (!is_mirrored(entry.second)) batch.rows.push_back(entry.second);
    return batch;
  }
  for (const auto& [kind, key] : lacking_[index_of(place)])
    batch.rows.push_back(snapshot_.rows_of(kind).at(key));
  return batch;
}

}  // namespace goakt::records
