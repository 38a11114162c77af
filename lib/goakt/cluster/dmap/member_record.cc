#include "goakt/cluster/dmap/member_record.h"

#include "goakt/cluster/dmap/hash.h"
#include "goakt/cluster/dmap/internal/format.h"

#include <utility>

namespace goakt::dmap {

MemberRecord MemberRecord::make(std::string name, std::int64_t birthdate, std::string meta) {
  MemberRecord record;
  record.name_hash = xxh64(name);
  // Olric hashes the birthdate, as many zeros as the name has bytes, and the name.
  std::string input;
  append_big_endian(input, static_cast<std::uint64_t>(birthdate));
  input.append(name.size(), '\0').append(name);
  record.id = xxh64(input);
  record.name = std::move(name);
  record.birthdate = birthdate;
  record.meta = std::move(meta);
  return record;
}

std::string MemberRecord::encode() const {
  std::string out = "\x85";
  append_text(out, "Name");
  append_text(out, name);
  append_text(out, "NameHash");
  append_uint64(out, name_hash);
  append_text(out, "ID");
  append_uint64(out, id);
  append_text(out, "Birthdate");
  append_int64(out, birthdate);
  append_text(out, "Meta");
  append_text(out, meta);
  return out;
}

std::optional<MemberRecord> MemberRecord::decode(std::string_view bytes) {
  msgpack::Reader reader(bytes);
  MemberRecord record;
  std::string_view missing[] = {"Name", "NameHash", "ID", "Birthdate", "Meta"};
  const bool is_valid = read_map(reader, [&](std::string_view key) {
    for (auto& one : missing)
      if (one == key) one = {};
    std::string_view text;
    std::uint64_t number = 0;
    if (key == "Name" || key == "Meta") {
      if (!read_bytes(reader, text)) return false;
      (key == "Name" ? record.name : record.meta) = text;
      return true;
    }
    if (key == "NameHash") return read_number(reader, record.name_hash);
    if (key == "ID") return read_number(reader, record.id);
    if (key != "Birthdate") return reader.skip();
    if (!read_number(reader, number)) return false;
    record.birthdate = static_cast<std::int64_t>(number);
    return true;
  });
  if (!is_valid) return std::nullopt;
  for (const auto one : missing)
    if (!one.empty()) return std::nullopt;
  return record;
}

}  // namespace goakt::dmap
