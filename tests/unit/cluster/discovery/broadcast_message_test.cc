#include "discovery/selfmanaged/internal/broadcast_message.h"

#include <doctest/doctest.h>

#include <string>

namespace broadcast_message_test {

using namespace goakt::discovery;

TEST_CASE("whitespace around the address of a broadcast is ignored") {
  const auto node = decode_broadcast("goakt-v1|orders| [::1]:3322\n");
  REQUIRE(node);
  CHECK(node->system == "orders");
  CHECK(node->address == "[::1]:3322");
}

TEST_CASE("broadcasts of others are ignored") {
  for (const std::string text :
       {"", "goakt-v1", "goakt-v1|", "goakt-v1|orders", "goakt-v1|orders|", "goakt-v1|orders| ",
        "goakt-v2|orders|127.0.0.1:3322", "GOAKT-V1|orders|127.0.0.1:3322",
        "goakt-v1|orders|127.0.0.1", "goakt-v1|orders|:3322", "goakt-v1|orders|127.0.0.1:port",
        "goakt-v1|orders|127.0.0.1:0", "goakt-v1|orders|127.0.0.1:3322|more",
        " goakt-v1|orders|127.0.0.1:3322"}) {
    INFO(text);
    CHECK_FALSE(decode_broadcast(text));
  }
}

}  // namespace broadcast_message_test
