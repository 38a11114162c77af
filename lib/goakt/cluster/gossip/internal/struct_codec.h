#pragma once

#include "goakt/base/formats/msgpack.h"
#include "goakt/cluster/gossip/messages.h"

#include <algorithm>
#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

// Encodes structs in MessagePack like Go's codec, which memberlist uses, and accepts all that it
// accepts. A table of fields describes each struct.
namespace goakt::gossip::internal {

using msgpack::Reader;
using msgpack::Token;
using msgpack::Type;
using msgpack::Writer;

inline void write(Writer& to, const std::string& text) {
  to.raw(text);
}

inline void write(Writer& to, const Blob& blob) {
  blob.present ? to.raw(blob.bytes) : to.nil();
}

inline void write(Writer& to, bool value) {
  to.boolean(value);
}

inline void write(Writer& to, std::int64_t value) {
  to.signed_number(value);
}

template <std::unsigned_integral Unsigned>
void write(Writer& to, Unsigned value) {
  to.number(value);
}

inline bool is_zero(const std::string& text) {
  return text.empty();
}

inline bool is_zero(const Blob& blob) {
  return blob.bytes.empty();
}

template <std::integral Number>
bool is_zero(Number value) {
  return value == Number{};
}

// Reads a byte string in all forms that Go's codec accepts: a string, an array of small integers,
// or a map of them, whose keys and values are taken in turn.
inline bool read_bytes(Reader& from, const Token& head, bool allow_map, std::string& bytes) {
  if (head.type == Type::bytes) {
    bytes = head.bytes;
    return true;
  }
  if (head.type != Type::array && !(allow_map && head.type == Type::map)) return false;
  bytes.clear();
  for (auto left = head.number * (head.type == Type::map ? 2 : 1); left > 0; --left) {
    const auto element = from.next();
    if (!element || element->type != Type::positive || element->number > 0xff) return false;
    bytes.push_back(static_cast<char>(element->number));
  }
  return true;
}

// These read the value of one field. `head` is its first token and not nil.
inline bool read(Reader& from, const Token& head, std::string& text) {
  return read_bytes(from, head, false, text);
}

inline bool read(Reader& from, const Token& head, Blob& blob) {
  blob.present = true;
  return read_bytes(from, head, true, blob.bytes);
}

inline bool read(Reader&, const Token& head, bool& value) {
  value = head.number == 1;
  return head.type == Type::boolean || (head.type == Type::positive && head.number <= 1);
}

inline bool read(Reader&, const Token& head, std::int64_t& value) {
  value = static_cast<std::int64_t>(head.number);
  return head.type == Type::negative || (head.type == Type::positive && value >= 0);
}

template <std::unsigned_integral Unsigned>
bool read(Reader&, const Token& head, Unsigned& value) {
  value = static_cast<Unsigned>(head.number);
  return head.type == Type::positive && head.number <= std::numeric_limits<Unsigned>::max();
}

// Describes one field of the gossip message type M for encoding and decoding. It has the field's
// name on the wire, and gives access to its value.
template <class M>
struct Field {
  std::string_view key;
  bool omit_if_zero;
  bool (*zero)(const M&);
  void (*write)(Writer&, const M&);
  bool (*read)(Reader&, const Token&, M&);
  void (*reset)(M&);
};

// Creates the description of a data member: FieldOf<&Ping::seq>::named("SeqNo").
template <auto Member>
struct FieldOf;

template <class M, class T, T M::*Member>
struct FieldOf<Member> {
  static constexpr Field<M> named(std::string_view key, bool omit_if_zero = false) {
    return {
        key,
        omit_if_zero,
        [](const M& m) { return is_zero(m.*Member); },
        [](Writer& to, const M& m) { internal::write(to, m.*Member); },
        [](Reader& from, const Token& head, M& m) { return internal::read(from, head, m.*Member); },
        [](M& m) { m.*Member = T{}; }};
  }
};

// The fields of M in the order of their declaration in Go, which is the order in the array form.
template <class M, std::size_t N>
using Fields = std::array<Field<M>, N>;

// Returns the fields in the byte order of their names, which is the order in the map form.
template <class M, std::size_t N>
constexpr Fields<M, N> sorted_by_key(Fields<M, N> fields) {
  std::sort(fields.begin(), fields.end(),
            [](const auto& a, const auto& b) { return a.key < b.key; });
  return fields;
}

template <class M>
bool read_field(Reader& from, const Field<M>& field, M& message) {
  const auto head = from.next();
  if (!head) return false;
  if (head->type == Type::nil) {
    field.reset(message);
    return true;
  }
  return field.read(from, *head, message);
}

template <class M, std::size_t N>
bool read_map(Reader& from, std::uint64_t entries, const Fields<M, N>& fields, M& message) {
  std::string key;
  for (; entries > 0; --entries) {
    const auto head = from.next();
    if (!head || !read_bytes(from, *head, false, key) || key.empty()) return false;
    const auto field = std::find_if(fields.begin(), fields.end(),
                                    [&](const auto& known) { return known.key == key; });
    if (!(field == fields.end() ? from.skip() : read_field(from, *field, message))) return false;
  }
  return true;
}

template <class M, std::size_t N>
bool read_array(Reader& from, std::uint64_t elements, const Fields<M, N>& fields, M& message) {
  for (std::size_t i = 0; i < elements; ++i)
    if (!(i < fields.size() ? read_field(from, fields[i], message) : from.skip())) return false;
  return true;
}

// Reads a struct in the map form or the array form. A nil leaves the message unchanged.
template <class M, std::size_t N>
bool read_struct(Reader& from, const Fields<M, N>& fields, M& message) {
  const auto head = from.next();
  if (!head) return false;
  if (head->type == Type::map) return read_map(from, head->number, fields, message);
  if (head->type == Type::array) return read_array(from, head->number, fields, message);
  return head->type == Type::nil;
}

// Writes a struct in the map form. `fields` must be sorted by key.
template <class M, std::size_t N>
void write_struct(Writer& to, const Fields<M, N>& fields, const M& message) {
  const auto is_omitted = [&](const Field<M>& field) {
    return field.omit_if_zero && field.zero(message);
  };
  const auto omitted = std::count_if(fields.begin(), fields.end(), is_omitted);
  to.map(static_cast<std::uint32_t>(N - static_cast<std::size_t>(omitted)));
  for (const auto& field : fields) {
    if (is_omitted(field)) continue;
    to.raw(field.key);
    field.write(to, message);
  }
}

}  // namespace goakt::gossip::internal
