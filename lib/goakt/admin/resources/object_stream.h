#pragma once

#include "goakt/admin/admin_metrics.h"
#include "goakt/admin/rest.h"
#include "goakt/base/formats/json.h"

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::admin {

// A response body of JSON objects that are sent when they occur: one per line (NDJSON), or as
// server-sent events if the client accepts those. A heartbeat is sent after 15 seconds without an
// object. The stream ends after the request's `maxAge`, or when the node stops, with an object of
// the type "end".
class ObjectStream : public BodyStream {
 public:
  static constexpr std::chrono::seconds kHeartbeat{15};

  Chunk next() final;
  std::string closing_text() final;

 protected:
  // Waits up to a second for new objects and passes them to put(). Returns false to end the stream.
  virtual bool poll() = 0;

  // `id` and `type` are used by server-sent events only.
  void put(const Json& object, std::string_view id = {}, std::string_view type = {});
  // A client that reconnects continues after the event `id`, if there is one.
  void put_heartbeat(std::string_view id = {});

 private:
  template <class S, class... Args>
  friend HandlerResult open_stream(const Request& request, AdminMetrics& admin_metrics,
                                   Args&&... args);

  using Clock = std::chrono::steady_clock;

  bool as_events_ = false;
  std::string text_;  // not yet sent
  Clock::time_point last_ = Clock::now();
  std::optional<Clock::time_point> end_;
  AdminMetrics::Slot slot_;
};

// Returns true if the request has `follow` or accepts server-sent events.
bool wants_to_follow(const Request& request);

// The query parameter `maxAge`. Error: invalid_argument if it is not a duration.
tl::expected<std::optional<std::chrono::milliseconds>, ProblemDetails> max_age(
    const Request& request);
bool wants_events(const Request& request);

// Responds with a stream of class S, constructed from `args`. Error: too_many_streams.
template <class S, class... Args>
HandlerResult open_stream(const Request& request, AdminMetrics& admin_metrics, Args&&... args) {
  const auto age = max_age(request);
  if (!age) return problem(age.error());
  auto slot = admin_metrics.open_stream();
  if (!slot) {
    return problem(
        ProblemDetails(Problem::too_many_streams,
                       "all " + std::to_string(admin_metrics.max_streams()) + " streams are in use")
            .with_hint("admin.max-streams sets the limit"));
  }
  auto stream = std::make_shared<S>(std::forward<Args>(args)...);
  stream->slot_ = std::move(slot);
  stream->as_events_ = wants_events(request);
  if (*age) stream->end_ = std::chrono::steady_clock::now() + **age;
  Response response;
  response.content_type = stream->as_events_ ? kEventsType : kLinesType;
  response.stream = std::move(stream);
  return response;
}

}  // namespace goakt::admin
