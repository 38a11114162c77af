#pragma once

#include "goakt/net/connection.h"
#include "goakt/net/function.h"

#include <utility>

namespace goakt::net {

// The interface that a client connection must implement to be managed by a connection pool (Link).
// Each protocol adds its own methods for sending requests. Call all methods except post() on the
// connection's thread.
class LinkConnection : public ConnectionHandler {
 public:
  // Runs the task on the connection's thread. Returns false if that thread has ended.
  virtual bool post(Function<void()> task) = 0;

  // Writes the requests that have waited to be written together.
  virtual void flush() {}

  // Requests in flight fail. The connection is then reset, so that the kernel does not deliver
  // them later.
  virtual void close() = 0;

  // Closes the connection, which gets no further requests. It may wait for those in flight.
  virtual void retire() { close(); }

  // Sets a function that is called when the connection takes no further requests, before the
  // handlers of requests in flight get an error. It need not be called after close().
  void on_closed(Function<void()> callback) { on_closed_ = std::move(callback); }

  // Sets a function that is called until then whenever a request ends, before its handler.
  // Protocols that never have several connections in a link need not call it.
  void on_answered(Function<void()> callback) { on_answered_ = std::move(callback); }

 protected:
  void report_closed() {
    on_answered_ = {};
    if (auto callback = std::exchange(on_closed_, {})) callback();
  }

  void report_answered() {
    if (on_answered_) on_answered_();
  }

 private:
  Function<void()> on_closed_;
  Function<void()> on_answered_;
};

}  // namespace goakt::net
