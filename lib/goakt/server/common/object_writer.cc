#include "goakt/server/common/object_writer.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/text.h"
#include "goakt/server/common/query.h"

#include <algorithm>
#include <utility>

namespace goakt::server {

namespace {

bool wants_events(const Request& request) {
  return request.header("accept").find(kEventsType) != std::string_view::npos;
}

}  // namespace

bool wants_to_follow(const Request& request) {
  const bool accepts_page = request.header("accept").find(kJsonType) != std::string_view::npos;
  return query_flag(request, "follow") || (wants_events(request) && !accepts_page);
}

OrProblem<std::optional<Duration>> max_age_of(const Request& request) {
  const std::string text(request.query_value("maxAge"));
  if (text.empty()) return std::optional<Duration>();
  std::chrono::milliseconds age{};
  if (!parse_duration(text, age) || age.count() <= 0)
    return problem(Problem::invalid_argument, "maxAge must be a duration such as 10m");
  return std::optional<Duration>(age);
}

OrProblem<ObjectWriter> ObjectWriter::open(const Request& request, CallerQuota& streams,
                                           bool always_events) {
  ObjectWriter writer;
  if (always_events || wants_events(request)) writer.format_ = Format::events;
  writer.validity_ = request.validity;
  writer.outsider_ = request.outsider;
  const auto age = max_age_of(request);
  if (!age) return problem(age.error());
  if (*age) writer.end_ = Clock::now() + **age;
  writer.share_ = streams.take(Claimant::of(request));
  if (!writer.share_)
    return problem(Problem::too_many_streams,
                   "too many streams are open, for this caller or in total");
  return writer;
}

void ObjectWriter::encode(std::string& text, Format format, std::string_view json,
                          std::string_view id, std::string_view type) {
  if (format == Format::lines) {
    text.append(json).append("\n");
    return;
  }
  if (!id.empty()) text.append("id: ").append(id).append("\n");
  if (!type.empty()) text.append("event: ").append(type).append("\n");
  text.append("data: ").append(json).append("\n\n");
}

void ObjectWriter::put(std::string_view json, std::string_view id, std::string_view type) {
  encode(text_, format_, json, id, type);
}

void ObjectWriter::put_heartbeat(std::string_view id) {
  if (format_ == Format::events && id.empty()) {
    text_ += ": heartbeat\n\n";
    return;
  }
  Json json;
  json.set("type", "heartbeat");
  if (!id.empty()) json.set("id", id);
  // Many readers ignore the id of an event without data. The type hides it from `onmessage`.
  put(json.dump(), id, "heartbeat");
}

void ObjectWriter::put_retry(std::chrono::milliseconds delay) {
  if (format_ == Format::events) text_ += "retry: " + std::to_string(delay.count()) + "\n";
}

ObjectWriter::Chunk ObjectWriter::take() {
  if (!is_authenticated()) {
    text_.clear();
    return {take_last("unauthenticated"), true};
  }
  const auto now = Clock::now();
  if (end_ && now >= *end_) return {take_last("max-age"), true};
  if (text_.empty() && now - last_ >= kHeartbeat) put_heartbeat(resume_id_);
  if (!text_.empty()) last_ = now;
  return {std::exchange(text_, {}), false};
}

std::string ObjectWriter::take_last(std::string_view reason, const ProblemDetails* problem) {
  Json end;
  end.set("type", "end").set("reason", reason);
  if (problem != nullptr) end.set("problem", problem->shown_to(outsider_).to_json());
  put(end.dump(), {}, "end");
  return std::exchange(text_, {});
}

Duration ObjectWriter::time_left() const {
  const auto now = Clock::now();
  Duration left = last_ + kHeartbeat - now;
  if (end_) left = std::min<Duration>(left, *end_ - now);
  if (const WallTime wall = SystemClock::instance().wall(); validity_.until < wall + left)
    left = validity_.until - wall;
  return std::max<Duration>(left, std::chrono::milliseconds(1));
}

}  // namespace goakt::server
