#include "goakt/net/own_ports.h"

#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"

#include <chrono>
#include <ifaddrs.h>
#include <map>
#include <netdb.h>
#include <netinet/in.h>
#include <set>
#include <utility>

namespace goakt::net {

namespace {

bool is_unspecified_address(const IpAddress& address) {
  return address == IpAddress{} || address == parse_ip_address("0.0.0.0");
}

class OwnPorts {
 public:
  static OwnPorts& instance() {
    static OwnPorts ports;
    return ports;
  }

  void add(const IpAddress& address, std::uint16_t port) {
    MutexLock lock(mutex_);
    bound_[port].insert(address);
  }

  void advertise(const AdvertisedPort& port, std::string name) {
    MutexLock lock(mutex_);
    advertised_[port.bound] = {port.advertised, std::move(name)};
  }

  Endpoint bypass(const Endpoint& to) {
    MutexLock lock(mutex_);
    for (const auto& [bound, advertised] : advertised_)
      if (advertised.endpoint == to) return bound;
    return to;
  }

  std::string name_of(const Endpoint& bound) {
    MutexLock lock(mutex_);
    const auto found = advertised_.find(bound);
    return found == advertised_.end() ? std::string() : found->second.name;
  }

  bool contains(const IpAddress& address, std::uint16_t port) {
    MutexLock lock(mutex_);
    const auto found = bound_.find(port);
    if (found == bound_.end()) return false;
    // The kernel takes the unspecified address for this machine.
    if (is_unspecified_address(address)) return true;
    for (const IpAddress& bound : found->second)
      if (bound == address || (is_unspecified_address(bound) && is_local(address))) return true;
    return false;
  }

 private:
  struct Advertised {
    Endpoint endpoint;
    std::string name;
  };

  bool is_local(const IpAddress& address) GOAKT_REQUIRES(mutex_) {
    static const HostPattern kLoopback = *HostPattern::parse("127.0.0.0/8");
    if (const TimePoint now = SystemClock::instance().now(); now >= next_listing_) {
      list_interfaces();
      next_listing_ = now + std::chrono::seconds(1);
    }
    // Without a list, any address may be ours.
    return interfaces_.empty() || interfaces_.contains(address) || kLoopback.matches(address, 0);
  }

  // Keeps the previous list if the process has no descriptor left.
  void list_interfaces() GOAKT_REQUIRES(mutex_) {
    ifaddrs* list = nullptr;
    if (::getifaddrs(&list) != 0) return;
    interfaces_.clear();
    for (const ifaddrs* entry = list; entry != nullptr; entry = entry->ifa_next) {
      char text[NI_MAXHOST] = {};
      const sockaddr* const raw = entry->ifa_addr;
      if (raw == nullptr || (raw->sa_family != AF_INET && raw->sa_family != AF_INET6)) continue;
      const socklen_t size = raw->sa_family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
      ::getnameinfo(raw, size, text, sizeof text, nullptr, 0, NI_NUMERICHOST);
      if (const auto endpoint = Endpoint::parse(text, 0)) interfaces_.insert(endpoint->address());
    }
    ::freeifaddrs(list);
  }

  Mutex mutex_;
  std::map<std::uint16_t, std::set<IpAddress>> bound_ GOAKT_GUARDED_BY(mutex_);
  std::map<Endpoint, Advertised> advertised_ GOAKT_GUARDED_BY(mutex_);  // by the bound endpoint
  std::set<IpAddress> interfaces_ GOAKT_GUARDED_BY(mutex_);
  TimePoint next_listing_ GOAKT_GUARDED_BY(mutex_) = TimePoint::min();
};

}  // namespace

void note_own_port(const Endpoint& bound) {
  OwnPorts::instance().add(bound.address(), bound.port());
}

void note_advertised_port(const AdvertisedPort& port, std::optional<std::int64_t> process) {
  note_own_port(port.advertised);
  OwnPorts::instance().advertise(
      port, process ? port.advertised.to_string() + " " + std::to_string(*process) + "\n" : "");
}

Endpoint bypass_nat(const Endpoint& to) {
  return OwnPorts::instance().bypass(to);
}

std::string own_port_name(const Endpoint& bound) {
  return OwnPorts::instance().name_of(bound);
}

bool is_own_port(const IpAddress& address, std::uint16_t port) {
  return OwnPorts::instance().contains(address, port);
}

}  // namespace goakt::net
