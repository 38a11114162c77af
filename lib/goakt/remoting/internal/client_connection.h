#pragma once

#include "goakt/base/clock.h"
#include "goakt/net/bytes.h"
#include "goakt/net/function.h"
#include "goakt/net/link_connection.h"

#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

namespace goakt::remoting {

// What a connection carries. The values are its lane in the duplex protocol.
enum class Traffic : std::uint8_t { requests = 0, tells = 1, asks = 2 };

// The client side of one connection. With either protocol, requests and responses are passed as
// frames of the legacy one.
//
// Call all methods except post() and is_duplex() on the transport's thread. retire() waits for the
// requests in flight, unless the connection carries tells.
class ClientConnection : public net::LinkConnection,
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

  // Returns true while the connection takes requests.
  virtual bool is_open() const = 0;
  virtual bool is_duplex() const = 0;

  // Returns true if the peer has identified itself as a goaktd.
  virtual bool is_goaktd() const { return false; }

 protected:
  struct InFlightRequest {
    TimePoint deadline;
    ResponseHandler on_response;
  };
};

}  // namespace goakt::remoting
