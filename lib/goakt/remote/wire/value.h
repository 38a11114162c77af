#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

// Values of CBOR and JSON payloads, encoded as GoAkt's serializers do. ValueWriter writes them
// piece by piece; parse_value() returns a tree, from which read_value() (fields.h) fills a C++
// type.
namespace goakt::wire {

enum class Format : std::uint8_t { cbor, json };

// Time{}, the start of 1970, means that no time is set. It is sent as Go's zero time and received
// for it, because 64-bit nanoseconds do not reach back to the year 1.
using Time = std::chrono::sys_time<std::chrono::nanoseconds>;

// Serializes one value in the given Format, and appends the bytes to a string. To write a list,
// call list(n), write n values, and call end_list(). To write a map, call map(n), write n pairs of
// key() and a value, and call end_map(). The order of the calls is not checked.
class GOAKT_API ValueWriter {
 public:
  ValueWriter(Format format, std::string& out) : format_(format), out_(out) {}

  void null();
  void boolean(bool value);
  void integer(std::int64_t value);
  void natural(std::uint64_t value);
  void real(float value);
  void real(double value);
  void text(std::string_view value);
  void bytes(std::string_view value);
  // Writes the seconds since 1970 in CBOR, as an integer if possible, and RFC 3339 in UTC in JSON.
  // Time{} is null in CBOR.
  void time(Time value);

  void list(std::size_t count);

  void end_list() { end(']'); }

  void map(std::size_t count);
  void key(std::string_view name);

  void end_map() { end('}'); }

 private:
  bool is_cbor() const noexcept { return format_ == Format::cbor; }

  void head(unsigned major, std::uint64_t number);
  void begin_value();
  void begin(char bracket);
  void end(char bracket);

  Format format_;
  std::string& out_;
  bool after_value_ = false;  // JSON: the next value requires a comma
};

struct Value;
struct MapEntry;

struct Bytes {
  std::string data;
};

using List = std::vector<Value>;

struct Map {
  std::vector<MapEntry> entries;
  // CBOR: the map also has integers as keys. Their values are not kept, because a struct has no
  // fields for them.
  bool has_integer_keys = false;
  // Which of several entries with the same key applies to a field: the last in JSON, the first in
  // CBOR.
  bool last_wins = false;

  // Returns the value of the key, ignoring case, or null.
  GOAKT_API const Value* find(std::string_view key) const;
};

// A dynamically typed value of a payload: null, a scalar, a list or a map.
struct Value {
  std::variant<std::monostate, bool, std::int64_t, std::uint64_t, double, std::string, Bytes, List,
               Map>
      is;

  bool is_null() const noexcept { return std::holds_alternative<std::monostate>(is); }

  template <class T>
  const T* as() const noexcept {
    return std::get_if<T>(&is);
  }
};

struct MapEntry {
  std::string key;
  Value value;
};

// Parses a text or byte string that consists of exactly one value, with at most 64 levels and a
// million values. CBOR items of indefinite length are not supported. Error: invalid_message.
[[nodiscard]] GOAKT_API Result<Value> parse_value(Format format, std::string_view bytes);

// Formats a time as "2023-11-14T22:13:20.5Z", and parses any time in RFC 3339. Time{} is
// "0001-01-01T00:00:00Z".
GOAKT_API std::string time_text(Time time);
[[nodiscard]] GOAKT_API Result<Time> parse_time(std::string_view text);

}  // namespace goakt::wire
