#pragma once

#include "goakt/base/formats/json.h"
#include "goakt/base/problem/problem_details.h"

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::server {

// Reads and validates the fields of a JSON object in a request. It collects all errors, so that a
// client learns of all its mistakes at once. A field that the handler never reads counts as an
// error too.
//
// Each accessor returns nothing if the field is missing, null or invalid. The JSON object must
// outlive this reader.
class Fields {
 public:
  explicit Fields(const Json& object) : object_(object) {}

  std::optional<std::string> text(std::string_view key);
  std::optional<bool> flag(std::string_view key);
  // `meaning` is appended to the error.
  std::optional<std::int64_t> integer(std::string_view key, std::int64_t min, std::int64_t max,
                                      std::string_view meaning = {});
  std::optional<std::vector<std::string>> texts(std::string_view key);
  // An object whose members are all strings.
  std::optional<std::map<std::string, std::string, std::less<>>> text_map(std::string_view key);
  // A member of any type, as JSON text.
  std::optional<std::string> raw(std::string_view key);
  // The elements of an array, each as JSON text.
  std::optional<std::vector<std::string>> raws(std::string_view key);
  // A string that must be one of the words in `of`.
  std::optional<std::string> word(std::string_view key, std::initializer_list<std::string_view> of);

  // A string that must be present and not empty.
  std::string required_text(std::string_view key);

  void add_error(std::string_view key, std::string detail);
  // Returns all errors, including those about unknown members. Call it once, after reading.
  std::vector<FieldError> finish();

 private:
  // Notes that the member is known. Returns a null pointer if it is missing or null.
  const Json* ask(std::string_view key);

  const Json& object_;
  std::vector<std::string> asked_;
  std::vector<FieldError> errors_;
};

// Reduces an object, or of a list each of its `items`, to the members at the dotted paths,
// "name,metrics.mailbox". Missing members are omitted.
void select_fields(Json& json, std::string_view paths);

}  // namespace goakt::server
