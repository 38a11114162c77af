#include "discovery/mdns/internal/mdns_service.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace mdns_service_test {

using namespace goakt::discovery;

namespace {

MdnsService node(const std::string& address, const std::string& system = "orders",
                 const MdnsOptions& options = {}) {
  return MdnsService({.system = system, .address = address}, options);
}

// What a node of "orders" learns from the announcement of another one.
std::vector<std::string> learn(const MdnsService& other, const MdnsOptions& options = {}) {
  return node("10.0.0.9:9", "orders", options).read(other.announcement()).nodes;
}

}  // namespace

TEST_CASE("a node reads the addresses that others announce") {
  CHECK(learn(node("10.0.0.1:3322")) == std::vector<std::string>{"10.0.0.1:3322"});
  CHECK(learn(node("node-1.example:3322")) == std::vector<std::string>{"node-1.example:3322"});
  CHECK(learn(node("[2001:db8::1]:3322")).empty());
  CHECK(learn(node("[2001:db8::1]:3322"), {.ipv6 = true}) ==
        std::vector<std::string>{"[2001:db8::1]:3322"});
}

TEST_CASE("nodes of other systems and other services are ignored") {
  CHECK(learn(node("10.0.0.1:3322", "bills")).empty());
  CHECK(learn(node("10.0.0.1:3322", "orders", {.service = "_http._tcp"})).empty());
  CHECK(learn(node("10.0.0.1:3322", "orders", {.domain = "example"})).empty());
}

TEST_CASE("the name of a service may have any characters") {
  const MdnsOptions options{.instance = "Node 1. (main\\second)"};
  CHECK(learn(node("10.0.0.1:3322", "orders", options)).size() == 1);
  const auto message = DnsMessage::decode(node("10.0.0.1:1", "orders", options).announcement());
  REQUIRE(message);
  CHECK(message->records[0].name == R"(Node\0321\.\032\(main\\second\)._goakt._tcp.local)");
}

TEST_CASE("a question is answered unless its sender knows the answer") {
  const MdnsService service = node("10.0.0.1:3322");
  CHECK(service.read(service.question()).is_question);
  DnsMessage query{.questions = {{.name = "_GOAKT._tcp.local", .type = DnsType::ptr}}};
  CHECK(service.read(query.encode()).is_question);
  const auto announcement = DnsMessage::decode(service.announcement());
  REQUIRE(announcement);
  query.records = announcement->records;
  CHECK_FALSE(service.read(query.encode()).is_question);
  query = {.questions = {{.name = "_http._tcp.local", .type = DnsType::ptr}}};
  CHECK_FALSE(service.read(query.encode()).is_question);
}

TEST_CASE("a name that refers to itself is rejected") {
  std::string message("\0\0\x84\0\0\0\0\1\0\0\0\0", 12);
  message += std::string("\xc0\x0c\0\x0c\0\1\0\0\0\x78\0\2\xc0\x0c", 14);
  CHECK_FALSE(DnsMessage::decode(message));
}

}  // namespace mdns_service_test
