// Compares the metadata that nodes distribute by gossip with recordings of GoAkt's nodes.

#include "goakt/cluster/dmap/member_record.h"
#include "goakt/cluster/members/node_meta.h"
#include "tests/golden/golden.h"

namespace memberlist_records_test {

using namespace goakt;
using namespace golden;
using golden::Json;

TEST_CASE("records of GoAkt's nodes are decoded, and encoded with the same bytes") {
  judge_each("memberlist", "olricmeta.jsonl", [](const Json& vector) {
    const auto bytes = from_hex(vector["hex"].get<std::string>());
    const auto record = dmap::MemberRecord::decode(bytes);
    REQUIRE(record);
    CHECK(record->name == vector["name"].get<std::string>());
    CHECK(record->meta == vector["memberMeta"].get<std::string>());
    CHECK(std::to_string(record->birthdate) == vector["birthdateNs"].get<std::string>());
    CHECK(record->encode() == bytes);
    CHECK(dmap::MemberRecord::make(record->name, record->birthdate, record->meta) == *record);

    const auto meta = cluster::NodeMeta::parse(record->meta);
    REQUIRE(meta);
    CHECK(meta->peers_address() == record->name);
    // to_json() writes an empty list as [], never as null.
    if (record->meta.find("\"Roles\":null") == std::string::npos)
      CHECK(meta->to_json() == record->meta);
  });
}

}  // namespace memberlist_records_test
