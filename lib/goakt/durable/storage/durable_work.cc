#include "goakt/durable/storage/durable_work.h"

#include <charconv>
#include <cstdint>
#include <utility>

namespace goakt::storage {

namespace {

// No grain can give one of these names to a reminder. The first two sort before all that it can
// use, so no limit keeps them from a load. PostgreSQL's schema, which nodes of release 3.0 share,
// repeats them: read_actors() knows the row of an expiry, and projection_positions() and the index
// `positions` know that of a position.
constexpr std::string_view kExpiryName = ".expiry";
constexpr std::string_view kPositionName = ".position";
constexpr std::string_view kActivityPrefix = "activity:";
// Sorts behind all activities, and before all reminders that follow them.
constexpr std::string_view kEndOfActivities = "activity;";
constexpr std::string_view kStoredActivityType = "goakt.StoredActivity";

// The schedule is the time to live in milliseconds. During a delay, its end and its limit follow,
// in nanoseconds since 1970.
work::Expiry decode_expiry(std::string_view text) {
  const auto next_number = [&text] {
    std::int64_t number = 0;
    const char* const rest = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
    text.remove_prefix(std::min(text.size(), static_cast<std::size_t>(rest - text.data()) + 1));
    return std::max<std::int64_t>(number, 0);
  };
  work::Expiry expiry{
      std::min(std::chrono::milliseconds(next_number()), work::Expiry::kLongestTimeToLive)};
  if (text.empty()) return expiry;
  const WallTime end{Duration(next_number())};
  expiry.delay = work::Expiry::Delay{end, WallTime(Duration(next_number()))};
  return expiry;
}

std::string encode_expiry(const work::Expiry& expiry) {
  std::string text = std::to_string(expiry.time_to_live.count());
  if (expiry.delay)
    for (const WallTime time : {expiry.delay->end, expiry.delay->limit})
      text.append(" ").append(std::to_string(time.time_since_epoch().count()));
  return text;
}

std::string row_schedule(const Work& named) {
  return std::visit(
      Overloaded{[](const work::Message&) { return std::string(); },
                 [](const work::Reminder& reminder) { return std::string(reminder.schedule); },
                 [](const work::Activity&) { return std::string(); },
                 [](const work::Expiry& expiry) { return encode_expiry(expiry); },
                 [](const work::Position& position) { return std::string(position.text); }},
      named);
}

}  // namespace

Value work::Activity::unfinished(std::string stored) {
  return {std::string(kStoredActivityType), std::move(stored)};
}

bool work::Activity::is_unfinished(const Value& message) {
  return message.type == kStoredActivityType;
}

Work decode_work(std::string_view name, std::string_view schedule) {
  if (name.empty()) return work::Message{};
  if (name == kExpiryName) return decode_expiry(schedule);
  if (name == kPositionName) return work::Position{schedule};
  if (name.starts_with(kActivityPrefix)) return work::Activity{activity_name(name)};
  return work::Reminder{name, schedule};
}

std::string_view activity_name(std::string_view row_name) {
  return row_name.starts_with(kActivityPrefix) ? row_name.substr(kActivityPrefix.size()) : "";
}

std::string row_name(const Work& named) {
  return std::visit(
      Overloaded{[](const work::Message&) { return std::string(); },
                 [](const work::Reminder& reminder) { return std::string(reminder.name); },
                 [](const work::Activity& activity) -> std::string {
                   std::string name(kActivityPrefix);
                   name.append(activity.name);
                   return name;
                 },
                 [](const work::Expiry&) { return std::string(kExpiryName); },
                 [](const work::Position&) { return std::string(kPositionName); }},
      named);
}

Effect add_row(const Work& named, Duration delay, std::string body) {
  return {Effect::Op::remind, row_name(named),
          std::chrono::ceil<std::chrono::milliseconds>(delay).count(), std::move(body),
          row_schedule(named)};
}

Effect remove_row(const Work& named) {
  return {Effect::Op::forget, row_name(named)};
}

std::optional<std::string> rest_of_load(std::span<const StoredReminder> rows) {
  if (rows.size() < kMaxLoadedNames || count_rows<work::Reminder>(rows) > kMaxLoadedReminders)
    return std::nullopt;
  return std::max(rows.back().name, std::string(kEndOfActivities));
}

}  // namespace goakt::storage
