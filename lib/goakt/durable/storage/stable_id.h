#pragma once

#include "goakt/base/export.h"
#include "goakt/durable/storage/engine.h"

#include <string>
#include <string_view>

// Ids that every node derives in the same way. Applications store them, so the formulas are fixed.
namespace goakt::storage {

// Returns 32 hexadecimal digits. Callers choose parts of an identity, such as their idempotency
// keys, but cannot find two with the same id.
std::string stable_id(std::string_view identity);

// Returns the id of an event, which does not depend on its position in the feed.
GOAKT_INTERNAL_API std::string event_id(const EventRow& row);

}  // namespace goakt::storage
