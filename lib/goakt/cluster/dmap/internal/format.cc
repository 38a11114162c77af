#include "goakt/cluster/dmap/internal/format.h"

#include "goakt/base/text.h"

namespace goakt::dmap {

namespace {

// Appends the length in the shortest of three formats. Their first bytes follow each other.
void append_length(std::string& out, char format, std::size_t length) {
  if (length < 0x100) {
    out.push_back(format);
    append_big_endian(out, static_cast<std::uint8_t>(length));
  } else if (length < 0x10000) {
    out.push_back(static_cast<char>(format + 1));
    append_big_endian(out, static_cast<std::uint16_t>(length));
  } else {
    out.push_back(static_cast<char>(format + 2));
    append_big_endian(out, static_cast<std::uint32_t>(length));
  }
}

}  // namespace

void append_text(std::string& out, std::string_view text) {
  if (text.size() < 32)
    out.push_back(static_cast<char>(0xa0 + text.size()));
  else
    append_length(out, '\xd9', text.size());
  out.append(text);
}

void append_bytes(std::string& out, std::string_view bytes) {
  append_length(out, '\xc4', bytes.size());
  out.append(bytes);
}

void append_uint64(std::string& out, std::uint64_t value) {
  out.push_back('\xcf');
  append_big_endian(out, value);
}

void append_int64(std::string& out, std::int64_t value) {
  out.push_back('\xd3');
  append_big_endian(out, static_cast<std::uint64_t>(value));
}

bool read_bytes(msgpack::Reader& reader, std::string_view& value) {
  const auto token = reader.next();
  if (!token || token->type != msgpack::Type::bytes) return false;
  value = token->bytes;
  return true;
}

bool read_number(msgpack::Reader& reader, std::uint64_t& value) {
  const auto token = reader.next();
  if (!token || (token->type != msgpack::Type::positive && token->type != msgpack::Type::negative))
    return false;
  value = token->number;
  return true;
}

tl::unexpected<Error> invalid_map(std::string_view bytes) {
  const auto token = msgpack::Reader(bytes).next();
  if (bytes.empty() || (token && token->type == msgpack::Type::map))
    return fail(ErrorCode::invalid_argument, "msgpack: invalid or incomplete map");
  return fail(
      ErrorCode::invalid_argument,
      "msgpack: unexpected code=" + hex_encode(bytes.substr(0, 1)) + " decoding map length");
}

}  // namespace goakt::dmap
