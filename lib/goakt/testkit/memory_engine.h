#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/durable/storage/engine_options.h"

#include <memory>

namespace goakt::storage {

// Returns an engine that keeps everything in memory, for tests. Several actor systems may share it,
// whatever their names.
// `clock` is the clock of the database; null stands for the real one.
GOAKT_API std::shared_ptr<Engine> open_memory(std::shared_ptr<const Clock> clock = {},
                                              const EngineOptions& options = {});

}  // namespace goakt::storage
