#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

namespace goakt {

// An element of a SequenceRing, with its sequence number. The first number is 1.
template <class T>
struct Numbered {
  std::uint64_t id;
  T value;
};

// The elements that one read of a SequenceRing returns, with the position from which to continue
// reading.
template <class T>
struct RingPage {
  std::vector<Numbered<T>> entries;  // oldest first
  // The next read continues after this number. The reader has missed every element up to it that
  // is not among the entries.
  std::uint64_t last = 0;
};

// Keeps the most recent elements of a sequence, such as log lines or dead letters, for readers that
// follow it at their own pace. A writer never waits for them: a full ring drops its oldest element.
// Because the elements are numbered, a reader gets none twice and can tell how many it has missed.
//
// Not thread-safe; its owner provides the mutex.
template <class T>
class SequenceRing {
 public:
  explicit SequenceRing(std::size_t capacity) : capacity_(capacity) {}

  // Gives the element the next number. Returns true if an older one was dropped for it.
  bool add(T value) {
    entries_.push_back({++last_id_, std::move(value)});
    return trim();
  }

  // Uses up the numbers of elements that were lost before they reached the ring.
  void skip(std::uint64_t count) { last_id_ += count; }

  // Returns the most recent number, or 0 if there has been none.
  std::uint64_t last_id() const { return last_id_; }

  const std::deque<Numbered<T>>& entries() const { return entries_; }

  // Returns copies of up to `most` elements whose numbers are greater than `id`.
  RingPage<T> after(std::uint64_t id, std::size_t most) const {
    RingPage<T> page;
    auto next = first_after(id);
    while (next != entries_.end() && page.entries.size() < most) page.entries.push_back(*next++);
    page.last = next != entries_.end() ? next->id - 1 : std::max(id, last_id_);
    return page;
  }

  // Removes and returns all elements. This is how the only reader of a ring avoids copies.
  RingPage<T> take() {
    return {take_if([](const T&) { return true; }), last_id_};
  }

  // Removes the chosen elements and returns them. Both the calls and the result are oldest first.
  template <class Predicate>
  std::vector<Numbered<T>> take_if(Predicate is_chosen) {
    std::vector<Numbered<T>> taken;
    for (Numbered<T>& entry : std::exchange(entries_, {})) {
      if (is_chosen(entry.value))
        taken.push_back(std::move(entry));
      else
        entries_.push_back(std::move(entry));
    }
    return taken;
  }

  // Restores an element that was taken. It keeps its number, so no reader gets it a second time.
  // Returns true if the ring was full, and has dropped its oldest element, which may be this one.
  bool put_back(Numbered<T> entry) {
    const auto place = first_after(entry.id);
    entries_.insert(place, std::move(entry));
    return trim();
  }

 private:
  auto first_after(std::uint64_t id) const {
    return std::partition_point(entries_.begin(), entries_.end(),
                                [id](const Numbered<T>& entry) { return entry.id <= id; });
  }

  bool trim() {
    if (entries_.size() <= capacity_) return false;
    entries_.pop_front();
    return capacity_ != 0;
  }

  const std::size_t capacity_;
  std::deque<Numbered<T>> entries_;
  std::uint64_t last_id_ = 0;
};

}  // namespace goakt
