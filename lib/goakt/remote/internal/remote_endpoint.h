#pragma once

#include "goakt/actor/ports/remote.h"
#include "goakt/base/host_port.h"
#include "goakt/remote/internal/client_connection.h"
#include "goakt/remote/internal/connector.h"
#include "goakt/remote/internal/link.h"
#include "goakt/remote/internal/system_messages.h"
#include "goakt/remote/internal/tell_sender.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/transport.h"
#include "goakt/remote/wire/buffer.h"
#include "goakt/remote/wire/metadata.h"
#include "goakt/remote/wire/payload.h"
#include "goakt/remote/wire/serializers.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace google::protobuf {
class MessageLite;
}

namespace goakt::remote {

// Sends all outgoing messages and requests of this node to one peer. It has three connection pools
// (Link): one for tells, one for asks, and one for other requests, including those of death watch.
// To preserve the order of messages, an ask is sent only after the earlier tells for the same actor
// have reached that actor's mailbox. Thread-safe.
class RemoteEndpoint final : public RemoteRoute {
 public:
  RemoteEndpoint(const RemoteAccess& runtime, std::shared_ptr<Dialer> dialer, ClientOptions options,
                 std::string host, std::uint16_t port);

  Status deliver(const Address& to, Envelope* message) override;
  Status pass_on(const Address& to, Envelope* message, GrainSource source) override;
  Status deliver_or_return(const Address& to, Message& ask, OnMissing on_missing) override;
  void watch(const Address& actor, const Pid& watcher, std::function<void(Status)> done) override;
  void watch_activation(const Address& actor, std::string_view activation, const Pid& watcher,
                        std::function<void(Status)> done) override;
  void unwatch(const Address& actor, const Pid& watcher) override;
  void command(const Address& actor, RemoteCommand command, Duration timeout,
               std::function<void(Status)> done) override;

  // See Link::call.
  void call(net::Bytes frame, TimePoint deadline, ClientConnection::ResponseHandler on_response);
  // The same on the connection of tells, with their timeout. The peer must respond at once.
  void call_with_tells(net::Bytes frame, ClientConnection::ResponseHandler on_response);

  // See Client::fail_open_calls.
  void fail_open_calls(const Error& why) {
    for (const auto& link : {legacy_calls_, asks_}) link->break_off(why);
    requests_->break_off(Error(ErrorCode::request_timeout, why.message()));
  }

  // See Client::lost_connections.
  std::uint64_t lost_connections() const { return tell_link_->lost_connections(); }

  // Frees what has not been used since the last call. Returns true if that applies to everything.
  bool release_if_idle();
  // Returns true if the endpoint has been used since that call.
  bool is_used() const;

  void add_stats(ClientStats& sums);

  // See TellSender::add_congested.
  void add_congested(TimePoint since, std::vector<std::string>& actors) {
    tells_->add_congested(since, actors);
  }

  // See TellSender::mark_tells.
  std::function<bool()> mark_tells(const std::string& sender) { return tells_->mark_tells(sender); }

  // See TellSender::mark_all_tells.
  std::function<bool(const Address&)> mark_all_tells() { return tells_->mark_all_tells(); }

  // Returns HOST:PORT.
  std::string node() const { return join_host_port(host_, port_); }

  // Rejects further messages and waits until `deadline` for queued ones to be acknowledged. The
  // remaining messages become dead letters.
  void close(TimePoint deadline);

 private:
  Status tell(const Address& to, const Message& message, bool is_limited,
              GrainSource source = GrainSource::this_node);
  // Sends a Terminated when the earlier tells of the actor `ended` to `watcher` have ended.
  Status send_terminated(const Address& watcher, const std::string& ended,
                         const wire::OutgoingPayload& payload,
                         std::span<const wire::Header> headers);
  // Sends a watch or an unwatch.
  void send_system(const google::protobuf::MessageLite& request, Duration lifetime,
                   ClientConnection::ResponseHandler on_response);
  // The same for a request that names a watcher.
  template <class Request>
  void send_with_watcher(Request request, const Pid& watcher, Duration lifetime,
                         ClientConnection::ResponseHandler on_response);
  // Sends a request whose response has no content. `metadata` may be null.
  void request(const google::protobuf::MessageLite& request, const wire::Metadata* metadata,
               TimePoint deadline, std::string_view response_type,
               std::function<void(Status)> done);

  // Calls `send` with the time that remains until `deadline` when the earlier tells for `actor` are
  // in its mailbox or have become dead letters, or at `expiry`. Its errors count as failed calls of
  // the link: remote_send_backpressure, request_timeout.
  void after_tells(const std::shared_ptr<Link>& link, const Address& actor, std::size_t bytes,
                   TimePoint deadline, TimePoint expiry,
                   net::Function<void(Link&, Result<Duration>)> send);
  void flush_actor(const Address& actor, Duration timeout, std::function<void(Status)> done);

  const RemoteAccess runtime_;
  const ClientOptions options_;
  const std::string host_;
  const std::uint16_t port_;
  const std::shared_ptr<Connector> connector_;
  const std::shared_ptr<Link> legacy_calls_;
  const std::shared_ptr<Link> tell_link_;
  const std::shared_ptr<Link> asks_;
  const std::shared_ptr<Link> requests_;
  const std::shared_ptr<TellSender> tells_;
  const std::shared_ptr<SystemMessages> system_messages_;
};

}  // namespace goakt::remote
