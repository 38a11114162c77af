#include "goakt/remoting/internal/remote_endpoint.h"

#include "goakt/actor/directory.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/system_options.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/remoting/internal/payloads.h"
#include "goakt/remoting/internal/response.h"
#include "goakt/wire/batch.h"
#include "goakt/wire/big_endian.h"
#include "goakt/wire/metadata.h"
#include "goakt/wire/sentinel.h"

#include <algorithm>
#include <chrono>
#include <internal/remoting.pb.h>
#include <thread>
#include <utility>
#include <vector>

namespace goakt::remoting {

namespace {

// Time beyond a request's timeout in which the peer can report the timeout itself.
constexpr auto kGracePeriod = std::chrono::seconds(1);
// The timeout of asks that have none.
constexpr auto kMaxAskTime = std::chrono::hours(1);

// How often the requests that wait for tells are checked for their deadlines.
constexpr auto kExpiryInterval = std::chrono::milliseconds(250);

// Replaces the time until the deadline, with which the metadata of a request ends.
void set_remaining(wire::Buffer& frame, Duration remaining) {
  const std::string_view block =
      wire::parse_frame(frame.view(), wire::FrameKind::request)->metadata;
  char* const end = frame.data() + (block.data() - frame.data()) + block.size();
  wire::store_big_endian(end - sizeof(std::int64_t), std::max<std::int64_t>(remaining.count(), 1));
}

// Bytes of a frame that the endpoint keeps while they are sent; see net::Bytes::own.
struct SharedFrame {
  std::shared_ptr<const TellFrame> frame;

  const char* data() const { return frame->bytes.data(); }

  std::size_t size() const { return frame->bytes.size(); }
};

Outbox::Limits limits_of(const ClientOptions& options) {
  Outbox::Limits limits;
  limits.max_frame_size = options.max_frame_size;
  limits.messages_per_frame = options.messages_per_frame;
  return limits;
}

// Returns an error unless there is a response of that type.
Status check_response(Result<std::string_view> response, std::string_view type) {
  GOAKT_TRY(const std::string_view bytes, std::move(response));
  GOAKT_CHECK(parse_response(bytes, type));
  return {};
}

// Also drops the receivers that the peer does not have from the cache of names.
Status read_tell_response(const RemoteAccess& runtime, Result<std::string_view> response) {
  GOAKT_TRY(const std::string_view bytes, std::move(response));
  GOAKT_TRY(const wire::Frame frame, parse_response(bytes, "internalpb.RemoteTellResponse"));
  const auto& directory = runtime.ports().directory;
  if (frame.body.empty() || !directory) return {};
  internalpb::RemoteTellResponse parsed;
  if (parsed.ParseFromArray(frame.body.data(), static_cast<int>(frame.body.size())))
    for (const std::string& name : parsed.missing_actors()) directory->forget_name(name);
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

Result<Message> first_reply(const wire::Serializers& serializers, std::string_view bytes) {
  GOAKT_TRY(const wire::Frame frame, parse_response(bytes, wire::kAskResponseType));
  std::vector<std::string_view> payloads;
  GOAKT_CHECK(wire::parse_ask_response(frame.body, payloads));
  if (payloads.empty()) return fail(ErrorCode::invalid_response);
  return decode(serializers, payloads.front(), wire::UnknownTypes::keep);
}

// Locks a mutex that is never held for more than a microsecond. Yields a few times before it
// blocks, because waking a blocked thread takes a hundred times as long.
void lock_with_yield(Mutex& mutex) GOAKT_ACQUIRE(mutex) {
  for (int i = 0; i < 20; ++i) {
    if (mutex.try_lock()) return;
    std::this_thread::yield();
  }
  mutex.lock();
}

}  // namespace

RemoteEndpoint::RemoteEndpoint(const RemoteAccess& runtime, std::shared_ptr<Dialer> dialer,
                               ClientOptions options, std::string host, std::uint16_t port)
    : runtime_(runtime),
      options_(std::move(options)),
      host_(std::move(host)),
      port_(port),
      pool_(std::make_shared<ConnectionPool>(runtime_, dialer, options_, host_, port_)),
      connector_(std::make_shared<Connector>(runtime_, std::move(dialer), options_, host_, port_)),
      asks_(std::make_shared<Lane>(runtime_, Traffic::asks, connector_, pool_)),
      requests_(std::make_shared<Lane>(runtime_, Traffic::requests, connector_, pool_)),
      outbox_(limits_of(options_)) {}

Status RemoteEndpoint::deliver(const Address& to, Envelope* envelope) {
  Message message(envelope);
  return RemoteAccess::is_ask(*envelope) ? deliver_or_return(to, message, {})
                                         : tell(to, message, true);
}

Status RemoteEndpoint::deliver_held(const Address& to, Envelope* envelope) {
  return RemoteAccess::is_ask(*envelope) ? deliver(to, envelope)
                                         : tell(to, Message(envelope), false);
}

// -- tells

Status RemoteEndpoint::tell(const Address& to, const Message& message, bool is_limited) {
  GOAKT_TRY(const wire::OutgoingPayload payload, encode(*options_.serializers, message));
  const Envelope& envelope = *message.get();
  const Pid sender = runtime_.sender_of(envelope);
  std::vector<wire::Header> headers;
  if (envelope.context != nullptr) headers = wire::headers_of(envelope.context);
  if (const auto* ended = message.as<Terminated>(); ended != nullptr && !ended->moved_to.empty())
    headers.push_back({kMovedToHeader, ended->moved_to});
  const std::size_t slot = TellOrder::slot_of(to);
  ConnectionPtr idle_connection;
  {
    lock_with_yield(mutex_);
    const MutexLock lock(mutex_, std::adopt_lock);
    if (is_closed_) return fail(ErrorCode::remoting_disabled);
    if (sender != last_sender_) {
      last_sender_ = sender;
      last_sender_path_ = sender.path();
    }
    GOAKT_CHECK(outbox_.add(last_sender_path_, to.text(), payload, headers, is_limited));
    order_.add_tell(slot);
    if (link_ == LinkState::down) {
      link_ = LinkState::dialing;
    } else {
      if (!should_flush()) return {};
      is_flushing_ = true;
      idle_connection = connection_;
    }
  }
  if (idle_connection)
    post_flush(idle_connection);
  else
    dial();
  return {};
}

// While other frames are in flight, a frame that is not full waits for more messages: the peer
// would not handle it earlier, and fewer frames cost both sides less.
bool RemoteEndpoint::should_flush() const {
  if (link_ != LinkState::up || is_flushing_) return false;
  if (frames_in_flight_ == 0) return !outbox_.is_empty();
  return frames_in_flight_ < options_.max_frames_in_flight && outbox_.full_frames() != 0 &&
         !is_outdated();
}

bool RemoteEndpoint::is_outdated() const {
  return connector_->is_duplex() && !connection_->is_duplex();
}

void RemoteEndpoint::dial() {
  connector_->connect(Traffic::tells, [self = shared_from_this()](Result<ConnectionPtr> made) {
    self->connected(std::move(made));
  });
}

void RemoteEndpoint::connected(Result<ConnectionPtr> made) {
  if (!made) return dead_letter_queued(made.error());
  const ConnectionPtr connection = *std::move(made);
  connection->on_closed([self = shared_from_this()] {
    ++self->lost_connections_;
    self->connector_->on_legacy_failure();
    self->disconnected();
  });
  std::vector<Call> calls;
  {
    MutexLock lock(mutex_);
    // close() waits for queued tells, but not for the connection.
    if (is_closed_ && outbox_.is_empty() && calls_.empty()) {
      link_ = LinkState::down;
      lock.unlock();
      return connection->close();
    }
    link_ = LinkState::up;
    connection_ = connection;
    is_flushing_ = true;
    calls.swap(calls_);
  }
  for (Call& call : calls) send(*connection, std::move(call));
  flush(*connection);
}

void RemoteEndpoint::disconnected() {
  {
    MutexLock lock(mutex_);
    connection_.reset();
    is_flushing_ = false;
    link_ = outbox_.is_empty() ? LinkState::down : LinkState::dialing;
    if (link_ == LinkState::down) return;
  }
  dial();
}

void RemoteEndpoint::send(ClientConnection& connection, Call call) const {
  connection.send(std::move(call.frame), runtime_.clock().now() + options_.tell_timeout,
                  std::move(call.on_response));
}

void RemoteEndpoint::post_flush(const ConnectionPtr& connection) {
  if (!connection->post([self = shared_from_this(), connection] { self->flush(*connection); }))
    dead_letter_queued(Error(ErrorCode::system_shutting_down));
}

void RemoteEndpoint::flush(ClientConnection& connection) {
  for (;;) {
    std::shared_ptr<TellFrame> frame;
    {
      MutexLock lock(mutex_);
      if (&connection != connection_.get()) return;
      is_flushing_ = false;
      if (!should_flush()) return;
      if (frames_in_flight_ == 0 && is_outdated()) {
        // Nothing is in flight, so the tells keep their order across the change of protocols.
        is_flushing_ = true;
        lock.unlock();
        connection.close();
        return disconnected();
      }
      frame = outbox_.take();
      is_flushing_ = true;
      ++frames_in_flight_;
    }
    if (!connection.is_duplex()) connector_->on_legacy_use();
    // The connection calls its handlers, so it exists then.
    auto on_response = [self = shared_from_this(), &connection,
                        frame](Result<std::string_view> response) mutable {
      self->on_tell_acknowledged(connection, std::move(frame), std::move(response));
    };
    send(connection, {net::Bytes::own(SharedFrame{frame}), std::move(on_response)});
  }
}

void RemoteEndpoint::on_tell_acknowledged(const ClientConnection& connection,
                                          std::shared_ptr<TellFrame> frame,
                                          Result<std::string_view> response) {
  const Status accepted = read_tell_response(runtime_, std::move(response));
  if (!accepted) dead_letter_frame(*frame, accepted.error());
  finish_tells(frame->messages);
  ConnectionPtr next;
  {
    MutexLock lock(mutex_);
    outbox_.recycle(std::move(frame));
    --frames_in_flight_;
    if (should_flush()) {
      is_flushing_ = true;
      next = connection_;
    }
  }
  frames_done_.notify_all();
  if (next.get() == &connection)
    flush(*next);
  else if (next)
    post_flush(next);
}

void RemoteEndpoint::finish_tells(std::size_t count) {
  std::vector<TellOrder::Request> due;
  {
    MutexLock lock(mutex_);
    due = order_.finish(count);
  }
  for (TellOrder::Request& request : due) request.resume();
}

void RemoteEndpoint::dead_letter_queued(const Error& why) {
  std::vector<std::shared_ptr<TellFrame>> lost;
  std::vector<Call> calls;
  {
    MutexLock lock(mutex_);
    if (link_ == LinkState::dialing) link_ = LinkState::down;
    is_flushing_ = false;
    while (auto frame = outbox_.take()) lost.push_back(std::move(frame));
    calls.swap(calls_);
  }
  for (Call& call : calls) call.on_response(unexpected(why.clone()));
  for (const auto& frame : lost) {
    dead_letter_frame(*frame, why);
    finish_tells(frame->messages);
  }
  frames_done_.notify_all();
}

void RemoteEndpoint::dead_letter_frame(const TellFrame& frame, const Error& why) {
  failed_tells_ += frame.messages;
  const std::string reason = errors::remote_send_failure(why.clone()).message();
  const auto parsed = wire::parse_frame(frame.bytes.view(), wire::FrameKind::request);
  wire::Batch batch;
  if (!parsed || !wire::parse_tell(parsed->body, batch)) return;
  for (const wire::RemoteMessage& message : batch.messages)
    if (const auto named = wire::read_named(message.payload))  // skips messages of the runtime
      runtime_.record_dead_letter(message.sender, message.receiver, named->type_name, reason);
}

// -- requests

Status RemoteEndpoint::deliver_or_return(const Address& to, Message& message,
                                         std::function<void(Message)> on_missing) {
  GOAKT_TRY(const wire::OutgoingPayload payload, encode(*options_.serializers, message));
  const TimePoint now = runtime_.clock().now();
  const auto limit = runtime_.ask_limit(*message.get());
  const TimePoint deadline = limit.value_or(now + kMaxAskTime);
  wire::Metadata metadata;
  metadata.headers = wire::headers_of(message.get()->context);
  metadata.remaining = deadline - now;
  wire::Buffer frame;
  GOAKT_TRY(wire::OpenFrame open, wire::OpenFrame::with_metadata(frame, wire::kAskType, metadata));
  wire::BatchWriter writer(frame, open, options_.max_frame_size);
  GOAKT_CHECK(writer.add(runtime_.sender_of(*message.get()).path(), to.text(), payload));
  GOAKT_CHECK(writer.finish(deadline - now));
  // Without `on_missing`, the message is not needed while the ask is in flight.
  const std::uint64_t origin = message.get()->origin;
  Message kept = on_missing ? std::move(message) : Message();
  call_after_tells(*asks_, to, std::move(frame), deadline, deadline + kGracePeriod,
                   [runtime = runtime_, serializers = options_.serializers, to, origin, limit,
                    kept = std::move(kept),
                    on_missing = std::move(on_missing)](Result<std::string_view> response) mutable {
                     if (!response)
                       return RemoteAccess::answer(
                           origin,
                           unexpected(errors::remote_send_failure(std::move(response).error())));
                     Result<Message> reply = first_reply(*serializers, *response);
                     // The asker notices its own timeout, and records the dead letter as for a
                     // local actor.
                     if (!reply && reply.error().code() == ErrorCode::request_timeout && limit &&
                         runtime.clock().now() >= *limit)
                       return;
                     if (reply || !reports_missing_actor(*response))
                       return RemoteAccess::answer(origin, std::move(reply));
                     Error missing = note_missing_actor(runtime, to);
                     if (on_missing) return on_missing(std::move(kept));
                     RemoteAccess::answer(origin, unexpected(std::move(missing)));
                   });
  return {};
}

void RemoteEndpoint::call(net::Bytes frame, TimePoint deadline,
                          ClientConnection::ResponseHandler on_response) {
  requests_->call(std::move(frame), deadline, std::move(on_response));
}

void RemoteEndpoint::call_after_tells(Lane& lane, const Address& actor, wire::Buffer frame,
                                      TimePoint deadline, TimePoint expiry,
                                      ClientConnection::ResponseHandler on_response) {
  const TimePoint limit = time_after(deadline, kGracePeriod);
  const std::size_t slot = TellOrder::slot_of(actor);
  MutexLock lock(mutex_);
  if (!order_.has_pending_tell(slot)) {
    lock.unlock();
    return lane.call(net::Bytes::own(std::move(frame)), limit, std::move(on_response));
  }
  if (order_.is_full()) {
    lock.unlock();
    return on_response(fail(ErrorCode::remote_send_backpressure));
  }
  const std::size_t bytes = frame.size();
  auto resume = [this, &lane, frame = std::move(frame), deadline, limit,
                 on_response = std::move(on_response)]() mutable {
    const TimePoint now = runtime_.clock().now();
    if (now >= limit) return on_response(fail(ErrorCode::request_timeout));
    set_remaining(frame, deadline - now);
    lane.call(net::Bytes::own(std::move(frame)), limit, std::move(on_response));
  };
  order_.hold(slot, {bytes, expiry, std::move(resume)});
  schedule_expiry();
}

void RemoteEndpoint::schedule_expiry() {
  if (!order_.holds_requests() || std::exchange(is_expiry_scheduled_, true)) return;
  runtime_.at(runtime_.clock().now() + kExpiryInterval, [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (!self) return;
    MutexLock lock(self->mutex_);
    auto expired = self->order_.take_expired(self->runtime_.clock().now());
    self->is_expiry_scheduled_ = false;
    self->schedule_expiry();
    lock.unlock();
    for (TellOrder::Request& request : expired) request.resume();
  });
}

void RemoteEndpoint::call_with_tells(net::Bytes frame,
                                     ClientConnection::ResponseHandler on_response) {
  Call call{std::move(frame), std::move(on_response)};
  MutexLock lock(mutex_);
  if (is_closed_) {
    lock.unlock();
    return call.on_response(fail(ErrorCode::remoting_disabled));
  }
  if (const ConnectionPtr connection = connection_) {
    lock.unlock();
    connection->post([self = shared_from_this(), connection, call = std::move(call)]() mutable {
      self->send(*connection, std::move(call));
    });
    return;
  }
  calls_.push_back(std::move(call));
  if (std::exchange(link_, LinkState::dialing) == LinkState::dialing) return;
  lock.unlock();
  dial();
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
       [response_type, done = std::move(done)](Result<std::string_view> response) {
         done(check_response(std::move(response), response_type));
       });
}

void RemoteEndpoint::watch(const Address& actor, const Pid& watcher,
                           std::function<void(Status)> done) {
  auto query = request_about<internalpb::RemoteWatchRequest>(actor, host_, port_);
  query.set_watcher_address(watcher.path());
  request(query, nullptr, runtime_.clock().now() + options_.watch_timeout,
          "internalpb.RemoteWatchResponse",
          [runtime = runtime_, actor, done = std::move(done)](Status watched) {
            if (is_actor_missing(watched))
              return done(unexpected(note_missing_actor(runtime, actor)));
            done(std::move(watched));
          });
}

void RemoteEndpoint::unwatch(const Address& actor, const Pid& watcher) {
  auto query = request_about<internalpb::RemoteUnWatchRequest>(actor, host_, port_);
  query.set_watcher_address(watcher.path());
  request(query, nullptr, runtime_.clock().now() + options_.watch_timeout,
          "internalpb.RemoteUnWatchResponse", [](const Status&) {});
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
        command != RemoteCommand::flush)
      status = {};
    if (done) return done(std::move(status));
    if (!status)
      runtime.options().logger.warn("a command for a remote actor failed",
                                    {{"actor", path}, {"reason", status.error().message()}});
  };
  switch (command) {
    case RemoteCommand::flush:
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
  // The wait does not expire: forwarders rely on it to send no more while a mailbox is full.
  call_after_tells(*requests_, actor, std::move(frame), time_after(runtime_.clock().now(), timeout),
                   TimePoint::max(), [done = std::move(done)](Result<std::string_view> response) {
                     done(check_response(std::move(response), "internalpb.RemoteLookupResponse"));
                   });
}

void RemoteEndpoint::add_stats(ClientStats& sums) {
  pool_->add_stats(sums);
  asks_->add_stats(sums);
  requests_->add_stats(sums);
  sums.failed_tells += failed_tells_;
  sums.lost_connections += lost_connections_;
  MutexLock lock(mutex_);
  sums.tells += order_.tells();
  sums.pending_tells += order_.pending_tells();
}

void RemoteEndpoint::close(TimePoint deadline) {
  ConnectionPtr connection;
  {
    MutexLock lock(mutex_);
    is_closed_ = true;
    const auto left = std::max(deadline - runtime_.clock().now(), Duration::zero());
    frames_done_.wait_for(lock, left, [this]() GOAKT_REQUIRES(mutex_) {
      return outbox_.is_empty() && frames_in_flight_ == 0;
    });
    connection = connection_;
  }
  dead_letter_queued(Error(ErrorCode::system_shutting_down));
  if (connection) connection->post([connection] { connection->close(); });
  // Last, because requests may have waited for those tells.
  pool_->close();
  asks_->close();
  requests_->close();
}

}  // namespace goakt::remoting
