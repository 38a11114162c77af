#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/bytes.h"
#include "goakt/net/compression/compression.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/function.h"
#include "goakt/net/loop.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::net {

namespace internal {
class ConnectionCore;
}

// Receives the events of a connection. All methods are called on the thread of the connection's
// loop, one at a time, and must not block. They are never called from within a method of
// Connection.
class GOAKT_INTERNAL_API ConnectionHandler {
 public:
  ConnectionHandler() = default;
  ConnectionHandler(const ConnectionHandler&) = delete;
  ConnectionHandler& operator=(const ConnectionHandler&) = delete;
  virtual ~ConnectionHandler() = default;

  // Gets all received bytes that have not been consumed, valid during the call, and returns how
  // many of them it has consumed. The rest is passed again when more bytes arrive and after
  // resume().
  virtual std::size_t on_data(std::string_view bytes) = 0;

  // The connection is no longer congested: the number of unsent bytes has exceeded the high
  // watermark and is now below the low one.
  virtual void on_drained() {}

  // The connection has ended. Called exactly once after start(), as the last call, unless the
  // Connection is destroyed first. `why` is an error unless this side has called close() or
  // abort(), or the peer has ended the stream and all bytes were consumed.
  virtual void on_close(Status why) = 0;
};

struct ConnectionOptions {
  Compression compression = Compression::none;
  // The maximum number of unconsumed bytes, at least the size of the largest message. If more
  // arrive, the connection fails. It also yields its thread once it has read this many.
  std::size_t read_limit = 16 * 1024 * 1024;
  std::size_t low_watermark = 256 * 1024;
  std::size_t high_watermark = 1024 * 1024;
  // The maximum number of unsent bytes. Beyond it, send() fails.
  std::size_t write_limit = 64 * 1024 * 1024;
  // Closes the connection if the handler has consumed no bytes for this time. Each message must
  // therefore arrive completely within it. Does not run while the connection is paused. Zero:
  // never.
  Duration idle_timeout = Duration::zero();
  // Closes the connection if a part of a message has arrived and no more of it for this time. Does
  // not run while the connection is paused. Zero: never.
  Duration read_timeout = Duration::zero();
  // Closes the connection if bytes wait to be sent and the peer accepts none for this time. Zero:
  // never.
  Duration write_timeout = Duration::zero();
  // Closes the connection if the peer's machine has not acknowledged sent bytes for this time
  // (TCP_USER_TIMEOUT). Zero: the kernel retransmits them for about 15 minutes.
  Duration delivery_timeout = Duration::zero();
  Duration handshake_timeout = std::chrono::seconds(10);
  // How long close() waits for unsent bytes to be written.
  Duration close_timeout = std::chrono::seconds(5);
  // How long close() continues to read and discard bytes after it has written everything. Closing a
  // socket with unread bytes resets the connection, and the peer may lose the last bytes sent to
  // it. Zero: closes at once.
  Duration linger = Duration::zero();
  Duration keep_alive = std::chrono::seconds(15);  // zero: off
  int send_buffer = 0;                             // SO_SNDBUF in bytes; 0: the kernel's default
  int receive_buffer = 0;                          // SO_RCVBUF
};

// A byte stream to a peer over TCP or a unix socket, with optional TLS and compression. connect()
// and Listener create connections. This class is a move-only handle.
//
// Call all methods on the thread of the connection's event loop, except for post() and the
// destructor, which are thread-safe. Destroying the handle closes the connection at once, without
// calling ConnectionHandler::on_close. If another thread destroys the handle, a callback that is
// already running may still finish.
//
// A started connection keeps its ConnectionHandler alive. When the connection ends, it calls
// on_close exactly once, with the error if there was one, and then releases the handler. The
// handler usually owns the Connection, so both are destroyed at that point. An idle connection
// holds no buffers.
class GOAKT_INTERNAL_API Connection {
 public:
  Connection();
  explicit Connection(std::shared_ptr<internal::ConnectionCore> core);
  Connection(Connection&&) noexcept;
  Connection& operator=(Connection&&) noexcept;
  ~Connection();

  // Starts reading. The handler is first called after start() has returned. Call once.
  void start(std::shared_ptr<ConnectionHandler> handler);

  // Queues the bytes, which are written together with everything else that the current task of the
  // loop sends. The second form copies them and is faster for short strings. Errors, after which
  // nothing is queued: remote_send_backpressure beyond the write limit, connection_lost after the
  // connection has ended.
  [[nodiscard]] Status send(Bytes bytes);
  [[nodiscard]] Status send(std::string_view copied);
  // Returns true if the number of unsent bytes exceeds the high watermark. The sender should then
  // wait for on_drained.
  bool is_congested() const noexcept;
  // The number of queued bytes that the kernel has not accepted yet.
  std::size_t unsent() const noexcept;

  // Compresses all bytes that are sent from now on, and decompresses all that have not been
  // consumed, for protocols that agree on the codec first. Call at most once, on a connection
  // without compression that has never been paused: before start(), or in on_data().
  void start_compression(Compression compression);

  // Replaces ConnectionOptions::write_timeout. A wait that has begun begins again.
  void set_write_timeout(Duration timeout);

  // Stops reading until resume(), so that TCP applies back-pressure to the peer.
  void pause();
  void resume();
  bool is_paused() const noexcept;

  // Stops reading, writes unsent bytes, and closes the connection.
  void close();
  // Closes the connection at once and discards unsent bytes.
  void abort();
  // The same, but also discards bytes that the kernel has accepted and not delivered yet.
  void reset();
  bool is_open() const noexcept;

  // Runs the task on the loop's thread. Returns false if the loop has stopped. Thread-safe.
  bool post(Function<void()> task) const;

  // Thread-safe.
  Loop loop() const;

  // When it was accepted or connected. Loops may start the connections of a listener in another
  // order.
  TimePoint established_at() const noexcept;
  // 0.0.0.0:0 on a unix socket.
  const Endpoint& local() const noexcept;
  const Endpoint& remote() const noexcept;
  // Returns the user of the process that has connected to a unix socket, as the kernel reports it.
  // Not set for TCP, or after the connection has ended.
  std::optional<std::uint32_t> peer_user() const;
  // Returns the subject of the peer's certificate, like "CN=alice,O=ops", or "" without one.
  std::string peer_subject() const;
  // Returns when that certificate or one of its chain expires, or WallTime::max().
  WallTime peer_expiry() const;
  // Returns true if this side has TlsOptions::guest_authorities, and the peer has no certificate of
  // the other authorities.
  bool is_guest() const noexcept;
  // The number of bytes after compression and before encryption.
  std::uint64_t bytes_read() const noexcept;

 private:
  std::shared_ptr<internal::ConnectionCore> core_;
};

}  // namespace goakt::net
