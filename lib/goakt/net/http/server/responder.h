#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/net/bytes.h"
#include "goakt/net/function.h"
#include "goakt/net/http/server/message.h"
#include "goakt/net/loop.h"

#include <memory>
#include <string>

namespace goakt::http::server {

namespace internal {
class Session;
}

// A response body that is sent while it is being produced. This move-only handle may be used by any
// thread, but by only one at a time, and it may outlive the server. No method blocks. Destroying
// the handle before end() closes the connection, so that the client knows that the body is
// incomplete.
class GOAKT_INTERNAL_API Stream {
 public:
  Stream() = default;
  Stream(Stream&&) noexcept = default;
  Stream& operator=(Stream&& other) noexcept;
  ~Stream();

  // Sends a piece of the body. `ready` is called on the connection's loop when the next piece may
  // follow, or when the client has gone; it is destroyed without a call if the server has stopped
  // or the stream has ended. A writer that does not wait for it loses the connection if the client
  // falls behind by 16 MiB.
  void write(std::string piece, net::Function<void()> ready = {});
  // The same for bytes that have another owner, which several streams can share.
  void write(net::Bytes piece, net::Function<void()> ready = {});
  // Calls `done` on the connection's loop after the delay, or as soon as is_canceled() is true. It
  // is destroyed without a call by the next wait(), by end(), and if the server has stopped.
  void wait(Duration delay, net::Function<void()> done);
  // Gives the client this time instead of Limits::write to read a part, until the server stops.
  void extend_write_timeout(Duration timeout);
  // Completes the body. The handle is empty afterwards.
  void end();
  // Returns true if the producer should call end(): the client has gone or has only asked for the
  // head, or the server stops. In the last case, a final piece can still be written.
  bool is_canceled() const;

 private:
  friend class Responder;

  std::shared_ptr<internal::Session> session_;
};

// A handle through which one HTTP request must be answered. It is move-only, may be used by any
// thread but by only one at a time, and may outlive the server. No method blocks, calls a handler
// or fails; if the client has gone, the response is dropped. Destroying the handle without a
// response sends status 500.
class GOAKT_INTERNAL_API Responder {
 public:
  Responder() = default;
  explicit Responder(std::shared_ptr<internal::Session> session);
  Responder(Responder&&) noexcept = default;
  Responder& operator=(Responder&& other) noexcept;
  ~Responder();

  // Returns false if the handle is empty, as it is after send() and stream().
  explicit operator bool() const noexcept { return session_ != nullptr; }

  // Sends the whole response.
  void send(Response response);
  // Sends the head, with headers that keep proxies from storing or delaying the stream, and its
  // body as the first piece.
  Stream stream(Response head);

  // Calls `gone` on the connection's loop if the client leaves before the response. That includes a
  // client that only ends its half of the connection, which otherwise still gets its response.
  void watch_client(net::Function<void()> gone) const;

  // The loop of the connection. It runs tasks until the server stops, also if the client has gone.
  net::Loop loop() const;

 private:
  std::shared_ptr<internal::Session> session_;
};

}  // namespace goakt::http::server
