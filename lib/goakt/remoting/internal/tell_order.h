#pragma once

#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/net/function.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::remoting {

// Keeps requests behind the earlier tells for the same actor, which take another connection. The
// tells for a peer are numbered from 1 and finish in that order. One that the peer returns counts
// as finished, and gets a number in its Backlog. Not thread-safe.
class TellOrder {
 public:
  struct Request {
    std::size_t bytes;
    TimePoint expiry;
    net::Function<void()> resume;
    // The address of the actor, and the only sender whose tells in a backlog count, if any.
    std::string receiver = {};
    std::string sender = {};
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
    hold_at({kOutbox, last_tell_[slot]}, std::move(request));
  }

  // The same for a tell in a backlog, whose id is not 0.
  void hold_behind_backlog(std::uint64_t backlog, std::uint64_t tell, Request request) {
    hold_at({backlog, tell}, std::move(request));
  }

  bool holds_requests() const { return !held_.empty(); }

  bool is_full() const { return held_.size() >= kMaxHeld || held_bytes_ >= kMaxHeldBytes; }

  // Notes that tells have been acknowledged or lost. Returns the requests that may now be sent.
  std::vector<Request> finish(std::size_t tells) {
    finished_ += tells;
    return take_until({kOutbox, finished_});
  }

  // The same for the tells of a backlog up to that number.
  std::vector<Request> finish_backlog(std::uint64_t backlog, std::uint64_t tell) {
    return take_until({backlog, tell});
  }

  std::vector<Request> take_expired(TimePoint now) { return take(held_.begin(), held_.end(), now); }

  std::uint64_t tells() const { return tells_; }

  std::uint64_t pending_tells() const { return tells_ - finished_; }

 private:
  using Position = std::pair<std::uint64_t, std::uint64_t>;  // a queue, and a tell in it
  using Requests = std::multimap<Position, Request>;         // by the tell for which they wait

  static constexpr std::uint64_t kOutbox = 0;
  static constexpr std::size_t kSlots = 1024;
  static constexpr std::size_t kMaxHeld = 65'536;
  static constexpr std::size_t kMaxHeldBytes = 256 * 1024 * 1024;

  void hold_at(Position position, Request request) {
    held_bytes_ += request.bytes;
    held_.emplace(position, std::move(request));
  }

  std::vector<Request> take_until(Position last) {
    return take(held_.lower_bound(Position(last.first, 0)), held_.upper_bound(last),
                TimePoint::max());
  }

  // Removes the requests of the range that expire by that time.
  std::vector<Request> take(Requests::iterator next, Requests::iterator end, TimePoint time) {
    std::vector<Request> taken;
    while (next != end) {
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
