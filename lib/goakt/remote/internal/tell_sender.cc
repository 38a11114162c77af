#include "goakt/remote/internal/tell_sender.h"

#include "goakt/actor/lookup.h"
#include "goakt/actor/ports/directory.h"
#include "goakt/base/errors.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/limits.h"
#include "goakt/remote/internal/response.h"
#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/sentinel.h"

#include <algorithm>
#include <chrono>
#include <internal/remoting.pb.h>
#include <map>
#include <set>
#include <string_view>
#include <thread>
#include <utility>
#include <variant>

namespace goakt::remote {

namespace {

// How often the requests that wait for tells are checked for their deadlines.
constexpr auto kExpiryInterval = std::chrono::milliseconds(250);
// If all backlogs together have that many bytes, their receivers get no further tells. At twice as
// many, no receiver does.
constexpr std::size_t kMaxBacklogBytes = 128 * 1024 * 1024;
// Beyond this sum, only short backlogs grow. When the connection ends, its thread makes dead
// letters of all their tells.
constexpr std::uint64_t kMaxBacklogTells = 131'072;

// Bytes of a frame that the sender keeps while they are sent; see net::Bytes::own.
struct SharedFrame {
  std::shared_ptr<const TellFrame> frame;

  const char* data() const { return frame->bytes.data(); }

  std::size_t size() const { return frame->bytes.size(); }
};

TellBuffer::Limits limits_of(const ClientOptions& options) {
  TellBuffer::Limits limits;
  limits.max_frame_size = options.max_frame_size;
  limits.messages_per_frame = options.messages_per_frame;
  return limits;
}

// The result has views into the frame.
wire::Batch messages_of(const TellFrame& frame) {
  wire::Batch batch;
  // Cannot fail, because this node has written the frame.
  if (const auto parsed = wire::parse_frame(frame.bytes.view(), wire::FrameKind::request))
    static_cast<void>(wire::parse_tell(parsed->body, batch));
  return batch;
}

// Gives the senders the addresses that GoAkt (Go) can parse. The sender of a Terminated is the
// actor that has ended.
void shorten_senders(TellFrame& frame) {
  const wire::Batch batch = messages_of(frame);
  wire::Buffer bytes;
  wire::BatchWriter writer(bytes);
  for (const wire::RemoteMessage& message : batch.messages) {
    const std::string sender = short_address(message.sender);
    auto sentinel = wire::parse_sentinel(message.payload);
    auto* const ended = sentinel ? std::get_if<wire::Terminated>(&*sentinel) : nullptr;
    if (ended != nullptr)
      ended->actor = Address::parse(short_address(ended->actor.text())).value_or(ended->actor);
    const wire::OutgoingPayload payload =
        ended != nullptr ? wire::encode(*ended) : wire::OutgoingPayload::raw_view(message.payload);
    // Cannot fail, because the messages have fitted into a frame with longer addresses.
    static_cast<void>(writer.add(sender, message.receiver, payload, batch.headers_of(message)));
  }
  static_cast<void>(writer.finish());
  frame.bytes = std::move(bytes);
}

// Locks a mutex that is rarely held for more than a microsecond. Yields a few times before it
// blocks, because waking a blocked thread takes a hundred times as long.
void lock_with_yield(Mutex& mutex) GOAKT_ACQUIRE(mutex) {
  for (int i = 0; i < 20; ++i) {
    if (mutex.try_lock()) return;
    std::this_thread::yield();
  }
  mutex.lock();
}

}  // namespace

TellSender::TellSender(const RemoteAccess& runtime, const ClientOptions& options,
                       std::shared_ptr<Connector> connector, std::shared_ptr<Link> link)
    : runtime_(runtime),
      limits_(limits_of(options)),
      max_frames_in_flight_(options.max_frames_in_flight),
      timeout_(options.tell_timeout),
      connector_(std::move(connector)),
      link_(std::move(link)),
      buffer_(limits_) {}

Status TellSender::tell(const Address& to, const Pid& sender, const wire::OutgoingPayload& payload,
                        std::span<const wire::Header> headers, bool is_limited) {
  const std::size_t slot = TellOrder::slot_of(to);
  {
    lock_with_yield(mutex_);
    const MutexLock lock(mutex_, std::adopt_lock);
    if (is_draining_) return fail(ErrorCode::remoting_disabled);
    if (!backlogs_.empty() && is_limited &&
        at_limit(Limit::tell_backlogs, !admits(to.text(), payload.size())))
      return fail(ErrorCode::remote_send_backpressure);
    if (sender != last_sender_) {
      last_sender_ = sender;
      last_sender_path_ = sender.path();
      last_sender_slot_ = TellOrder::slot_of_sender(top_level_path(exact_name(last_sender_path_)));
      has_long_senders_ = has_long_senders_ || is_long_address(last_sender_path_);
    }
    GOAKT_CHECK(buffer_.add(last_sender_path_, to.text(), payload, headers, is_limited));
    order_.add_tell(slot);
    order_.add_sender(last_sender_slot_);
    if (!claim_flush()) return {};
  }
  request_flush();
  return {};
}

void TellSender::tell_accepted(std::string_view body) {
  wire::Batch batch;
  if (!wire::parse_tell(body, batch)) return;
  {
    MutexLock lock(mutex_);
    for (const wire::RemoteMessage& message : batch.messages) {
      has_long_senders_ = has_long_senders_ || is_long_address(message.sender);
      const auto to = Address::parse(message.receiver);
      const auto payload = wire::OutgoingPayload::raw_view(message.payload);
      if (to &&
          buffer_.add(message.sender, message.receiver, payload, batch.headers_of(message), false))
        order_.add_tell(TellOrder::slot_of(*to));
    }
    if (!claim_flush()) return;
  }
  request_flush();
}

// While other frames are in flight, a frame that is not full waits for more messages: the peer
// would not handle it earlier, and fewer frames cost both sides less.
bool TellSender::claim_flush() {
  if (is_flushing_) return false;
  is_flushing_ = frames_in_flight_ == 0
                     ? !buffer_.is_empty()
                     : frames_in_flight_ < max_frames_in_flight_ && buffer_.full_frames() != 0;
  return is_flushing_;
}

bool TellSender::is_in_flight() const {
  return frames_in_flight_ != 0 || !backlogs_.empty();
}

void TellSender::request_flush() {
  link_->run([self = shared_from_this()](Result<ClientConnection*> connection) {
    if (connection) return self->flush(**connection);
    {
      MutexLock lock(self->mutex_);
      self->is_flushing_ = false;
    }
    self->dead_letter_queued(connection.error());
  });
}

void TellSender::flush(ClientConnection& connection) {
  for (;;) {
    FramePtr frame;
    bool has_long_senders = false;
    {
      MutexLock lock(mutex_);
      has_long_senders = has_long_senders_;
      is_flushing_ = false;
      // The peer may have been found to speak duplex since the connection was opened.
      const bool is_usable =
          connection.is_open() && (connection.is_duplex() || !connector_->is_duplex());
      // Tells keep their order because they change the connection only when none is in flight. The
      // last response continues.
      if (is_in_flight() && (!is_usable || &connection != connection_)) return;
      if (!claim_flush()) return;
      if (!is_usable) {
        lock.unlock();
        link_->drop(connection);
        return request_flush();
      }
      connection_ = &connection;
      frame = buffer_.take();
      ++frames_in_flight_;
    }
    if (!connection.is_duplex()) connector_->on_legacy_use();
    // Only the connection tells which kind of peer gets the frame.
    if (has_long_senders && !connection.is_goaktd() && !connector_->is_member())
      shorten_senders(*frame);
    // The connection calls its handlers, so it exists then.
    auto on_response = [self = shared_from_this(), &connection,
                        frame](const Result<duplex::Message>& response) mutable {
      self->on_acknowledged(connection, std::move(frame), response);
    };
    connection.send(net::Bytes::own(SharedFrame{std::move(frame)}),
                    runtime_.clock().now() + timeout_, std::move(on_response));
  }
}

void TellSender::on_acknowledged(ClientConnection& connection, FramePtr frame,
                                 const Result<duplex::Message>& response) {
  std::vector<std::uint32_t> returned;
  const Status accepted =
      read_response(*frame, response, connection.is_goaktd() ? &returned : nullptr);
  if (!accepted) dead_letter(*frame, accepted.error());
  if (!returned.empty()) take_back(*frame, returned);
  // Senders compete for the mutex, so it is usually taken only once.
  MutexLock lock(mutex_);
  if (Requests due = take_due_requests(frame->messages); !due.empty()) {
    lock.unlock();
    for (TellOrder::Request& request : due) request.resume();
    lock.lock();
  }
  buffer_.recycle(std::move(frame));
  --frames_in_flight_;
  const std::vector<std::string> resends = std::exchange(resends_, {});
  const bool is_flush_due = claim_flush();
  lock.unlock();
  frames_done_.notify_all();
  for (const std::string& receiver : resends) resend(connection, receiver);
  if (is_flush_due) flush(connection);
}

Status TellSender::read_response(const TellFrame& frame, const Result<duplex::Message>& response,
                                 std::vector<std::uint32_t>* returned) {
  GOAKT_TRY(const std::string_view body, response_body(response, wire::kTellResponseType));
  if (body.empty()) return {};
  internalpb::RemoteTellResponse parsed;
  if (!parsed.ParseFromArray(body.data(), static_cast<int>(body.size())))
    return fail(ErrorCode::invalid_response);
  if (const auto& directory = runtime_.ports().directory)
    for (const std::string& name : parsed.missing_actors()) directory->forget_name(name);
  if (!parsed.missing_actors().empty())
    follow_missed(frame, {parsed.missing_actors().begin(), parsed.missing_actors().end()});
  if (returned != nullptr) returned->assign(parsed.returned().begin(), parsed.returned().end());
  return {};
}

// -- backlogs

bool TellSender::admits(std::string_view receiver, std::size_t bytes) const {
  const auto backlog = backlogs_.find(receiver);
  if (backlog == backlogs_.end()) return backlog_bytes_ < 2 * kMaxBacklogBytes;
  if (backlog_tells_ >= kMaxBacklogTells && backlog->second.pending() >= Backlog::kMessagesPerFrame)
    return false;
  return backlog_bytes_ < kMaxBacklogBytes && backlog->second.has_room(bytes);
}

void TellSender::take_back(const TellFrame& frame, const std::vector<std::uint32_t>& returned) {
  const wire::Batch batch = messages_of(frame);
  const TimePoint now = runtime_.clock().now();
  MutexLock lock(mutex_);
  for (std::size_t next = 0; const std::uint32_t index : returned) {
    if (index < next || index >= batch.messages.size()) continue;
    next = std::size_t{index} + 1;
    const wire::RemoteMessage& message = batch.messages[index];
    auto entry = backlogs_.find(message.receiver);
    if (entry == backlogs_.end()) {
      entry =
          backlogs_.try_emplace(std::string(message.receiver), ++last_backlog_, limits_, now).first;
      resends_.push_back(entry->first);
    }
    Backlog& backlog = entry->second;
    backlog_bytes_ -= backlog.bytes();
    backlog.add(message, batch.headers_of(message));
    backlog_bytes_ += backlog.bytes();
    ++backlog_tells_;
  }
}

void TellSender::resend(ClientConnection& connection, const std::string& receiver) {
  FramePtr frame;
  {
    MutexLock lock(mutex_);
    Backlog& backlog = backlogs_.at(receiver);
    backlog_bytes_ -= backlog.bytes();
    frame = backlog.take();
    backlog_bytes_ += backlog.bytes();
  }
  auto on_response = [self = shared_from_this(), &connection, receiver,
                      frame](const Result<duplex::Message>& response) {
    self->on_resent(connection, receiver, *frame, response);
  };
  connection.send(net::Bytes::own(SharedFrame{std::move(frame)}), TimePoint::max(),
                  std::move(on_response));
}

void TellSender::on_resent(ClientConnection& connection, const std::string& receiver,
                           const TellFrame& frame, const Result<duplex::Message>& response) {
  const Status accepted = read_response(frame, response);
  if (!accepted) {
    dead_letter(frame, accepted.error());
    // The others must not arrive behind tells that take the next connection. If this one stays
    // open, the peer goes on returning the receiver's tells. That is slower, whereas a reset would
    // lose the tells of other receivers.
    std::vector<FramePtr> lost;
    {
      MutexLock lock(mutex_);
      Backlog& backlog = backlogs_.at(receiver);
      backlog_bytes_ -= backlog.bytes();
      while (auto next = backlog.take()) lost.push_back(std::move(next));
    }
    for (const FramePtr& next : lost) dead_letter(*next, accepted.error());
  }
  Requests due;
  {
    MutexLock lock(mutex_);
    Backlog& backlog = backlogs_.at(receiver);
    backlog_tells_ -= backlog.pending();
    backlog.finish_taken(runtime_.clock().now());
    backlog_tells_ += backlog.pending();
    due = order_.finish_backlog(backlog.id(), backlog.finished());
  }
  // While the backlog exists, drain() waits, so these requests are sent before the links close.
  for (TellOrder::Request& request : due) request.resume();
  bool is_next_due = false;
  bool is_flush_due = false;
  {
    MutexLock lock(mutex_);
    if (backlogs_.at(receiver).pending() == 0)
      backlogs_.erase(receiver);
    else if (frames_in_flight_ == 0)
      is_next_due = true;
    else
      // The next frame then includes the tells that are about to be returned. If it finds room, the
      // peer has nothing left to wait for, and stops returning tells.
      resends_.push_back(receiver);
    is_flush_due = claim_flush();
  }
  frames_done_.notify_all();
  if (is_next_due) resend(connection, receiver);
  if (is_flush_due) flush(connection);
}

bool TellSender::hold_behind_backlog(TellOrder::Request& request) {
  const auto entry = backlogs_.find(request.receiver);
  if (entry == backlogs_.end()) return false;
  const Backlog& backlog = entry->second;
  const std::uint64_t last = backlog.last_tell(request.sender);
  if (last <= backlog.finished()) return false;
  order_.hold_behind_backlog(backlog.id(), last, std::move(request));
  return true;
}

void TellSender::add_congested(TimePoint since, std::vector<std::string>& receivers) {
  MutexLock lock(mutex_);
  for (const auto& [receiver, backlog] : backlogs_)
    if (backlog.waiting_since() <= since) receivers.push_back(receiver);
}

// -- requests behind tells

bool TellSender::has_pending_tells(const Address& receiver) {
  const std::size_t slot = TellOrder::slot_of(receiver);
  MutexLock lock(mutex_);
  return order_.has_pending_tell(slot) || backlogs_.contains(receiver.text());
}

bool TellSender::holds_too_many_requests(const Address& receiver) {
  MutexLock lock(mutex_);
  const auto backlog = backlogs_.find(receiver.text());
  return backlog == backlogs_.end() ? order_.is_full() : order_.is_full(backlog->second.id());
}

void TellSender::after_tells(const Address& receiver, TellOrder::Request request) {
  const std::size_t slot = TellOrder::slot_of(receiver);
  request.receiver = receiver.text();
  {
    MutexLock lock(mutex_);
    if (order_.has_pending_tell(slot)) {
      order_.hold(slot, std::move(request));
      return schedule_expiry();
    }
    if (hold_behind_backlog(request)) return schedule_expiry();
  }
  request.resume();
}

TellSender::Requests TellSender::take_due_requests(std::size_t finished_tells) {
  Requests due;
  for (TellOrder::Request& request : order_.finish(finished_tells))
    if (!hold_behind_backlog(request)) due.push_back(std::move(request));
  return due;
}

void TellSender::schedule_expiry() {
  if (!order_.holds_requests() || std::exchange(is_expiry_scheduled_, true)) return;
  runtime_.tasks().after(kExpiryInterval, [weak = weak_from_this()] {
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

// -- senders that move

bool TellSender::has_backlog_of(std::string_view sender) const {
  const auto is_of_sender = [sender](std::string_view address) {
    return top_level_path(exact_name(address)) == sender;
  };
  return std::ranges::any_of(
      backlogs_, [&](const auto& entry) { return entry.second.has_sender(is_of_sender); });
}

void TellSender::follow_missed(const TellFrame& frame, const std::set<std::string_view>& missing) {
  std::map<std::string_view, std::set<std::string_view>> senders;  // by receiver
  const wire::Batch batch = messages_of(frame);
  for (const wire::RemoteMessage& message : batch.messages)
    if (const std::string_view name = exact_name(message.receiver);
        name.starts_with(GrainId::kPathPrefix) && missing.contains(name))
      senders[message.receiver].insert(message.sender);
  for (const auto& [receiver, its_senders] : senders)
    if (const auto grain = Address::parse(receiver)) runtime_.follow_tells(*grain, its_senders);
}

std::function<bool()> TellSender::mark_tells(const std::string& sender) {
  MutexLock lock(mutex_);
  const std::uint64_t last = order_.pending_tell(TellOrder::slot_of_sender(sender));
  if (last == 0 && !has_backlog_of(sender)) return nullptr;
  return [self = shared_from_this(), sender, last] {
    MutexLock later(self->mutex_);
    // A tell that is returned enters its backlog before it counts as finished.
    return self->order_.finished_tells() >= last && !self->has_backlog_of(sender);
  };
}

std::function<bool(const Address&)> TellSender::mark_all_tells() {
  MutexLock lock(mutex_);
  return [weak = weak_from_this(), last = order_.tells()](const Address& receiver) {
    const auto self = weak.lock();
    if (!self) return true;
    MutexLock later(self->mutex_);
    return self->order_.finished_tells() >= last && !self->backlogs_.contains(receiver.text());
  };
}

// -- failures and the end

void TellSender::dead_letter_queued(const Error& why) {
  std::vector<FramePtr> lost;
  {
    MutexLock lock(mutex_);
    while (auto frame = buffer_.take()) lost.push_back(std::move(frame));
  }
  for (const FramePtr& frame : lost) {
    dead_letter(*frame, why);
    MutexLock lock(mutex_);
    Requests due = take_due_requests(frame->messages);
    lock.unlock();
    for (TellOrder::Request& request : due) request.resume();
  }
  frames_done_.notify_all();
}

void TellSender::dead_letter(const TellFrame& frame, const Error& why) {
  failed_tells_ += frame.messages;
  Error cause = why.clone();
  // A node that listens has remoting enabled, but gives this response while it does not run.
  if (why.is(ErrorCode::remoting_disabled))
    cause = Error(ErrorCode::system_shutting_down,
                  "the node of the receiver is shutting down, or has not started");
  if (MutexLock lock(mutex_); is_draining_) cause = Error(ErrorCode::system_shutting_down);
  const Error reason = errors::remote_send_failure(std::move(cause));
  const wire::Batch batch = messages_of(frame);
  for (const wire::RemoteMessage& message : batch.messages)
    if (const auto named = wire::read_named(message.payload))  // skips messages of the runtime
      runtime_.record_dead_letter(message.sender, message.receiver, named->type_name, reason);
}

bool TellSender::release_if_idle() {
  MutexLock lock(mutex_);
  if (is_flushing_ || is_in_flight() || order_.pending_tells() != 0) return false;
  buffer_.free_spare_frames();
  order_.free_slots();
  return true;
}

void TellSender::add_stats(ClientStats& sums) {
  sums.failed_tells += failed_tells_;
  sums.lost_connections += link_->lost_connections();
  MutexLock lock(mutex_);
  sums.tells += order_.tells();
  sums.pending_tells += order_.pending_tells();
  sums.pending_tells += backlog_tells_;
  sums.backlogged_tells += backlog_tells_;
}

void TellSender::drain(TimePoint deadline) {
  link_->end_backoff();
  MutexLock lock(mutex_);
  is_draining_ = true;
  const auto left = std::max(deadline - runtime_.clock().now(), Duration::zero());
  frames_done_.wait_for(lock, left, [this]() GOAKT_REQUIRES(mutex_) {
    return buffer_.is_empty() && !is_in_flight();
  });
}

void TellSender::close() {
  dead_letter_queued(Error(ErrorCode::system_shutting_down));
  link_->close(ErrorCode::remoting_disabled);
}

}  // namespace goakt::remote
