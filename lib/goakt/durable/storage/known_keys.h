#pragma once

#include "goakt/base/clock.h"
#include "goakt/durable/storage/engine.h"

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace goakt::storage {

// A Bloom filter of idempotency keys, with bounded memory. It grows in layers, at four bytes per
// key, and has less than 1% false positives up to 170,000 keys. Beyond that, its last layer fills
// up and the rate of false positives rises.
class KeyFilter {
 public:
  void add(std::string_view key);
  bool may_contain(std::string_view key) const;

  bool empty() const { return layers_.empty(); }

  // In bytes; less than 700,000.
  std::size_t memory() const;

 private:
  std::vector<std::vector<std::uint64_t>> layers_;
  std::size_t keys_in_last_ = 0;
};

// An approximate in-memory set of the idempotency keys that one durable grain has stored. It can
// have false positives, but no false negatives. If the key of a message is not in the set, the
// grain can therefore skip the lookup of that key in the database.
//
// A key stays in the set for at least the `retention` that was passed to the constructor. To avoid
// a timestamp per key, the keys are kept in two generations of Bloom filters, and the older
// generation is dropped as a whole.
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
  Duration retention_{};
  TimePoint end_of_current_{};  // when the keys of `previous_` have expired
  KeyFilter current_;
  KeyFilter previous_;
  bool is_incomplete_ = false;  // `previous_` lacks keys, because there were too many to load
};

}  // namespace goakt::storage
