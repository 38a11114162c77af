#pragma once

#include "goakt/base/result.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::discovery {

// A UDP socket that sends and receives broadcast or multicast datagrams on the local networks. It
// supports only IPv4. Other programs may use the same port. send() is thread-safe.
class LanSocket {
 public:
  // Sends to a broadcast address. 255.255.255.255 stands for the broadcast address of each network
  // interface, because the system sends it only through the default route, if there is one. A
  // loopback address reaches the programs of this machine.
  [[nodiscard]] static Result<LanSocket> broadcast(const std::string& ip, std::uint16_t port);
  // Joins a multicast group on all network interfaces, also on those that appear later.
  [[nodiscard]] static Result<LanSocket> multicast(const std::string& group, std::uint16_t port);
  LanSocket(LanSocket&& other) noexcept;
  LanSocket& operator=(LanSocket&& other) noexcept;
  ~LanSocket();

  int descriptor() const { return descriptor_; }

  // Succeeds if the datagram has left through one interface. Error: unreachable.
  [[nodiscard]] Status send(std::string_view datagram) const;
  // Returns nothing if no datagram has arrived. It may be this socket's own. Longer ones than 9000
  // bytes are cut.
  std::optional<std::string> receive() const;

 private:
  LanSocket() = default;

  static Result<LanSocket> open(std::uint32_t bind_to, std::uint32_t target, std::uint16_t port);

  int descriptor_ = -1;
  // In host byte order.
  std::uint32_t target_ = 0;
  std::uint16_t port_ = 0;
};

}  // namespace goakt::discovery
