#include "goakt/net/internal/connection_core.h"

#include "goakt/base/errors.h"
#include "goakt/net/own_ports.h"
#include "goakt/net/tls.h"

namespace goakt::net::internal {

namespace {

// The number of bytes that one connection reads or writes before it yields its thread.
constexpr std::size_t kReadBudget = 512 * 1024;
constexpr std::size_t kWriteBudget = 1024 * 1024;
// The compressor gets chunks of this size, until so many compressed bytes wait to be written.
constexpr std::size_t kCompressionChunk = 64 * 1024;
constexpr std::size_t kCompressedAhead = 256 * 1024;
constexpr std::size_t kRawLimit = 64 * 1024;

std::optional<TimePoint> after(TimePoint now, Duration timeout) {
  if (timeout <= Duration::zero()) return std::nullopt;
  return now + timeout;
}

}  // namespace

ConnectionCore::ConnectionCore(std::shared_ptr<LoopCore> owner, Descriptor socket,
                               const ConnectionOptions& options)
    : loop(std::move(owner)),
      local(local_endpoint(socket.get())),
      remote(remote_endpoint(socket.get())),
      options_(options),
      socket_(*loop),
      timer_(*loop),
      compressor_(Compressor::make(options.compression)),
      decompressor_(Decompressor::make(options.compression)) {
  set_stream_options(socket.get(), options_);
  if (!socket_.assign(socket)) socket = Descriptor();  // open() reports the error
  loop->resources.insert(this);
}

ConnectionCore::~ConnectionCore() = default;

void ConnectionCore::open(const TlsContext* tls, Function<void(Status&&)> opened) {
  on_opened_ = std::move(opened);
  is_plain_ = tls == nullptr;
  if (socket_.is_open())
    stream_ = tls != nullptr ? tls_stream(socket_.number(), *tls, remote, peer)
                             : plain_stream(socket_.number());
  if (!stream_ || loop->is_stopping) {
    finish(fail(loop->is_stopping ? ErrorCode::system_shutting_down : ErrorCode::internal,
                "connection with " + remote.to_string() + " cannot be set up"));
    return;
  }
  phase_deadline_ = after(SystemClock::instance().now(), options_.handshake_timeout);
  schedule();
}

void ConnectionCore::start(std::shared_ptr<ConnectionHandler> handler) {
  handler_ = std::move(handler);
  if (phase_ == Phase::closed) {
    // The connection has ended between open() and start().
    loop->defer([self = shared_from_this()] { self->report_end(); });
    return;
  }
  idle_deadline_ = after(SystemClock::instance().now(), options_.idle_timeout);
  schedule();
}

void ConnectionCore::start_compression(Compression compression) {
  compressor_ = Compressor::make(compression);
  decompressor_ = Decompressor::make(compression);
  while (compressor_ && !output_.empty()) {
    const std::string_view plain = output_.front();
    wire_.append(plain);
    output_.remove(plain.size());
  }
}

void ConnectionCore::pause() {
  is_paused_ = true;
  idle_deadline_.reset();
}

void ConnectionCore::resume() {
  if (!is_paused_) return;
  is_paused_ = false;
  has_undelivered_ = !input_.empty();
  if (phase_ != Phase::open) return;
  idle_deadline_ = after(SystemClock::instance().now(), options_.idle_timeout);
  schedule();
}

void ConnectionCore::close() {
  if (phase_ == Phase::handshaking) return finish({});
  if (phase_ != Phase::open) return;
  phase_ = Phase::closing;
  idle_deadline_.reset();
  phase_deadline_ = after(SystemClock::instance().now(), options_.close_timeout);
  schedule();
}

void ConnectionCore::abandon() {
  is_abandoned_ = true;
  on_opened_ = {};
  finish({});
  // The handler may be calling this method, so it must not be destroyed before the method returns.
  if (auto handler = std::move(handler_)) loop->defer([handler = std::move(handler)] {});
}

void ConnectionCore::on_loop_stop() {
  finish(fail(ErrorCode::system_shutting_down));
}

void ConnectionCore::schedule() {
  if (is_in_turn_) {
    needs_another_turn_ = true;
  } else if (!is_scheduled_) {
    is_scheduled_ = true;
    loop->defer([self = shared_from_this()] {
      self->is_scheduled_ = false;
      self->turn();
    });
  }
}

void ConnectionCore::turn() {
  if (phase_ == Phase::closed) return;
  now_ = SystemClock::instance().now();
  is_in_turn_ = true;
  needs_another_turn_ = false;
  if (phase_ == Phase::handshaking) handshake();
  if (is_reading()) redeliver_input();
  if (is_reading()) read_turn();
  if (phase_ == Phase::open || phase_ == Phase::closing) write_turn();
  if (phase_ == Phase::lingering) discard();
  is_in_turn_ = false;
  if (phase_ == Phase::closed) return;
  if (input_.empty()) input_.release();
  if (needs_another_turn_) schedule();
  set_deadlines();
  wait();
}

void ConnectionCore::handshake() {
  if (read_waits_for_ != WaitFor::none) return;
  IoResult result = stream_->handshake();
  if (result.state == IoState::failed && !on_opened_) {
    // With TLS 1.3, a client sends its request before it learns that its certificate is rejected.
    // Lingering lets it read the alert with the reason.
    end_status_ = unexpected(std::move(result.error));
    return end_writing();
  }
  if (result.state == IoState::failed || result.state == IoState::end) {
    return fail_with(
        result.state == IoState::failed
            ? std::move(result.error)
            : ErrorTags::add(Error(ErrorCode::connection_lost, "closed during the TLS handshake"),
                             ErrorTag::closed_in_handshake));
  }
  if (result.state != IoState::done) {
    read_waits_for_ = wait_for_state(result.state);
    return;
  }
  phase_ = Phase::open;
  phase_deadline_.reset();
  if (!is_plain_) report_heard();
  loop->defer([opened = std::move(on_opened_)]() mutable {
    if (opened) opened({});
  });
}

// Passes bytes that were not consumed to the handler again after resume().
void ConnectionCore::redeliver_input() {
  if (!std::exchange(has_undelivered_, false)) return;
  input_.consume(deliver(input_.view()));
}

bool ConnectionCore::answer_port_question(std::string_view bytes) {
  const std::string name = bytes == kPortQuestion ? own_port_name(*accepted_by) : std::string();
  accepted_by.reset();
  if (name.empty()) return false;
  output_.append(std::string_view(name));
  close();
  return true;
}

std::size_t ConnectionCore::deliver(std::string_view bytes) {
  if (accepted_by && answer_port_question(bytes)) return bytes.size();
  const bool was_compressed = decompressor_ != nullptr;
  const std::size_t consumed = std::min(handler_->on_data(bytes), bytes.size());
  if (consumed > 0 && !is_paused_) idle_deadline_ = after(now_, options_.idle_timeout);
  if (was_compressed || !decompressor_) return consumed;
  // The handler has started compression, so the rest is the beginning of the compressed stream.
  if (consumed < bytes.size()) raw_.append(bytes.substr(consumed));
  return bytes.size();
}

void ConnectionCore::read_turn() {
  std::size_t budget = std::min(kReadBudget, options_.read_limit);
  while (is_reading() && read_waits_for_ == WaitFor::none) {
    if (budget == 0) {
      needs_another_turn_ = true;
      return;
    }
    // The handler usually consumes all bytes at once. Then nothing is copied to input_.
    const bool is_fresh = input_.empty();
    const std::span<char> scratch = scratch_buffer();
    const std::span<char> room = is_fresh
                                     ? scratch.first(std::min(scratch.size(), options_.read_limit))
                                     : input_.room(options_.read_limit);
    if (room.empty()) {
      return fail_with(
          Error(ErrorCode::invalid_remote_message,
                "a message is larger than " + std::to_string(options_.read_limit) + " bytes"));
    }
    IoResult result = read_decompressed(room);
    if (result.state == IoState::failed) return fail_with(std::move(result.error));
    if (result.state == IoState::end) return end_of_stream();
    if (result.state != IoState::done) {
      read_waits_for_ = wait_for_state(result.state);
      return;
    }
    report_heard();
    read_deadline_.reset();  // set_deadlines() sets it again if the message is still incomplete
    // Input that decompresses to nothing also uses up the budget.
    budget -= std::min(budget, std::max<std::size_t>(result.bytes, 1024));
    if (result.bytes == 0) continue;
    if (is_fresh) {
      const std::string_view bytes(room.data(), result.bytes);
      const std::size_t consumed = deliver(bytes);
      if (consumed < bytes.size()) input_.append(bytes.substr(consumed));
    } else {
      input_.commit(result.bytes);
      input_.consume(deliver(input_.view()));
    }
    // This saves a read that would find nothing. The handler may have closed the stream.
    if (stream_ && stream_->is_drained() && raw_.empty() && !may_hold_output_)
      read_waits_for_ = WaitFor::readable;
  }
}

IoResult ConnectionCore::read_decompressed(std::span<char> room) {
  if (!decompressor_) {
    IoResult result = stream_->read(room.data(), room.size());
    bytes_read += result.bytes;
    return result;
  }
  if (!raw_.empty() || may_hold_output_) {
    auto progress = decompressor_->read(raw_.view(), room);
    if (!progress) return {.state = IoState::failed, .error = std::move(progress).error()};
    raw_.consume(progress->consumed);
    may_hold_output_ = progress->produced == room.size();
    if (progress->produced > 0 || progress->consumed > 0) return {.bytes = progress->produced};
  }
  const std::span<char> raw_room = raw_.room(kRawLimit);
  IoResult result = stream_->read(raw_room.data(), raw_room.size());
  if (result.state != IoState::done) {
    if (raw_.empty()) raw_.release();
    return result;
  }
  raw_.commit(result.bytes);
  bytes_read += result.bytes;
  result.bytes = 0;
  return result;
}

void ConnectionCore::end_of_stream() {
  has_peer_ended_ = true;
  if (!input_.empty()) {
    return fail_with(Error(
        ErrorCode::connection_lost,
        "closed by the peer within a message, after " + std::to_string(input_.size()) + " bytes"));
  }
  close();
}

void ConnectionCore::write_turn() {
  std::size_t budget = kWriteBudget;
  WriteQueue& out = compressor_ ? wire_ : output_;
  while (write_waits_for_ == WaitFor::none) {
    if (compressor_ && wire_.empty()) {
      if (auto status = compress(); !status) return fail_with(std::move(status).error());
    }
    if (out.empty()) break;
    if (budget == 0) {
      needs_another_turn_ = true;
      break;
    }
    std::array<iovec, WriteQueue::kMaxItems> pieces;
    IoResult result = stream_->write(out.gather(pieces));
    if (result.state == IoState::failed) return fail_with(std::move(result.error));
    if (result.state == IoState::end)
      return fail_with(Error(ErrorCode::connection_lost, "closed by the peer"));
    if (result.state != IoState::done) {
      write_waits_for_ = wait_for_state(result.state);
      break;
    }
    out.remove(result.bytes);
    budget -= std::min(budget, result.bytes);
    write_deadline_.reset();
  }
  notify_drained();
  if (!output_.empty() && write_waits_for_ == WaitFor::none) needs_another_turn_ = true;
  if (phase_ == Phase::closing && unsent() == 0) end_writing();
}

void ConnectionCore::notify_drained() {
  if (!is_congested_ || unsent() > options_.low_watermark) return;
  is_congested_ = false;
  if (phase_ == Phase::open && handler_) handler_->on_drained();
}

Status ConnectionCore::compress() {
  const bool is_ending = phase_ == Phase::closing && !has_stream_ended_;
  if (output_.empty() && !is_ending) return {};
  std::string out;
  while (!output_.empty() && out.size() < kCompressedAhead) {
    const std::string_view piece = output_.front().substr(0, kCompressionChunk);
    GOAKT_CHECK(compressor_->write(piece, out));
    output_.remove(piece.size());
  }
  GOAKT_CHECK(compressor_->flush(out));
  if (is_ending && output_.empty()) {
    has_stream_ended_ = true;
    GOAKT_CHECK(compressor_->finish(out));
  }
  wire_.append(Bytes::own(std::move(out)));
  return {};
}

void ConnectionCore::end_writing() {
  stream_->end_writing();
  if (has_peer_ended_ || options_.linger <= Duration::zero()) return finish({});
  phase_ = Phase::lingering;
  phase_deadline_ = after(now_, options_.linger);
  input_.release();
  raw_.release();
}

void ConnectionCore::discard() {
  std::size_t budget = kReadBudget;
  const auto plain = plain_stream(socket_.number());
  const std::span<char> scratch = scratch_buffer();
  for (;;) {
    const IoResult result = plain->read(scratch.data(), scratch.size());
    if (result.state == IoState::end || result.state == IoState::failed) return finish({});
    if (result.state != IoState::done) {
      read_waits_for_ = WaitFor::readable;
      return;
    }
    budget -= std::min(budget, result.bytes);
    if (budget == 0) {
      read_waits_for_ = WaitFor::none;
      needs_another_turn_ = true;
      return;
    }
  }
}

void ConnectionCore::wait() {
  const bool is_read_wanted =
      phase_ == Phase::handshaking || phase_ == Phase::lingering || is_reading();
  for (const WaitFor event : {WaitFor::readable, WaitFor::writable}) {
    if ((is_read_wanted && read_waits_for_ == event) || (unsent() > 0 && write_waits_for_ == event))
      wait_for(event);
  }
}

void ConnectionCore::wait_for(WaitFor event) {
  bool& is_waiting = is_waiting_[event == WaitFor::writable];
  if (std::exchange(is_waiting, true)) return;
  auto ready = [self = shared_from_this(), event] {
    self->is_waiting_[event == WaitFor::writable] = false;
    self->ready(event);
  };
  if (event == WaitFor::writable) {
    socket_.wait_writable(std::move(ready));
  } else {
    socket_.wait_readable(std::move(ready));
  }
}

void ConnectionCore::ready(WaitFor event) {
  if (read_waits_for_ == event) read_waits_for_ = WaitFor::none;
  if (write_waits_for_ == event) write_waits_for_ = WaitFor::none;
  turn();
}

void ConnectionCore::set_write_timeout(Duration timeout) {
  options_.write_timeout = timeout;
  if (phase_ == Phase::closed || !write_deadline_) return;
  now_ = SystemClock::instance().now();
  write_deadline_.reset();
  set_deadlines();
}

void ConnectionCore::set_deadlines() {
  if (unsent() == 0) {
    write_deadline_.reset();
  } else if (!write_deadline_) {
    write_deadline_ = after(now_, options_.write_timeout);
  }
  if (input_.empty() || !is_reading()) {
    read_deadline_.reset();
  } else if (!read_deadline_) {
    read_deadline_ = after(now_, options_.read_timeout);
  }
  std::optional<TimePoint> next;
  for (const auto& deadline : {phase_deadline_, idle_deadline_, read_deadline_, write_deadline_}) {
    if (deadline && (!next || *deadline < *next)) next = deadline;
  }
  // A deadline that moves into the future does not restart the timer, which fires early and is set
  // again.
  if (!next || (timer_at_ && *timer_at_ <= *next)) return;
  timer_at_ = next;
  timer_.set(*next, [self = shared_from_this()] { self->on_timer(); });
}

void ConnectionCore::on_timer() {
  if (phase_ == Phase::closed) return;
  timer_at_.reset();
  now_ = SystemClock::instance().now();
  const auto has_passed = [this](const auto& deadline) { return deadline && now_ >= *deadline; };
  if (has_passed(phase_deadline_)) {
    if (phase_ == Phase::lingering) return finish({});
    if (phase_ == Phase::handshaking)
      return fail_with(ErrorTags::add(Error(ErrorCode::request_timeout, "TLS handshake timed out"),
                                      ErrorTag::handshake_timed_out));
    return fail_with(
        Error(ErrorCode::request_timeout, "unsent bytes remain after the close timeout"));
  }
  if (has_passed(write_deadline_))
    return fail_with(Error(ErrorCode::request_timeout, "the peer has stopped reading"));
  if (has_passed(read_deadline_))
    return fail_with(Error(ErrorCode::request_timeout, "the rest of a message has not arrived"));
  if (has_passed(idle_deadline_))
    return fail_with(Error(ErrorCode::request_timeout, "idle timeout"));
  set_deadlines();
}

void ConnectionCore::fail_with(Error error) {
  finish(unexpected(std::move(error).while_doing("connection with " + remote.to_string())));
}

void ConnectionCore::finish(Status why) {
  if (phase_ == Phase::closed) return;
  phase_ = Phase::closed;
  const auto self = shared_from_this();
  loop->resources.erase(this);
  stream_.reset();
  socket_.close();
  timer_.cancel();
  output_.clear();
  wire_.clear();
  if (end_status_) end_status_ = std::move(why);
  loop->defer([self] {
    if (auto closed = std::move(self->on_socket_closed_)) closed();
    if (auto opened = std::move(self->on_opened_)) {
      if (self->end_status_) self->end_status_ = fail(ErrorCode::connection_lost);
      opened(std::move(self->end_status_));
    } else {
      self->report_end();
    }
  });
}

// Calls on_close. Without a handler, start() does that later.
void ConnectionCore::report_end() {
  if (auto handler = std::move(handler_); handler && !is_abandoned_)
    handler->on_close(std::move(end_status_));
}

}  // namespace goakt::net::internal
