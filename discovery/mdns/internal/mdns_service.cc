#include "discovery/mdns/internal/mdns_service.h"

#include "goakt/base/hash.h"
#include "goakt/base/host_port.h"
#include "goakt/base/text.h"
#include "goakt/net/endpoint.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::discovery {

namespace {

using namespace std::chrono_literals;

constexpr std::chrono::seconds kInterval = 60s;
constexpr auto kTtl = static_cast<std::uint32_t>(3 * kInterval / 1s);
constexpr const char* kClusterText = "cluster=";
constexpr const char* kNameText = "name=";

const std::string& service_name(const Self& self, const MdnsOptions& options) {
  return options.instance.empty() ? self.system : options.instance;
}

// Returns the name without dots at its ends.
std::string trim_dots(const std::string& name) {
  const std::size_t start = name.find_first_not_of('.');
  if (start == std::string::npos) return {};
  return name.substr(start, name.find_last_not_of('.') - start + 1);
}

}  // namespace

MdnsService::MdnsService(const Self& self, MdnsOptions options)
    : cluster_(self.system),
      options_(std::move(options)),
      name_text_(kNameText + service_name(self, options_)) {
  if (const auto address = parse_host_port(self.address)) {
    host_ = address->host;
    port_ = address->port;
  }
  const std::string domain = trim_dots(options_.domain);
  all_services_ = "_services._dns-sd._udp." + domain;
  service_ = trim_dots(options_.service) + "." + domain;
  const std::string unique =
      service_name(self, options_).substr(0, 40) + "-" + stable_hash_text(self.address, 8);
  if (options_.goakt_version == GoaktVersion::v4_6) {
    instance_ = dns_name(unique, service_);
    host_name_ = dns_name(unique, domain);
    texts_ = {name_text_};
  } else {
    instance_ = dns_name(options_.instance.empty() ? unique : options_.instance, service_);
    host_name_ = dns_name("goakt-" + stable_hash_text(host_, 8), domain);
    texts_ = {"txtv=0", "lo=1", "la=2"};
  }
  // The texts before it are those of GoAkt.
  texts_.push_back(kClusterText + cluster_);
}

LanProtocol::Timing MdnsService::timing() const {
  return {.interval = kInterval, .response_time = 1'500ms};
}

Result<LanSocket> MdnsService::open() const {
  if (instance_.empty())
    return fail(ErrorCode::invalid_argument,
                "multicast DNS: the service or its domain is not a DNS name");
  return LanSocket::multicast("224.0.0.251", 5353);
}

DnsMessage MdnsService::describe(std::uint32_t ttl) const {
  const auto ip = net::Endpoint::parse(host_, port_);
  const std::string& host = ip ? host_name_ : host_;
  DnsMessage message{.is_response = true};
  message.records = {
      {.name = instance_,
       .type = DnsType::srv,
       .ttl_seconds = ttl,
       .is_unique = true,
       .target = host,
       .port = port_},
      {.name = instance_,
       .type = DnsType::txt,
       .ttl_seconds = ttl,
       .is_unique = true,
       .texts = texts_},
      {.name = service_, .type = DnsType::ptr, .ttl_seconds = ttl, .target = instance_},
      {.name = all_services_, .type = DnsType::ptr, .ttl_seconds = ttl, .target = service_}};
  if (ip)
    message.records.push_back({.name = host,
                               .type = ip->is_v6() ? DnsType::aaaa : DnsType::a,
                               .ttl_seconds = ttl,
                               .is_unique = true,
                               .ip = host_});
  return message;
}

std::string MdnsService::announcement() const {
  return describe(kTtl).encode();
}

std::string MdnsService::goodbye() const {
  return describe(0).encode();
}

std::string MdnsService::question() const {
  return DnsMessage{.questions = {{.name = service_, .type = DnsType::ptr}}}.encode();
}

bool MdnsService::is_question_for_us(const DnsMessage& query) const {
  if (query.is_probe) return false;
  // The sender lists the answers that it knows.
  for (const DnsRecord& known : query.records)
    if (known.type == DnsType::ptr && equal_ignoring_case(known.target, instance_) &&
        known.ttl_seconds >= kTtl / 2)
      return false;
  return std::any_of(query.questions.begin(), query.questions.end(), [this](const auto& question) {
    return equal_ignoring_case(question.name, service_) ||
           equal_ignoring_case(question.name, instance_) ||
           equal_ignoring_case(question.name, all_services_);
  });
}

// Nodes of GoAkt do not name their cluster; those of one cluster have the same name instead,
// which is that of the instance, or a text since GoAkt 4.6.
bool MdnsService::is_of_our_cluster(const DnsMessage& message, const std::string& instance) const {
  for (const DnsRecord& record : message.records) {
    if (record.type != DnsType::txt || !equal_ignoring_case(record.name, instance)) continue;
    for (const std::string& text : record.texts)
      if (text.starts_with(kClusterText)) return text == kClusterText + cluster_;
    if (std::ranges::find(record.texts, name_text_) != record.texts.end()) return true;
  }
  return equal_ignoring_case(instance, instance_);
}

std::vector<std::string> MdnsService::addresses_of(const DnsMessage& message,
                                                   const DnsRecord& service) const {
  std::vector<std::string> addresses;
  for (const DnsRecord& record : message.records) {
    // IPv6 link-local addresses are useless without the network interface.
    const bool is_address =
        record.type == DnsType::a ||
        (record.type == DnsType::aaaa && options_.ipv6 && !is_link_local(record.ip));
    if (is_address && equal_ignoring_case(record.name, service.target))
      addresses.push_back(join_host_port(record.ip, service.port));
  }
  // The host may have a name of ordinary DNS.
  const bool is_multicast_name = lower_case(service.target).ends_with(".local");
  if (addresses.empty() && !is_multicast_name) {
    std::string address = join_host_port(service.target, service.port);
    if (parse_host_port(address)) addresses.push_back(std::move(address));
  }
  return addresses;
}

LanMessage MdnsService::read(std::string_view datagram) const {
  const auto message = DnsMessage::decode(datagram);
  if (!message) return {};
  if (!message->is_response) return {.is_question = is_question_for_us(*message)};
  LanMessage result;
  for (const DnsRecord& record : message->records) {
    if (record.type != DnsType::srv || record.port == 0 ||
        !lower_case(record.name).ends_with("." + lower_case(service_)) ||
        !is_of_our_cluster(*message, record.name))
      continue;
    result.is_goodbye = record.ttl_seconds == 0;
    for (std::string& address : addresses_of(*message, record))
      result.nodes.push_back(std::move(address));
  }
  return result;
}

}  // namespace goakt::discovery
