#include "goakt/base/host_port.h"

#include <doctest/doctest.h>

#include <string_view>

namespace host_port_test {

using goakt::HostPort;
using goakt::join_host_port;
using goakt::parse_host_port;

TEST_CASE("host names, IPv4 addresses and bracketed IPv6 addresses can have a port") {
  CHECK(parse_host_port("localhost:4258") == HostPort{"localhost", 4258});
  CHECK(parse_host_port("10.0.0.4:0") == HostPort{"10.0.0.4", 0});
  CHECK(parse_host_port("[::1]:65535") == HostPort{"::1", 65535});
  CHECK(parse_host_port("[fe80::1%eth0]:1") == HostPort{"fe80::1%eth0", 1});
}

TEST_CASE("texts without host or port, and ambiguous ones, are rejected") {
  for (const std::string_view text :
       {"", ":", "host", "host:", ":80", "[]:80", "[::1]", "::1:80", "::1", "host:65536", "host:-1",
        "host:+1", "host:80x", "host: 80", "[[::1]]:80", "a]:80", "[a:80"}) {
    CAPTURE(text);
    CHECK_FALSE(parse_host_port(text));
  }
}

TEST_CASE("joined texts are parsed into the same host and port") {
  for (const std::string_view text : {"localhost:4258", "10.0.0.4:0", "[::1]:80"}) {
    const auto parsed = parse_host_port(text);
    REQUIRE(parsed);
    CHECK(join_host_port(parsed->host, parsed->port) == text);
  }
}

TEST_CASE("an IPv6 address gets its canonical form") {
  CHECK(parse_host_port("[FD00:0007:0:0:0:0:0:1]:80") == HostPort{"fd00:7::1", 80});
  CHECK(goakt::canonical_host_port("[0::01]:80") == "[::1]:80");
  CHECK(goakt::canonical_host_port("Node-1") == "Node-1");
}

TEST_CASE("only addresses of this machine are loopback addresses") {
  for (const char* host : {"127.0.0.1", "127.8.9.10", "::1", "::ffff:127.0.0.1", "localhost"}) {
    CAPTURE(host);
    CHECK(goakt::is_loopback(host));
  }
  for (const char* host : {"10.0.0.4", "0.0.0.0", "::", "127.0.0.1.example.com", "fd00::1", ""}) {
    CAPTURE(host);
    CHECK_FALSE(goakt::is_loopback(host));
  }
}

}  // namespace host_port_test
