#pragma once

#include "goakt/base/result.h"

#include <cstdint>
#include <string>
#include <string_view>

// The tables and functions of a store, and their migrations.
namespace goakt::storage::postgres {

// The schema version that this release uses. A schema without a store has schema version 0.
std::int64_t current_schema_version();

// Returns one statement, and thus one transaction, that brings a store from any older schema
// version to the current one. Several nodes may run it at once. It has the placeholder of
// in_schema().
std::string migration_statement();

// Error: state_unavailable, unless the name can be quoted in every place of a statement, and is
// neither reserved nor truncated by PostgreSQL.
Status check_schema_name(std::string_view schema);

// Replaces each "{schema}" with the quoted name, which must be valid.
std::string in_schema(std::string_view schema, std::string_view statement);

}  // namespace goakt::storage::postgres
