#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/net/endpoint.h"

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <sys/uio.h>

namespace goakt::net {
class TlsContext;
}

namespace goakt::net::internal {

enum class IoState : std::uint8_t { done, want_read, want_write, end, failed };

struct IoResult {
  IoState state = IoState::done;
  std::size_t bytes = 0;                     // when done
  Error error = Error(ErrorCode::internal);  // when failed
};

// Reads and writes the bytes of one socket, with or without TLS. Does not own the descriptor, which
// must be non-blocking. No call blocks: the states want_read and want_write say what to wait for
// before calling again. After such a state, write() must be repeated with the same bytes, to which
// more may be appended.
class SocketStream {
 public:
  SocketStream() = default;
  SocketStream(const SocketStream&) = delete;
  SocketStream& operator=(const SocketStream&) = delete;
  virtual ~SocketStream() = default;

  virtual IoResult handshake() = 0;
  virtual IoResult read(char* out, std::size_t size) = 0;
  virtual IoResult write(std::span<const iovec> pieces) = 0;
  // Returns true if the last read() is known to have returned all input that had arrived.
  virtual bool is_drained() const = 0;
  // Notifies the peer of the end of the stream, if that is possible without blocking.
  virtual void end_writing() = 0;
  // Returns the subject of the peer's certificate as in RFC 2253, or "" without a certificate.
  virtual std::string peer_subject() const = 0;

  // See Connection::peer_expiry.
  virtual WallTime peer_expiry() const { return WallTime::max(); }

  // See Connection::is_guest.
  virtual bool is_guest() const { return false; }
};

std::unique_ptr<SocketStream> plain_stream(int descriptor);
// Returns null if OpenSSL fails.
std::unique_ptr<SocketStream> tls_stream(int descriptor, const TlsContext& context,
                                         const Endpoint& peer);

}  // namespace goakt::net::internal
