#include "goakt/durable/storage/projection_position.h"

#include "goakt/base/formats/json.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/failed_attempt.h"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

namespace goakt::storage {

namespace {

// All later events wait, so a repair should take effect sooner than for a durable message.
constexpr std::chrono::seconds kLongestProjectionRetry = std::chrono::minutes(1);
constexpr std::chrono::seconds kNeverDue = std::chrono::years(100);
constexpr int kMaxCountedAttempts = std::numeric_limits<int>::max() - 1;

}  // namespace

Result<ProjectionPosition> ProjectionPosition::decode(std::string_view body) {
  const auto corrupt = [] {
    return fail(ErrorCode::state_unreadable,
                "the stored position of the projection is corrupt; reset the projection");
  };
  const Result<Json> json = Json::parse(body);
  if (!json || !json->is_object()) return corrupt();
  ProjectionPosition position;
  if (json->find("after") != nullptr) {
    const Result<EventCursor> cursor = EventCursor::parse(json->text("after"));
    if (!cursor) return corrupt();
    position.after = *cursor;
  }
  if (const auto attempts = json->count("attempts"))
    position.failure = {
        json->text("type"), json->text("error"),
        static_cast<int>(std::clamp<std::uint64_t>(*attempts, 1, kMaxCountedAttempts))};
  return position;
}

void ProjectionPosition::advance(const EventCursor& cursor) {
  if (cursor.position >= next()) failure.reset();
  after = cursor;
}

void ProjectionPosition::stop(std::string event_type, const Error& error) {
  const int earlier = failure ? failure->attempts : 0;
  failure = {std::move(event_type), stored_error(error.message()), earlier + 1};
}

Effect ProjectionPosition::removal() {
  return remove_row({RowKind::position});
}

Effect ProjectionPosition::reminder() const {
  Json json = Json::object();
  if (after) json.set("after", after->text());
  if (failure)
    json.set("type", failure->event_type)
        .set("error", failure->error)
        .set("attempts", failure->attempts);
  const std::chrono::milliseconds delay =
      failure ? std::min(retry_delay(failure->attempts - 1), kLongestProjectionRetry) : kNeverDue;
  return add_row({RowKind::position}, delay, json.dump());
}

}  // namespace goakt::storage
