#pragma once

#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/engine_options.h"

#include <memory>
#include <string>

namespace goakt::storage {

// Opens the store in an SQLite file. If there is none, it is created with mode 0600 if
// EngineOptions::creates_store is set; its directory must exist. Several processes of one machine
// may share the file.
//
// The timeout limits the wait for other writers, but not the time that the disk takes.
// `log` gets the progress of a migration.
// Error: state_unavailable, also if a later major release has migrated the store.
GOAKT_API Result<std::shared_ptr<Engine>> open_sqlite(const std::string& path,
                                                      const EngineOptions& options = {},
                                                      const Logger& log = {});

}  // namespace goakt::storage
