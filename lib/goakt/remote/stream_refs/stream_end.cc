#include "goakt/remote/stream_refs/stream_end.h"

#include "goakt/actor/ports/remote.h"
#include "goakt/remote/actor_calls.h"
#include "goakt/remote/client_remote_nodes.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"

#include <atomic>
#include <chrono>
#include <cstddef>
#include <string_view>
#include <utility>

namespace goakt::stream_refs {

namespace {

std::atomic<std::size_t> living_ends{0};

constexpr std::chrono::milliseconds kTick{2'500};
// For how long an open stream may be silent, and a subscriber looks for its endpoint.
constexpr auto kPeerTimeout = std::chrono::seconds(10);
// For how long an endpoint waits for its subscriber, and an end for the last word of its peer.
constexpr auto kLifetime = std::chrono::seconds(30);
constexpr std::chrono::milliseconds kLookupPause{200};

struct LookUpAgain {};

Error no_endpoint(const StreamRef& ref) {
  return Error(ErrorCode::actor_not_found,
               "the reference " + ref.to_string() + " has expired, or has been used");
}

Error broken(const std::string& reason) {
  return Error(ErrorCode::connection_lost, "the stream is broken: " + reason);
}

// GoAkt reports none of these faults to the other end of the stream.
Status check_silent_peer(std::string_view name, const Result<ActorMetric>& metric) {
  if (!metric) return unexpected(broken("its other end is gone: " + metric.error().message()));
  if (metric->processed == 0)
    return unexpected(broken(
        "its other end has handled no message; a Go application needs stream.RemoteOptions()"));
  // A sink ignores an element of another type, and then never asks for more.
  if (name.starts_with(wire::kSinkEndpoint) && metric->dead_letters != 0)
    return fail(ErrorCode::invalid_message, "the sink does not take these elements");
  return {};
}

}  // namespace

std::size_t StreamEnd::count() {
  return living_ends.load(std::memory_order_relaxed);
}

StreamEnd::StreamEnd(std::optional<StreamRef> endpoint)
    : is_peer_goaktd_(endpoint && !endpoint->type.empty()), endpoint_(std::move(endpoint)) {
  living_ends.fetch_add(1, std::memory_order_relaxed);
}

StreamEnd::~StreamEnd() {
  living_ends.fetch_sub(1, std::memory_order_relaxed);
}

void StreamEnd::receive(ReceiveContext& ctx) {
  if (ctx.message<PostStart>()) {
    self_ = ctx.self();
    ctx.schedule(Tick(), kTick, "tick");
  } else if (ctx.message<Start>()) {
    internal::call_handler(*this, &StreamEnd::start, ctx, ctx.message_value());
  } else if (ctx.message<Tick>()) {
    on_tick(ctx);
  } else if (ctx.message<LookUpAgain>()) {
    look_up();
  } else if (ctx.message<Found>()) {
    on_found(ctx.take<Found>().address);
    if (phase_ == Phase::unconnected) ctx.schedule_once(LookUpAgain(), kLookupPause, "lookup");
  } else if (const auto* probed = ctx.message<Probed>()) {
    if (!probed->status) break_off(probed->status.error().clone());
  } else if (ctx.message<Drain>()) {
    close(fail(ErrorCode::relocation_in_progress,
               "the node of the stream is being drained; ask for a new one"));
  } else if (const auto* subscribe = ctx.message<wire::StreamSubscribe>()) {
    on_subscribe(*subscribe, ctx.sender());
  } else if (const auto* failure = ctx.message<wire::StreamError>()) {
    if (is_from_peer(failure->stream)) on_last_word(unexpected(failure->error()));
  } else if (!on_message(ctx)) {
    ctx.unhandled();
  }
}

Status StreamEnd::post_stop(Context& ctx) {
  Status outcome = ctx.system().is_running()
                       ? fail(ErrorCode::dead, "an end of the stream has been stopped")
                       : fail(ErrorCode::system_shutting_down, "a node of the stream is stopping");
  if (phase_ == Phase::open) send(last_word(outcome));
  report(std::move(outcome));
  return {};
}

// -- The subscription

Task<void> StreamEnd::start(const Start&, ReceiveContext& ctx) {
  counters_ = &internal::count_as_stream(ctx, "_references");
  if (is_subscriber()) look_up();
  return run(ctx);
}

void StreamEnd::look_up() {
  if (phase_ != Phase::unconnected) return;
  const RemoteAccess runtime(*self_.system());
  const StreamRef& ref = *endpoint_;
  if (ref.host == runtime.options().host && ref.port == runtime.options().port) {
    const Pid endpoint = runtime.actors().find({}, ref.name);
    if (!endpoint) return close(unexpected(no_endpoint(ref)));
    return open(endpoint, self_.name());
  }
  client_ = remote::ClientRemoteNodes::client_of(runtime.system());
  if (!client_) return close(fail(ErrorCode::remoting_disabled));
  client_
      ->call({ref.host, static_cast<std::uint16_t>(ref.port)}, wire::FindActor{ref.name},
             kPeerTimeout)
      .then([self = self_](Result<Address> address) {
        static_cast<void>(self.tell(Found{std::move(address)}));
      });
}

// The stream stays unconnected if the lookup is worth another attempt.
void StreamEnd::on_found(Result<Address> address) {
  if (phase_ != Phase::unconnected) return;
  const bool is_late = ticks_ * kTick >= kPeerTimeout;
  if (address) {
    auto endpoint = client_->pid_of(*address);
    if (!endpoint) return break_off(std::move(endpoint).error());
    open(*endpoint, self_.name());
  } else if (address.error().is(ErrorCode::address_not_found)) {
    // GoAkt looks in the registry of its cluster, where an endpoint appears after its reference.
    if (is_late || is_peer_goaktd_) close(unexpected(no_endpoint(*endpoint_)));
  } else if (is_late) {
    break_off(std::move(address).error().while_doing("looking up " + endpoint_->to_string()));
  }
}

void StreamEnd::on_subscribe(const wire::StreamSubscribe& subscribe, const Pid& sender) {
  if (!sender) return;
  if (phase_ == Phase::unconnected && !is_subscriber()) {
    is_peer_goaktd_ = subscribe.is_goaktd;
    has_heard_peer_ = true;
    return open(sender, subscribe.stream);
  }
  const Error used(ErrorCode::actor_not_found, "the reference " + self_.name() + " has been used");
  static_cast<void>(sender.tell_from(self_, wire::StreamError::of(subscribe.stream, used)));
}

void StreamEnd::open(const Pid& peer, std::string stream) {
  if (peer.is_local()) {
    client_ = nullptr;
    is_peer_goaktd_ = true;
  } else {
    remote_ = RemoteHandles::pin(peer);
    client_ = remote::ClientRemoteNodes::client_of(*self_.system());
    if (!remote_ || !client_) return close(fail(ErrorCode::remoting_disabled));
    const HostPort node = wire::node_of(remote_->address);
    lost_connections_ = client_->lost_connections(node.host, node.port);
  }
  peer_ = peer;
  stream_ = std::move(stream);
  enter(Phase::open);
  on_open();
}

// -- Signs of life

bool StreamEnd::is_from_peer(const std::string& stream) {
  return stream == stream_ && is_from_peer(peer_);
}

bool StreamEnd::is_from_peer(const Pid& sender) {
  if (!peer_ || sender != peer_) return false;
  has_heard_peer_ = true;
  if (phase_ == Phase::open) ticks_ = 0;
  return true;
}

void StreamEnd::on_tick(ReceiveContext& ctx) {
  // An end on this node says its last word in any case, at the latest when it stops.
  if (has_heard_peer_ && peer_.is_local()) return ctx.cancel_schedule("tick");
  const auto waited = ++ticks_ * kTick;
  if (phase_ == Phase::unconnected && waited >= kLifetime) {
    close(fail(ErrorCode::request_timeout, "the reference has not been used within 30 seconds"));
  } else if (phase_ == Phase::closing && waited >= kLifetime) {
    report(unexpected(broken("the reader has not confirmed its end")));
    enter(Phase::closed);
  } else if (phase_ == Phase::open && is_peer_goaktd_) {
    if (waited > kPeerTimeout) return break_off(broken("its other end does not respond"));
    send_heartbeat();
  } else if (phase_ == Phase::open) {
    break_off_if_lost();
    if (phase_ == Phase::open && waited > kPeerTimeout) probe();
  }
}

// GoAkt sends no heartbeats.
void StreamEnd::probe() {
  ticks_ = 0;
  client_
      ->call(wire::node_of(remote_->address),
             remote::GetMetric{std::string(remote_->address.qualified_name())}, kPeerTimeout)
      .then(
          [self = self_, name = std::string(remote_->address.name())](Result<ActorMetric> metric) {
            static_cast<void>(self.tell(Probed{check_silent_peer(name, metric)}));
          });
}

// GoAkt does not number its messages, so any lost connection may have left a gap.
void StreamEnd::break_off_if_lost() {
  if (phase_ != Phase::open || is_peer_goaktd_) return;
  const HostPort node = wire::node_of(remote_->address);
  if (client_->lost_connections(node.host, node.port) != lost_connections_)
    break_off(broken("a connection was lost"));
}

// -- The end

void StreamEnd::send(Message message) const {
  RemoteAccess(*self_.system()).tell_urgently(peer_, std::move(message), self_);
}

void StreamEnd::close(Status outcome) {
  if (outcome) break_off_if_lost();
  // The coroutines of an actor that stops end with request_canceled. post_stop knows the reason.
  if (phase_ >= Phase::closing || self_.is_stopping()) return;
  if (phase_ == Phase::unconnected) {
    report(std::move(outcome));
    return enter(Phase::closed);
  }
  send(last_word(outcome));
  enter(Phase::closing);
  // A goaktd confirms that it has the whole stream.
  if (!outcome || !is_peer_goaktd_) report(std::move(outcome));
}

void StreamEnd::break_off(Error error) {
  if (phase_ >= Phase::closing) return;
  if (counters_ != nullptr) counters_->errors.fetch_add(1, std::memory_order_relaxed);
  Context(self_).log().log(LogLevel::warn, "a stream has broken", error,
                           {{"peer", peer_ ? peer_.path() : endpoint_->to_string()}});
  close(unexpected(std::move(error)));
}

void StreamEnd::on_last_word(Status outcome) {
  if (outcome) break_off_if_lost();
  if (phase_ == Phase::open && is_peer_goaktd_) send(last_word(outcome));
  report(std::move(outcome));
  enter(Phase::closed);
}

void StreamEnd::enter(Phase phase) {
  phase_ = phase;
  ticks_ = 0;
  if (phase == Phase::closed) static_cast<void>(self_.stop());
}

void StreamEnd::report(Status outcome) {
  if (!std::exchange(has_outcome_, true)) on_outcome(std::move(outcome));
}

}  // namespace goakt::stream_refs
