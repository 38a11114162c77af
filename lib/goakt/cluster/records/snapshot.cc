#include "goakt/cluster/records/snapshot.h"

#include <algorithm>

namespace goakt::records {

std::vector<std::string> Snapshot::changed_keys(std::string_view kind,
                                                const Snapshot& before) const {
  const auto exists = [](const Row* row) { return row != nullptr && row->value; };
  std::vector<std::string> keys;
  rows_of(kind).for_each_change(before.rows_of(kind),
                                [&](const std::string& key, const Row* former, const Row* present) {
                                  if (exists(former) || exists(present)) keys.push_back(key);
                                });
  return keys;
}

const Row* Snapshot::find(std::string_view kind, std::string_view key) const {
  const SharedMap<Row>& rows = rows_of(kind);
  const auto found = rows.find(key);
  return found == rows.end() ? nullptr : &found->second;
}

const SharedMap<Row>& Snapshot::rows_of(std::string_view kind) const {
  static const SharedMap<Row> kNone;
  const auto found = kinds_.find(kind);
  return found == kinds_.end() ? kNone : found->second;
}

void Snapshot::set(Row row) {
  Row& stored = kinds_[row.kind][row.key];
  stored = std::move(row);
}

void Snapshot::erase(const std::string& kind, const std::string& key) {
  kinds_[kind].erase(key);
}

bool Transaction::write(std::string_view kind, const std::string& key,
                        std::optional<std::string> value, InOutage in_outage) {
  read_keys_.emplace(kind, key);
  const Row* const former = changed_.find(kind, key);
  if (!value && (former == nullptr || !former->value)) return false;
  changed_.set(
      {.kind = std::string(kind), .key = key, .value = std::move(value), .in_outage = in_outage});
  return true;
}

std::vector<Row> Transaction::writes() const {
  std::vector<Row> rows;
  for (const auto& kind : changed_.kinds())
    for (const std::string& key : changed_.changed_keys(kind.first, base_))
      rows.push_back(kind.second.at(key));
  return rows;
}

bool Transaction::is_outdated_by(const Snapshot& current) const {
  const auto has_changed_keys = [&](const std::string& kind) {
    return !current.changed_keys(kind, base_).empty();
  };
  const auto has_changed = [&](const std::pair<std::string, std::string>& read) {
    const Row* const former = base_.find(read.first, read.second);
    const Row* const present = current.find(read.first, read.second);
    return former != present &&
           ((former != nullptr && former->value) || (present != nullptr && present->value));
  };
  return std::ranges::any_of(read_keys_, has_changed) ||
         std::ranges::any_of(listed_kinds_, has_changed_keys);
}

}  // namespace goakt::records
