#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

namespace goakt {

// A JSON value. Objects keep the order of their members.
//
//   const Json body = {{"name", "order-7"}, {"labels", {{"team", "shop"}}}};
//   body.text("labels.team");  // "shop"
//
// Members are found by dotted paths. Reading is lenient: a member that is missing or has an
// unexpected type reads as empty, because the JSON may come from a node of a newer version. Use
// this class instead of nlohmann/json, whose header adds seconds to the compile time of each file.
class GOAKT_INTERNAL_API Json {
 public:
  struct Entry;   // a member in an initializer list
  struct Member;  // a member of an object

  Json() noexcept;  // null
  Json(std::initializer_list<Entry> members);
  Json(std::vector<Json> items);
  Json(const std::vector<std::string>& items);
  Json(std::string text);
  Json(std::string_view text);
  Json(const char* text);
  Json(bool value);
  Json(std::int64_t value);
  Json(std::uint64_t value);
  Json(double value);

  template <std::integral T>
  Json(T value)
      : Json(std::conditional_t<std::is_signed_v<T>, std::int64_t, std::uint64_t>{value}) {}

  template <class T>
  Json(T* pointer) = delete;  // would become a bool

  Json(const Json& other);
  Json(Json&& other) noexcept;
  Json& operator=(const Json& other);
  Json& operator=(Json&& other) noexcept;
  ~Json();

  static Json object();
  static Json array();
  // Builds a large object in linear time, unlike set(). The keys must be unique.
  static Json object(std::vector<Member> members);

  // What becomes of an object that has a key twice. In what a person has written, it is a mistake.
  enum class Duplicates : std::uint8_t { keep_last, refuse };

  // Error: invalid_argument with the position of the mistake, or if the text is nested more than
  // 500 levels deep.
  [[nodiscard]] static Result<Json> parse(std::string_view json,
                                          Duplicates duplicates = Duplicates::keep_last);
  // Compact, or indented by that many spaces per level. Invalid UTF-8 is replaced. The compact
  // form has nothing that Unicode counts as the end of a line.
  std::string dump(int indent = -1) const;

  bool is_null() const;
  bool is_bool() const;
  bool is_string() const;
  bool is_number() const;
  bool is_array() const;
  bool is_object() const;

  // The member at a path such as "metrics.mailbox"; a null pointer if there is none.
  const Json* find(std::string_view path) const;

  // Strings without quotes, null as an empty text, everything else as compact JSON.
  std::string text() const;
  std::string text(std::string_view path, std::string_view fallback = {}) const;
  std::optional<double> number() const;
  std::optional<double> number(std::string_view path) const;
  // The value of a whole number in the signed range.
  std::optional<std::int64_t> integer() const;
  // The value of a whole number that is not negative.
  std::optional<std::uint64_t> count() const;
  std::optional<std::uint64_t> count(std::string_view path) const;
  // Returns true if the value is the boolean true.
  bool is_true() const;
  bool is_true(std::string_view path) const;

  // The items of an array and the members of an object; empty for all other values.
  std::span<const Json> items() const;
  std::span<const Json> items(std::string_view path) const;
  std::span<Json> items();
  std::span<const Member> members() const;
  std::span<Member> members();

  // Adds the member if it is missing. Null becomes an object.
  Json& operator[](std::string_view key);
  // Like operator[], but returns this object, so that calls can be chained.
  Json& set(std::string_view key, Json value);
  // Sets a member from JSON text, for example a message printed by protobuf. Text that is not JSON
  // becomes a string.
  Json& set_raw(std::string_view key, std::string_view json);
  // Removes the member at a path, if there is one.
  void erase(std::string_view path);
  // Null becomes an array.
  void push_back(Json item);

  // Numbers are equal if their values are, whatever their types.
  bool operator==(const Json& other) const;

 private:
  using Array = std::vector<Json>;
  using Object = std::vector<Member>;
  struct ToLibrary;  // converts to the JSON library's type

  std::variant<std::monostate, bool, std::int64_t, std::uint64_t, double, std::string, Array,
               Object>
      value_;
};

struct Json::Entry {
  std::string_view key;
  Json value;
};

struct Json::Member {
  std::string key;
  Json value;

  bool operator==(const Member&) const = default;
};

}  // namespace goakt
