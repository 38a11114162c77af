#include "goakt/base/formats/json.h"

#include "goakt/base/formats/json_string.h"
#include "goakt/base/formats/safe_text.h"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <numeric>
#include <utility>

namespace goakt {

namespace {

using Library = nlohmann::ordered_json;

// Destroying, copying and printing a value recurse once per level.
constexpr std::size_t kMaxDepth = 500;

using JsonMembers = std::vector<Json::Member>;

// Leaves one member for each key, at the place of the first and with the value of the last. It
// sorts, because a client could choose keys that collide in a hash table. Returns one of the keys
// that were repeated.
std::optional<std::string> merge_duplicate_keys(JsonMembers& members) {
  std::vector<std::size_t> by_key(members.size());
  std::iota(by_key.begin(), by_key.end(), std::size_t{0});
  std::sort(by_key.begin(), by_key.end(), [&members](std::size_t a, std::size_t b) {
    const int order = members[a].key.compare(members[b].key);
    return order != 0 ? order < 0 : a < b;
  });
  std::vector<bool> is_duplicate;
  for (std::size_t first = 0, i = 1; i < by_key.size(); ++i) {
    if (members[by_key[i]].key != members[by_key[first]].key) {
      first = i;
      continue;
    }
    members[by_key[first]].value = std::move(members[by_key[i]].value);
    is_duplicate.resize(members.size());
    is_duplicate[by_key[i]] = true;
  }
  if (is_duplicate.empty()) return std::nullopt;
  std::string repeated;
  JsonMembers unique;
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (is_duplicate[i])
      repeated = std::move(members[i].key);
    else
      unique.push_back(std::move(members[i]));
  }
  members = std::move(unique);
  return repeated;
}

// Escapes the control characters that JSON allows in strings. Requires: valid UTF-8.
std::string escape_controls(std::string json) {
  std::string escaped;
  std::size_t done = 0;
  for (std::size_t at = 0; at < json.size(); ++at) {
    const auto lead = static_cast<unsigned char>(json[at]);
    const std::size_t size = lead == 0x7F ? 1 : lead == 0xC2 ? 2 : lead == 0xE2 ? 3 : 0;
    if (size == 0) continue;
    const std::string_view character = std::string_view(json).substr(at, size);
    if (!is_control_character(character)) continue;
    append_json_escaped(escaped.append(json, done, at - done), character, JsonEscapes::printable);
    done = at + size;
  }
  if (done == 0) return json;
  return escaped.append(json, done);
}

constexpr auto is_written_as_it_is = [](char c) {
  return c >= ' ' && c <= '~' && c != '"' && c != '\\';
};

// Builds a Json value from the events of nlohmann's SAX parser. The builder keeps pointers to the
// arrays and objects that are still being parsed. These pointers stay valid because a container
// does not grow while one of its elements is being parsed.
class JsonBuilder {
 public:
  // Gives access to the members of an object. Adding them with operator[] would take quadratic
  // time.
  using MembersOf = JsonMembers& (*)(Json& object);

  JsonBuilder(Json& root, Json::Duplicates duplicates, MembersOf members_of)
      : root_(root), duplicates_(duplicates), members_of_(members_of) {}

  bool null() { return add({}); }

  bool boolean(bool value) { return add(value); }

  bool number_integer(std::int64_t value) { return add(value); }

  bool number_unsigned(std::uint64_t value) { return add(value); }

  bool number_float(double value, const std::string&) { return add(value); }

  bool string(std::string& value) { return add(std::move(value)); }

  bool binary(Library::binary_t&) { return false; }

  bool start_object(std::size_t) { return open(Json::object()); }

  bool start_array(std::size_t) { return open(Json::array()); }

  bool end_object() {
    const auto repeated = merge_duplicate_keys(members_of_(*open_.back()));
    if (!repeated || duplicates_ == Json::Duplicates::keep_last) return close();
    error_ = "the key " + Json(*repeated).dump() + " occurs twice";
    return false;
  }

  bool end_array() { return close(); }

  bool key(std::string& key) {
    key_ = std::move(key);
    return true;
  }

  bool parse_error(std::size_t, const std::string& token,
                   const nlohmann::detail::exception& error) {
    // Removes the prefix of "[json.exception.parse_error.101] parse error at line 1, column 5".
    const std::string_view what = error.what();
    const auto bracket = what.find("] ");
    error_ = bracket == std::string_view::npos ? what : what.substr(bracket + 2);
    // The input may be a secret, and the position identifies it.
    constexpr std::string_view kQuote = "; last read: '";
    if (const auto quote = error_.find(kQuote); quote != std::string::npos)
      error_.erase(quote, kQuote.size() + token.size() + 1);
    return false;
  }

  const std::string& error() const { return error_; }

 private:
  Json& place(Json value) {
    if (open_.empty()) return root_ = std::move(value);
    Json& container = *open_.back();
    if (container.is_object())
      return members_of_(container)
          .emplace_back(Json::Member{std::move(key_), std::move(value)})
          .value;
    container.push_back(std::move(value));
    return container.items().back();
  }

  bool add(Json value) {
    place(std::move(value));
    return true;
  }

  bool open(Json container) {
    if (open_.size() == kMaxDepth) {
      error_ = "nested deeper than " + std::to_string(kMaxDepth) + " levels";
      return false;
    }
    open_.push_back(&place(std::move(container)));
    return true;
  }

  bool close() {
    open_.pop_back();
    return true;
  }

  Json& root_;
  const Json::Duplicates duplicates_;
  const MembersOf members_of_;
  std::vector<Json*> open_;
  std::string key_;
  std::string error_;
};

}  // namespace

Json::Json() noexcept = default;

Json::Json(std::initializer_list<Entry> members) : value_(Object()) {
  auto& object = std::get<Object>(value_);
  object.reserve(members.size());
  for (const Entry& member : members) object.push_back({std::string(member.key), member.value});
}

Json::Json(std::vector<Json> items) : value_(std::move(items)) {}

Json::Json(const std::vector<std::string>& items) : value_(Array(items.begin(), items.end())) {}

Json::Json(std::string text) : value_(std::move(text)) {}

Json::Json(std::string_view text) : value_(std::string(text)) {}

Json::Json(const char* text) : value_(std::string(text)) {}

Json::Json(bool value) : value_(value) {}

Json::Json(std::int64_t value) : value_(value) {}

Json::Json(std::uint64_t value) : value_(value) {}

Json::Json(double value) : value_(value) {}

Json::Json(const Json& other) = default;

Json::Json(Json&& other) noexcept = default;

Json& Json::operator=(const Json& other) = default;

Json& Json::operator=(Json&& other) noexcept = default;

Json::~Json() = default;

Json Json::object() {
  return std::initializer_list<Entry>{};
}

Json Json::object(std::vector<Member> members) {
  Json json;
  json.value_ = std::move(members);
  return json;
}

Json Json::array() {
  return std::vector<Json>();
}

Result<Json> Json::parse(std::string_view json, Duplicates duplicates) {
  Json document;
  JsonBuilder builder(document, duplicates,
                      [](Json& object) -> Object& { return std::get<Object>(object.value_); });
  if (!Library::sax_parse(json, &builder))
    return fail(ErrorCode::invalid_argument, builder.error());
  return document;
}

struct Json::ToLibrary {
  Library operator()(std::monostate) const { return nullptr; }

  Library operator()(const Array& array) const {
    Library result = Library::array();
    for (const Json& item : array) result.push_back(std::visit(*this, item.value_));
    return result;
  }

  Library operator()(const Object& object) const {
    Library::object_t result;
    // The keys are unique, so the search of ordered_map::emplace is not needed.
    auto& members = static_cast<Library::object_t::Container&>(result);
    members.reserve(object.size());  // Growing would copy the members, whose keys are const.
    for (const Member& member : object)
      members.emplace_back(member.key, std::visit(*this, member.value.value_));
    return result;
  }

  template <class Scalar>
  Library operator()(const Scalar& value) const {
    return value;
  }
};

std::string Json::dump(int indent) const {
  const auto by_library = [indent](const Json& json) {
    return escape_controls(std::visit(ToLibrary(), json.value_)
                               .dump(indent, ' ', false, Library::error_handler_t::replace));
  };
  if (indent >= 0) return by_library(*this);
  // Copying a document into the library's type costs more than printing it. So the library prints
  // only the values that have more than one possible form.
  std::string out;
  const auto write_text = [&](const std::string& text) {
    if (std::ranges::all_of(text, is_written_as_it_is))
      out.append(1, '"').append(text).push_back('"');
    else
      out += by_library(text);
  };
  const auto write = [&](const auto& self, const Json& json) -> void {
    if (const auto* text = std::get_if<std::string>(&json.value_)) {
      write_text(*text);
    } else if (const auto* object = std::get_if<Object>(&json.value_)) {
      out += '{';
      for (const Member& member : *object) {
        if (&member != object->data()) out += ',';
        write_text(member.key);
        out += ':';
        self(self, member.value);
      }
      out += '}';
    } else if (const auto* array = std::get_if<Array>(&json.value_)) {
      out += '[';
      for (const Json& item : *array) {
        if (&item != array->data()) out += ',';
        self(self, item);
      }
      out += ']';
    } else if (const auto whole = json.integer()) {
      out += std::to_string(*whole);
    } else if (json.is_bool()) {
      out += json.is_true() ? "true" : "false";
    } else {
      out += by_library(json);
    }
  };
  write(write, *this);
  return out;
}

bool Json::is_null() const {
  return std::holds_alternative<std::monostate>(value_);
}

bool Json::is_bool() const {
  return std::holds_alternative<bool>(value_);
}

bool Json::is_string() const {
  return std::holds_alternative<std::string>(value_);
}

bool Json::is_number() const {
  return number().has_value();
}

bool Json::is_array() const {
  return std::holds_alternative<Array>(value_);
}

bool Json::is_object() const {
  return std::holds_alternative<Object>(value_);
}

const Json* Json::find(std::string_view path) const {
  const Json* at = this;
  while (!path.empty()) {
    const auto dot = path.find('.');
    const auto members = at->members();
    const auto it = std::find_if(members.begin(), members.end(), [&](const Member& member) {
      return member.key == path.substr(0, dot);
    });
    if (it == members.end()) return nullptr;
    at = &it->value;
    path = dot == std::string_view::npos ? std::string_view() : path.substr(dot + 1);
  }
  return at;
}

std::string Json::text() const {
  if (const auto* text = std::get_if<std::string>(&value_)) return *text;
  return is_null() ? std::string() : dump();
}

std::string Json::text(std::string_view path, std::string_view fallback) const {
  const Json* value = find(path);
  return value ? value->text() : std::string(fallback);
}

std::optional<double> Json::number() const {
  if (const auto* real = std::get_if<double>(&value_)) return *real;
  if (const auto* whole = std::get_if<std::int64_t>(&value_)) return static_cast<double>(*whole);
  if (const auto* whole = std::get_if<std::uint64_t>(&value_)) return static_cast<double>(*whole);
  return std::nullopt;
}

std::optional<double> Json::number(std::string_view path) const {
  const Json* value = find(path);
  return value ? value->number() : std::nullopt;
}

std::optional<std::int64_t> Json::integer() const {
  if (const auto* whole = std::get_if<std::int64_t>(&value_)) return *whole;
  if (const auto* whole = std::get_if<std::uint64_t>(&value_);
      whole && std::in_range<std::int64_t>(*whole))
    return static_cast<std::int64_t>(*whole);
  return std::nullopt;
}

std::optional<std::uint64_t> Json::count() const {
  if (const auto* whole = std::get_if<std::uint64_t>(&value_)) return *whole;
  if (const auto* whole = std::get_if<std::int64_t>(&value_); whole && *whole >= 0)
    return static_cast<std::uint64_t>(*whole);
  return std::nullopt;
}

std::optional<std::uint64_t> Json::count(std::string_view path) const {
  const Json* value = find(path);
  return value ? value->count() : std::nullopt;
}

bool Json::is_true() const {
  const auto* value = std::get_if<bool>(&value_);
  return value && *value;
}

bool Json::is_true(std::string_view path) const {
  const Json* value = find(path);
  return value && value->is_true();
}

std::span<const Json> Json::items() const {
  if (const auto* array = std::get_if<Array>(&value_)) return *array;
  return {};
}

std::span<const Json> Json::items(std::string_view path) const {
  const Json* value = find(path);
  return value ? value->items() : std::span<const Json>();
}

std::span<Json> Json::items() {
  if (auto* array = std::get_if<Array>(&value_)) return *array;
  return {};
}

std::span<const Json::Member> Json::members() const {
  if (const auto* object = std::get_if<Object>(&value_)) return *object;
  return {};
}

std::span<Json::Member> Json::members() {
  if (auto* object = std::get_if<Object>(&value_)) return *object;
  return {};
}

Json& Json::operator[](std::string_view key) {
  if (!is_object()) value_ = Object();
  auto& object = std::get<Object>(value_);
  for (Member& member : object)
    if (member.key == key) return member.value;
  return object.emplace_back(Member{std::string(key), {}}).value;
}

Json& Json::set(std::string_view key, Json value) {
  (*this)[key] = std::move(value);
  return *this;
}

Json& Json::set_raw(std::string_view key, std::string_view json) {
  return set(key, parse(json).value_or(json));
}

void Json::erase(std::string_view path) {
  auto* const object = std::get_if<Object>(&value_);
  if (object == nullptr) return;
  const auto dot = path.find('.');
  const std::string_view key = path.substr(0, dot);
  if (dot == std::string_view::npos) {
    std::erase_if(*object, [key](const Member& member) { return member.key == key; });
  } else {
    for (Member& member : *object)
      if (member.key == key) member.value.erase(path.substr(dot + 1));
  }
}

void Json::push_back(Json item) {
  if (!is_array()) value_ = Array();
  std::get<Array>(value_).push_back(std::move(item));
}

bool Json::operator==(const Json& other) const {
  const auto x = number();
  const auto y = other.number();
  if (!x || !y) return value_ == other.value_;
  // Whole numbers are compared exactly; as doubles, large ones would collide.
  const auto m = count();
  const auto n = other.count();
  return m && n ? *m == *n : *x == *y;
}

}  // namespace goakt
