#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/net/bytes.h"
#include "goakt/net/function.h"
#include "goakt/net/link_connection.h"
#include "goakt/remote/duplex/message.h"
#include "goakt/remote/internal/outgoing_ask.h"

#include <cstdint>
#include <memory>
#include <utility>

namespace goakt::remote {

// What a connection carries. The values are its lane in the duplex protocol.
enum class Traffic : std::uint8_t { requests = 0, tells = 1, asks = 2 };

// The base class of an outgoing remoting connection. It lets callers use the duplex protocol and
// the legacy protocol through one interface. Asks and responses are passed as duplex::Message
// values. Tells and other requests are passed as encoded frames (remote/wire/frame.h), which both
// protocols can send unchanged.
//
// retire() closes the connection once the requests in flight have finished. A connection that
// carries tells is closed at once instead, because the wait for tells might never end.
//
// Call all methods except post() and is_duplex() on the connection's thread.
class ClientConnection : public net::LinkConnection,
                         public std::enable_shared_from_this<ClientConnection> {
 public:
  // Gets the response, whose views are valid during the call, or the error that prevented it.
  using ResponseHandler = net::Function<void(Result<duplex::Message> response)>;

  // Always calls `on_response`, on an error possibly before it returns.
  virtual void send(net::Bytes frame, TimePoint deadline, ResponseHandler on_response) = 0;

  // Like send(), but the request may wait for the next flush(), to be written together with others.
  virtual void enqueue(net::Bytes frame, TimePoint deadline, ResponseHandler on_response) {
    send(std::move(frame), deadline, std::move(on_response));
  }

  // The same for an ask, which the connection ends.
  virtual void ask(OutgoingAsk ask, TimePoint deadline) = 0;

  // Ends the connection as if it had broken. The requests in flight fail with that error.
  virtual void end(const Error& why) = 0;

  // Sets a function that is called whenever a request or an ask ends without a response, before its
  // caller learns that.
  void on_failure(net::Function<void(const Error&)> callback) { on_failure_ = std::move(callback); }

  // Returns true while the connection takes requests.
  virtual bool is_open() const = 0;
  virtual bool is_duplex() const = 0;

  // Returns true if the peer has identified itself as a goaktd.
  virtual bool is_goaktd() const { return false; }

 protected:
  void report_failure(const Error& why) {
    if (on_failure_) on_failure_(why);
  }

 private:
  net::Function<void(const Error&)> on_failure_;
};

}  // namespace goakt::remote
