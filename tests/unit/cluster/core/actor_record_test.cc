#include "goakt/cluster/store/actor_record.h"

#include "goakt/base/text.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/store/owner_label.h"
#include "goakt/remote/wire/grain_message.h"

#include <doctest/doctest.h>

#include <cstddef>
#include <set>
#include <string>

namespace actor_record_test {

using namespace goakt;
using namespace goakt::cluster;

namespace {

const Uuid kIncarnation = *Uuid::parse("9f3c1f0e-7a51-4a8e-9c1d-2b9f4f6f0c11");

}  // namespace

TEST_CASE("an actor's record is GoAkt's message with the owner's session in additional fields") {
  ActorRecord record{.address = *Address::parse("goakt://sys@10.0.0.4:3320/order-7", kIncarnation),
                     .kind = "orders.order"};
  record.owner = {.node = "10.0.0.4:3320", .birthdate = 1'700'000'000'000'000'000, .number = 2};
  record.relocatable = true;
  record.role = "api";
  const std::string bytes = record.encode();

  // Field 1 is the address, 2 the type, 4 relocatable, 5 the passivation strategy (long-lived), 8
  // the role, 12 the incarnation.
  const std::string expected = std::string("\x0a\x21goakt://sys@10.0.0.4:3320/order-7") +
                               "\x12\x0corders.order" + "\x20\x01" +
                               std::string("\x2a\x02\x1a\x00", 4) + "\x42\x03" + "api" +
                               "\x62\x24" + "9f3c1f0e-7a51-4a8e-9c1d-2b9f4f6f0c11";
  CHECK(hex_encode(bytes.substr(0, expected.size())) == hex_encode(expected));
  CHECK(hex_encode(bytes.substr(expected.size())) == "a0068080a8b1e39fe7cb17a80602");

  const auto decoded = ActorRecord::decode(bytes);
  REQUIRE(decoded);
  CHECK(decoded->address.text() == record.address.text());
  CHECK(decoded->address.incarnation() == kIncarnation);
  CHECK(decoded->kind == "orders.order");
  CHECK(decoded->owner == record.owner);
  CHECK(decoded->relocatable);
  CHECK(decoded->role == "api");
  CHECK(decoded->encode() == bytes);
}

TEST_CASE("a record keeps the options that it does not interpret") {
  // Stash enabled, messages-count passivation after 5, and an unknown field.
  const std::string options = std::string("\x2a\x04\x12\x02\x08\x05\x38\x01") + "\xf8\x3f\x07";
  ActorRecord record{.address = *Address::parse("goakt://sys@10.0.0.4:3320/a"), .kind = "k"};
  record.options = options;
  const auto decoded = ActorRecord::decode(record.encode());
  REQUIRE(decoded);
  CHECK(hex_encode(decoded->options) == hex_encode(options));
  CHECK_FALSE(decoded->role.has_value());
}

TEST_CASE("records without the address of an actor are invalid") {
  CHECK_FALSE(ActorRecord::decode("").has_value());
  CHECK_FALSE(ActorRecord::decode("\x0a").has_value());
  CHECK_FALSE(ActorRecord::decode("\x0a\x03xyz").has_value());
}

TEST_CASE("GoAkt's records have no session") {
  const auto record = ActorRecord::decode("\x0a\x1bgoakt://sys@10.0.0.4:3320/a");
  REQUIRE(record);
  CHECK(record->owner.node == "10.0.0.4:3320");
  CHECK(record->owner.birthdate == 0);
}

TEST_CASE("a record has the label of its owner's session, and of no other") {
  const NodeSession sessions[] = {
      {"a:1", 5, 0}, {"a:1", 5, 1}, {"a:1", 5, NodeSession::kNone}, {"a:1", 6, 0},
      {"a:2", 5, 0}, {"b:1", 5, 0}, {"[fd00::1]:1", 5, 0}};
  std::set<OwnerLabel> labels;
  for (const NodeSession& session : sessions) {
    labels.insert(label_of(session));
    const HostPort node = session.node;
    const Address grain =
        wire::grain_address(GrainId("cart", "x@y/z"), "sys", node.host, node.port);
    for (const Address& address :
         {grain, *Address::parse("goakt://sys@" + session.node.text() + "/x")}) {
      const ActorRecord record{.address = address, .kind = "cart", .owner = session};
      const std::string key = actor_key(record.name()), value = record.encode();
      CHECK(label_of_record(key, value) == label_of(session));
      // The birthdate is in the second half.
      for (std::size_t size = 0; size < value.size() / 2; ++size)
        CHECK(label_of_record(key, value.substr(0, size)) != label_of(session));
    }
  }
  CHECK(labels.size() == std::size(sessions));
}

}  // namespace actor_record_test
