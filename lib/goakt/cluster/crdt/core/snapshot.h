#pragma once

#include "goakt/base/result.h"
#include "goakt/cluster/crdt/core/store.h"

#include <string>
#include <string_view>

namespace goakt::crdt::core {

// Returns the values, tombstones and remembered deletions of the store. Thread-safe.
std::string encode_snapshot(Store& store);

// Merges a snapshot into the store. If its checksum is wrong, nothing changes (invalid_message).
// Otherwise the error is that of the first key that the store refused, and the others are restored.
Status restore_snapshot(Store& store, std::string_view bytes);

}  // namespace goakt::crdt::core
