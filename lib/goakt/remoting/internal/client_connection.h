#pragma once

#include "goakt/actor/remote.h"
#include "goakt/base/clock.h"
#include "goakt/net/bytes.h"
#include "goakt/net/connection.h"
#include "goakt/net/function.h"
#include "goakt/remoting/transport.h"

#include <deque>
#include <memory>
#include <string_view>

namespace goakt::remoting {

// The client side of one connection: sends request frames and matches the responses to them by
// their order. Any error closes the connection, because after it the order is lost.
//
// Call all methods except post() on the transport's thread.
class ClientConnection final : public net::ConnectionHandler,
                               public std::enable_shared_from_this<ClientConnection> {
 public:
  // Gets the frame of the response, which is valid during the call, or the error that prevented it.
  using ResponseHandler = net::Function<void(Result<std::string_view> frame)>;

  static std::shared_ptr<ClientConnection> start(const RemoteAccess& runtime,
                                                 std::unique_ptr<Transport> transport);

  // Use start(); public for std::make_shared.
  ClientConnection(const RemoteAccess& runtime, std::unique_ptr<Transport> transport);

  // Always calls `on_response`, on an error possibly before it returns. If there is no response by
  // `deadline`, the connection is closed.
  void send(net::Bytes frame, TimePoint deadline, ResponseHandler on_response);

  // Sets a function that is called when the connection ends, before the handlers of requests in
  // flight are called with the error. It is not called after close().
  void on_closed(net::Function<void()> callback) { on_closed_ = std::move(callback); }

  bool is_open() const noexcept { return is_open_; }

  // Runs the task on the transport's thread. Returns false if that thread has ended. Thread-safe.
  bool post(net::Function<void()> task) { return transport_->post(std::move(task)); }

  void close();

  std::size_t on_data(std::string_view bytes) override;
  void on_close(Status why) override;

 private:
  struct InFlightRequest {
    TimePoint deadline;
    ResponseHandler on_response;
  };

  void end(const Error& why);
  void schedule_timeout();

  const RemoteAccess runtime_;
  const std::unique_ptr<Transport> transport_;
  std::deque<InFlightRequest> in_flight_;  // in the order in which they were sent
  net::Function<void()> on_closed_;
  bool is_open_ = true;
  // When the next timer fires, which may have been set for an earlier request.
  TimePoint timer_at_ = TimePoint::max();
};

}  // namespace goakt::remoting
