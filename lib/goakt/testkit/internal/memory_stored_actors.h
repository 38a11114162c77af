#pragma once

#include "goakt/durable/storage/record_rows.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace goakt::storage {

// The stored actors of one cluster in the memory engine; see Connection. Plain value.
class MemoryStoredActors {
 public:
  std::vector<StoredRow> read(std::span<const std::string> names) const {
    std::vector<StoredRow> found;
    for (const std::string& name : names)
      if (const auto row = rows_.find(name); row != rows_.end()) found.push_back(row->second);
    return found;
  }

  std::vector<StoredRow> list(const StoredListing& listing) const {
    std::vector<StoredRow> page;
    for (auto next = rows_.upper_bound(listing.after);
         next != rows_.end() && page.size() < listing.limit; ++next)
      if (const StoredRow& row = next->second; std::ranges::count(listing.live, row.owner) == 0)
        page.push_back({row.name, row.token, row.owner, row.record});
    return page;
  }

  std::vector<std::int64_t> write(const StoredBatch& batch) {
    std::vector<std::int64_t> tokens;
    for (const StoredWrite& one : batch.writes) {
      StoredRow& row = rows_[one.name];
      if (row.token == one.expected)
        row = {one.name,   one.token,    batch.owner,
               one.record, one.children, one.state.value_or(row.state)};
      tokens.push_back(row.token);
      if (row.token == 0) rows_.erase(one.name);
    }
    return tokens;
  }

  std::int64_t adopt(MemoryStoredActors& former, std::size_t limit) {
    std::size_t adopted = 0;
    for (auto next = former.rows_.begin(); next != former.rows_.end() && adopted < limit;) {
      const auto row = next++;
      if (rows_.contains(row->first)) continue;
      rows_.insert(former.rows_.extract(row));
      ++adopted;
    }
    return static_cast<std::int64_t>(adopted);
  }

  std::int64_t size() const { return std::ssize(rows_); }

 private:
  std::map<std::string, StoredRow> rows_;
};

}  // namespace goakt::storage
