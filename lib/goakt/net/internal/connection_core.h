#pragma once

#include "goakt/net/compression/compressor.h"
#include "goakt/net/compression/decompressor.h"
#include "goakt/net/connection.h"
#include "goakt/net/internal/loop_core.h"
#include "goakt/net/internal/read_buffer.h"
#include "goakt/net/internal/readiness.h"
#include "goakt/net/internal/socket.h"
#include "goakt/net/internal/socket_stream.h"
#include "goakt/net/internal/write_queue.h"

#include <array>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

namespace goakt::net::internal {

// The implementation of a Connection, as a state machine. Only the method turn() advances it, and
// turn() runs when the socket is ready, when a deadline has passed, or after the user has called a
// method. The callbacks of the ConnectionHandler therefore never nest. Call all methods, including
// the constructor, on the event loop's thread.
class ConnectionCore final : public LoopResource,
                             public std::enable_shared_from_this<ConnectionCore> {
 public:
  ConnectionCore(std::shared_ptr<LoopCore> loop, Descriptor socket,
                 const ConnectionOptions& options);
  ~ConnectionCore();

  // Performs the TLS handshake, if any, and passes its result to `opened`, never before it returns.
  // If `opened` is empty, the handler gets the error.
  void open(const TlsContext* tls, Function<void(Status&&)> opened);

  // Called once when the socket has been closed.
  void on_socket_closed(Function<void()> closed) { on_socket_closed_ = std::move(closed); }

  // Called once, after the TLS handshake or, without TLS, when the first bytes have been read.
  void on_peer_heard(Function<void()> heard) { on_peer_heard_ = std::move(heard); }

  void start(std::shared_ptr<ConnectionHandler> handler);
  template <class Data>
  Status send(Data&& data, std::size_t size);
  void start_compression(Compression compression);
  void set_write_timeout(Duration timeout);
  void pause();
  void resume();
  void close();

  void abort() { finish({}); }

  void reset() {
    discard_on_close(socket_.number());
    finish({});
  }

  // Closes the connection because its handle has been destroyed. The handler is not called any
  // more.
  void abandon();

  bool is_open() const noexcept { return phase_ == Phase::open; }

  int descriptor() const noexcept { return socket_.number(); }

  bool is_paused() const noexcept { return is_paused_; }

  bool is_congested() const noexcept { return is_congested_; }

  std::size_t unsent() const noexcept { return output_.size() + wire_.size(); }

  void on_loop_stop() override;

  const std::shared_ptr<LoopCore> loop;
  const Endpoint local;
  const Endpoint remote;
  TimePoint established_at = SystemClock::instance().now();
  std::uint64_t bytes_read = 0;
  TlsPeer peer;
  // The listener that has accepted the connection, until its first bytes have been delivered.
  std::optional<Endpoint> accepted_by;

 private:
  enum class Phase : std::uint8_t { handshaking, open, closing, lingering, closed };
  // The event that reading or writing waits for. With TLS, writing may have to wait until the
  // socket is readable, and vice versa.
  enum class WaitFor : std::uint8_t { none, readable, writable };

  void schedule();
  void turn();
  void handshake();
  void read_turn();
  void redeliver_input();
  std::size_t deliver(std::string_view bytes);
  bool answer_port_question(std::string_view bytes);
  IoResult read_decompressed(std::span<char> room);
  void end_of_stream();
  void write_turn();
  void notify_drained();
  Status compress();
  void end_writing();
  void discard();
  void wait();
  void wait_for(WaitFor event);
  void ready(WaitFor event);
  void set_deadlines();
  void on_timer();
  void fail_with(Error error);
  void finish(Status why);
  void report_end();

  void report_heard() {
    if (on_peer_heard_) std::exchange(on_peer_heard_, {})();
  }

  bool is_reading() const noexcept { return phase_ == Phase::open && handler_ && !is_paused_; }

  static WaitFor wait_for_state(IoState state) noexcept {
    return state == IoState::want_write ? WaitFor::writable : WaitFor::readable;
  }

  ConnectionOptions options_;
  PollableDescriptor socket_;
  DeadlineTimer timer_;
  std::unique_ptr<SocketStream> stream_;
  std::unique_ptr<Compressor> compressor_;
  std::unique_ptr<Decompressor> decompressor_;
  std::shared_ptr<ConnectionHandler> handler_;
  Function<void(Status&&)> on_opened_;
  Function<void()> on_socket_closed_;
  Function<void()> on_peer_heard_;

  Phase phase_ = Phase::handshaking;
  WaitFor read_waits_for_ = WaitFor::none;
  WaitFor write_waits_for_ = WaitFor::none;
  bool is_waiting_[2] = {};  // the socket reports: readable, writable
  bool is_scheduled_ = false;
  bool is_in_turn_ = false;
  bool needs_another_turn_ = false;  // schedule() was called during a turn, or a budget was used up
  bool is_paused_ = false;
  bool is_congested_ = false;
  bool has_undelivered_ = false;  // input_ must be passed to the handler again
  bool has_peer_ended_ = false;
  bool has_stream_ended_ = false;  // the end of the compressed stream has been written
  bool is_abandoned_ = false;
  bool is_plain_ = true;  // no TLS
  Status end_status_;     // see ConnectionHandler::on_close

  ReadBuffer input_;
  ReadBuffer raw_;                // received bytes that have not been decompressed
  bool may_hold_output_ = false;  // the decompressor may have more output without more input
  WriteQueue output_;
  WriteQueue wire_;  // compressed bytes to be written

  TimePoint now_;  // the time at the beginning of the current turn
  std::optional<TimePoint> phase_deadline_;
  std::optional<TimePoint> idle_deadline_;
  std::optional<TimePoint> read_deadline_;  // set while input_ has a part of a message
  std::optional<TimePoint> write_deadline_;
  std::optional<TimePoint> timer_at_;
};

template <class Data>
Status ConnectionCore::send(Data&& data, std::size_t size) {
  if (phase_ != Phase::open)
    return fail(ErrorCode::connection_lost, "connection with " + remote.to_string() + " is closed");
  if (unsent() + size > options_.write_limit) {
    return unexpected(
        Error(ErrorCode::remote_send_backpressure, "connection with " + remote.to_string() + ": " +
                                                       std::to_string(unsent()) + " unsent bytes")
            .with_hint("the peer reads too slowly or not at all"));
  }
  output_.append(std::forward<Data>(data));
  if (unsent() > options_.high_watermark) is_congested_ = true;
  if (write_waits_for_ == WaitFor::none && !is_in_turn_) schedule();  // a turn ends by writing
  return {};
}

}  // namespace goakt::net::internal
