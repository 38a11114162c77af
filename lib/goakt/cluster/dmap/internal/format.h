#pragma once

#include "goakt/base/formats/big_endian.h"
#include "goakt/base/formats/msgpack.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

// What the data formats of Olric have in common.
namespace goakt::dmap {

// These append values like Olric's MessagePack library: strings and bytes in the formats of the
// current specification, and integers in full width. msgpack::Writer uses the old specification and
// the shortest formats; for all other types they agree.
void append_text(std::string& out, std::string_view text);
void append_bytes(std::string& out, std::string_view bytes);
void append_uint64(std::string& out, std::uint64_t value);
void append_int64(std::string& out, std::int64_t value);

// These read a value of any width, and return false if it has another type.
bool read_bytes(msgpack::Reader& reader, std::string_view& value);
bool read_number(msgpack::Reader& reader, std::uint64_t& value);

// Reads a map whose keys are strings. Calls `read_value` with each key, which must read or skip the
// value. Returns false if the map is invalid or `read_value` has returned false.
template <class ReadValue>
bool read_map(msgpack::Reader& reader, ReadValue&& read_value) {
  const auto map = reader.next();
  if (!map || map->type != msgpack::Type::map) return false;
  for (std::uint64_t i = 0; i < map->number; ++i) {
    std::string_view key;
    if (!read_bytes(reader, key) || !read_value(key)) return false;
  }
  return true;
}

// Returns the error of a member that has received `bytes` instead of a map, or a map with an
// invalid content: "msgpack: unexpected code=c1 decoding map length".
tl::unexpected<Error> invalid_map(std::string_view bytes);

}  // namespace goakt::dmap
