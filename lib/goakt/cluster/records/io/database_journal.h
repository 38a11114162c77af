#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/export.h"
#include "goakt/cluster/records/journal.h"
#include "goakt/durable/storage/record_rows.h"

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::storage {
class Connection;
}

namespace goakt::records {

// The journal in the table `records` of the state database.
class GOAKT_INTERNAL_API DatabaseJournal final : public Journal {
 public:
  using Request = std::function<Status(storage::Connection&)>;

  struct Options {
    // Runs a request, which blocks, and then the callback, on any thread.
    std::function<void(Request, Callback<void>)> run;
    // Clusters that share a database have separate records.
    std::string cluster;
    // The name that a datacenter has had before it became one. If it has no records of its own, it
    // takes those of that name, provided that `is_successor` returns true. Until that is known, the
    // function fails, and so does a read.
    std::string former_cluster = {};
    std::function<Result<bool>()> is_successor = [] { return Result<bool>(true); };
  };

  explicit DatabaseJournal(Options options) : options_(std::move(options)) {}

  coro::Task<Result<std::optional<Batch>>> read() override;
  coro::Task<Result<bool>> append(Batch batch) override;

 private:
  coro::Task<Result<storage::RecordPage>> read_page(std::string name, storage::RecordCursor known);
  // Returns the cursor behind the rows, or nothing if others have been appended after `known`.
  coro::Task<Result<std::optional<storage::RecordCursor>>> write_page(
      std::string name, storage::RecordCursor known, std::vector<storage::RecordRow> rows);
  coro::Task<Status> take_former_records();

  const Options options_;
  // Nothing before the first read.
  std::optional<storage::RecordCursor> cursor_;
};

}  // namespace goakt::records
