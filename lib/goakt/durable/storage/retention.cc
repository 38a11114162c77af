#include "goakt/durable/storage/retention.h"

#include "goakt/durable/storage/projection_position.h"
#include "goakt/durable/storage/projections.h"

#include <algorithm>
#include <limits>
#include <utility>

namespace goakt::storage {

std::int64_t passed_by_all(std::span<const MessageRow> positions, const Poll& poll) {
  for (const std::string& id : poll.projections)
    if (std::ranges::count(positions, id, &MessageRow::id) == 0) return 0;
  std::int64_t passed = std::numeric_limits<std::int64_t>::max();
  for (const MessageRow& row : positions) {
    // A projection whose position is corrupt must be reset, and then needs all events.
    const Result<ProjectionPosition> position = ProjectionPosition::decode(row.message.body);
    passed = std::min(passed, position ? position->next() - 1 : 0);
  }
  return passed;
}

Result<std::vector<std::string>> all_projections(Connection& database,
                                                 std::vector<std::string> registered) {
  GOAKT_TRY(const auto positions, database.list_messages({.only_positions = true}));
  for (const MessageRow& row : positions)
    if (std::ranges::count(registered, row.id) == 0) registered.push_back(row.id);
  std::ranges::sort(registered);
  return registered;
}

Result<std::vector<std::string>> projections_behind(Connection& database,
                                                    std::vector<std::string> registered,
                                                    Duration retention, WallTime now) {
  std::vector<std::string> behind;
  GOAKT_TRY(const auto ids, all_projections(database, std::move(registered)));
  for (const std::string& id : ids) {
    GOAKT_TRY(const ProjectionStatus status, read_projection(database, id, now));
    if (status.lag_time > retention) behind.push_back(id);
  }
  return behind;
}

}  // namespace goakt::storage
