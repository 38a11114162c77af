#include "goakt/rest/object_writer.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/text.h"
#include "goakt/rest/query.h"

#include <utility>

namespace goakt::rest {

namespace {

bool wants_events(const Request& request) {
  return request.header("accept").find(kEventsType) != std::string_view::npos;
}

}  // namespace

bool wants_to_follow(const Request& request) {
  return query_flag(request, "follow") || wants_events(request);
}

OrProblem<ObjectWriter> ObjectWriter::open(const Request& request, Quota& streams) {
  ObjectWriter writer;
  writer.as_events_ = wants_events(request);
  if (const std::string text(request.query_value("maxAge")); !text.empty()) {
    std::chrono::milliseconds age{};
    if (!parse_duration(text, age) || age.count() <= 0)
      return problem(Problem::invalid_argument, "maxAge must be a duration such as 10m");
    writer.end_ = Clock::now() + age;
  }
  writer.share_ = streams.take();
  if (!writer.share_)
    return problem(Problem::too_many_streams,
                   "all " + std::to_string(streams.capacity()) + " streams are in use");
  return writer;
}

void ObjectWriter::put(std::string_view json, std::string_view id, std::string_view type) {
  if (as_events_) {
    if (!id.empty()) text_.append("id: ").append(id).append("\n");
    if (!type.empty()) text_.append("event: ").append(type).append("\n");
    text_.append("data: ").append(json).append("\n\n");
  } else {
    text_.append(json).append("\n");
  }
}

void ObjectWriter::put_heartbeat(std::string_view id) {
  if (as_events_) {
    text_ += id.empty() ? ": heartbeat\n\n" : "id: " + std::string(id) + "\n\n";
    return;
  }
  Json json;
  json.set("type", "heartbeat");
  if (!id.empty()) json.set("id", id);
  put(json.dump());
}

void ObjectWriter::put_end(std::string_view reason) {
  put(Json().set("type", "end").set("reason", reason).dump(), {}, "end");
}

BodyStream::Chunk ObjectWriter::take() {
  const auto now = Clock::now();
  const bool ends = end_ && now >= *end_;
  if (ends)
    put_end("max-age");
  else if (text_.empty() && now - last_ >= kHeartbeat)
    put_heartbeat();
  if (!text_.empty()) last_ = now;
  return {std::exchange(text_, {}), ends};
}

std::string ObjectWriter::take_last() {
  put_end("node-leaving");
  return std::exchange(text_, {});
}

}  // namespace goakt::rest
