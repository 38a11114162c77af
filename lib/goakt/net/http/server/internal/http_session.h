#pragma once

#include "goakt/base/clock.h"
#include "goakt/net/bytes.h"
#include "goakt/net/connection.h"
#include "goakt/net/http/server/internal/request_parser.h"
#include "goakt/net/http/server/internal/response_head.h"
#include "goakt/net/http/server/internal/session_table.h"
#include "goakt/net/http/server/server.h"
#include "goakt/net/loop.h"

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::http::server::internal {

// The state that all connections of one HTTP server share, such as the server's options.
struct Shared {
  const ServerOptions options;
  const Server::Admit admit;
  SessionTable table{options.limits};
  std::atomic<bool> is_stopping = false;
  std::optional<net::LoopThread> costly_heads = {};  // if the options have is_costly
};

// The server side of one HTTP connection. Call its methods on the connection's event loop, unless
// they are marked as thread-safe.
//
// The handles through which a request is answered (Responder and Stream) share the ownership of the
// Session, and may outlive the server. A Session therefore never accesses the server once its
// connection is closed.
class Session final : public net::ConnectionHandler, public std::enable_shared_from_this<Session> {
 public:
  // What the session waits for.
  enum class State : std::uint8_t {
    idle,        // the first byte of a request
    unfinished,  // the rest of a request
    admitting,   // the decision on a costly head
    handling,    // the Responder
    streaming,   // the Stream
    draining,    // the client, which must read a long response
    closing,     // the client, which must read the last response and close the connection
    closed,
  };

  Session(Shared& shared, net::Connection connection);

  // Has no effect if the table has no room for the session.
  void start();
  // Closes the connection when the client has read what was sent.
  void close();
  // Closes the connection at once.
  void drop();

  void watch_client(net::Function<void()> gone);
  void respond(Response response);
  void begin_stream(Response head);
  void write(net::Bytes piece, net::Function<void()> ready);
  void wait(Duration delay, net::Function<void()> done);
  void end_stream();
  void cancel_stream();
  // The longer timeout lasts until the next response, or until it is restored.
  void extend_write_timeout(Duration timeout);
  void restore_write_timeout();

  State state() const { return state_; }

  bool is_receiving() const { return state_ == State::idle || state_ == State::unfinished; }

  // Returns true if a new connection may replace this one.
  bool is_waiting() const {
    if (state_ == State::draining) return shares_.empty();
    return is_receiving() || state_ == State::admitting || state_ == State::closing;
  }

  bool has_unsent() const { return connection_.unsent() != 0; }

  // The next three are thread-safe.
  bool is_canceled() const { return is_canceled_.load(std::memory_order_acquire); }

  const net::Loop& loop() const { return loop_; }

  template <class Task>
  void post(Task task) {
    loop_.post([self = shared_from_this(), task = std::move(task)]() mutable { task(*self); });
  }

  SessionTable::Entry entry;

 private:
  std::size_t on_data(std::string_view bytes) override;
  void on_drained() override;
  void on_close(Status why) override;

  // Drops the session instead if it has been evicted.
  void enter(State state);
  void check_time_limit();
  void advance();
  void advance_later();
  void admit(Request& head);
  void admit_elsewhere(const Request& head, bool may_postpone);
  // Runs on the thread for costly heads.
  bool postpone(const Request& head, std::uint64_t attempt);
  // These two have no effect if that attempt at an admission is over.
  void limit_postponement(std::uint64_t attempt);
  void resume_admission(std::uint64_t attempt);
  void apply(Server::Admission admission);
  void dispatch();
  void begin_response(const Request* request);
  void send_head(const Response& response, Framing framing);
  void send(std::string bytes);
  void finish_response();

  Shared& shared_;
  const net::Loop loop_;
  net::Connection connection_;
  const std::string peer_;
  RequestParser parser_;
  State state_ = State::idle;
  TimePoint waiting_since_;  // in that state, if it is_waiting()
  // Only while the session is open, because any thread may destroy a closed one. A stream has no
  // time limit, so it has the timer for its waits, as does a postponed admission.
  std::optional<net::Timer> timer_;
  bool is_advancing_ = false;
  int answered_at_once_ = 0;   // requests, in the current call of advance()
  bool is_new_ = true;         // no request has been handled yet
  std::uint64_t attempt_ = 0;  // counts the calls of admit_elsewhere()

  // About the current request.
  Server::Handler handler_;                    // from its admission until it is complete
  std::vector<std::shared_ptr<void>> shares_;  // of its response
  bool is_anonymous_ = false;                  // valid while there is a handler
  bool keep_alive_ = true;
  bool sends_body_ = true;
  bool has_chunks_ = true;  // HTTP/1.0 has none: a stream ends with its connection
  bool has_extended_timeout_ = false;
  std::atomic<bool> is_canceled_ = false;
  net::Function<void()> on_wait_ended_;
  net::Function<void()> on_ready_;
  net::Function<void()> on_client_gone_;  // only while it is handled
};

}  // namespace goakt::http::server::internal
