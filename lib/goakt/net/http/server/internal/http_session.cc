#include "goakt/net/http/server/internal/http_session.h"

#include "goakt/base/limits.h"

#include <algorithm>
#include <exception>

namespace goakt::http::server::internal {

namespace {

// Longer bodies are passed to the connection without a copy.
constexpr std::size_t kMaxCopied = 4096;
constexpr std::size_t kMaxStreamBacklog = 16 << 20;
// A client that pipelines requests must not keep the thread from other connections and from actors.
constexpr int kRequestsPerTurn = 4;

std::string peer_of(const net::Connection& connection) {
  const auto user = connection.peer_user();
  return user ? "uid=" + std::to_string(*user) : connection.remote().ip();
}

void call_once(net::Function<void()>& callback) {
  if (auto taken = std::exchange(callback, {})) taken();
}

Server::Admission admission_of(const Request& head, const Server::Admit& admit) {
  try {
    return admit(head);
  } catch (const std::exception&) {
    return tl::unexpected<Response>({.status = 500});
  }
}

}  // namespace

Session::Session(Shared& shared, net::Connection connection)
    : shared_(shared),
      loop_(connection.loop()),
      connection_(std::move(connection)),
      peer_(peer_of(connection_)),
      parser_({shared.options.limits.head, shared.options.limits.body}),
      waiting_since_(connection_.established_at()) {}

void Session::start() {
  if (!shared_.table.add(shared_from_this(), waiting_since_)) return;
  connection_.start(shared_from_this());
  timer_.emplace(loop_);
  check_time_limit();
}

void Session::close() {
  enter(State::closing);
  connection_.close();
}

void Session::drop() {
  if (state_ == State::closed) return;
  state_ = State::closed;
  connection_.abort();
  timer_.reset();
  shared_.table.remove(entry);
  shares_.clear();
  cancel_stream();
  call_once(on_ready_);
  call_once(on_client_gone_);
}

void Session::enter(State state) {
  if (state_ == State::closed) return;
  state_ = state;
  on_client_gone_ = {};
  if (is_waiting()) {
    waiting_since_ = SystemClock::instance().now();
    // New connections keep the order of their accepts, in whichever order their loops run.
    // Otherwise older ones that are read late would displace a newer one.
    if (state == State::unfinished && is_new_) return;
    if (!shared_.table.set_waiting(entry, waiting_since_)) drop();
  } else if (!shared_.table.set_busy(entry)) {
    drop();
  }
}

// No limit that begins later can end before the timer fires, so requests need not restart it.
void Session::check_time_limit() {
  const Limits& limits = shared_.options.limits;
  Duration delay = std::min(limits.idle, limits.request);
  if (is_receiving()) {
    const Duration limit = state_ == State::idle ? limits.idle : limits.request;
    const Duration left = limit - (SystemClock::instance().now() - waiting_since_);
    if (left <= Duration::zero()) return close();
    delay = std::min(delay, left);
  }
  timer_->start(delay, [this] { check_time_limit(); });
}

std::size_t Session::on_data(std::string_view bytes) {
  // A session that watches its client cannot pause, because the end of the connection comes after
  // all data. It gives up the further requests instead, and closes after this response.
  if (on_client_gone_) {
    keep_alive_ = keep_alive_ && parser_.size() + bytes.size() <= shared_.options.limits.head;
    if (!keep_alive_) return bytes.size();
  }
  parser_.feed(bytes);
  advance();
  return bytes.size();
}

void Session::on_drained() {
  if (state_ == State::draining) return finish_response();
  call_once(on_ready_);
}

void Session::on_close(Status) {
  drop();
}

// Passes on the requests that have arrived, up to kRequestsPerTurn if they are answered at once.
void Session::advance() {
  is_advancing_ = true;
  while (is_receiving() && answered_at_once_ < kRequestsPerTurn) {
    if (Request* const head = parser_.head(); head != nullptr && !handler_)
      admit(*head);
    else if (parser_.is_complete())
      dispatch();
    else
      break;
  }
  is_advancing_ = false;
  if (on_client_gone_) return;
  // Not reading limits the requests that wait, and lets a client that has ended its half of the
  // connection get its response.
  if (!is_receiving()) return connection_.pause();
  if (answered_at_once_ == kRequestsPerTurn) return advance_later();
  answered_at_once_ = 0;  // The input has run dry, and the connection limits its reads per turn.
  if (parser_.should_send_continue()) send("HTTP/1.1 100 Continue\r\n\r\n");
  if (state_ == State::idle && parser_.has_begun()) enter(State::unfinished);
  connection_.resume();
  if (!shared_.table.hold(entry, parser_.size(), handler_ && is_anonymous_)) drop();
}

void Session::advance_later() {
  answered_at_once_ = 0;
  connection_.pause();
  post([](Session& session) { session.advance(); });
}

void Session::admit(Request& head) {
  head.peer = peer_;
  head.certificate = connection_.peer_subject();
  head.certificate_expiry = connection_.peer_expiry();
  if (shared_.costly_heads && shared_.options.is_costly(head))
    return admit_elsewhere(head, /*may_postpone=*/true);
  apply(admission_of(head, shared_.admit));
}

// The session reads nothing meanwhile, so the parser still has this head afterwards.
void Session::admit_elsewhere(const Request& head, bool may_postpone) {
  is_canceled_.store(false, std::memory_order_relaxed);
  enter(State::admitting);
  if (!shared_.table.hold(entry, parser_.size())) return drop();
  shared_.costly_heads->post([self = shared_from_this(), head, may_postpone, attempt = ++attempt_] {
    if (self->is_canceled() || (may_postpone && self->postpone(head, attempt))) return;
    self->post([admission = admission_of(head, self->shared_.admit)](Session& session) mutable {
      session.enter(State::unfinished);
      if (session.state_ == State::closed) return;
      session.apply(std::move(admission));
      if (session.handler_) session.advance();
    });
  });
}

bool Session::postpone(const Request& head, std::uint64_t attempt) {
  // Whoever keeps this function must not keep the buffers of a closed session.
  const auto resume = [weak = weak_from_this(), attempt] {
    if (const auto self = weak.lock())
      self->post([attempt](Session& session) { session.resume_admission(attempt); });
  };
  if (!shared_.options.postpone || !shared_.options.postpone(head, resume)) return false;
  post([attempt](Session& session) { session.limit_postponement(attempt); });
  return true;
}

void Session::limit_postponement(std::uint64_t attempt) {
  if (state_ != State::admitting || attempt != attempt_) return;
  timer_->start(shared_.options.limits.postponement,
                [this, attempt] { resume_admission(attempt); });
}

void Session::resume_admission(std::uint64_t attempt) {
  if (state_ != State::admitting || attempt != attempt_) return;
  check_time_limit();
  admit_elsewhere(*parser_.head(), /*may_postpone=*/false);
}

void Session::apply(Server::Admission admission) {
  if (admission) {
    handler_ = std::move(admission->handler);
    is_anonymous_ = admission->is_anonymous;
    parser_.limit_body(admission->max_body);
    return;
  }
  begin_response(parser_.head());
  if (parser_.is_complete())
    (void)parser_.take();
  else
    keep_alive_ = false;
  respond(std::move(admission).error());
}

void Session::dispatch() {
  Server::Handler handler = std::exchange(handler_, {});
  auto request = parser_.take();
  begin_response(request ? &*request : nullptr);
  if (state_ == State::closed) return;
  if (!request) {
    const InvalidRequest& invalid = request.error();
    if (const auto& reject = shared_.options.reject) return respond(reject(invalid));
    return respond({.status = invalid.status, .body = invalid.reason});
  }
  try {
    handler(*std::move(request), Responder(shared_from_this()));
  } catch (const std::exception&) {  // NOLINT(bugprone-empty-catch): the Responder has answered
  }
}

// `request` is null if it is invalid.
void Session::begin_response(const Request* request) {
  is_new_ = false;
  restore_write_timeout();
  enter(State::handling);
  is_canceled_.store(false, std::memory_order_relaxed);
  keep_alive_ = request != nullptr && request->keep_alive;
  sends_body_ = request == nullptr || request->method != "HEAD";
  has_chunks_ = request != nullptr && !request->is_http_1_0;
}

void Session::watch_client(net::Function<void()> gone) {
  if (state_ == State::closed) return gone();
  if (state_ != State::handling) return;
  on_client_gone_ = std::move(gone);
  connection_.resume();
}

void Session::respond(Response response) {
  if (state_ != State::handling) return;
  shares_ = std::move(response.shares);
  const bool has_content = response.status != 204;
  send_head(response, has_content ? Framing::length : Framing::none);
  if (sends_body_ && has_content) send(std::move(response.body));
  finish_response();
}

void Session::begin_stream(Response head) {
  if (state_ != State::handling) return cancel_stream();
  shares_ = std::move(head.shares);
  enter(State::streaming);
  keep_alive_ = keep_alive_ && has_chunks_;
  head.add_header("Cache-Control", "no-store");
  // Otherwise nginx holds the pieces back until they fill its buffer.
  head.add_header("X-Accel-Buffering", "no");
  send_head(head, has_chunks_ ? Framing::chunks : Framing::none);
  write(net::Bytes::own(std::move(head.body)), {});
  // Reads again, to notice when the client goes.
  if (!parser_.has_begun()) connection_.resume();
  if (!sends_body_ || shared_.is_stopping) cancel_stream();
}

void Session::write(net::Bytes piece, net::Function<void()> ready) {
  if (at_limit(Limit::http_stream_backlog, connection_.unsent() > kMaxStreamBacklog)) drop();
  // An empty chunk would end the body.
  if (state_ == State::streaming && sends_body_ && piece.size() != 0) {
    if (has_chunks_) send(chunk_header(piece.size()));
    (void)(piece.size() <= kMaxCopied ? connection_.send(piece.view())
                                      : connection_.send(std::move(piece)));
    if (has_chunks_) send("\r\n");
  }
  if (!ready) return;
  call_once(on_ready_);  // of a writer that has not waited
  on_ready_ = std::move(ready);
  if (state_ == State::closed || !connection_.is_congested()) call_once(on_ready_);
}

void Session::wait(Duration delay, net::Function<void()> done) {
  on_wait_ended_ = std::move(done);
  if (state_ != State::streaming || is_canceled()) return call_once(on_wait_ended_);
  timer_->start(delay, [this] { call_once(on_wait_ended_); });
}

void Session::end_stream() {
  on_wait_ended_ = {};
  on_ready_ = {};
  if (state_ != State::streaming) return;
  check_time_limit();
  if (sends_body_ && has_chunks_) send("0\r\n\r\n");
  finish_response();
}

void Session::cancel_stream() {
  is_canceled_.store(true, std::memory_order_release);
  call_once(on_wait_ended_);
}

void Session::extend_write_timeout(Duration timeout) {
  if (state_ != State::streaming || shared_.is_stopping) return;
  has_extended_timeout_ = true;
  connection_.set_write_timeout(timeout);
}

void Session::restore_write_timeout() {
  if (std::exchange(has_extended_timeout_, false))
    connection_.set_write_timeout(shared_.options.limits.write);
}

void Session::send_head(const Response& response, Framing framing) {
  thread_local std::string head;
  head.clear();
  keep_alive_ = keep_alive_ && !shared_.is_stopping;
  append_head(head, response, framing, keep_alive_);
  (void)connection_.send(head);
}

// The connection writes all that a task sends with one system call. It fails only after its end,
// which on_close() reports.
void Session::send(std::string bytes) {
  if (bytes.size() <= kMaxCopied)
    (void)connection_.send(bytes);
  else
    (void)connection_.send(net::Bytes::own(std::move(bytes)));
}

void Session::finish_response() {
  if (connection_.is_congested()) {
    enter(State::draining);
    return connection_.pause();
  }
  shares_.clear();
  if (!keep_alive_ || shared_.is_stopping) return close();
  enter(State::idle);
  if (is_advancing_)
    ++answered_at_once_;
  else if (parser_.has_begun())
    advance_later();  // The next request must not be passed on from within Responder::send().
  else
    advance();
}

}  // namespace goakt::http::server::internal
