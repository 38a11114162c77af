#include "output/schema.h"

#include "goakt/base/address.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/text.h"
#include "output/api_fields.h"
#include "output/text.h"

#include <algorithm>
#include <cmath>
#include <set>

namespace goaktctl {

namespace {

std::string joined(const Json& list) {
  std::string text;
  for (const Json& item : list.items()) text += (text.empty() ? "" : ",") + cell_text(item);
  return text.empty() ? "-" : text;
}

// "3m12s" for the past, "in 5s" for the future. An age is never negative, even if the clocks of the
// two machines differ.
std::string distance(const Json& value, Now now, bool is_age) {
  if (!value.is_string()) return "-";
  const std::string text = value.text();
  const auto time = parse_time(text);
  if (!time) return text;
  // The difference of two times may exceed the range of 64-bit nanoseconds.
  using Seconds = std::chrono::duration<double>;
  const double ago = (Seconds(now.time_since_epoch()) - Seconds(time->time_since_epoch())).count();
  if (is_age) return short_duration(std::max(ago, 0.0));
  return ago >= 0 ? short_duration(ago) : "in " + short_duration(-ago);
}

std::string actor_text(const std::string& address) {
  if (const auto grain = goakt::GrainId::from_text(address)) return grain->text();
  const auto parsed = goakt::Address::parse(address);
  return parsed ? std::string(parsed->qualified_name()) : address;
}

// "1.4: 0%, 1.5: 100%"
std::string failures_text(const Json& versions) {
  std::string text;
  for (const Json& one : versions.items()) {
    const std::string version = one.text("version");
    text += (text.empty() ? "" : ", ") + (version.empty() ? "" : version + ": ") +
            short_number(std::round(one.number("failureRatio").value_or(0) * 100)) + "%";
  }
  return text;
}

// "grain/cart/7 (0.95)"
std::string busiest_text(const Json& list) {
  if (list.items().empty()) return "-";
  const Json& first = list.items().front();
  return first.text("name") + " (" + short_number(first.number("workers").value_or(0)) + ")";
}

// "member failed  node=n2 id=10.0.0.4:3320"
std::string message_text(const Json& line) {
  // Except in the audit log, the caller is a line of the source code.
  const std::string_view omitted[] = {"kind",
                                      "ts",
                                      "level",
                                      "logger",
                                      "msg",
                                      "loggedBy",
                                      line.text("logger") == "audit" ? "" : "caller"};
  std::string text = cell_at(line, "msg");
  const char* separator = "  ";
  for (const auto& [key, value] : line.members()) {
    if (std::ranges::count(omitted, key) != 0) continue;
    const std::string plain = value.text();
    if (plain.empty()) continue;
    const bool is_quoted = plain.find_first_of(" \"=") != std::string::npos;
    text += separator + printable(key) + "=" + printable(is_quoted ? value.dump() : plain);
    separator = " ";
  }
  return text;
}

// The schemas of the admin API that a table shows besides the one with the name of its kind.
constexpr std::pair<std::string_view, std::string_view> kOtherApiSchemas[] = {
    {"Actor", "ActorSummary"},
    {"ActorRate", "Top"},
    {"Failure", "OperationFailure"},
    {"Setting", "ConfigList"},
    {"TraceEntry", "TracedMessage"}};

// A path can also be written like a header: "NEEDS RESTART" is "needsRestart".
std::optional<std::string> find_path(const goakt::FieldNames& known, const std::string& name) {
  std::string word = name;
  std::erase(word, ' ');
  for (const std::string& path : known.paths())
    if (goakt::equal_ignoring_case(path, word)) return path;
  return known.contains(name) ? std::optional(name) : std::nullopt;
}

const Field* find_field(const Schema& schema, std::string_view name) {
  for (const Field& field : schema.fields)
    if (goakt::equal_ignoring_case(field.header, name) || field.path == name) return &field;
  return nullptr;
}

}  // namespace

goakt::FieldNames field_names(const Schema& schema) {
  // Only in a cluster do all objects get their node, but a script should work without one, too.
  std::set<std::string> paths = {"node"};
  const auto add = [&](std::string_view name) {
    const auto described = api_fields().find(name);
    if (described == api_fields().end()) return;
    const goakt::FieldNames more(described->second);
    paths.insert(more.paths().begin(), more.paths().end());
  };
  add(schema.kind);
  for (const auto& [kind, other] : kOtherApiSchemas)
    if (kind == schema.kind) add(other);
  for (const Field& field : schema.fields) paths.insert(field.path);
  std::string all;
  for (const std::string& path : paths) all += path + " ";
  return goakt::FieldNames(all);
}

std::optional<std::string> field_value_error(std::string_view api_schema, const std::string& path,
                                             const std::string& value) {
  const auto described = api_values().find(std::string(api_schema) + "." + path);
  if (described == api_values().end()) return std::nullopt;
  if (described->second.empty()) {
    if (goakt::parse_real(value)) return std::nullopt;
    return in_quotes(value) + " is not a value of " + path + ", which is a number";
  }
  const std::vector<std::string> values = goakt::split_list(described->second);
  if (std::ranges::count(values, value) != 0) return std::nullopt;
  return in_quotes(value) + " is not a value of " + path + "; use one of " + joined_words(values);
}

std::optional<Field> find_column(const Schema& schema, const std::string& name,
                                 std::span<const Json> objects) {
  if (const Field* const field = find_field(schema, name)) return *field;
  // A newer node may have more fields than this program knows.
  const auto has_it = [&](const Json& object) { return object.find(name) != nullptr; };
  const auto path = std::ranges::any_of(objects, has_it) ? std::optional(name)
                                                         : find_path(field_names(schema), name);
  if (!path) return std::nullopt;
  return Field{goakt::upper_case(name), *path};
}

bool is_any_column(const std::string& name) {
  for (const Schema& schema : all_schemas())
    if (find_field(schema, name) != nullptr) return true;
  return std::ranges::any_of(api_fields(), [&](const auto& described) {
    // A log line can have any field, which says nothing about the others.
    const goakt::FieldNames known(described.second);
    return !known.contains("*") && find_path(known, name);
  });
}

const Schema& schema_of(std::string_view word) {
  for (const Schema& schema : all_schemas())
    if (goakt::equal_ignoring_case(schema.kind, word) ||
        goakt::equal_ignoring_case(schema.noun, word))
      return schema;
  return all_schemas().front();
}

Schema without_column(Schema schema, std::string_view path) {
  std::erase_if(schema.fields, [path](const Field& field) { return field.path == path; });
  return schema;
}

std::string id_of(const Schema& schema, const Json& object) {
  // The scope is only the last part of the path. GoAkt (Go) reports nothing else.
  if (!schema.scope.empty() && object.find("path")) return object.text("path");
  const std::string scope = schema.scope.empty() ? std::string() : object.text(schema.scope);
  return (scope.empty() ? "" : scope + "/") + object.text(schema.key, "-");
}

std::string cell_text(const Json& value) {
  if (value.is_null()) return "-";
  if (const auto count = value.count()) return with_thousands(*count);
  if (value.is_bool()) return value.is_true() ? "yes" : "no";
  return value.text();
}

std::string cell_at(const Json& thing, std::string_view path, std::string_view missing) {
  const Json* value = thing.find(path);
  return value ? printable(cell_text(*value)) : std::string(missing);
}

std::string cell_of(const Field& field, const Json& thing, Now now) {
  const Json* value = field.preferred_path.empty() ? nullptr : thing.find(field.preferred_path);
  if (!value) value = thing.find(field.path);
  if (!value || value->is_null()) return "-";
  const auto number = value->number();
  switch (field.type) {
    case FieldType::seconds:
      return number ? short_duration(*number) : "-";
    case FieldType::interval:
      return number ? short_duration(*number / 1e3) : "-";
    case FieldType::time:
      return distance(*value, now, field.header != "NEXT" && field.header != "WHEN");
    case FieldType::list:
      return value->is_array() ? joined(*value) : cell_text(*value);
    case FieldType::message:
      return message_text(thing);
    case FieldType::actor:
      return actor_text(cell_text(*value));
    case FieldType::percent:
      return number ? short_number(std::round(*number * 100)) + "%" : "-";
    case FieldType::busiest:
      return busiest_text(*value);
    case FieldType::failures:
      return failures_text(*value);
    case FieldType::number:
      return number && !value->count() ? short_number(*number) : cell_text(*value);
    default:
      return cell_text(*value);
  }
}

}  // namespace goaktctl
