#include "commands/condition.h"

#include "goakt/base/text.h"
#include "output/schema.h"
#include "output/text.h"
#include "requests/operation.h"

#include <algorithm>
#include <array>
#include <regex.h>

namespace goaktctl {

namespace {

// Compiles a POSIX extended regular expression and matches strings against it.
class Pattern {
 public:
  explicit Pattern(const std::string& text)
      : error_(::regcomp(&regex_, text.c_str(), REG_EXTENDED | REG_NOSUB)) {}

  ~Pattern() {
    if (error_ == 0) ::regfree(&regex_);
  }

  Pattern(const Pattern&) = delete;
  Pattern& operator=(const Pattern&) = delete;

  // Empty if the expression is valid.
  std::string error() const {
    if (error_ == 0) return "";
    char text[128];
    ::regerror(error_, &regex_, text, sizeof text);
    return text;
  }

  bool matches(const std::string& text) const {
    return error_ == 0 && ::regexec(&regex_, text.c_str(), 0, nullptr, 0) == 0;
  }

 private:
  regex_t regex_;
  int error_;
};

// Compares two numbers by value, everything else as text.
int compare(const std::string& a, const std::string& b) {
  const auto x = goakt::parse_real(a);
  const auto y = goakt::parse_real(b);
  if (x && y) return *x < *y ? -1 : *x > *y ? 1 : 0;
  return a.compare(b);
}

}  // namespace

std::optional<Condition> Condition::parse(std::string_view text,
                                          const std::vector<std::string>& words,
                                          std::string& error) {
  struct Operator {
    std::string_view sign;
    Kind kind;
  };

  // Longer operators come first, because "<=" starts with "<".
  static constexpr std::array<Operator, 7> kOperators = {{{"!=", Kind::unequal},
                                                          {"<=", Kind::less_equal},
                                                          {">=", Kind::more_equal},
                                                          {"<", Kind::less},
                                                          {">", Kind::more},
                                                          {"~", Kind::matches},
                                                          {"=", Kind::equal}}};
  Condition condition;
  condition.text_ = text;
  const auto at = text.find_first_of("!<>~=");
  if (at == std::string_view::npos) {
    condition.path_ = text;
    const bool is_word = std::find(words.begin(), words.end(), text) != words.end();
    condition.kind_ = is_word ? Kind::word : Kind::exists;
    const bool is_path = text.find('.') != std::string_view::npos;
    if (!is_word && !is_path) {
      const std::string near = goakt::nearest(condition.text_, words);
      error = in_quotes(condition.text_) + " is not a condition for this target; " +
              (near.empty() ? "use PATH=VALUE, or one of " + joined_words(words)
                            : "did you mean " + near + "?");
      return std::nullopt;
    }
    return condition;
  }
  for (const Operator& each : kOperators) {
    if (!text.substr(at).starts_with(each.sign)) continue;
    condition.kind_ = each.kind;
    condition.path_ = text.substr(0, at);
    condition.value_ = text.substr(at + each.sign.size());
    break;
  }
  if (condition.path_.empty() || condition.kind_ == Kind::word ||
      text.substr(at).starts_with("==")) {
    error =
        in_quotes(condition.text_) + " is not a condition; use PATH=VALUE, or !=, <, <=, >, >=, ~";
    return std::nullopt;
  }
  if (condition.kind_ == Kind::matches) {
    const Pattern pattern(condition.value_);
    if (!pattern.error().empty()) {
      error = in_quotes(condition.value_) + " is not a regular expression: " + pattern.error();
      return std::nullopt;
    }
  }
  return condition;
}

std::string Condition::check(const goakt::FieldNames& fields, std::string_view api_schema) const {
  if (kind_ == Kind::word) return "";
  if (!fields.contains(path_))
    return in_quotes(path_) + " is not a field of this target; " + fields.suggest(path_);
  if (kind_ == Kind::exists || kind_ == Kind::matches) return "";
  for (const std::string& path : fields.paths())
    if (path.starts_with(path_ + "."))
      return in_quotes(path_) + " is an object; compare one of its fields, such as " + path;
  return field_value_error(api_schema, path_, value_).value_or("");
}

bool Condition::is_state_reached(const Json* object) const {
  if (path_ == "gone" || path_ == "left") {
    // Nodes and datacenters that have failed stay in their lists. An operation that has failed is
    // not gone.
    const std::string state = object ? object->text("state") : "left";
    return state == "left" || (state == "failed" && (object->text("kind") == "Node" ||
                                                     object->text("kind") == "Datacenter"));
  }
  if (!object) return false;
  if (path_ == "exists" || path_ == "answers") return true;
  if (path_ == "ready") return object->is_true("ready");
  // A failed datacenter is listed with its last role.
  if (path_ == "serving" || path_ == "standby")
    return object->text("role") == path_ && object->text("state") != "failed";
  if (path_ == "leader") {
    const std::string leader = object->text("leader");
    return !leader.empty() && leader != "false";
  }
  if (path_ == "settled") {
    const Json* moving = object->find("partitions.moving");
    // A node that runs alone has no partitions.
    return !moving || moving->number() == 0;
  }
  return object->text("state") == path_;
}

bool Condition::is_met(const Json* object) const {
  if (kind_ == Kind::word) return is_state_reached(object);
  const Json* value = object ? object->find(path_) : nullptr;
  if (!value) return false;
  const std::string text = value->text();
  switch (kind_) {
    case Kind::exists:
      return true;
    case Kind::equal:
      return compare(text, value_) == 0;
    case Kind::unequal:
      return compare(text, value_) != 0;
    case Kind::less:
      return compare(text, value_) < 0;
    case Kind::less_equal:
      return compare(text, value_) <= 0;
    case Kind::more:
      return compare(text, value_) > 0;
    case Kind::more_equal:
      return compare(text, value_) >= 0;
    default:
      return Pattern(value_).matches(text);
  }
}

bool Condition::is_possible(const Json* object) const {
  if (!object || is_met(object)) return true;
  return object->text("kind") != "Operation" || !is_finished(*object);
}

}  // namespace goaktctl
