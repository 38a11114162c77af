#pragma once

#include "goakt/durable/storage/index.h"
#include "goakt/durable/storage/sqlite/internal/database.h"

#include <string>
#include <string_view>
#include <vector>

// The table `index_entries` and the stamps of actors, within one transaction.
namespace goakt::storage::sqlite {

// Makes these the entries of an actor, and writes only the differences.
void write_entries(Database& db, std::string_view id, const std::vector<IndexEntry>& entries);

// Returns false if the row has changed; see Connection::reindex.
bool reindex_row(Database& db, const Reindex& row);

// See Connection::list_stale.
std::vector<StaleRow> stale_rows(Database& db, const StaleQuery& query);

// See Connection::query. Error: request_timeout.
Result<IndexPage> run_query(Database& db, const IndexQuery& query);

}  // namespace goakt::storage::sqlite
