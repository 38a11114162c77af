// Bytes that a member of the distributed map receives, for each of its parsers.

#include "goakt/cluster/dmap/fragment_pack.h"
#include "goakt/cluster/dmap/resp.h"
#include "goakt/cluster/dmap/routing_table.h"
#include "tests/fuzz/driver.h"

#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

namespace dmap_fuzz {

using namespace goakt;
using namespace goakt::dmap;

namespace {

void require(bool condition) {
  if (!condition) std::abort();
}

void parse_as_request(std::string_view bytes) {
  Arguments arguments;
  const auto size = parse_request(bytes, arguments);
  if (!size || *size == 0) return;
  Arguments others;
  require(*size <= bytes.size());
  require(parse_request(bytes.substr(0, *size - 1), others) == std::size_t{0});
  if (arguments.empty()) return;
  std::string encoded;
  append_request(encoded, arguments);
  require(parse_request(encoded, others) == encoded.size() && others == arguments);
}

void parse_as_reply(std::string_view bytes) {
  Reply reply;
  const auto size = parse_reply(bytes, reply);
  if (!size || *size == 0) return;
  Reply other;
  require(*size <= bytes.size());
  require(parse_reply(bytes.substr(0, *size - 1), other) == std::size_t{0});
  std::string encoded;
  append_reply(encoded, reply);
  require(parse_reply(encoded, other) == encoded.size());
  std::string again;
  append_reply(again, other);
  require(again == encoded);
}

void decode_as_fragment(std::string_view bytes) {
  const auto pack = FragmentPack::decode(bytes);
  if (!pack) return;
  Fragment fragment;
  for (const auto& [hash, offset] : pack->offsets)
    fragment.merge(hash, *Entry::decode_first(std::string_view(pack->entries).substr(offset)));
  const auto other = FragmentPack::decode(pack->encode());
  require(other && other->offsets == pack->offsets && other->entries == pack->entries);
}

void decode_as_table(std::string_view bytes, std::size_t partitions) {
  const auto table = RoutingTable::decode(bytes, partitions);
  if (!table) return;
  const auto other = RoutingTable::decode(table->encode(1, true), partitions);
  require(other && *other == *table);
}

}  // namespace

int test_input(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  parse_as_request(bytes);
  parse_as_reply(bytes);
  if (const auto entry = Entry::decode(bytes)) require(entry->encode() == bytes);
  decode_as_fragment(bytes);
  for (const std::size_t partitions : {1, 3, 7}) decode_as_table(bytes, partitions);
  if (const auto report = LeftOverReport::decode(bytes)) {
    const auto other = LeftOverReport::decode(report->encode());
    require(other && *other == *report);
  }
  return 0;
}

const fuzz::Registration registration("dmap", test_input);

}  // namespace dmap_fuzz
