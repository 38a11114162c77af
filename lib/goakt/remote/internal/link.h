#pragma once

#include "goakt/actor/ports/remote.h"
#include "goakt/base/mutex.h"
#include "goakt/net/function.h"
#include "goakt/net/link.h"
#include "goakt/remote/internal/client_connection.h"
#include "goakt/remote/internal/connector.h"
#include "goakt/remote/internal/outgoing_ask.h"
#include "goakt/remote/peer_client.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <variant>
#include <vector>

namespace goakt::remote {

// An item of work that waits for an outgoing connection to another node. It is a request, an ask,
// or a function that is called with the connection.
struct LinkWork {
  // Gets the connection, on its thread, or the reason why there is none, on any thread.
  using Task = net::Function<void(Result<ClientConnection*>)>;

  // The peers that understand a request.
  enum class Audience : std::uint8_t { any, goaktd };

  struct Request {
    net::Bytes frame;
    ClientConnection::ResponseHandler on_response;
    Audience audience;
  };

  std::size_t size() const {
    if (const auto* ask = std::get_if<OutgoingAsk>(&what)) return ask->size();
    const auto* request = std::get_if<Request>(&what);
    return request != nullptr ? request->frame.size() : 0;
  }

  TimePoint deadline;
  std::variant<Request, OutgoingAsk, Task> what;
};

// The outgoing connections to one peer for one kind of traffic: tells, asks or other requests. See
// net::Link. Thread-safe.
class Link final : public net::Link<ClientConnection, LinkWork, net::Threads::any> {
 public:
  using Audience = LinkWork::Audience;
  // The error of a request whose audience does not include the peer.
  static constexpr ErrorCode kNotGoaktd = ErrorCode::method_call_not_allowed;

  // A link with one connection. The calls to a peer that does not speak duplex are passed to
  // `legacy`, which is null for tells.
  Link(const RemoteAccess& runtime, Traffic traffic, std::shared_ptr<Connector> connector,
       std::shared_ptr<Link> legacy);
  // A link for the calls of the legacy protocol, each of which needs a connection to itself.
  Link(const RemoteAccess& runtime, std::shared_ptr<Connector> connector,
       std::size_t max_idle_connections);

  // Sends the request and passes its response to `on_response`, usually on the connection's thread,
  // which must not block. Errors: those of submit(), Dialer::dial and ClientConnection::send.
  void call(net::Bytes frame, TimePoint deadline, ClientConnection::ResponseHandler on_response,
            Audience audience = Audience::any);
  // The same for an ask.
  void ask(OutgoingAsk ask, TimePoint deadline);
  // Counts a call that has failed before it has reached a connection.
  void count_unsent(const Error& why);

  // Ends the connections, and with them the calls in flight. Later calls dial again. Has no effect
  // on the link of tells.
  void break_off(const Error& why);

  // Calls the task once, possibly before it returns. Only for the link of tells.
  void run(LinkWork::Task task) { submit({TimePoint::max(), std::move(task)}); }

  // Counts the connections that have ended although this side still wanted them.
  std::uint64_t lost_connections() const { return lost_connections_; }

  void add_stats(ClientStats& sums) const;

 private:
  using Base = net::Link<ClientConnection, LinkWork, net::Threads::any>;

  void dial(TimePoint deadline, Dialed done) override;
  void send(ClientConnection* connection, LinkWork& work) override;
  void reject(LinkWork& work, const Error& why) override;
  void on_lost(const ClientConnection& connection) override;
  TimePoint now() const override;
  void wake_at(TimePoint time, std::function<void()> task) override;
  bool has_timers() const override;

  void observe_calls(const ConnectionPtr& connection);
  void begin(LinkWork work);
  void call_legacy(LinkWork work);
  void count_failure(const Error& why);

  const RemoteAccess runtime_;
  const Traffic traffic_;
  const std::shared_ptr<Connector> connector_;
  const std::shared_ptr<Link> legacy_;
  std::atomic<std::uint64_t> requests_{0};
  std::atomic<std::uint64_t> failed_requests_{0};
  std::atomic<std::uint64_t> lost_connections_{0};
  std::atomic<bool> is_lost_{false};  // nothing has been sent since a connection was lost

  Mutex dialed_mutex_;
  // This includes the connections that were replaced after a silence, and still await responses.
  std::vector<std::weak_ptr<ClientConnection>> dialed_ GOAKT_GUARDED_BY(dialed_mutex_);
};

}  // namespace goakt::remote
