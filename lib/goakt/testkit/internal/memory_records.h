#pragma once

#include "goakt/durable/storage/record_rows.h"

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace goakt::storage {

// The records of one cluster in the memory engine. It remembers all batches. Plain value.
class MemoryRecords {
 public:
  RecordPage read(RecordCursor known) const {
    const auto seen = static_cast<std::size_t>(known.position);
    const bool is_whole =
        seen == 0 || seen > batches_.size() || batches_[seen - 1].tag != known.tag;
    std::map<std::pair<std::string, std::string>, RecordRow> latest;
    for (std::size_t i = is_whole ? 0 : seen; i < batches_.size(); ++i)
      for (const RecordRow& row : batches_[i].rows) latest[{row.kind, row.key}] = row;
    RecordPage page{end(), is_whole};
    for (auto& entry : latest) page.rows.push_back(std::move(entry.second));
    return page;
  }

  bool append(RecordCursor known, std::int64_t tag, std::span<const RecordRow> rows) {
    if (known != end()) return false;
    batches_.push_back({tag, std::vector<RecordRow>(rows.begin(), rows.end())});
    return true;
  }

 private:
  struct Written {
    std::int64_t tag;
    std::vector<RecordRow> rows;
  };

  RecordCursor end() const {
    return {std::ssize(batches_), batches_.empty() ? 0 : batches_.back().tag};
  }

  std::vector<Written> batches_;
};

}  // namespace goakt::storage
