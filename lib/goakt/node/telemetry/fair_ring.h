#pragma once

#include "goakt/base/sequence_ring.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <utility>

namespace goakt::telemetry {

// A bounded buffer of numbered elements, each of which belongs to a group. When it is full, it
// drops the oldest element of the largest group. A group that floods the buffer can therefore use
// all free room, but cannot reduce another group below an equal share. The number of groups must be
// small.
//
// Not thread-safe; its owner provides the mutex.
template <class T>
class FairRing {
 public:
  explicit FairRing(std::size_t capacity) : capacity_(capacity) {}

  // Gives the element the next number. Returns true if an older one was dropped for it.
  bool add(const std::string& group, T value) {
    entries_.emplace_hint(entries_.end(), ++last_id_, std::move(value));
    groups_[group].push_back(last_id_);
    if (entries_.size() <= capacity_) return false;
    const auto size_of_group = [](const auto& each) { return each.second.size(); };
    auto& largest = std::ranges::max_element(groups_, {}, size_of_group)->second;
    entries_.erase(largest.front());
    largest.pop_front();
    return true;
  }

  // Returns the most recent number, or 0 if there has been none.
  std::uint64_t last_id() const { return last_id_; }

  // See SequenceRing::after().
  RingPage<T> after(std::uint64_t id, std::size_t most) const {
    RingPage<T> page;
    auto next = entries_.upper_bound(id);
    for (; next != entries_.end() && page.entries.size() < most; ++next)
      page.entries.push_back({next->first, next->second});
    page.last = next != entries_.end() ? next->first - 1 : std::max(id, last_id_);
    return page;
  }

 private:
  const std::size_t capacity_;
  std::map<std::uint64_t, T> entries_;
  std::map<std::string, std::deque<std::uint64_t>> groups_;  // their numbers, oldest first
  std::uint64_t last_id_ = 0;
};

}  // namespace goakt::telemetry
