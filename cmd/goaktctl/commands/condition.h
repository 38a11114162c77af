#pragma once

#include "goakt/base/formats/field_names.h"
#include "goakt/base/formats/json.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goaktctl {

using goakt::Json;

// A condition for which `goaktctl wait` waits. The command polls a JSON object, such as the status
// of an actor, and tests the condition against it. A condition has one of three forms:
// - a keyword ("running", "gone");
// - a comparison of a field with a value ("metrics.mailbox>=10", "state!=suspended", "name~^a");
// - the path of a field that must exist.
class Condition {
 public:
  // Returns nothing and an error if the text is not a condition. `words` are those that make sense
  // for the observed object.
  static std::optional<Condition> parse(std::string_view text,
                                        const std::vector<std::string>& words, std::string& error);

  const std::string& text() const { return text_; }

  // The word, or the path of the member.
  const std::string& subject() const { return path_; }

  // Returns an error if the condition cannot apply to objects with these fields, and otherwise an
  // empty text. `api_schema` describes their values.
  std::string check(const goakt::FieldNames& fields, std::string_view api_schema) const;

  // `object` is null if the observed object does not exist. Comparisons with a missing member are
  // never met, not even with !=, because the member may appear later.
  bool is_met(const Json* object) const;

  // Returns false if the condition can never be met: a failed operation does not succeed.
  bool is_possible(const Json* object) const;

 private:
  enum class Kind { word, exists, equal, unequal, less, less_equal, more, more_equal, matches };

  bool is_state_reached(const Json* object) const;

  std::string text_;
  Kind kind_ = Kind::word;
  std::string path_;  // or the word
  std::string value_;
};

}  // namespace goaktctl
