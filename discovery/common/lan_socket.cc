#include "discovery/common/lan_socket.h"

#include "goakt/base/formats/big_endian.h"
#include "goakt/net/endpoint.h"

#include <arpa/inet.h>
#include <array>
#include <cerrno>
#include <cstring>
#include <ifaddrs.h>
#include <memory>
#include <net/if.h>
#include <netinet/in.h>
#include <set>
#include <sys/socket.h>
#include <unistd.h>
#include <utility>

namespace goakt::discovery {

namespace {

constexpr std::uint32_t kAllNetworks = 0xffffffff;
constexpr std::uint32_t kLoopbackBroadcast = 0x7fffffff;

bool is_multicast(std::uint32_t ip) {
  return ip >> 28 == 14;
}

std::optional<std::uint32_t> parse_ipv4(const std::string& text) {
  const auto endpoint = net::Endpoint::parse(text, 0);
  if (!endpoint || endpoint->is_v6()) return std::nullopt;
  return load_big_endian<std::uint32_t>(reinterpret_cast<const char*>(endpoint->bytes().data()));
}

sockaddr_in socket_address(std::uint32_t ip, std::uint16_t port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(ip);
  address.sin_port = htons(port);
  return address;
}

Error system_error(const std::string& what) {
  return Error(ErrorCode::unreachable, what + ": " + std::strerror(errno));
}

std::uint32_t ip_of(const sockaddr* address) {
  sockaddr_in copy{};
  std::memcpy(&copy, address, sizeof copy);
  return ntohl(copy.sin_addr.s_addr);
}

// Returns what `value_of` makes of the IPv4 addresses of active interfaces with the flag.
template <class ValueOf>
std::set<std::uint32_t> for_interfaces(unsigned flag, ValueOf value_of) {
  std::set<std::uint32_t> values;
  ifaddrs* list = nullptr;
  if (::getifaddrs(&list) != 0) return values;
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(list, ::freeifaddrs);
  for (const ifaddrs* entry = list; entry != nullptr; entry = entry->ifa_next) {
    const unsigned wanted = IFF_UP | flag;
    if ((entry->ifa_flags & wanted) == wanted && entry->ifa_addr != nullptr &&
        entry->ifa_addr->sa_family == AF_INET && entry->ifa_netmask != nullptr)
      values.insert(value_of(*entry));
  }
  return values;
}

std::set<std::uint32_t> multicast_interfaces() {
  return for_interfaces(IFF_MULTICAST,
                        [](const ifaddrs& entry) { return ::if_nametoindex(entry.ifa_name); });
}

std::set<std::uint32_t> broadcast_addresses() {
  return for_interfaces(IFF_BROADCAST, [](const ifaddrs& entry) {
    return ip_of(entry.ifa_addr) | ~ip_of(entry.ifa_netmask);
  });
}

bool send_to(int socket, std::uint32_t ip, std::uint16_t port, std::string_view datagram) {
  const sockaddr_in to = socket_address(ip, port);
  return ::sendto(socket, datagram.data(), datagram.size(), MSG_NOSIGNAL,
                  reinterpret_cast<const sockaddr*>(&to), sizeof to) >= 0;
}

// Sends through one interface, whatever the routes are.
bool send_through(int socket, int interface, std::uint32_t ip, std::uint16_t port,
                  std::string_view datagram) {
  sockaddr_in to = socket_address(ip, port);
  iovec data{const_cast<char*>(datagram.data()), datagram.size()};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(in_pktinfo))> control{};
  msghdr message{};
  message.msg_name = &to;
  message.msg_namelen = sizeof to;
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = control.data();
  message.msg_controllen = control.size();
  cmsghdr* header = CMSG_FIRSTHDR(&message);
  header->cmsg_level = IPPROTO_IP;
  header->cmsg_type = IP_PKTINFO;
  header->cmsg_len = CMSG_LEN(sizeof(in_pktinfo));
  in_pktinfo info{};
  info.ipi_ifindex = interface;
  std::memcpy(CMSG_DATA(header), &info, sizeof info);
  return ::sendmsg(socket, &message, MSG_NOSIGNAL) >= 0;
}

// Fails if the socket is a member already.
void join_group(int socket, int interface, std::uint32_t group) {
  ip_mreqn membership{};
  membership.imr_multiaddr.s_addr = htonl(group);
  membership.imr_ifindex = interface;
  ::setsockopt(socket, IPPROTO_IP, IP_ADD_MEMBERSHIP, &membership, sizeof membership);
}

}  // namespace

Result<LanSocket> LanSocket::broadcast(const std::string& ip, std::uint16_t port) {
  const auto target = parse_ipv4(ip);
  if (!target) return fail(ErrorCode::invalid_argument, "\"" + ip + "\" is not an IPv4 address");
  if (*target >> 24 == 127) return open(kLoopbackBroadcast, kLoopbackBroadcast, port);
  return open(INADDR_ANY, *target, port);
}

Result<LanSocket> LanSocket::multicast(const std::string& group, std::uint16_t port) {
  const auto target = parse_ipv4(group);
  if (!target || !is_multicast(*target))
    return fail(ErrorCode::invalid_argument, "\"" + group + "\" is not an IPv4 multicast address");
  return open(*target, *target, port);
}

Result<LanSocket> LanSocket::open(std::uint32_t bind_to, std::uint32_t target, std::uint16_t port) {
  LanSocket socket;
  socket.target_ = target;
  socket.port_ = port;
  socket.descriptor_ = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (socket.descriptor_ < 0) return unexpected(system_error("open a UDP socket"));
  const auto set = [&](int level, int option, int value) {
    return ::setsockopt(socket.descriptor_, level, option, &value, sizeof value) == 0;
  };
  // All programs on a port must set the same one of the first two options.
  if (!set(SOL_SOCKET, SO_REUSEADDR, 1) || !set(SOL_SOCKET, SO_REUSEPORT, 1) ||
      !set(SOL_SOCKET, SO_BROADCAST, 1) || !set(IPPROTO_IP, IP_MULTICAST_TTL, 255))
    return unexpected(system_error("configure a UDP socket"));
  const sockaddr_in address = socket_address(bind_to, port);
  if (::bind(socket.descriptor_, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    return unexpected(system_error("receive datagrams at UDP port " + std::to_string(port)));
  return socket;
}

LanSocket::LanSocket(LanSocket&& other) noexcept
    : descriptor_(std::exchange(other.descriptor_, -1)),
      target_(other.target_),
      port_(other.port_) {}

LanSocket& LanSocket::operator=(LanSocket&& other) noexcept {
  std::swap(descriptor_, other.descriptor_);
  std::swap(target_, other.target_);
  std::swap(port_, other.port_);
  return *this;
}

LanSocket::~LanSocket() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

Status LanSocket::send(std::string_view datagram) const {
  bool is_sent = false;
  errno = ENETUNREACH;  // Without any interface.
  if (is_multicast(target_)) {
    for (const std::uint32_t interface : multicast_interfaces()) {
      join_group(descriptor_, static_cast<int>(interface), target_);
      is_sent |= send_through(descriptor_, static_cast<int>(interface), target_, port_, datagram);
    }
  } else if (target_ == kAllNetworks) {
    for (const std::uint32_t address : broadcast_addresses())
      is_sent |= send_to(descriptor_, address, port_, datagram);
  } else {
    is_sent = send_to(descriptor_, target_, port_, datagram);
  }
  if (!is_sent) return unexpected(system_error("send a datagram to the local network"));
  return {};
}

std::optional<std::string> LanSocket::receive() const {
  std::array<char, 9'000> buffer;
  const ssize_t size = ::recv(descriptor_, buffer.data(), buffer.size(), 0);
  if (size < 0) return std::nullopt;
  return std::string(buffer.data(), static_cast<std::size_t>(size));
}

}  // namespace goakt::discovery
