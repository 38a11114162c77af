#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/limits.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <unordered_set>

namespace goakt::internal {

// Remembers keys for a limited time, in order to detect duplicates. Not thread-safe.
class RecentKeys {
 public:
  // If there are more than `capacity` keys, the oldest ones are forgotten early.
  RecentKeys(Duration retention, std::size_t capacity)
      : retention_(retention), capacity_(capacity) {}

  // Returns false if the key was added less than the retention ago. That time is not extended.
  bool add(std::uint64_t key, TimePoint now) {
    while (!by_age_.empty() && now - by_age_.front().added >= retention_) forget_oldest();
    if (!keys_.insert(key).second) return false;
    if (at_limit(Limit::publication_ids, by_age_.size() >= capacity_)) forget_oldest();
    by_age_.push_back({key, now});
    return true;
  }

  std::size_t size() const { return by_age_.size(); }

 private:
  struct Entry {
    std::uint64_t key;
    TimePoint added;
  };

  void forget_oldest() {
    keys_.erase(by_age_.front().key);
    by_age_.pop_front();
  }

  const Duration retention_;
  const std::size_t capacity_;
  std::deque<Entry> by_age_;
  std::unordered_set<std::uint64_t> keys_;
};

}  // namespace goakt::internal
