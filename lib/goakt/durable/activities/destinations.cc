#include "goakt/durable/activities/destinations.h"

#include <algorithm>
#include <initializer_list>
#include <utility>

namespace goakt::internal {

namespace {

// Tests whether a host name or an IP address matches any of a fixed list of patterns. The patterns
// do not specify ports.
class KnownHosts {
 public:
  KnownHosts(std::initializer_list<std::string_view> texts) {
    for (const std::string_view text : texts) patterns_.push_back(HostPattern::parse(text).value());
  }

  template <class Host>
  bool contain(const Host& host) const {
    return std::ranges::any_of(patterns_,
                               [&](const HostPattern& one) { return one.matches(host, 0); });
  }

 private:
  std::vector<HostPattern> patterns_;
};

// Link-local and multicast addresses, and where the clouds hand out the credentials of a machine.
const KnownHosts& reserved_hosts() {
  static const KnownHosts hosts{"169.254.0.0/16",  "fe80::/10",     "224.0.0.0/3",
                                "ff00::/8",        "fd00:ec2::/32", "fd20:ce::254",
                                "100.100.100.200", "168.63.129.16", "192.0.0.192",
                                "metadata",        "metadata.goog", "metadata.google.internal",
                                "instance-data"};
  return hosts;
}

// RFC 6890. The tunnels Teredo and 6to4 count as private, because they embed any IPv4 address.
bool is_public_address(const IpAddress& address) {
  static const KnownHosts kUnicast{"0.0.0.0/0", "2000::/3"};
  static const KnownHosts kPrivate{
      "0.0.0.0/8",    "10.0.0.0/8",     "100.64.0.0/10", "127.0.0.0/8", "172.16.0.0/12",
      "192.0.0.0/24", "192.168.0.0/16", "198.18.0.0/15", "2001::/32",   "2002::/16"};
  return kUnicast.contain(address) && !kPrivate.contain(address);
}

// A NAT64 gateway passes 64:ff9b::10.0.0.4 on to 10.0.0.4.
IpAddress behind_nat64(IpAddress address) {
  static const KnownHosts kNat64{"64:ff9b::/96"};
  if (!kNat64.contain(address)) return address;
  std::fill_n(address.begin(), 10, std::uint8_t{0});
  address[10] = address[11] = 0xff;
  return address;
}

tl::unexpected<Error> refused_destination(const std::string& what) {
  return fail(ErrorCode::permission_denied,
              "the server is " + what + ", which the `destinations` of the activity do not allow");
}

}  // namespace

Result<Destinations> Destinations::parse(const std::vector<std::string>& entries) {
  Destinations all;
  all.is_default_ = all.has_public_ = all.has_private_ = entries.empty();
  for (const std::string& entry : entries) {
    if (entry == "public")
      all.has_public_ = true;
    else if (entry == "private")
      all.has_private_ = true;
    else if (auto pattern = HostPattern::parse(entry))
      all.patterns_.push_back(*std::move(pattern));
    else
      return fail(ErrorCode::invalid_argument,
                  "\"" + entry + "\" is not public, private, a host, *.DOMAIN or a network");
  }
  return all;
}

const Destinations& Destinations::for_redirects() const {
  static const Destinations kPublic = *parse({"public"});
  return is_default_ ? kPublic : *this;
}

Status Destinations::check(const Target& target) const {
  const IpAddress address = behind_nat64(target.address);
  const bool is_reserved = reserved_hosts().contain(address);
  const auto permits = [&](const HostPattern& pattern) {
    if (is_reserved && !pattern.is_one_address()) return false;
    if (target.is_own_port && !pattern.has_port()) return false;
    return pattern.matches(address, target.port) || pattern.matches(target.host, target.port);
  };
  if (std::ranges::any_of(patterns_, permits)) return {};
  if (target.is_own_port) return refused_destination("a port of this node");
  if (is_reserved) return refused_destination("at a link-local or reserved address");
  const bool is_public = is_public_address(address);
  if (is_public ? has_public_ : has_private_) return {};
  return refused_destination(is_public ? "at a public address" : "at a private address");
}

Status Destinations::check_name(std::string_view name, std::uint16_t port) const {
  if (has_public_ || has_private_ || lists_name(name, port) ||
      !std::ranges::all_of(patterns_, &HostPattern::is_for_names))
    return {};
  return refused_destination("another host");
}

bool Destinations::trusts_name(std::string_view name, std::uint16_t port) const {
  return ((has_public_ && has_private_) || lists_name(name, port)) &&
         !reserved_hosts().contain(name);
}

bool Destinations::lists_name(std::string_view name, std::uint16_t port) const {
  return std::ranges::any_of(patterns_,
                             [&](const HostPattern& one) { return one.matches(name, port); });
}

}  // namespace goakt::internal
