#pragma once

#include "discovery/common/dns_message.h"
#include "discovery/common/lan_provider.h"
#include "discovery/mdns/mdns_provider.h"
#include "goakt/base/clock.h"

#include <string>
#include <string_view>
#include <vector>

namespace goakt::discovery {

// Encodes and decodes the multicast DNS messages with which nodes find each other on a local
// network.
class MdnsService final : public LanProtocol {
 public:
  MdnsService(const Self& self, MdnsOptions options);

  std::string_view name() const override { return "mdns"; }

  Timing timing() const override;
  Result<LanSocket> open() const override;
  std::string announcement() const override;
  std::string question() const override;
  std::string goodbye() const override;
  LanMessage read(std::string_view datagram) const override;

 private:
  DnsMessage describe(std::uint32_t ttl_seconds) const;
  bool is_question_for_us(const DnsMessage& query) const;
  bool is_of_our_cluster(const DnsMessage& message, const std::string& instance) const;
  std::vector<std::string> addresses_of(const DnsMessage& message, const DnsRecord& service) const;

  const std::string cluster_;
  const MdnsOptions options_;
  // The text by which the nodes of GoAkt 4.6 recognize their cluster.
  const std::string name_text_;
  std::string host_;
  std::uint16_t port_ = 0;
  // The names of the records: all services of the domain, this type, this node's service.
  std::string all_services_;
  std::string service_;
  std::string instance_;
  // The name under which the IP address is published.
  std::string host_name_;
  std::vector<std::string> texts_;
};

}  // namespace goakt::discovery
