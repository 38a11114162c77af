#pragma once

#include "goakt/actor/internal/hooks.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/durable/activities/activity_factory.h"
#include "goakt/durable/activities/activity_kind.h"

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::internal {

class System;

// The registry of all kinds of activity in one actor system. A kind is never removed once it has
// been added. Thread-safe.
class ActivityKinds final : public ActivityHooks {
 public:
  static ActivityKinds& of(const System& system);

  explicit ActivityKinds(System& system) : system_(system) {}

  // Error: invalid_argument.
  Status add(ActivityFactory factory);
  // Returns null if there is none.
  ActivityKind* find(std::string_view name) const;
  std::vector<ActivityKind*> all() const;

  std::string_view blamed_grain(const Cell& cell) const noexcept override;
  // Error: request_timeout, with the kinds whose blocking attempts have not returned.
  Status stop_threads(TimePoint deadline) override;
  void add_outcomes(Outcomes& outcomes) const override;

  void on_destroy() override { static_cast<void>(stop_threads(TimePoint::max())); }

 private:
  System& system_;
  mutable Mutex mutex_;
  std::map<std::string, std::unique_ptr<ActivityKind>, std::less<>> kinds_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::internal
