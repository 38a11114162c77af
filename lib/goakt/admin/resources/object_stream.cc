#include "goakt/admin/resources/object_stream.h"

#include "goakt/admin/resources/query_values.h"
#include "goakt/base/text.h"

namespace goakt::admin {

void ObjectStream::put(const Json& object, std::string_view id, std::string_view type) {
  const std::string line = object.dump();
  if (as_events_) {
    if (!id.empty()) text_.append("id: ").append(id).append("\n");
    if (!type.empty()) text_.append("event: ").append(type).append("\n");
    text_.append("data: ").append(line).append("\n\n");
  } else {
    text_.append(line).append("\n");
  }
}

void ObjectStream::put_heartbeat(std::string_view id) {
  if (as_events_) {
    text_ += id.empty() ? ": heartbeat\n\n" : "id: " + std::string(id) + "\n\n";
    return;
  }
  Json json;
  json.set("type", "heartbeat");
  if (!id.empty()) json.set("id", id);
  put(json);
}

BodyStream::Chunk ObjectStream::next() {
  Chunk chunk;
  const bool continues = poll();
  const auto now = Clock::now();
  if (!continues) {
    chunk.end = true;
  } else if (end_ && now >= *end_) {
    Json end;
    end.set("type", "end").set("reason", "max-age");
    put(end, {}, "end");
    chunk.end = true;
  } else if (text_.empty() && now - last_ >= kHeartbeat) {
    put_heartbeat();
  }
  chunk.text.swap(text_);
  if (!chunk.text.empty()) last_ = now;
  return chunk;
}

std::string ObjectStream::closing_text() {
  Json end;
  end.set("type", "end").set("reason", "node-leaving");
  put(end, {}, "end");
  return std::move(text_);
}

bool wants_events(const Request& request) {
  return request.header("accept").find(kEventsType) != std::string_view::npos;
}

bool wants_to_follow(const Request& request) {
  return query_flag(request, "follow") || wants_events(request);
}

tl::expected<std::optional<std::chrono::milliseconds>, ProblemDetails> max_age(
    const Request& request) {
  const std::string text(request.query_value("maxAge"));
  if (text.empty()) return std::nullopt;
  std::chrono::milliseconds age{};
  if (parse_duration(text, age) && age.count() > 0) return age;
  return problem(Problem::invalid_argument, "maxAge must be a duration such as 10m");
}

}  // namespace goakt::admin
