#include "goakt/durable/activities/activity_kinds.h"

#include "goakt/actor/internal/system.h"
#include "goakt/base/names.h"
#include "goakt/durable/activities/activity_metrics.h"

#include <chrono>
#include <utility>

namespace goakt::internal {

namespace {

Error invalid_activity(const std::string& kind, const std::string& why) {
  return Error(ErrorCode::invalid_argument, "the kind of activity \"" + kind + "\" " + why);
}

}  // namespace

Status check_activity_factory(const ActivityFactory& factory) {
  // Longer times could overflow a due time.
  constexpr Duration kLongest = std::chrono::days(365);
  const auto invalid = [&](const std::string& why) {
    return unexpected(invalid_activity(factory.kind, why));
  };
  const ActivityOptions& options = factory.options;
  if (!names::check_actor(factory.kind))
    return invalid("has an invalid name: use letters, digits, '.', '-' and '_'");
  if (options.timeout <= Duration::zero() || options.timeout > kLongest)
    return invalid("needs a positive timeout of at most a year");
  if (options.attempts < 0) return invalid("has a negative number of attempts; 0 means no limit");
  if (options.concurrency == 0) return invalid("needs a concurrency of at least 1");
  if (const auto& [initial, max] = options.backoff;
      initial <= Duration::zero() || max < initial || max > kLongest)
    return invalid("needs a backoff with 0 < initial <= max <= a year");
  if (const Status valid = options.breaker ? options.breaker->validate() : Status(); !valid)
    return invalid("has an invalid breaker: " + valid.error().message());
  if (const auto destinations = Destinations::parse(options.destinations); !destinations)
    return invalid("has an invalid destination: " + destinations.error().message());
  return {};
}

Status register_activity_factory(ActorSystem& system, ActivityFactory factory) {
  return ActivityKinds::of(System::of(system)).add(std::move(factory));
}

Status register_activity_stub(ActorSystem& system, ActivityFactory factory) {
  ActivityKinds& kinds = ActivityKinds::of(System::of(system));
  ActivityKind* const kind = kinds.find(factory.kind);
  if (kind == nullptr) return kinds.add(std::move(factory));
  kind->replace(std::move(factory));
  return {};
}

ActivityKinds& ActivityKinds::of(const System& system) {
  return static_cast<ActivityKinds&>(*system.hooks.activities);
}

Status ActivityKinds::add(ActivityFactory factory) {
  GOAKT_CHECK(check_activity_factory(factory));
  MutexLock lock(mutex_);
  std::unique_ptr<ActivityKind>& kind = kinds_[factory.kind];
  if (kind) return unexpected(invalid_activity(factory.kind, "is registered already"));
  kind = std::make_unique<ActivityKind>(system_, std::move(factory));
  return {};
}

ActivityKind* ActivityKinds::find(std::string_view name) const {
  MutexLock lock(mutex_);
  const auto found = kinds_.find(name);
  return found == kinds_.end() ? nullptr : found->second.get();
}

std::vector<ActivityKind*> ActivityKinds::all() const {
  std::vector<ActivityKind*> kinds;
  MutexLock lock(mutex_);
  for (const auto& [name, kind] : kinds_) kinds.push_back(kind.get());
  return kinds;
}

void ActivityKinds::add_outcomes(Outcomes& outcomes) const {
  for (const ActivityKind* const kind : all()) outcomes.push_back(kind->outcomes());
}

Status ActivityKinds::stop_threads(TimePoint deadline) {
  std::string blocked;
  for (ActivityKind* const kind : all())
    if (!kind->stop_threads(deadline))
      blocked.append(blocked.empty() ? "" : ", ").append(kind->factory()->kind);
  if (blocked.empty()) return {};
  return unexpected(
      Error(ErrorCode::request_timeout)
          .while_doing("stopping the actor system: a blocking activity has not returned (" +
                       blocked + ")"));
}

}  // namespace goakt::internal

namespace goakt {

std::vector<ActivityMetric> activity_metrics(const ActorSystem& system) {
  std::vector<ActivityMetric> metrics;
  for (const auto* kind : internal::ActivityKinds::of(internal::System::of(system)).all())
    metrics.push_back(kind->metric());
  return metrics;
}

}  // namespace goakt
