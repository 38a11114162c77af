#include "goakt/cluster/members/node_meta.h"

#include <doctest/doctest.h>

namespace node_meta_test {

using namespace goakt::cluster;

TEST_CASE("metadata is encoded like GoAkt's") {
  NodeMeta meta{"sys", "127.0.0.1", 1, 2, 3, {}, {}};
  CHECK(
      meta.to_json() ==
      R"({"Name":"sys","Host":"127.0.0.1","DiscoveryPort":1,"PeersPort":2,"RemotingPort":3,"Roles":[]})");
  meta.roles = {"a\"b", "<c>&", "d\n"};
  CHECK(meta.to_json().ends_with(R"("Roles":["a\"b","\u003cc\u003e\u0026","d\n"]})"));
  CHECK(NodeMeta::parse(meta.to_json()) == meta);
  meta.roles.clear();
  meta.goaktd = {1, 4258};
  CHECK(meta.to_json().ends_with(R"("Roles":[],"Goaktd":{"v":1,"admin":4258}})"));
  CHECK(NodeMeta::parse(meta.to_json()) == meta);
  meta.goaktd->store = "01234567";
  CHECK(meta.to_json().ends_with(R"("Goaktd":{"v":1,"admin":4258,"store":"01234567"}})"));
  CHECK(NodeMeta::parse(meta.to_json()) == meta);
}

TEST_CASE("the zone of a node travels inside the mark, and an invalid one is ignored") {
  NodeMeta meta{"sys", "127.0.0.1", 1, 2, 3, {}, NodeMeta::Mark{}};
  meta.zone = "eu-central-1a";
  CHECK(meta.to_json().ends_with(R"("admin":0,"zone":"eu-central-1a"}})"));
  CHECK(NodeMeta::parse(meta.to_json()) == meta);
  for (const std::string& zone : {std::string("a b"), std::string("\x1b"), std::string(64, 'a')}) {
    meta.zone = zone;
    CHECK(NodeMeta::parse(meta.to_json())->zone.empty());
  }
}

TEST_CASE("the name of a node travels inside the mark, and an invalid one is ignored") {
  NodeMeta meta{"sys", "127.0.0.1", 1, 2, 3, {}, NodeMeta::Mark{}};
  for (const std::string& name : {std::string("web-1.example_org"), std::string(63, 'a')}) {
    meta.name = name;
    CHECK(meta.to_json().ends_with(R"("admin":0,"node":")" + name + "\"}}"));
    CHECK(NodeMeta::parse(meta.to_json()) == meta);
  }
  for (const std::string& name :
       std::vector<std::string>{"self", "leader", "all", "-n", "a b", "a,b", "../a",
                                "10.0.0.4:3320", "\x1b[2J", std::string(64, 'a')}) {
    meta.name = name;
    CHECK(NodeMeta::parse(meta.to_json())->name.empty());
  }
}

TEST_CASE("unknown and invalid fields of metadata are ignored") {
  const auto meta = NodeMeta::parse(
      R"({"Goaktd":7,"Roles":null,"PeersPort":3320,"RemotingPort":-1,"DiscoveryPort":70000,"Name":7,"Host":"::1"})");
  REQUIRE(meta);
  CHECK(*meta == NodeMeta{"", "::1", 0, 3320, 0, {}, {}});
  CHECK(meta->peers_address() == "[::1]:3320");
  for (const auto* text : {"", "[]", "{", "null", "7", "{\"Name\""}) CHECK(!NodeMeta::parse(text));
}

TEST_CASE("a node's id is its peers address") {
  CHECK(NodeMeta{"sys", "10.0.0.4", 1, 3320, 3, {}, {}}.peers_address() == "10.0.0.4:3320");
}

TEST_CASE("metadata with a changed byte is either parsed or rejected") {
  const auto json = NodeMeta{"sys", "::1", 1, 2, 3, {"a"}, NodeMeta::Mark{}}.to_json();
  std::size_t readable = 0;
  for (std::size_t at = 0; at < json.size(); ++at) {
    for (int value = 0; value < 256; ++value) {
      auto changed = json;
      changed[at] = static_cast<char>(value);
      if (const auto meta = NodeMeta::parse(changed)) {
        // Whatever was parsed can be encoded.
        CHECK(!meta->to_json().empty());
        ++readable;
      }
    }
  }
  CHECK(readable >= json.size());
}

}  // namespace node_meta_test
