#pragma once

#include "goakt/base/export.h"
#include "goakt/durable/storage/engine.h"

#include <span>
#include <vector>

namespace goakt::storage {

// One operation that a database backend must perform when a durable grain saves, such as storing a
// message or setting a reminder. net_effects() derives these operations from those that the grain
// has requested (Effect), by merging repeated changes of the same reminder.
struct NetEffect {
  const Effect* effect;
  // It sets a reminder, and also stands for the `forget` of that name before it. If the stored one
  // has not failed, is not due, and is not due later than the new one, the engine postpones it: the
  // row keeps its number.
  bool replaces = false;
};

// Returns effects with the same result as those of a save, without reminders that the save itself
// removes again. Those that name a message by its number come first, so none of them meets a
// reminder that has just taken over that number.
GOAKT_INTERNAL_API std::vector<NetEffect> net_effects(std::span<const Effect> effects);

}  // namespace goakt::storage
