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

namespace goakt::remote {

// Keeps a request to a remote actor from overtaking earlier tells for the same actor. That could
// happen because tells and requests use different connections. This class holds the request back
// until the peer has acknowledged those tells.
//
// The tells for a peer are numbered from 1, and are acknowledged in that order, so a held request
// waits for a certain number. If the actor's mailbox is full, the peer sends the tell back. The
// tell then enters a Backlog, the queue of tells to resend to that actor, which has its own
// numbering. From then on, the request waits for the tell's number in the Backlog. Not thread-safe.
class TellOrder {
 public:
  struct Request {
    std::size_t bytes;
    TimePoint expiry;
    net::Function<void()> resume;
    // The address of the actor, and the only sender whose tells in a backlog count, if any.
    std::string receiver = {};
    std::string sender = {};
    // False for one that is never refused. It must not take the room of others.
    bool is_limited = true;
  };

  // Receivers share a fixed number of slots, so a request may also wait for tells to others.
  static std::size_t slot_of(const Address& receiver) {
    return std::hash<std::string_view>()(receiver.name()) % kSlots;
  }

  // So do the senders, each of which is named by its top_level_path().
  static std::size_t slot_of_sender(std::string_view sender) {
    return kSlots + std::hash<std::string_view>()(sender) % kSlots;
  }

  void add_tell(std::size_t slot) {
    if (last_tell_.empty()) last_tell_.resize(2 * kSlots);
    last_tell_[slot] = ++tells_;
  }

  // For the tell that has just been added.
  void add_sender(std::size_t slot) { last_tell_[slot] = tells_; }

  // Returns the number of the last tell of the slot, or 0 if that has finished.
  std::uint64_t pending_tell(std::size_t slot) const {
    return has_pending_tell(slot) ? last_tell_[slot] : 0;
  }

  // Requires that no tell is pending.
  void free_slots() { last_tell_ = std::vector<std::uint64_t>(); }

  bool has_pending_tell(std::size_t slot) const {
    return tells_ != finished_ && last_tell_[slot] > finished_;
  }

  // Keeps the request until the tells of the slot have finished, or until it expires.
  void hold(std::size_t slot, Request request) {
    hold_at({kTellBuffer, last_tell_[slot]}, std::move(request));
  }

  // The same for a tell in a backlog, whose id is not 0.
  void hold_behind_backlog(std::uint64_t backlog, std::uint64_t tell, Request request) {
    hold_at({backlog, tell}, std::move(request));
  }

  bool holds_requests() const { return !held_.empty(); }

  // Returns true if requests for the actors without a backlog should fail. Backlogs matter only at
  // a sum that a single one cannot reach, even if all requests behind the tell buffer move to it.
  bool is_full() const {
    return load_of(kTellBuffer).reaches(kMaxLoad) || behind_backlogs_.reaches(kMaxLoadWithOverflow);
  }

  // The same for the actor that has this backlog.
  bool is_full(std::uint64_t backlog) const {
    return is_full() || load_of(backlog).reaches(kMaxBacklogLoad) ||
           behind_backlogs_.reaches(kMaxLoad);
  }

  // Notes that tells have been acknowledged or lost. Returns the requests that may now be sent.
  std::vector<Request> finish(std::size_t tells) {
    finished_ += tells;
    return take_until({kTellBuffer, finished_});
  }

  // The same for the tells of a backlog up to that number.
  std::vector<Request> finish_backlog(std::uint64_t backlog, std::uint64_t tell) {
    return take_until({backlog, tell});
  }

  std::vector<Request> take_expired(TimePoint now) { return take(held_.begin(), held_.end(), now); }

  std::uint64_t tells() const { return tells_; }

  std::uint64_t finished_tells() const { return finished_; }

  std::uint64_t pending_tells() const { return tells_ - finished_; }

 private:
  using Position = std::pair<std::uint64_t, std::uint64_t>;  // a queue, and a tell in it
  using Requests = std::multimap<Position, Request>;         // by the tell for which they wait

  struct Load {
    std::ptrdiff_t requests;
    std::ptrdiff_t bytes;

    bool reaches(Load limit) const { return requests >= limit.requests || bytes >= limit.bytes; }

    void add(Load other) {
      requests += other.requests;
      bytes += other.bytes;
    }
  };

  static constexpr std::uint64_t kTellBuffer = 0;
  static constexpr std::size_t kSlots = 1024;
  static constexpr Load kMaxLoad{65'536, 256 * 1024 * 1024};
  static constexpr Load kMaxBacklogLoad{kMaxLoad.requests / 4, kMaxLoad.bytes / 4};
  static constexpr Load kMaxLoadWithOverflow{kMaxLoad.requests * 2, kMaxLoad.bytes * 2};

  Load load_of(std::uint64_t queue) const {
    const auto load = loads_.find(queue);
    return load == loads_.end() ? Load{} : load->second;
  }

  // `sign` is 1 for a request that begins to wait behind the queue, and -1 for one that ends.
  void account(std::uint64_t queue, const Request& request, std::ptrdiff_t sign) {
    if (!request.is_limited) return;
    const Load change{sign, sign * static_cast<std::ptrdiff_t>(request.bytes)};
    if (queue != kTellBuffer) behind_backlogs_.add(change);
    Load& load = loads_[queue];
    load.add(change);
    if (load.requests == 0) loads_.erase(queue);
  }

  void hold_at(Position position, Request request) {
    account(position.first, request, 1);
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
      account(entry->first.first, entry->second, -1);
      taken.push_back(std::move(held_.extract(entry).mapped()));
    }
    return taken;
  }

  std::uint64_t tells_ = 0;
  std::uint64_t finished_ = 0;
  std::vector<std::uint64_t> last_tell_;  // by slot; empty while the peer is idle
  Requests held_;
  std::map<std::uint64_t, Load> loads_;  // by queue
  Load behind_backlogs_ = {};
};

}  // namespace goakt::remote
