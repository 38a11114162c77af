#pragma once

#include "goakt/actor/pid.h"
#include "goakt/actor/ports/ask_group.h"
#include "goakt/actor/ports/handle_table.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/system.h"
#include "goakt/base/async/quota.h"
#include "goakt/remote/internal/tell_stream.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/request.h"
#include "goakt/remote/service.h"
#include "goakt/remote/wire/remote_error.h"

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::remote {

// The result of a request, or the error that is sent as its response.
template <class T>
using RequestResult = tl::expected<T, wire::RemoteError>;

using wire::RemoteCode;

inline tl::unexpected<wire::RemoteError> reject(RemoteCode code, const Error& error) {
  return tl::unexpected<wire::RemoteError>(wire::to_remote(code, error));
}

inline tl::unexpected<wire::RemoteError> reject(RemoteCode code, std::string text) {
  return tl::unexpected<wire::RemoteError>(wire::RemoteError{code, std::move(text)});
}

// The services that all handlers of requests from other nodes share: the lookup of local actors by
// address, and the checks that apply to every request. A handler that continues on another thread
// keeps a shared_ptr to this object. Thread-safe.
class HandlerContext : public std::enable_shared_from_this<HandlerContext> {
 public:
  HandlerContext(ActorSystem& system, ServiceOptions options);

  ActorSystem& system;
  const RemoteAccess runtime;
  const ServiceOptions options;
  TellStreams tell_streams{runtime};
  // The asks that this node runs for its peers.
  AskGroup asks{ErrorCode::remoting_disabled};
  // The requests that wait for room in a mailbox, and their tells.
  std::atomic<std::size_t> parked_frames{0};
  std::atomic<std::size_t> parked_tells{0};
  // A request stays in its pool after its connection has closed, so connections do not limit it.
  Quota in_requests_pool{Limit::requests_pool, options.max_pool_bytes};
  Quota in_placement_pool{Limit::placement_pool, options.max_pool_bytes};

  // Returns goakt://SYSTEM@HOST:PORT/NAME.
  std::string address_of(std::string_view name) const { return prefix_ + std::string(name); }

  // The local actor to which a message from another node should be delivered, as found by looking
  // up the message's address.
  struct Receiver {
    // The actor, or its former handle if it has moved to another node. May be empty.
    Pid pid = {};
    // Its messages wait in its mailbox (LocalActors::find_starting).
    bool is_starting = false;

    bool accepts_messages() const { return is_starting || pid.is_running(); }
  };

  // The path may be the end of a longer one, unless it `is_whole` and this node is in a cluster.
  Receiver find_receiver(std::string_view address, bool is_whole = false) const;
  // For an address without a receiver: returns the grain that another node expects there, if any.
  // Its next message asks the store, because two outdated caches could pass it back and forth.
  std::optional<GrainId> forget_grain_at(std::string_view address) const;
  // Returns a handle to a sender, local or remote, or an empty Pid if the address is invalid.
  Pid sender(std::string_view address);

  const wire::Serializers& serializers() const { return *options.serializers; }

  // Rejects requests after close() and while the system is not running.
  RequestResult<void> check_enabled() const;
  // Rejects requests that name another node.
  RequestResult<void> check_host(std::string_view host, std::int32_t port) const;
  // As above, for HOST:PORT.
  RequestResult<void> check_address(std::string_view host_port) const;
  // Returns the whole context of a message, with its attributes. The keys of a goaktd keep their
  // case. Go changes it, so those of others are converted to lower case.
  RequestResult<ContextRef> context_of(std::span<const wire::Header> headers,
                                       bool is_from_goaktd = false) const;

  // Identifies the bearer token in the request's metadata, if it has one.
  TokenHolder token_holder(const Request& request) const;

  // Rejects further requests, and fails the open asks.
  void close() { asks.close(); }

 private:
  const std::string prefix_;
  const std::string host_port_;
  // The handles of remote senders, if there is no client.
  HandleTable senders_{runtime, Client::kKeptHandles};
};

// Each registers the handlers of one group of requests.
void add_message_requests(Handlers& handlers, HandlerContext& node);
void add_actor_requests(Handlers& handlers, HandlerContext& node);
void add_grain_requests(Handlers& handlers, HandlerContext& node);
void add_spawn_requests(Handlers& handlers, HandlerContext& node);
void add_client_requests(Handlers& handlers, HandlerContext& node);
void add_member_requests(Handlers& handlers, HandlerContext& node);
void add_placement_requests(Handlers& handlers, HandlerContext& node);
void add_delivery_requests(Handlers& handlers, HandlerContext& node);
void add_system_requests(Handlers& handlers, HandlerContext& node);

// The time for a stop or restart: until the request's deadline, at most the shutdown timeout.
Duration time_left(const HandlerContext& node, const Request& request);
// Reinstates an actor of this node. Returns when it accepts messages again, or after a second if it
// is blocked. As with a Go node, a message that is sent after the response finds it running.
void reinstate_blocking(const Pid& pid);

// Returns the address of an actor for a response, in a form that the peer can parse.
inline std::string address_for_peer(const Pid& actor, bool is_from_goaktd) {
  return is_from_goaktd ? actor.path() : short_address(actor.path());
}

// Returns true while other nodes must not start top-level actors here.
bool is_cordoned(const HandlerContext& node);

}  // namespace goakt::remote
