#pragma once

#include "goakt/base/async/quota.h"
#include "goakt/rest/message.h"
#include "goakt/rest/problem_details.h"

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::rest {

// Returns true if the request has `follow` or accepts server-sent events.
bool wants_to_follow(const Request& request);

// Writes a response body of JSON objects that are sent when they occur: one per line (NDJSON), or
// as server-sent events if the client accepts those. A heartbeat is written after 15 seconds
// without an object. The body ends after the request's `maxAge`, or when the node stops, with an
// object of the type "end".
class ObjectWriter {
 public:
  static constexpr std::chrono::seconds kHeartbeat{15};

  ObjectWriter() = default;
  // The writer has one of the `streams` until its last copy is destroyed. Problems:
  // invalid_argument for `maxAge`, too_many_streams.
  static OrProblem<ObjectWriter> open(const Request& request, Quota& streams);

  std::string_view content_type() const { return as_events_ ? kEventsType : kLinesType; }

  // `json` has no line break. `id` and `type` are used by server-sent events only.
  void put(std::string_view json, std::string_view id = {}, std::string_view type = {});
  // A client that reconnects continues after the event `id`, if there is one.
  void put_heartbeat(std::string_view id = {});

  // Returns what is to be sent now, which may be nothing.
  BodyStream::Chunk take();
  // Returns the rest of the body, for a node that stops.
  std::string take_last();

 private:
  using Clock = std::chrono::steady_clock;

  void put_end(std::string_view reason);

  bool as_events_ = false;
  std::string text_;  // not yet sent
  Clock::time_point last_ = Clock::now();
  std::optional<Clock::time_point> end_;
  Quota::Share share_;
};

}  // namespace goakt::rest
