#include "goakt/cluster/dmap/routing_table.h"

#include "goakt/cluster/dmap/internal/format.h"

#include <utility>

namespace goakt::dmap {

namespace {

void append_members(std::string& out, const std::vector<MemberRecord>& members) {
  msgpack::Writer(out).array(static_cast<std::uint32_t>(members.size()));
  for (const MemberRecord& member : members) out += member.encode();
}

// Calls `read_item` for each element of an array; it returns false if the element is invalid. Nil
// is an empty array.
template <class ReadItem>
bool read_array(msgpack::Reader& reader, ReadItem&& read_item) {
  const auto array = reader.next();
  if (!array || (array->type != msgpack::Type::array && array->type != msgpack::Type::nil))
    return false;
  for (std::uint64_t i = 0; i < array->number; ++i)
    if (!read_item()) return false;
  return true;
}

bool read_members(msgpack::Reader& reader, std::vector<MemberRecord>& members) {
  return read_array(reader, [&] {
    const auto rest = reader.rest();
    auto member = MemberRecord::decode(rest);
    if (!member || !reader.skip()) return false;
    members.push_back(*std::move(member));
    return true;
  });
}

bool read_route(msgpack::Reader& reader, Route& route) {
  return read_map(reader, [&](std::string_view key) {
    if (key == "Owners") return read_members(reader, route.owners);
    if (key == "Backups") return read_members(reader, route.backups);
    return reader.skip();
  });
}

// Olric writes nil for an empty list of partitions.
void append_partitions(std::string& out, const std::vector<std::uint64_t>& partitions) {
  msgpack::Writer writer(out);
  if (partitions.empty()) return writer.nil();
  writer.array(static_cast<std::uint32_t>(partitions.size()));
  for (const std::uint64_t partition : partitions) append_uint64(out, partition);
}

bool read_partitions(msgpack::Reader& reader, std::vector<std::uint64_t>& partitions) {
  return read_array(reader, [&] { return read_number(reader, partitions.emplace_back()); });
}

}  // namespace

std::string RoutingTable::encode(std::size_t first, bool nil_backups) const {
  std::string out;
  msgpack::Writer writer(out);
  writer.map(static_cast<std::uint32_t>(routes.size()));
  for (std::size_t i = 0; i < routes.size(); ++i) {
    const std::size_t partition = (first + i) % routes.size();
    const Route& route = routes[partition];
    append_uint64(out, partition);
    writer.map(2);
    append_text(out, "Owners");
    append_members(out, route.owners);
    append_text(out, "Backups");
    if (nil_backups && route.backups.empty())
      writer.nil();
    else
      append_members(out, route.backups);
  }
  return out;
}

std::size_t RoutingTable::count_partitions(std::string_view bytes) {
  const auto map = msgpack::Reader(bytes).next();
  return map && map->type == msgpack::Type::map ? map->number : 0;
}

Result<RoutingTable> RoutingTable::decode(std::string_view bytes, std::size_t partitions) {
  msgpack::Reader reader(bytes);
  const auto map = reader.next();
  if (!map || map->type != msgpack::Type::map) return invalid_map(bytes);
  if (map->number != partitions)
    return fail(ErrorCode::invalid_argument,
                "invalid partition count: " + std::to_string(map->number));
  RoutingTable table;
  table.routes.resize(partitions);
  for (std::uint64_t i = 0; i < partitions; ++i) {
    std::uint64_t partition = 0;
    if (!read_number(reader, partition)) return invalid_map(bytes);
    if (partition >= partitions || !table.routes[partition].owners.empty())
      return fail(ErrorCode::invalid_argument,
                  "invalid partition id: " + std::to_string(partition));
    Route& route = table.routes[partition];
    if (!read_route(reader, route)) return invalid_map(bytes);
    if (route.owners.empty())
      return fail(ErrorCode::invalid_argument,
                  "partition without owner: " + std::to_string(partition));
  }
  return table;
}

std::string LeftOverReport::encode() const {
  std::string out;
  msgpack::Writer(out).map(2);
  append_text(out, "Partitions");
  append_partitions(out, primaries);
  append_text(out, "Backups");
  append_partitions(out, backups);
  return out;
}

Result<LeftOverReport> LeftOverReport::decode(std::string_view bytes) {
  msgpack::Reader reader(bytes);
  LeftOverReport report;
  const bool is_valid = read_map(reader, [&](std::string_view key) {
    if (key == "Partitions") return read_partitions(reader, report.primaries);
    if (key == "Backups") return read_partitions(reader, report.backups);
    return reader.skip();
  });
  if (!is_valid) return invalid_map(bytes);
  return report;
}

}  // namespace goakt::dmap
