#pragma once

#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/limits.h"

#include <chrono>
#include <cstddef>
#include <memory>
#include <unordered_map>
#include <utility>

namespace goakt::internal {

// Remembers the address to which this node has sent its last tells for each grain. Nothing reports
// when a tell has been handled, so a trail does not expire. It is dropped when the trails of many
// other grains need its room. Not thread-safe.
class GrainTrails {
 public:
  // A thread holds a copy while it sends a tell there.
  using Trail = std::shared_ptr<const Address>;

  // Returns null if the grain has no trail. The result is valid until the next change.
  const Trail* find(const GrainId& id) {
    if (const auto known = recent_.find(id); known != recent_.end()) return &known->second;
    if (older_.empty()) return nullptr;
    auto entry = older_.extract(id);
    return entry ? &recent_.insert(std::move(entry)).position->second : nullptr;
  }

  // Requires that the grain has no trail.
  const Trail& add(const GrainId& id, const Address& to, TimePoint now) {
    const bool is_due = recent_.size() >= kUsualSize && now >= turned_at_ + kMinAge;
    if (is_due || at_limit(Limit::grain_trails, recent_.size() >= kMaxSize)) {
      older_ = std::exchange(recent_, {});
      turned_at_ = now;
    }
    return recent_.emplace(id, std::make_shared<const Address>(to)).first->second;
  }

  // Removes the trail of the grain, and returns it or null.
  Trail take(const GrainId& id) {
    return find(id) == nullptr ? nullptr : std::move(recent_.extract(id).mapped());
  }

 private:
  // The older trails are dropped if there are so many recent ones, and the older have been unused
  // for kMinAge. At kMaxSize, they are dropped in any case.
  static constexpr std::size_t kUsualSize = 512;
  static constexpr std::size_t kMaxSize = 8'192;
  static constexpr Duration kMinAge = std::chrono::seconds(20);

  std::unordered_map<GrainId, Trail> recent_;
  std::unordered_map<GrainId, Trail> older_;
  TimePoint turned_at_ = TimePoint::min();
};

}  // namespace goakt::internal
