#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::discovery {

enum class DnsType : std::uint16_t { a = 1, ptr = 12, txt = 16, aaaa = 28, srv = 33 };

struct DnsQuestion {
  // Names are in the form of zone files, without the last dot: "node\0321._goakt._tcp.local".
  std::string name;
  DnsType type = DnsType::ptr;

  bool operator==(const DnsQuestion&) const = default;
};

// A DNS resource record. If its type is not one of DnsType, only the name, the type and the TTL are
// set.
struct DnsRecord {
  std::string name;
  DnsType type = DnsType::a;
  std::uint32_t ttl_seconds = 0;
  // No other host has records of this name and type.
  bool is_unique = false;
  // PTR, SRV.
  std::string target = {};
  // SRV.
  std::uint16_t port = 0;
  // A, AAAA: an IP address.
  std::string ip = {};
  // TXT.
  std::vector<std::string> texts = {};

  bool operator==(const DnsRecord&) const = default;
};

// A message of DNS as used by multicast DNS (RFC 6762).
struct DnsMessage {
  bool is_response = false;
  std::vector<DnsQuestion> questions = {};
  // Those of all sections.
  std::vector<DnsRecord> records = {};
  // The sender of a query wants to use a name, and asks whether somebody else does.
  bool is_probe = false;

  bool operator==(const DnsMessage&) const = default;

  // Records are written as answers, without those whose name is invalid.
  std::string encode() const;
  // Returns nothing if the bytes are not a message.
  static std::optional<DnsMessage> decode(std::string_view bytes);
};

// Prepends a label to a name. It may have any characters; more than 63 are cut.
std::string dns_name(std::string_view label, const std::string& parent);

}  // namespace goakt::discovery
