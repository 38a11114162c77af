#pragma once

#include "goakt/durable/storage/engine_options.h"

#include <memory>

namespace goakt::storage {

// Returns an engine with the same store as one of open_memory(), as if a backup had been restored.
// No cluster holds its lease.
std::shared_ptr<Engine> copy_memory(const Engine& engine);

}  // namespace goakt::storage
