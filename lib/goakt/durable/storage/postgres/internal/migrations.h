#pragma once

#include "goakt/base/result.h"
#include "goakt/durable/storage/migration/migrator.h"
#include "goakt/durable/storage/postgres/internal/targets.h"

#include <string>
#include <string_view>

// The tables and functions of a store, and their migrations.
namespace goakt::storage::postgres {

// Returns the files of the folder sql/.
EmbeddedFiles sql_files();

// Creates or migrates the store in one transaction, on a session of its own; see
// Migrator::Migration. Several nodes may call it at once.
Status migrate(Target server, std::string_view schema, Migrator& migrator);

// Error: state_unavailable, unless the name can be quoted in every place of a statement, and is
// neither reserved nor truncated by PostgreSQL.
Status check_schema_name(std::string_view schema);

// Replaces each "{schema}" with the quoted name, which must be valid.
std::string in_schema(std::string_view schema, std::string_view statement);

}  // namespace goakt::storage::postgres
