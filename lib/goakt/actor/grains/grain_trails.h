#pragma once

#include "goakt/actor/message/grain_source.h"
#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/limits.h"

#include <bitset>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <unordered_map>
#include <utility>

namespace goakt::internal {

// Remembers the address to which this node has sent its last tells for each grain. A trail is
// dropped when the trails of many other grains need its room, but only if its tells have reached
// the mailbox. Not thread-safe.
class GrainTrails {
 public:
  struct Trail {
    // A thread holds a copy while it sends a tell there.
    std::shared_ptr<const Address> to;
    // The GrainSource that each of these tells had on this node.
    std::bitset<static_cast<std::size_t>(GrainSource::left_over) + 1> sources = {};
  };

  // Tells whether the tells to an address that were sent before some moment are in the mailbox.
  using Mark = std::function<bool(const Address&)>;

  // Returns null if the grain has no trail. The result is valid until the next change.
  Trail* find(const GrainId& id) {
    if (const auto known = recent_.find(id); known != recent_.end()) return &known->second;
    if (older_.empty()) return nullptr;
    auto entry = older_.extract(id);
    return entry ? &recent_.insert(std::move(entry)).position->second : nullptr;
  }

  // Requires that the grain has no trail.
  Trail& add(const GrainId& id, const Address& to) {
    return recent_.emplace(id, Trail{std::make_shared<const Address>(to)}).first->second;
  }

  // Removes the trail of the grain, and returns it.
  std::optional<Trail> take(const GrainId& id) {
    if (find(id) == nullptr) return std::nullopt;
    return std::move(recent_.extract(id).mapped());
  }

  bool needs_room(TimePoint now) const {
    return (recent_.size() >= kUsualSize && now >= turned_at_ + kMinAge) ||
           at_limit(Limit::grain_trails, recent_.size() >= kMaxSize);
  }

  // Drops the trails that have been unused since the last call, if its mark says that their tells
  // have arrived. `mark` stands for all tells that have been sent by now.
  void make_room(TimePoint now, Mark mark) {
    Trails unused = std::exchange(older_, std::exchange(recent_, {}));
    std::erase_if(unused, [this](const auto& one) { return have_arrived_(*one.second.to); });
    older_.merge(unused);
    // The mark does not cover a tell that another thread is just sending.
    for (auto next = older_.begin(); next != older_.end();)
      if (const auto one = next++; one->second.to.use_count() > 1)
        recent_.insert(older_.extract(one));
    have_arrived_ = std::move(mark);
    turned_at_ = now;
  }

 private:
  using Trails = std::unordered_map<GrainId, Trail>;

  // Room is needed if there are so many recent trails, and the older have been unused for kMinAge.
  // At kMaxSize, it is needed in any case.
  static constexpr std::size_t kUsualSize = 512;
  static constexpr std::size_t kMaxSize = 8'192;
  static constexpr Duration kMinAge = std::chrono::seconds(20);

  Trails recent_;
  Trails older_;
  Mark have_arrived_;  // for the tells of `older_`
  TimePoint turned_at_ = TimePoint::min();
};

}  // namespace goakt::internal
