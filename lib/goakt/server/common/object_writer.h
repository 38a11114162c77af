#pragma once

#include "goakt/base/clock.h"
#include "goakt/server/common/auth/credential.h"
#include "goakt/server/common/caller_quota.h"
#include "goakt/server/common/message.h"
#include "goakt/server/common/problem_response.h"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::server {

// Returns true if the request has `follow`, or accepts server-sent events but no JSON. Generated
// clients accept all formats of a route, and can read only a page.
bool wants_to_follow(const Request& request);
// Returns the parameter `maxAge`, if the request has it. A call checks it before it sends its
// message, whose reply may be a stream. Problem: invalid_argument.
OrProblem<std::optional<Duration>> max_age_of(const Request& request);

// Formats the body of a streaming HTTP response, which is a sequence of JSON objects. It writes one
// object per line (NDJSON), or server-sent events if the client accepts those. A heartbeat is
// written after 15 seconds without an object.
//
// The body ends when the time in the request's parameter `maxAge` has elapsed, when the client's
// credential expires or is revoked, or when the node stops. A final object of the type "end" gives
// the reason.
class ObjectWriter {
 public:
  static constexpr std::chrono::seconds kHeartbeat{15};

  enum class Format : std::uint8_t { lines, events };

  struct Chunk {
    std::string text;
    bool end = false;  // this is the last chunk
  };

  // Appends an object to a text. `json` has no line break. `id` and `type` are used by server-sent
  // events only.
  static void encode(std::string& text, Format format, std::string_view json,
                     std::string_view id = {}, std::string_view type = {});

  ObjectWriter() = default;
  // The writer has one of the `streams` until its last copy is destroyed. Problems:
  // invalid_argument for `maxAge`, too_many_streams.
  static OrProblem<ObjectWriter> open(const Request& request, CallerQuota& streams,
                                      bool always_events = false);

  // Returns its place among the streams, for whatever holds the connection longer.
  Quota::Share take_place() { return std::move(share_); }

  Format format() const { return format_; }

  std::string_view content_type() const {
    // Without the charset, Python's requests decodes a text as Latin-1.
    return format_ == Format::events ? "text/event-stream; charset=utf-8" : kLinesType;
  }

  // See encode().
  void put(std::string_view json, std::string_view id = {}, std::string_view type = {});
  // A client that reconnects continues after the event `id`, if there is one.
  void put_heartbeat(std::string_view id = {});

  // Tells a browser how long it waits before it reconnects. It is part of the next object, because
  // some readers would report an empty event otherwise.
  void put_retry(std::chrono::milliseconds delay);

  // Further heartbeats have this id, so that a client also gets past events that were not for it.
  void resume_after(std::string_view id) { resume_id_ = id; }

  // Call it before sending objects that were encoded elsewhere. It postpones the heartbeat, and
  // returns what has been put here, which must precede them.
  std::string take_preceding() {
    last_ = Clock::now();
    return std::exchange(text_, {});
  }

  // Returns what is to be sent now, which may be nothing.
  Chunk take();
  // Returns the rest of the body, with the object that says why it ends.
  std::string take_last(std::string_view reason = "node-leaving",
                        const ProblemDetails* problem = nullptr);
  // Returns when take() has a heartbeat or the end, if nothing is put.
  Duration time_left() const;

  // Returns false if the client may get no further objects.
  bool is_authenticated() const { return validity_.holds(); }

 private:
  using Clock = std::chrono::steady_clock;

  Format format_ = Format::lines;
  std::string text_;  // not yet sent
  std::string resume_id_;
  Clock::time_point last_ = Clock::now();
  std::optional<Clock::time_point> end_;
  Validity validity_;
  std::optional<Outsider> outsider_;
  Quota::Share share_;
};

}  // namespace goakt::server
