#include "goakt/durable/storage/postgres/internal/migrations.h"

#include "goakt/base/names.h"

#include <cstddef>
#include <iterator>

namespace goakt::storage::postgres {

Status check_schema_name(std::string_view schema) {
  constexpr std::size_t kMaxLength = 63;
  if (names::check_system(schema) && schema.size() <= kMaxLength && !schema.starts_with("pg_"))
    return {};
  return fail(
      ErrorCode::state_unavailable,
      "the name of the schema must have at most 63 letters, digits, '-' and '_', start with a "
      "letter or digit, and not start with pg_");
}

std::string in_schema(std::string_view schema, std::string_view statement) {
  constexpr std::string_view kPlaceholder = "{schema}";
  std::string sql;
  for (std::size_t at; (at = statement.find(kPlaceholder)) != std::string_view::npos;
       statement.remove_prefix(at + kPlaceholder.size()))
    sql.append(statement.substr(0, at)).append("\"").append(schema).append("\"");
  return sql.append(statement);
}

}  // namespace goakt::storage::postgres
