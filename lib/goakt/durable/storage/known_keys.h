#pragma once

#include "goakt/base/clock.h"
#include "goakt/durable/storage/engine.h"

#include <cstddef>
#include <string_view>
#include <unordered_set>

namespace goakt::storage {

// The hashes of the idempotency keys that an actor may have stored, so that a new key costs no
// request. A key is remembered for at least the retention. Whole generations are dropped, so there
// is no time for each key, and the memory is that of the keys of two retention periods at most.
class KnownKeys {
 public:
  KnownKeys() = default;
  KnownKeys(const Loaded& row, Duration retention, TimePoint now);

  void add(std::string_view key, TimePoint now);
  // If it returns true, only the database can tell.
  bool may_contain(std::string_view key) const;
  // Forgets keys that have expired.
  void expire(TimePoint now);

  bool empty() const { return current_.empty() && previous_.empty() && !is_incomplete_; }

 private:
  using Hashes = std::unordered_set<std::size_t>;

  Duration retention_{};
  TimePoint end_of_current_{};  // when the keys of `previous_` have expired
  Hashes current_;
  Hashes previous_;
  bool is_incomplete_ = false;  // `previous_` lacks keys, because there were too many to load
};

}  // namespace goakt::storage
