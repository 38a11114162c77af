#pragma once

#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/net/function.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::remoting {

// Keeps requests behind the earlier tells for the same actor, which take another connection. The
// tells for a peer are numbered from 1 and finish in that order. Not thread-safe.
class TellOrder {
 public:
  struct Request {
    std::size_t bytes;
    TimePoint expiry;
    net::Function<void()> resume;
  };

  // Receivers share a fixed number of slots, so a request may also wait for tells to others.
  static std::size_t slot_of(const Address& receiver) {
    return std::hash<std::string_view>()(receiver.name()) % kSlots;
  }

  void add_tell(std::size_t slot) {
    if (last_tell_.empty()) last_tell_.resize(kSlots);
    last_tell_[slot] = ++tells_;
  }

  // Requires that no tell is pending.
  void free_slots() { last_tell_ = std::vector<std::uint64_t>(); }

  bool has_pending_tell(std::size_t slot) const {
    return tells_ != finished_ && last_tell_[slot] > finished_;
  }

  // Keeps the request until the tells of the slot have finished, or until it expires.
  void hold(std::size_t slot, Request request) {
    held_bytes_ += request.bytes;
    held_.emplace(last_tell_[slot], std::move(request));
  }

  bool holds_requests() const { return !held_.empty(); }

  bool is_full() const { return held_.size() >= kMaxHeld || held_bytes_ >= kMaxHeldBytes; }

  // Notes that tells have been acknowledged or lost. Returns the requests that may now be sent.
  std::vector<Request> finish(std::size_t tells) {
    finished_ += tells;
    return take(held_.upper_bound(finished_), TimePoint::max());
  }

  std::vector<Request> take_expired(TimePoint now) { return take(held_.end(), now); }

  std::uint64_t tells() const { return tells_; }

  std::uint64_t pending_tells() const { return tells_ - finished_; }

 private:
  using Requests = std::multimap<std::uint64_t, Request>;  // by the tell for which they wait

  static constexpr std::size_t kSlots = 1024;
  static constexpr std::size_t kMaxHeld = 65'536;
  static constexpr std::size_t kMaxHeldBytes = 256 * 1024 * 1024;

  // Removes the requests before `end` that expire by that time.
  std::vector<Request> take(Requests::iterator end, TimePoint time) {
    std::vector<Request> taken;
    for (auto next = held_.begin(); next != end;) {
      const auto entry = next++;
      if (entry->second.expiry > time) continue;
      held_bytes_ -= entry->second.bytes;
      taken.push_back(std::move(held_.extract(entry).mapped()));
    }
    return taken;
  }

  std::uint64_t tells_ = 0;
  std::uint64_t finished_ = 0;
  std::vector<std::uint64_t> last_tell_;  // by slot; empty while the peer is idle
  Requests held_;
  std::size_t held_bytes_ = 0;
};

}  // namespace goakt::remoting
