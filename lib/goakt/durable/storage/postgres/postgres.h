#pragma once

#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/engine_options.h"

#include <functional>
#include <memory>
#include <string>

namespace goakt::storage {

// Returns an engine for PostgreSQL 15 or later. Does no I/O: the first connection creates the
// store in the schema, and the schema itself, if they do not exist and
// EngineOptions::creates_store is set. The name of the schema has at most 63 letters, digits, '-'
// and '_'.
//
// `url` returns a connection string of libpq, in either form. It is called for each new connection,
// on any thread, so credentials can change. Of several hosts, or addresses of a host, the first
// that accepts writes is used. Errors never contain the string or its password.
//
// Requests fail with state_unavailable if the server is read-only, if it has turned off `fsync` or
// `synchronous_commit`, or if a later major release has migrated the store. `log` gets the progress
// of a migration.
//
// `accept`, if set, is called with the id of the store for each new connection, on any thread. A
// store for which it returns an error is neither used nor migrated.
GOAKT_API std::shared_ptr<Engine> open_postgres(
    std::function<Result<std::string>()> url, const EngineOptions& options = {},
    std::string schema = "goakt", const Logger& log = {},
    std::function<Status(const std::string&)> accept = {});

}  // namespace goakt::storage
