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

// Information from the TLS certificate that the other side of a connection has presented, such as
// its subject and its expiry. The methods of Connection document these fields.
struct TlsPeer {
  std::string subject = {};  // as in RFC 2253
  WallTime expiry = WallTime::max();
  bool is_guest = false;
};

// Reads and writes one non-blocking socket, with or without TLS. It does not own the file
// descriptor.
//
// No call blocks. If a call cannot proceed, it returns want_read or want_write, and the caller must
// wait until the socket is readable or writable, respectively. A write() that has returned one of
// these results must be retried with the same bytes, although more bytes may be appended.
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
