#pragma once

#include "goakt/base/clock.h"
#include "goakt/net/bytes.h"
#include "goakt/net/connection.h"
#include "goakt/net/function.h"

#include <memory>
#include <string_view>
#include <utility>

namespace goakt::remoting {

// The client side of one connection. With either protocol, requests and responses are passed as
// frames of the legacy one.
//
// Call all methods except post() and is_duplex() on the transport's thread.
class ClientConnection : public net::ConnectionHandler,
                         public std::enable_shared_from_this<ClientConnection> {
 public:
  // Gets the frame of the response, which is valid during the call, or the error that prevented it.
  using ResponseHandler = net::Function<void(Result<std::string_view> frame)>;

  // Always calls `on_response`, on an error possibly before it returns.
  virtual void send(net::Bytes frame, TimePoint deadline, ResponseHandler on_response) = 0;

  // Like send(), but the request may wait for the next flush(), to be written together with others.
  virtual void enqueue(net::Bytes frame, TimePoint deadline, ResponseHandler on_response) {
    send(std::move(frame), deadline, std::move(on_response));
  }

  virtual void flush() {}

  // Sets a function that is called when the connection takes no further requests, before the
  // handlers of requests in flight get an error. It is not called after close().
  void on_closed(net::Function<void()> callback) { on_closed_ = std::move(callback); }

  // Returns true while the connection takes requests.
  virtual bool is_open() const = 0;
  virtual bool is_duplex() const = 0;

  // Returns true if the peer has identified itself as a goaktd.
  virtual bool is_goaktd() const { return false; }

  // Runs the task on the transport's thread. Returns false if that thread has ended.
  virtual bool post(net::Function<void()> task) = 0;

  // Requests in flight fail, and the connection is then reset.
  virtual void close() = 0;

  // Closes the connection. One of asks or other requests first waits for those in flight.
  virtual void retire() { close(); }

 protected:
  struct InFlightRequest {
    TimePoint deadline;
    ResponseHandler on_response;
  };

  void report_closed() {
    if (auto callback = std::exchange(on_closed_, {})) callback();
  }

 private:
  net::Function<void()> on_closed_;
};

}  // namespace goakt::remoting
