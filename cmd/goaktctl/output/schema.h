#pragma once

#include "goakt/base/formats/field_names.h"
#include "goakt/base/formats/json.h"

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace goaktctl {

using goakt::Json;

using Now = std::chrono::system_clock::time_point;

// How a value is shown in a table. State words are colored on a terminal.
enum class FieldType : std::uint8_t {
  text,
  state,
  number,
  seconds,
  interval,  // in milliseconds
  time,
  switched,
  list,
  // A log line's message, followed by the fields of the line that have no column.
  message,
  // The name or address of an actor. It is shown as NAME, PARENT/NAME or grain/KIND/NAME.
  actor,
  // A fraction of 1, which is shown as a percentage.
  percent,
  // A list of busy actors, of which the first is shown with its workers.
  busiest,
  // A list of the outcomes of versions, each of which is shown with its share of failures.
  failures,
};

// Describes one column of a table that goaktctl prints: its header, the JSON field that it shows,
// and the format of the value.
struct Field {
  std::string header;
  std::string path;  // dotted: "metrics.mailbox"
  FieldType type = FieldType::text;
  int weight = 100;  // on a narrow terminal, columns with the lowest weight are dropped first
  bool only_wide = false;
  // With `only_wide`: other tables have the column, too, if one of their rows has a value.
  bool appears_when_set = false;
  // A member that the cell shows instead, if the object has it.
  std::string preferred_path = {};
};

// Describes how goaktctl presents one type of JSON object of the admin API, such as an actor. It
// lists the table columns for that type, and names the field that identifies an object. Tables, the
// output format `-o name` and shell completion all use this description.
struct Schema {
  std::string kind;  // the member "kind" of its JSON: "Actor"
  std::string noun;  // what `-o name` prints before the slash: "actor"
  std::string key;   // path of the member that identifies it: "name"
  std::vector<Field> fields;
  // Path of the member that the key is relative to, if there is one: the parent of an actor.
  std::string scope = {};
};

// All schemas, in the order of the documentation.
const std::vector<Schema>& all_schemas();
// Finds a schema by kind or noun, ignoring case. It must exist.
const Schema& schema_of(std::string_view word);
// The schema without the columns of that member, which the objects to print do not have.
Schema without_column(Schema schema, std::string_view path);

// Finds the column that a user has named: by its header, or by the path of a field that the admin
// API describes or one of the `objects` has. Returns nothing if there is no such field.
std::optional<Field> find_column(const Schema& schema, const std::string& name,
                                 std::span<const Json> objects = {});
// Returns true if any type of object has that column.
bool is_any_column(const std::string& name);
// The fields that objects of this type can have.
goakt::FieldNames field_names(const Schema& schema);
// Returns an error if that field of a schema of the admin API never has this value.
std::optional<std::string> field_value_error(std::string_view api_schema, const std::string& path,
                                             const std::string& value);

// What identifies an object on its node, as commands take it: "order-7", or "orders/order-7" for
// the child of another actor.
std::string id_of(const Schema& schema, const Json& object);

// The table cell of a field: "-" if the value is missing, short durations, times relative to `now`.
std::string cell_of(const Field& field, const Json& thing, Now now);
// A value as a table cell: numbers with thousands separators, "yes" and "no", "-" for null.
std::string cell_text(const Json& value);
// The member at a path as a printable cell; `missing` if there is none.
std::string cell_at(const Json& thing, std::string_view path, std::string_view missing = "-");

}  // namespace goaktctl
