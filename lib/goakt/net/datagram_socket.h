#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/function.h"
#include "goakt/net/loop.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

namespace goakt::net {

namespace internal {
class DatagramCore;
}

struct DatagramOptions {
  Endpoint endpoint = Endpoint::loopback();  // port 0: the kernel chooses
  bool reuse_port = false;
  int send_buffer = 0;     // SO_SNDBUF in bytes; 0: the kernel's default
  int receive_buffer = 0;  // SO_RCVBUF
  // The maximum number of bytes that wait for space in the kernel's buffer.
  std::size_t queue_limit = 1024 * 1024;
};

// A UDP socket. As usual with UDP, datagrams may be lost or reordered. An error of one datagram (no
// route, too large) is returned by its send() and does not affect the socket.
//
// open() and the destructor are thread-safe. Call all other methods on the loop's thread.
class GOAKT_INTERNAL_API DatagramSocket {
 public:
  // Gets each datagram, on the loop's thread. The bytes are valid during the call.
  using Receive = Function<void(const Endpoint& from, std::string_view bytes)>;

  // Errors: address_in_use, permission_denied, invalid_argument if the address is not local.
  [[nodiscard]] static Result<DatagramSocket> open(const Loop& loop, const DatagramOptions& options,
                                                   Receive receive);
  DatagramSocket(DatagramSocket&&) noexcept;
  DatagramSocket& operator=(DatagramSocket&&) noexcept;
  ~DatagramSocket();

  // Sends a datagram at once, or queues it if the kernel's buffer is full. Errors:
  // remote_send_backpressure if the queue is full, unreachable, connection_lost after the loop has
  // stopped.
  [[nodiscard]] Status send(const Endpoint& to, std::string_view bytes);

  const Endpoint& local() const noexcept;

 private:
  explicit DatagramSocket(std::shared_ptr<internal::DatagramCore> core);

  std::shared_ptr<internal::DatagramCore> core_;
};

}  // namespace goakt::net
