#include "goakt/durable/storage/projections.h"

#include <algorithm>
#include <chrono>
#include <limits>

namespace goakt::storage {

namespace {

Result<std::optional<ProjectionPosition>> read_position(Connection& database,
                                                        const std::string& id) {
  const MessageQuery query{
      .id = id, .kind = RowKind::position, .only_reminders = true, .after_id = id};
  GOAKT_TRY(const auto rows, database.list_messages(query));
  if (rows.empty()) return std::nullopt;
  Result<ProjectionPosition> position = ProjectionPosition::decode(rows.front().message.body);
  if (position) return *std::move(position);
  ProjectionPosition unreadable;
  unreadable.stop({}, position.error());
  return unreadable;
}

// Returns the first stored event behind that position, without its body.
Result<EventRows> event_behind(Connection& database, std::int64_t position) {
  return database.list_events({.after = position, .limit = 1, .omits_bodies = true});
}

std::int64_t place_before(const EventRows& found) {
  return found.rows.empty() ? found.before.position : found.rows.front().position - 1;
}

}  // namespace

std::string ProjectionStatus::describe_failure() const {
  const std::string& type = failure()->event_type;
  return "the projection " + std::string(kind()) + " has stopped at event " + next_cursor() +
         (type.empty() ? "" : " (" + type + ")");
}

Result<ProjectionStatus> read_projection(Connection& database, const std::string& id,
                                         WallTime now) {
  ProjectionStatus status{id};
  GOAKT_TRY(status.position, read_position(database, id));
  GOAKT_TRY(const EventRows oldest, event_behind(database, 0));
  GOAKT_TRY(const EventRows next, event_behind(database, status.next() - 1));
  GOAKT_TRY(const EventRows end, event_behind(database, std::numeric_limits<std::int64_t>::max()));
  status.end = end.before.position;
  status.expired = place_before(oldest);
  status.resumption = place_before(next);
  const std::int64_t passed = status.position ? status.next() - 1 : status.expired;
  status.lag = std::max<std::int64_t>(status.end - passed, 0);
  if (!next.rows.empty()) status.lag_time = std::max<Duration>(now - next.rows.front().at, {});
  return status;
}

Repair skip_failure(const ProjectionStatus& stopped) {
  const auto is_still_there = [stopped](Connection& database) -> Result<bool> {
    GOAKT_TRY(const auto position, read_position(database, stopped.id));
    return position && position->failure && position->next() == stopped.next();
  };
  const ProjectionPosition behind{EventCursor{stopped.end_of_skip()}};
  return {stopped.id, is_still_there, {}, {ProjectionPosition::removal(), behind.reminder()}};
}

std::string ProjectionMonitor::Observed::problem() const {
  // A failover takes less time.
  constexpr auto kToleratedStandstill = std::chrono::seconds(20);
  if (status.failure() != nullptr) return status.describe_failure();
  if (standstill <= kToleratedStandstill) return {};
  return "the projection " + std::string(status.kind()) + " has been at event " +
         status.next_cursor() + " for more than 20 seconds";
}

void ProjectionMonitor::add(std::string id) {
  MutexLock lock(mutex_);
  const auto place = std::ranges::upper_bound(ids_, id);
  ids_.insert(place, std::move(id));
}

std::vector<std::string> ProjectionMonitor::ids() const {
  MutexLock lock(mutex_);
  return ids_;
}

void ProjectionMonitor::check() {
  const std::vector<std::string> all = ids();
  if (all.empty()) return;
  for (const std::string& id : all) host_.wake(id);
  const auto read = [all, now = host_.clock.wall()](Connection& database) -> Result<Statuses> {
    Statuses statuses;
    for (const std::string& id : all) {
      GOAKT_TRY(statuses.emplace_back(), read_projection(database, id, now));
    }
    return statuses;
  };
  host_.send(read, [this](Result<Statuses> statuses) {
    if (statuses) observe(*std::move(statuses));
  });
}

void ProjectionMonitor::observe(Statuses statuses) {
  const TimePoint now = host_.clock.now();
  MutexLock lock(mutex_);
  const std::vector<Observed> earlier = std::exchange(observed_, {});
  for (ProjectionStatus& status : statuses) {
    const auto unmoved = std::ranges::find_if(earlier, [&](const Observed& before) {
      return before.status.id == status.id && before.status.next() == status.next();
    });
    const TimePoint moved_at = status.lag > 0 && unmoved != earlier.end() ? unmoved->moved_at : now;
    observed_.push_back({std::move(status), moved_at, now - moved_at});
  }
}

std::vector<ProjectionMonitor::Observed> ProjectionMonitor::observed() const {
  MutexLock lock(mutex_);
  return observed_;
}

}  // namespace goakt::storage
