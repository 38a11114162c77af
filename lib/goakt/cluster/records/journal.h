#pragma once

#include "goakt/base/async/task.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/records/row.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::records {

// Rows that are written or read together. A later row of a record replaces an earlier one.
struct Batch {
  std::vector<Row> rows = {};
  // These are all rows of the journal, and not only the changed ones.
  bool is_whole = false;
  // A member without a database uses the registry, so the others must put all kinds there. That
  // journal repeats it until a whole batch lacks it.
  bool wants_all_kinds = false;
};

// A place where records lie, as one member sees it. It remembers how far that member has read.
//
// Its functions run in one strand, one call at a time.
class GOAKT_INTERNAL_API Journal {
 public:
  Journal() = default;
  Journal(const Journal&) = delete;
  Journal& operator=(const Journal&) = delete;
  virtual ~Journal() = default;

  // Returns what has been appended since the last call of this function or of append(), or nothing
  // if there has been no append. The result is whole in the first call, and whenever the journal
  // does not continue what was read, for example because it has been restored.
  virtual coro::Task<Result<std::optional<Batch>>> read() = 0;
  // Writes all rows or none. Returns false, and writes none, if read() would return something.
  // After an error, the next read() shows whether they have been written.
  virtual coro::Task<Result<bool>> append(Batch batch) = 0;

  // Returns true if the next batch should be whole, so that the journal can drop its earlier ones.
  // A whole batch would have that number of rows.
  virtual bool wants_whole([[maybe_unused]] std::size_t rows) const { return false; }
};

// Tells a journal that keeps replaced rows when to start again. That happens when it is twice as
// large as necessary, so it costs a constant amount for each row that was appended.
struct Growth {
  // The number of its rows and batches.
  std::uint64_t size = 0;

  void add(const Batch& batch) { size = (batch.is_whole ? 0 : size) + batch.rows.size() + 1; }

  bool wants_whole(std::size_t rows) const {
    constexpr std::uint64_t kSlack = 256;
    return size > 2 * rows + kSlack;
  }
};

// -- The stored forms. The functions that decode return false if the bytes are invalid.

GOAKT_INTERNAL_API std::string encode_rows(std::span<const Row> rows);
// Adds to `rows`.
[[nodiscard]] GOAKT_INTERNAL_API bool decode_rows(std::string_view bytes, std::vector<Row>& rows);
// The lineage is all that a row has besides its kind, key and value.
GOAKT_INTERNAL_API std::string encode_lineage(const Row& row);
[[nodiscard]] GOAKT_INTERNAL_API bool decode_lineage(const std::string& bytes, Row& row);

}  // namespace goakt::records
