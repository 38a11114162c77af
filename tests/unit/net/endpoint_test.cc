#include "goakt/net/endpoint.h"

#include "goakt/net/local_address.h"
#include "tests/unit/net/support.h"

namespace endpoint_test {

using namespace goakt;
using namespace goakt::net;

TEST_CASE("IPv4 and IPv6 endpoints are parsed and formatted") {
  const auto v4 = must(Endpoint::parse("10.0.0.4", 3322));
  CHECK(v4.to_string() == "10.0.0.4:3322");
  CHECK(!v4.is_v6());
  CHECK(v4 == Endpoint::v4({10, 0, 0, 4}, 3322));
  CHECK(v4.with_port(1) != v4);
  const auto v6 = must(Endpoint::parse("2001:db8::1", 80));
  CHECK(v6.is_v6());
  CHECK(v6.to_string() == "[2001:db8::1]:80");
  CHECK(must(Endpoint::parse("fe80::1%7", 80)).scope() == 7);
  CHECK(Endpoint::loopback(9).to_string() == "127.0.0.1:9");
}

TEST_CASE("host names and invalid addresses are rejected") {
  for (const char* text : {"localhost", "", "1.2.3", "1.2.3.4.5", "::g",
                           "fe80::1%no-such-interface", "1.2.3.4 ", "[::1]"}) {
    CAPTURE(text);
    const auto refused = Endpoint::parse(text, 1);
    REQUIRE(!refused);
    CHECK(refused.error().code() == ErrorCode::invalid_tcp_address);
  }
}

TEST_CASE("the local address is not a loopback address") {
  const auto address = local_address(false, {});
  if (address) {
    CHECK(Endpoint::parse(address->ip, 1));
    CHECK(!address->ip.starts_with("127."));
    CHECK(address->ip != "::1");
    CHECK(address->reason.starts_with("the only usable IPv"));
  } else if (address.error().is(ErrorCode::unreachable)) {
    CHECK(address.error().message() ==
          "this machine has no network address besides loopback and link-local ones");
  } else {
    const std::string message = address.error().message();
    CHECK(address.error().is(ErrorCode::invalid_argument));
    CHECK(message.starts_with("cannot choose among the addresses "));
    CHECK(message.ends_with("): no seed, database or other server is on another machine"));
    CHECK(message.find("(lo)") == std::string::npos);
    CHECK(message.find("127.0.0.1") == std::string::npos);
  }
}

}  // namespace endpoint_test
