#include "goakt/cluster/dmap/fragment_pack.h"

#include "goakt/cluster/dmap/hash.h"
#include "goakt/cluster/dmap/internal/format.h"

namespace goakt::dmap {

namespace {

// The state of a storage table to which entries can be added.
constexpr std::string_view kReadWrite = "\xcc\x01";
// An index of the offsets, which receivers do not use: an empty Roaring bitmap.
constexpr std::string_view kNoIndex{"\0\0\0\0\0\0\0\0", 8};

// A storage table of Olric. Its entries follow each other in `Memory`.
std::string encode_storage_table(const FragmentPack& pack) {
  std::string out;
  out.reserve(pack.entries.size() + pack.offsets.size() * 18 + 200);
  msgpack::Writer writer(out);
  writer.map(9);
  for (const auto* const name : {"Offset", "Allocated", "Inuse"}) {
    append_text(out, name);
    append_uint64(out, pack.entries.size());
  }
  append_text(out, "Garbage");
  append_uint64(out, 0);
  append_text(out, "RecycledAt");
  append_int64(out, 0);
  append_text(out, "State");
  out += kReadWrite;
  append_text(out, "HKeys");
  writer.map(static_cast<std::uint32_t>(pack.offsets.size()));
  for (const auto& [hash, offset] : pack.offsets) {
    append_uint64(out, hash);
    append_uint64(out, offset);
  }
  append_text(out, "OffsetIndex");
  append_bytes(out, kNoIndex);
  append_text(out, "Memory");
  append_bytes(out, pack.entries);
  return out;
}

bool read_offsets(msgpack::Reader& reader,
                  std::vector<std::pair<std::uint64_t, std::uint64_t>>& offsets) {
  const auto map = reader.next();
  if (!map || map->type != msgpack::Type::map) return false;
  offsets.resize(map->number);
  for (auto& [hash, offset] : offsets)
    if (!read_number(reader, hash) || !read_number(reader, offset)) return false;
  return true;
}

Status decode_storage_table(std::string_view bytes, FragmentPack& pack) {
  msgpack::Reader reader(bytes);
  std::string_view entries;
  const bool is_valid = read_map(reader, [&](std::string_view key) {
    if (key == "HKeys") return read_offsets(reader, pack.offsets);
    if (key == "Memory") return read_bytes(reader, entries);
    return reader.skip();
  });
  if (!is_valid) return invalid_map(bytes);
  for (const auto& [hash, offset] : pack.offsets) {
    const auto entry = offset < entries.size() ? Entry::decode_first(entries.substr(offset))
                                               : std::optional<Entry>();
    if (!entry || hash_key(pack.map, entry->key) != hash)
      return fail(ErrorCode::invalid_argument,
                  "invalid entry at offset " + std::to_string(offset) + " of the fragment");
  }
  pack.entries = entries;
  return {};
}

}  // namespace

void FragmentPack::add(std::uint64_t hash, const Entry& entry) {
  offsets.emplace_back(hash, entries.size());
  entry.append_to(entries);
}

std::string FragmentPack::encode() const {
  const std::string table = encode_storage_table(*this);
  std::string out;
  out.reserve(table.size() + map.size() + 64);
  msgpack::Writer writer(out);
  writer.map(4);
  append_text(out, "PartID");
  append_uint64(out, partition);
  append_text(out, "Kind");
  writer.number(static_cast<std::uint64_t>(kind));
  append_text(out, "Name");
  append_text(out, map);
  append_text(out, "Payload");
  append_bytes(out, table);
  return out;
}

Result<FragmentPack> FragmentPack::decode(std::string_view bytes) {
  msgpack::Reader reader(bytes);
  FragmentPack pack;
  std::uint64_t kind = 0;
  std::string_view map;
  std::string_view table;
  const bool is_valid = read_map(reader, [&](std::string_view key) {
    if (key == "PartID") return read_number(reader, pack.partition);
    if (key == "Kind") return read_number(reader, kind);
    if (key == "Name") return read_bytes(reader, map);
    if (key == "Payload") return read_bytes(reader, table);
    return reader.skip();
  });
  if (!is_valid) return invalid_map(bytes);
  if (kind != 1 && kind != 2)
    return fail(ErrorCode::invalid_argument, "invalid kind of fragment: " + std::to_string(kind));
  pack.kind = static_cast<CopyKind>(kind);
  pack.map = map;
  if (!table.empty()) GOAKT_CHECK(decode_storage_table(table, pack));
  return pack;
}

}  // namespace goakt::dmap
