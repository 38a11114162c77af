#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/bytes.h"
#include "goakt/net/connection.h"
#include "goakt/net/endpoint.h"
#include "goakt/remote/request.h"
#include "goakt/remote/transport.h"
#include "goakt/remote/wire/frame.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

namespace goakt::remote {

// The server side of one connection in the legacy remoting protocol. It splits the received bytes
// into requests. It handles one request at a time, because this protocol matches responses to
// requests only by their order. It reads nothing more until the handler has responded, which
// applies back-pressure to the peer.
//
// It runs on the thread of its Transport. write() and abort() are thread-safe.
class GOAKT_INTERNAL_API Session final : public net::ConnectionHandler,
                                         public ResponseWriter,
                                         public std::enable_shared_from_this<Session> {
 public:
  Session(std::shared_ptr<const Handlers> handlers, std::unique_ptr<Transport> transport,
          Clock& clock, std::uint32_t max_frame_size = wire::kLargestMaxFrameSize,
          const net::Endpoint& peer = {});

  std::size_t on_data(std::string_view bytes) override;
  void on_drained() override;
  void on_close(Status why) override;

  void write(net::Bytes frame) override;
  void abort() override;

 private:
  // Decides which thread sends the response: on_data(), if the handler responds before it returns,
  // otherwise a task that the response posts to the transport's thread.
  enum class HandlerState : std::uint8_t { running, responded, returned };

  // Both return false if no further request can be handled for now.
  bool handle(std::string_view frame);
  bool send_response();
  void on_response();
  void close();

  const std::shared_ptr<const Handlers> handlers_;
  const std::unique_ptr<Transport> transport_;
  Clock& clock_;
  const std::uint32_t max_frame_size_;
  const net::Endpoint peer_;
  bool is_open_ = true;
  bool is_awaiting_response_ = false;
  std::atomic<HandlerState> handler_state_{HandlerState::running};
  // Written before handler_state_ becomes `responded`, read after that.
  net::Bytes response_;
  bool is_aborted_ = false;
};

}  // namespace goakt::remote
