#include "goakt/cluster/datacenter/controlplane/record.h"

#include "goakt/base/text.h"

#include <doctest/doctest.h>

#include <chrono>
#include <string>

namespace record_test {

using namespace goakt;
using namespace goakt::controlplane;
using namespace std::chrono_literals;

// The record in the vector type.ControlPlaneEvent of tests/golden/remoting, which GoAkt has
// encoded.
const std::string kFromGo = *hex_decode(
    "0a02733112180a027331120273321a027333220a0a046b657934120273341a0273331a0473313033"
    "20042a080885e2cfaa06100530f2b09dc2df01");

Record sample() {
  return {.id = "s1",
          .datacenter = {"s1", "s2", "s3", {{"key4", "s4"}}},
          .endpoints = {"10.0.0.1:1", "[::1]:2"},
          .state = State::active,
          .lease_expiry = WallTime(1'700'000'005s + 5ns),
          .version = 60'000'000'114};
}

TEST_CASE("a record has the same bytes as in GoAkt") {
  Record record = sample();
  CHECK(Record::decode("s1", record.version, record.encode()) == record);
  record = Record::decode("s1", record.version, kFromGo);
  CHECK(record.datacenter == sample().datacenter);
  CHECK(record.lease_expiry == sample().lease_expiry);
  // Those of the vector are not addresses.
  CHECK(record.endpoints.empty());
  record.endpoints = {"s3", "s103"};
  CHECK(hex_encode(record.encode()) == hex_encode(kFromGo));
}

TEST_CASE("the id is zone, region and name") {
  CHECK(Datacenter{"dc1", "r1", "z1"}.id() == "z1r1dc1");
  CHECK(Datacenter{"dc1"}.id() == "dc1");
}

TEST_CASE("unknown fields are written back") {
  // Field 15 of the record, and field 14 of its datacenter.
  const std::string bytes = sample().encode() + "\x7a\x03new" + "\x12\x07\x72\x05inner";
  const std::string written = Record::decode("s1", 1, bytes).encode();
  CHECK(written.ends_with("\x7a\x03new"));
  CHECK(written.find("\x72\x05inner") != std::string::npos);
}

TEST_CASE("a damaged record is inactive or has endpoints") {
  CHECK(Record::decode("x", 1, "\xff\xff").state == State::inactive);
  const std::string bytes = sample().encode();
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    std::string damaged = bytes;
    damaged[i] = '\x7f';
    for (const std::string& input : {damaged, bytes.substr(0, i)}) {
      const Record record = Record::decode("x", 1, input);
      CHECK((record.state == State::inactive || !record.endpoints.empty()));
    }
  }
}

}  // namespace record_test
