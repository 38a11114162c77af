#include "goakt/remote/internal/remote_endpoint.h"

#include "goakt/actor/messages.h"
#include "goakt/actor/ports/directory.h"
#include "goakt/actor/ports/watch_losses.h"
#include "goakt/actor/system_options.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/base/host_port.h"
#include "goakt/base/limits.h"
#include "goakt/remote/internal/outgoing_ask.h"
#include "goakt/remote/internal/payloads.h"
#include "goakt/remote/internal/response.h"
#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/metadata.h"
#include "goakt/remote/wire/sentinel.h"

#include <chrono>
#include <internal/remoting.pb.h>
#include <utility>
#include <vector>

namespace goakt::remote {

namespace {

// Time beyond a request's timeout in which the peer can report the timeout itself.
constexpr auto kGracePeriod = std::chrono::seconds(1);

// Replaces the time until the deadline, with which the metadata of a request ends.
void set_remaining(wire::Buffer& frame, Duration remaining) {
  const std::string_view block =
      wire::parse_frame(frame.view(), wire::FrameKind::request)->metadata;
  wire::Metadata::set_remaining(frame.data() + (block.data() - frame.data()) + block.size(),
                                remaining);
}

// Returns an error unless there is a response of that type.
Status check_response(const Result<duplex::Message>& response, std::string_view type) {
  GOAKT_CHECK(response_body(response, type));
  return {};
}

// Returns true if the peer has no such actor.
template <class T>
bool is_actor_missing(const Result<T>& response) {
  return !response && response.error().code() == ErrorCode::address_not_found;
}

// Drops an actor that its node does not have from the cache of names. Returns the error for users.
Error note_missing_actor(const RemoteAccess& runtime, const Address& actor) {
  if (const auto& directory = runtime.ports().directory)
    directory->forget_name(actor.qualified_name());
  return errors::actor_not_found(actor.text());
}

}  // namespace

RemoteEndpoint::RemoteEndpoint(const RemoteAccess& runtime, std::shared_ptr<Dialer> dialer,
                               ClientOptions options, std::string host, std::uint16_t port)
    : runtime_(runtime),
      options_(std::move(options)),
      host_(std::move(host)),
      port_(port),
      connector_(std::make_shared<Connector>(runtime_, std::move(dialer), options_, host_, port_)),
      legacy_calls_(std::make_shared<Link>(runtime_, connector_, options_.max_idle_connections)),
      tell_link_(std::make_shared<Link>(runtime_, Traffic::tells, connector_, nullptr)),
      asks_(std::make_shared<Link>(runtime_, Traffic::asks, connector_, legacy_calls_)),
      requests_(std::make_shared<Link>(runtime_, Traffic::requests, connector_, legacy_calls_)),
      tells_(std::make_shared<TellSender>(runtime_, options_, connector_, tell_link_)),
      system_messages_(std::make_shared<SystemMessages>(
          runtime_, options_, join_host_port(host_, port_), requests_, tells_)) {}

Status RemoteEndpoint::deliver(const Address& to, Envelope* envelope) {
  Message message(envelope);
  return RemoteAccess::is_ask(*envelope) ? deliver_or_return(to, message, {})
                                         : tell(to, message, true);
}

Status RemoteEndpoint::pass_on(const Address& to, Envelope* envelope, GrainSource source) {
  return RemoteAccess::is_ask(*envelope) ? deliver(to, envelope)
                                         : tell(to, Message(envelope), false, source);
}

// -- tells

Status RemoteEndpoint::tell(const Address& to, const Message& message, bool is_limited,
                            GrainSource source) {
  GOAKT_TRY(const wire::OutgoingPayload payload, encode(*options_.serializers, message));
  const Envelope& envelope = *message.get();
  const Pid sender = runtime_.sender_of(envelope);
  std::vector<wire::Header> headers;
  if (envelope.context != nullptr) headers = wire::headers_of(envelope.context);
  if (const auto* ended = message.as<Terminated>()) {
    if (!ended->moved_to.empty()) headers.push_back({kMovedToHeader, ended->moved_to});
    if (!connector_->is_legacy() || is_long_address(ended->path))
      return send_terminated(to, ended->path, payload, headers);
    is_limited = false;  // its sender cannot try again
  }
  std::string hops;
  if (source != GrainSource::this_node) {
    hops = std::to_string(static_cast<unsigned>(next_hop(source)));
    headers.push_back({kPassedOnHeader, hops});
  }
  return tells_->tell(to, sender, payload, headers, is_limited);
}

Status RemoteEndpoint::send_terminated(const Address& watcher, const std::string& ended,
                                       const wire::OutgoingPayload& payload,
                                       std::span<const wire::Header> headers) {
  wire::Buffer frame;
  wire::BatchWriter writer(frame, wire::kTellType, options_.max_frame_size);
  GOAKT_CHECK(writer.add(ended, watcher.text(), payload, headers));
  GOAKT_CHECK(writer.finish());
  auto log_failure = [logger = runtime_.options().logger, ended,
                      path = watcher.text()](const Result<duplex::Message>& response) {
    if (!response)
      logger.warn("cannot notify a remote watcher",
                  {{"actor", ended}, {"watcher", path}, {"reason", response.error().message()}});
  };
  auto send = [messages = system_messages_, bytes = std::string(frame.view()),
               log_failure = std::move(log_failure)]() mutable {
    messages->send(std::move(bytes), kDeathWatchLifetime, std::move(log_failure));
  };
  tells_->after_tells(watcher, {.bytes = frame.size(),
                                .expiry = TimePoint::max(),
                                .resume = std::move(send),
                                .sender = ended,
                                .is_limited = false});
  return {};
}

// -- requests

Status RemoteEndpoint::deliver_or_return(const Address& to, Message& message,
                                         OnMissing on_missing) {
  GOAKT_TRY(OutgoingAsk ask,
            OutgoingAsk::of(runtime_, options_, to, message, std::move(on_missing)));
  const TimePoint deadline = ask.deadline();
  const TimePoint limit = time_after(deadline, kGracePeriod);
  if (!tells_->has_pending_tells(to)) {
    asks_->ask(std::move(ask), limit);
    return {};
  }
  const std::size_t bytes = ask.size();
  after_tells(asks_, to, bytes, deadline, limit,
              [held = std::move(ask), limit](Link& link, Result<Duration> remaining) mutable {
                if (!remaining) return held.fail(std::move(remaining).error());
                held.set_remaining(*remaining);
                link.ask(std::move(held), limit);
              });
  return {};
}

void RemoteEndpoint::call(net::Bytes frame, TimePoint deadline,
                          ClientConnection::ResponseHandler on_response) {
  requests_->call(std::move(frame), deadline, std::move(on_response));
}

void RemoteEndpoint::after_tells(const std::shared_ptr<Link>& link, const Address& actor,
                                 std::size_t bytes, TimePoint deadline, TimePoint expiry,
                                 net::Function<void(Link&, Result<Duration>)> send) {
  const bool is_refused =
      tells_->has_pending_tells(actor) &&
      at_limit(Limit::requests_after_tells, tells_->holds_too_many_requests(actor));
  auto resume = [runtime = runtime_, link, deadline, is_refused, send = std::move(send)]() mutable {
    const TimePoint now = runtime.clock().now();
    if (!is_refused && now < time_after(deadline, kGracePeriod)) return send(*link, deadline - now);
    Error why(is_refused ? ErrorCode::remote_send_backpressure : ErrorCode::request_timeout);
    link->count_unsent(why);
    send(*link, unexpected(std::move(why)));
  };
  if (is_refused) return resume();
  tells_->after_tells(actor, {bytes, expiry, std::move(resume)});
}

void RemoteEndpoint::call_with_tells(net::Bytes frame,
                                     ClientConnection::ResponseHandler on_response) {
  tell_link_->run(
      [runtime = runtime_, timeout = options_.tell_timeout, frame = std::move(frame),
       on_response = std::move(on_response)](Result<ClientConnection*> connection) mutable {
        if (!connection) return on_response(unexpected(std::move(connection).error()));
        (*connection)
            ->enqueue(std::move(frame), runtime.clock().now() + timeout, std::move(on_response));
      });
}

// -- requests about one remote actor

namespace {

template <class Request>
Request request_about(const Address& actor, const std::string& host, std::uint16_t port) {
  Request request;
  request.set_host(host);
  request.set_port(port);
  request.set_name(std::string(actor.qualified_name()));
  return request;
}

}  // namespace

void RemoteEndpoint::request(const google::protobuf::MessageLite& request,
                             const wire::Metadata* metadata, TimePoint deadline,
                             std::string_view response_type, std::function<void(Status)> done) {
  wire::Buffer frame;
  if (Status written = wire::append_frame(frame, request, metadata); !written)
    return done(std::move(written));
  call(net::Bytes::own(std::move(frame)), deadline,
       [response_type, done = std::move(done)](const Result<duplex::Message>& response) {
         done(check_response(response, response_type));
       });
}

void RemoteEndpoint::send_system(const google::protobuf::MessageLite& request, Duration lifetime,
                                 ClientConnection::ResponseHandler on_response) {
  wire::Buffer frame;
  if (Status written = wire::append_frame(frame, request); !written)
    return on_response(unexpected(std::move(written).error()));
  system_messages_->send(std::string(frame.view()), lifetime, std::move(on_response));
}

// The kind of the peer may be unknown yet. A GoAkt (Go) that knows only direct parents refuses the
// whole path, and then gets the short address.
template <class Request>
void RemoteEndpoint::send_with_watcher(Request request, const Pid& watcher, Duration lifetime,
                                       ClientConnection::ResponseHandler on_response) {
  request.set_watcher_address(watcher.path());
  if (!is_long_address(request.watcher_address()))
    return send_system(request, lifetime, std::move(on_response));
  Request second = request;
  second.set_watcher_address(short_address(request.watcher_address()));
  wire::Buffer frame;
  if (Status written = wire::append_frame(frame, second); !written)
    return on_response(unexpected(std::move(written).error()));
  send_system(request, lifetime,
              [messages = system_messages_, bytes = std::string(frame.view()), lifetime,
               done = std::move(on_response)](Result<duplex::Message> response) mutable {
                if (!response || !error_in(*response).is(ErrorCode::invalid_argument))
                  return done(std::move(response));
                messages->send(std::move(bytes), lifetime, std::move(done));
              });
}

void RemoteEndpoint::watch(const Address& actor, const Pid& watcher,
                           std::function<void(Status)> done) {
  watch_activation(actor, {}, watcher, std::move(done));
}

void RemoteEndpoint::watch_activation(const Address& actor, std::string_view activation,
                                      const Pid& watcher, std::function<void(Status)> done) {
  auto query = request_about<internalpb::RemoteWatchRequest>(actor, host_, port_);
  query.set_activation(std::string(activation));
  send_with_watcher(
      std::move(query), watcher, options_.watch_timeout,
      [runtime = runtime_, actor, done = std::move(done)](const Result<duplex::Message>& response) {
        Status watched = check_response(response, "internalpb.RemoteWatchResponse");
        if (is_actor_missing(watched)) return done(unexpected(note_missing_actor(runtime, actor)));
        done(std::move(watched));
      });
}

void RemoteEndpoint::unwatch(const Address& actor, const Pid& watcher) {
  send_with_watcher(request_about<internalpb::RemoteUnWatchRequest>(actor, host_, port_), watcher,
                    kDeathWatchLifetime, [](const Result<duplex::Message>&) {});
}

void RemoteEndpoint::command(const Address& actor, RemoteCommand command, Duration timeout,
                             std::function<void(Status)> done) {
  wire::Metadata metadata;
  metadata.remaining = timeout;
  const TimePoint deadline =
      time_after(runtime_.clock().now(), saturated_sum(timeout, kGracePeriod));
  const auto ended = [runtime = runtime_, command, path = actor.text(),
                      done = std::move(done)](Status status) {
    // A command for an actor that does not exist succeeds, as in GoAkt.
    if (!status && status.error().is(ErrorCode::address_not_found) &&
        command != RemoteCommand::flush && command != RemoteCommand::probe)
      status = {};
    if (done) return done(std::move(status));
    if (!status)
      runtime.options().logger.warn("a command for a remote actor failed",
                                    {{"actor", path}, {"reason", status.error().message()}});
  };
  if (command == RemoteCommand::probe && actor.name() == kNodeProbeName) {
    const auto lookup = request_about<internalpb::RemoteLookupRequest>(actor, host_, port_);
    wire::Buffer frame;
    if (Status written = wire::append_frame(frame, lookup); !written)
      return ended(std::move(written));
    return system_messages_->probe(std::string(frame.view()), deadline, ended);
  }
  switch (command) {
    case RemoteCommand::flush:
    case RemoteCommand::probe:
      return flush_actor(actor, timeout, ended);
    case RemoteCommand::stop:
      return request(request_about<internalpb::RemoteStopRequest>(actor, host_, port_), &metadata,
                     deadline, "internalpb.RemoteStopResponse", ended);
    case RemoteCommand::restart:
      return request(request_about<internalpb::RemoteReSpawnRequest>(actor, host_, port_),
                     &metadata, deadline, "internalpb.RemoteReSpawnResponse", ended);
    case RemoteCommand::reinstate:
      return request(request_about<internalpb::RemoteReinstateRequest>(actor, host_, port_),
                     nullptr, deadline, "internalpb.RemoteReinstateResponse", ended);
  }
}

void RemoteEndpoint::flush_actor(const Address& actor, Duration timeout,
                                 std::function<void(Status)> done) {
  auto query = request_about<internalpb::RemoteLookupRequest>(actor, host_, port_);
  query.set_flush(true);
  const wire::Metadata metadata{.headers = {}, .remaining = timeout};
  wire::Buffer frame;
  if (Status written = wire::append_frame(frame, query, &metadata); !written)
    return done(std::move(written));
  const std::size_t bytes = frame.size();
  auto send = [runtime = runtime_, tells = tells_, failed = tells_->failed_tells(),
               began = runtime_.clock().now(), timeout, frame = std::move(frame),
               done = std::move(done)](Link& link, Result<Duration> admitted) mutable {
    if (!admitted) return done(unexpected(std::move(admitted).error()));
    // A node that has accepted the tells has not failed, however long that has taken.
    const TimePoint now = runtime.clock().now();
    const TimePoint deadline = time_after(tells->failed_tells() == failed ? now : began, timeout);
    if (now >= time_after(deadline, kGracePeriod)) {
      link.count_unsent(Error(ErrorCode::request_timeout));
      return done(fail(ErrorCode::request_timeout));
    }
    set_remaining(frame, deadline - now);
    link.call(net::Bytes::own(std::move(frame)), time_after(deadline, kGracePeriod),
              [done = std::move(done)](const Result<duplex::Message>& response) {
                done(check_response(response, "internalpb.RemoteLookupResponse"));
              });
  };
  // The wait does not expire: forwarders rely on it to send no more while a mailbox is full.
  after_tells(requests_, actor, bytes, TimePoint::max(), TimePoint::max(), std::move(send));
}

void RemoteEndpoint::add_stats(ClientStats& sums) {
  legacy_calls_->add_stats(sums);
  asks_->add_stats(sums);
  requests_->add_stats(sums);
  tells_->add_stats(sums);
  system_messages_->add_stats(sums);
}

bool RemoteEndpoint::release_if_idle() {
  const bool has_no_tells = tells_->release_if_idle() && tell_link_->release_if_idle();
  const bool has_no_asks = asks_->release_if_idle();
  const bool has_no_requests = system_messages_->is_idle() && requests_->release_if_idle();
  return legacy_calls_->release_if_idle() && has_no_tells && has_no_asks && has_no_requests;
}

bool RemoteEndpoint::is_used() const {
  return tell_link_->is_used() || asks_->is_used() || requests_->is_used() ||
         legacy_calls_->is_used();
}

void RemoteEndpoint::close(TimePoint deadline) {
  tells_->drain(deadline);
  system_messages_->close(deadline);
  // For a peer that is not a goaktd, system messages have become tells.
  tells_->drain(deadline);
  tells_->close();
  // Last, because requests may have waited for those tells.
  for (const auto& link : {legacy_calls_, asks_, requests_})
    link->close(ErrorCode::remoting_disabled);
}

}  // namespace goakt::remote
