#include "tests/simulation/goaktd/os/network.h"

#include <chrono>
#include <netinet/in.h>

namespace sim::os {

std::string address_text(const Host& host) {
  return "10.0." + std::to_string(host.site) + "." + std::to_string(host.address & 0xff);
}

Network& Network::instance() {
  static Network& network = *new Network;
  return network;
}

Host& Network::add_host(int site, int number) {
  const auto address = static_cast<std::uint32_t>(10 << 24 | site << 8 | number);
  return hosts_.emplace(address, Host{address, site}).first->second;
}

Host* Network::route(Host& from, std::uint32_t address) {
  if (address == INADDR_LOOPBACK) return &from;
  const auto found = hosts_.find(address);
  return found == hosts_.end() ? nullptr : &found->second;
}

void Network::set_loss(const Host& from, const Host& to, double share) {
  if (&from != &to) losses_[{from.address, to.address}] = share;
}

void Network::reject(const Host& from, const Host& to) {
  set_loss(from, to, 1);
  if (&from != &to) rejections_.emplace(from.address, to.address);
}

bool Network::rejects(const Host& from, const Host& to) const {
  return rejections_.contains({from.address, to.address});
}

bool Network::carries(const Host& from, const Host& to) const {
  if (!from.is_on || !to.is_on) return false;
  const auto loss = losses_.find({from.address, to.address});
  return loss == losses_.end() || !random().chance(loss->second);
}

Duration Network::latency(const Host& from, const Host& to) const {
  using std::chrono::microseconds;
  if (&from == &to) return microseconds(10);
  // The slow ones let packets on other connections overtake whole exchanges.
  const std::uint64_t spread = random().chance(0.02) ? 20'000 : 1'000;
  return microseconds((from.site == to.site ? 100 : 20'000) + random().below(spread));
}

// These lie between the ports of etcd and those of remoting.
std::uint16_t Network::unused_port() {
  return static_cast<std::uint16_t>(10'000 + ++last_port_ % 40'000);
}

}  // namespace sim::os
