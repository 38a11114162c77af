#pragma once

#include "goakt/actor/ports/remote.h"
#include "goakt/base/clock.h"
#include "goakt/net/alarm.h"
#include "goakt/net/bytes.h"
#include "goakt/net/connection.h"
#include "goakt/net/function.h"
#include "goakt/remote/internal/client_connection.h"
#include "goakt/remote/transport.h"
#include "goakt/remote/wire/serializers.h"

#include <deque>
#include <memory>
#include <string_view>

namespace goakt::remote {

// The client side of a connection in the legacy remoting protocol. It sends request frames, and
// matches responses to requests by their order. Any error closes the connection, because later
// responses could no longer be matched to the right requests.
class LegacyConnection final : public ClientConnection {
 public:
  static std::shared_ptr<LegacyConnection> start(
      const RemoteAccess& runtime, std::unique_ptr<Transport> transport, Traffic traffic,
      std::shared_ptr<const wire::Serializers> serializers);

  // Use start(); public for std::make_shared.
  LegacyConnection(const RemoteAccess& runtime, std::unique_ptr<Transport> transport,
                   Traffic traffic, std::shared_ptr<const wire::Serializers> serializers);

  // If there is no response by `deadline`, the connection is closed.
  void send(net::Bytes frame, TimePoint deadline, ResponseHandler on_response) override;
  // Sends the ask as a batch of one.
  void ask(OutgoingAsk ask, TimePoint deadline) override;

  bool is_open() const override { return is_open_; }

  bool is_duplex() const override { return false; }

  bool post(net::Function<void()> task) override { return transport_->post(std::move(task)); }

  void close() override;
  void end(const Error& why) override;
  void retire() override;

  std::size_t on_data(std::string_view bytes) override;
  void on_close(Status why) override;

 private:
  struct InFlightRequest {
    TimePoint deadline;
    ResponseHandler on_response;
  };

  void respond(ResponseHandler& on_response, Result<duplex::Message> response);
  void schedule_timeout();
  void check_deadline();

  const RemoteAccess runtime_;
  const std::unique_ptr<Transport> transport_;
  const Traffic traffic_;
  const std::shared_ptr<const wire::Serializers> serializers_;
  std::deque<InFlightRequest> in_flight_;  // in the order in which they were sent
  bool is_open_ = true;
  bool is_retired_ = false;
  net::Alarm alarm_;  // may have been set for an earlier request
};

}  // namespace goakt::remote
