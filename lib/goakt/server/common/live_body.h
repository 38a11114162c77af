#pragma once

#include "goakt/server/common/message.h"
#include "goakt/server/common/object_writer.h"
#include "goakt/server/common/problem_response.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::server {

// Encoded objects that the bodies of many clients share.
using SharedText = std::shared_ptr<const std::string>;

// A handle through which a producer writes JSON objects to a streaming HTTP response. The objects
// are sent as fast as the client reads them, without a dedicated thread. An ObjectWriter formats
// them as NDJSON or server-sent events, and adds heartbeats. The body ends automatically in the
// cases that ObjectWriter lists, for example when the client's credential expires.
//
// This move-only handle may be used on any thread, and may outlive the server. No method blocks,
// and none has an effect after the body has ended. Destroying the handle ends the body,
// without the final object that would tell the client the reason.
class LiveBody {
 public:
  // The bytes that a producer may be ahead of the connection.
  static constexpr std::size_t kWindow = 64 << 10;

  // Returns a response with status 200. When its head has been sent, `begin` gets the body.
  // `maxAge` does not end the body before `begin` has put something or has returned.
  static Response respond(ObjectWriter writer, std::function<void(LiveBody)> begin);

  LiveBody(LiveBody&&) noexcept = default;
  LiveBody& operator=(LiveBody&& other) noexcept;
  ~LiveBody();

  // `changed` is called after has_room() has become true again, and after the body has ended by
  // itself. It runs on any thread, also within put() and just after the handle was destroyed, and
  // must not block. Earlier changes are not reported, so check both afterwards.
  void watch(std::function<void()> changed);

  // See http::server::Stream::extend_write_timeout.
  void extend_write_timeout(Duration timeout);

  // Returns false if the body has ended, for example because the client has gone.
  bool is_open() const;
  // Returns false while the producer should wait for the client, and after the end.
  bool has_room() const;

  ObjectWriter::Format format() const;

  // See ObjectWriter::encode.
  void put(std::string_view json, std::string_view id = {}, std::string_view type = {});
  // Sends objects that were encoded in format(), if there are any. A client that reconnects can
  // continue after `resume_id` once it has them.
  void put(SharedText encoded, std::string_view resume_id);
  // See ObjectWriter::take_last. Without a reason, there is no last object.
  void end(std::string_view reason, const ProblemDetails* problem = nullptr);

 private:
  class State;

  explicit LiveBody(std::shared_ptr<State> state) : state_(std::move(state)) {}

  std::shared_ptr<State> state_;
};

}  // namespace goakt::server
