#pragma once

#include "goakt/remote/duplex/channel.h"

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace goakt::remote {

// A table of the calls that are waiting for a response on a duplex connection, keyed by correlation
// id. It is an array, and the low bits of an id are the index. A new call skips ids whose array
// element is occupied. Adding and finding a call therefore need neither an allocation nor a search.
// Not thread-safe.
template <class Call>
class CallTable {
 public:
  // Returns a new correlation for the next add().
  std::uint64_t reserve(duplex::Channel& channel) {
    // While at least half of the entries are free, less than one number per call is skipped.
    // Correlations that differ in their low bits also differ with one more bit.
    if (2 * size_ >= entries_.size()) resize(std::max(2 * entries_.size(), kMinEntries));
    for (;;)
      if (const std::uint64_t next = channel.next_correlation(); !entry_of(next).call) return next;
  }

  void add(std::uint64_t correlation, Call call) {
    Entry& entry = entry_of(correlation);
    entry.correlation = correlation;
    entry.call.emplace(std::move(call));
    ++size_;
  }

  // Removes and returns the call, if it is open. The peer may name any correlation.
  std::optional<Call> take(std::uint64_t correlation) {
    std::optional<Call> taken;
    if (size_ == 0) return taken;
    if (Entry& entry = entry_of(correlation); entry.call && entry.correlation == correlation) {
      taken.emplace(*std::move(entry.call));
      entry.call.reset();
      --size_;
    }
    return taken;
  }

  // Returns the correlations of the calls that `is_selected` accepts, oldest first.
  template <class Predicate>
  std::vector<std::uint64_t> select(Predicate is_selected) const {
    std::vector<std::uint64_t> selected;
    for (const Entry& entry : entries_)
      if (entry.call && is_selected(*entry.call)) selected.push_back(entry.correlation);
    std::ranges::sort(selected);
    return selected;
  }

  std::size_t size() const { return size_; }

  bool empty() const { return size_ == 0; }

  // Frees the entries that a burst of calls has left behind.
  void trim() {
    std::size_t count = std::max(std::bit_ceil(4 * size_), kMinEntries);
    while (count < entries_.size() && !fits(count)) count *= 2;
    if (count < entries_.size()) resize(count);
  }

  std::size_t capacity() const { return entries_.size(); }

 private:
  struct Entry {
    std::uint64_t correlation = 0;
    std::optional<Call> call;
  };

  static constexpr std::size_t kMinEntries = 4;

  Entry& entry_of(std::uint64_t correlation) {
    return entries_[correlation & (entries_.size() - 1)];
  }

  // Returns true if each open call would have its own entry in a table of that size.
  bool fits(std::size_t count) const {
    std::vector<bool> is_taken(count);
    for (const Entry& entry : entries_) {
      if (!entry.call) continue;
      const std::size_t index = entry.correlation & (count - 1);
      if (is_taken[index]) return false;
      is_taken[index] = true;
    }
    return true;
  }

  void resize(std::size_t count) {
    std::vector<Entry> former(count);
    former.swap(entries_);
    size_ = 0;
    for (Entry& entry : former)
      if (entry.call) add(entry.correlation, *std::move(entry.call));
  }

  std::vector<Entry> entries_;  // empty, or as many as a power of two
  std::size_t size_ = 0;
};

}  // namespace goakt::remote
