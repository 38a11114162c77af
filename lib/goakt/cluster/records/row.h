#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/records/kind.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace goakt::records {

// A random number that identifies a process that changes records.
using Writer = std::uint64_t;

// One version of a record of any kind, as it is stored and exchanged. Plain value.
struct GOAKT_INTERNAL_API Row {
  // A row forgets its oldest writers, and further rivals, beyond this number.
  static constexpr std::size_t kMaxWriters = 16;

  std::string kind = {};
  std::string key = {};
  // Nothing if the record has been removed.
  std::optional<std::string> value = {};
  // In ascending order.
  std::vector<std::string> rivals = {};
  // The version vector: the last change of this record by each writer that this version includes.
  std::map<Writer, Revision> writers = {};
  // When `value` was written, in milliseconds since 1970.
  std::int64_t written_ms = 0;
  InOutage in_outage = InOutage::refused;

  Revision revision() const;
  // Records that `writer` has made this version from `former`, which is null for the first one.
  void succeed(const Row* former, Writer writer, Revision next);

  bool operator==(const Row&) const = default;
};

// Returns the version that includes both. If neither includes the other, a value wins over a
// removal, and else the later one. The order of the arguments does not matter.
GOAKT_INTERNAL_API Row merge(const Row& left, const Row& right);

}  // namespace goakt::records
