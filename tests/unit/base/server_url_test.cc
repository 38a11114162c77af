#include "goakt/base/formats/server_url.h"

#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/host_port.h"
#include "goakt/base/random.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace server_url_test {

using namespace goakt;

namespace {

std::string random_bytes(Rng& rng) {
  std::string bytes(rng.below(12), ' ');
  for (char& c : bytes) c = static_cast<char>(rng.below(256));
  return bytes;
}

// Most groups are zero, so that there are runs of every length to abbreviate.
IpAddress random_address(Rng& rng) {
  IpAddress address{};
  for (std::uint8_t& byte : address)
    if (rng.below(4) == 0) byte = static_cast<std::uint8_t>(rng.below(256));
  if (rng.below(8) != 0) return address;
  return {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, address[0], address[1], address[2], address[3]};
}

std::string random_host(Rng& rng) {
  const IpAddress address = random_address(rng);
  std::string v4 = format_ipv4({address[0], address[1], address[2], address[3]});
  switch (rng.below(5)) {
    case 0:
      return v4;
    case 1:
      return v4 + ".nip.example";
    case 2:
      return "node_" + std::to_string(rng.below(100)) + ".Example.";
    case 3:
      return format_ipv6(address) + "%eth0";
    default:
      return format_ipv6(address);
  }
}

}  // namespace

TEST_CASE("IP addresses are read as they were written") {
  Rng rng(2);
  for (int round = 0; round < 5'000; ++round) {
    const IpAddress address = random_address(rng);
    const std::string v6 = format_ipv6(address);
    REQUIRE(parse_ip_address(v6) == address);
    REQUIRE(parse_host_port(join_host_port(v6, 80)) == HostPort{v6, 80});
    const std::string v4 = format_ipv4({address[0], address[1], address[2], address[3]});
    REQUIRE(parse_ip_address(v4).value() == parse_ip_address("::ffff:" + v4).value());
  }
  for (const char* bad : {"", "1.2.3", "1.2.3.04", "fe80::1%lo", "[::1]", "fd00::g", "1.2.3.4 "})
    CHECK_MESSAGE(!parse_ip_address(bad), std::string(bad));
  CHECK_FALSE(parse_ip_address(std::string("1.2.3.4\0x", 9)));
}

TEST_CASE("URLs are read as they were written") {
  Rng rng(3);
  for (int round = 0; round < 5'000; ++round) {
    const std::string host = random_host(rng);
    const auto port = static_cast<std::uint16_t>(1 + rng.below(65'535));
    const std::string segment = random_bytes(rng);
    const std::string value = random_bytes(rng);
    const std::string text = "HTTPS://" + join_host_port(host, port) + "/" +
                             percent_encode(segment) + "?" + percent_encode(value);
    CAPTURE(text);
    const Result<ServerUrl> url = ServerUrl::parse(text);
    REQUIRE(url);
    REQUIRE(url->scheme == "https");
    REQUIRE(url->host == host);
    REQUIRE(url->port == port);
    std::string decoded;
    REQUIRE(percent_decode(url->path, decoded));
    REQUIRE(decoded == "/" + segment);
    REQUIRE(percent_decode(url->query, decoded));
    REQUIRE(decoded == value);
  }
}

TEST_CASE("a plus stays a plus, and an incomplete escape is invalid") {
  std::string decoded;
  REQUIRE(percent_decode("a+b%2b", decoded));
  CHECK(decoded == "a+b+");
  for (const char* bad : {"%", "a%4", "%4g", "%%41"}) CHECK_FALSE(percent_decode(bad, decoded));
}

TEST_CASE("a URL that is refused has its reason") {
  const std::pair<std::string, std::string> cases[] = {
      {"::1:4258", "needs brackets"},
      {"fd00::1", "needs brackets"},
      {"http://::1:4258", "needs brackets"},
      {"nats://fd00::1:4222", "needs brackets"},
      {"[::1:4258", "needs brackets"},
      {"[fd00::g]:1", "not an IPv6 address"},
      {"http://[fd00::g]", "not an IPv6 address"},
      {"http://[::1%]:1", "invalid host"},
      {"http://a%2Fb", "invalid host"},
      {"http://[v1.a]:1", "invalid host"},
      {"http://h:99999", "a port from 1 to 65535"},
      {"http://h:8x", "a port from 1 to 65535"},
      {"http://[::1]2:80", "a port from 1 to 65535"},
      {"http://h:", "a port from 1 to 65535"},
      {"http://", "needs a host"},
      {"http://u:p@h", "credentials"},
      {"http://h/a#b", "percent-encoded"},
      {"http://h/?a|b", "percent-encoded"},
      {"h", "a scheme or a port"}};
  for (const auto& row : cases) {
    CAPTURE(row.first);
    const Result<ServerUrl> url = ServerUrl::parse(row.first, "http");
    REQUIRE_FALSE(url);
    CHECK_MESSAGE(url.error().message().find(row.second) != std::string::npos,
                  url.error().message());
  }
}

}  // namespace server_url_test
