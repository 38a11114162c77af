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

// The facts from the TLS certificate of a peer. The methods of Connection describe them.
struct TlsPeer {
  std::string subject = {};  // as in RFC 2253
  WallTime expiry = WallTime::max();
  bool is_guest = false;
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
};

std::unique_ptr<SocketStream> plain_stream(int descriptor);
// The stream keeps `admitted` up to date, which must outlive it. Returns null if OpenSSL fails.
std::unique_ptr<SocketStream> tls_stream(int descriptor, const TlsContext& context,
                                         const Endpoint& peer, TlsPeer& admitted);

}  // namespace goakt::net::internal
