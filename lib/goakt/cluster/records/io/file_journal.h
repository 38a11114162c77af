#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/export.h"
#include "goakt/cluster/records/journal.h"

#include <cstddef>
#include <optional>
#include <string>
#include <utility>

namespace goakt::records {

// The journal in data.dir. The file is a sequence of batches, each with its length and a checksum,
// so a crash during an append loses at most that batch, and all of it. It is read only at the
// start.
class GOAKT_INTERNAL_API FileJournal final : public Journal {
 public:
  // The file is created by the first append.
  explicit FileJournal(std::string path) : path_(std::move(path)) {}

  coro::Task<Result<std::optional<Batch>>> read() override;
  coro::Task<Result<bool>> append(Batch batch) override;

  bool wants_whole(std::size_t rows) const override {
    return !can_continue_ || growth_.wants_whole(rows);
  }

 private:
  const std::string path_;
  bool has_read_ = false;
  // The file exists, and ends with a complete batch.
  bool can_continue_ = false;
  Growth growth_;
  BlockingPool writer_{"goakt-records", 1, ThreadRole::shared};
};

}  // namespace goakt::records
