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

TEST_CASE("for GoAkt 4.6, the instance and its host are unique, and a text has the name") {
  const MdnsOptions options{.instance = "shop", .goakt_version = goakt::GoaktVersion::v4_6};
  const auto records = [&](const std::string& address) {
    const auto message = DnsMessage::decode(node(address, "orders", options).announcement());
    REQUIRE(message);
    return message->records;
  };
  const std::vector<DnsRecord> first = records("10.0.0.1:3322");
  const std::string suffix = first[0].name.substr(5, 8);
  CHECK(suffix.find_first_not_of("0123456789abcdef") == std::string::npos);
  CHECK(first[0].name == "shop-" + suffix + "._goakt._tcp.local");
  CHECK(first[0].target == "shop-" + suffix + ".local");
  CHECK(first[1].texts == std::vector<std::string>{"name=shop", "cluster=orders"});
  CHECK(records("10.0.0.2:3322")[0].name != first[0].name);
  CHECK(learn(node("10.0.0.1:3322", "orders", options), options).size() == 1);
  CHECK(learn(node("10.0.0.1:3322", "bills", options), options).empty());
}

TEST_CASE("a node of GoAkt 4.6 is recognized by the name in its text") {
  const std::string instance = "shop-0a1b2c3d._goakt._tcp.local";
  const std::string host = "shop-0a1b2c3d.local";
  DnsMessage response{.is_response = true};
  response.records = {
      {.name = instance, .type = DnsType::srv, .ttl_seconds = 120, .target = host, .port = 3322},
      {.name = host, .type = DnsType::a, .ttl_seconds = 120, .ip = "10.0.0.1"},
      {.name = instance, .type = DnsType::txt, .ttl_seconds = 120, .texts = {"name=shop"}}};
  const auto found = [&](const std::string& system, const MdnsOptions& options) {
    return node("10.0.0.9:3322", system, options).read(response.encode()).nodes;
  };
  CHECK(found("orders", {.instance = "shop"}) == std::vector<std::string>{"10.0.0.1:3322"});
  CHECK(found("shop", {}).size() == 1);
  CHECK(found("shop", {.instance = "other"}).empty());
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
