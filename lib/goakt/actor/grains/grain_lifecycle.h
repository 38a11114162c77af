#pragma once

#include "goakt/actor/grains/grain_kind.h"
#include "goakt/actor/internal/cell/cell.h"
#include "goakt/base/clock.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <optional>
#include <vector>

// How the life of a grain differs from that of other actors. It starts as after a restart
// (lifecycle.h), in its own turn and with messages in its mailbox, and it returns its mailbox to
// Grains when it ends.
namespace goakt::internal {

// These require a cell with the flag kGrain.
const GrainKind& grain_kind_of(const Cell& cell);
GrainId grain_id_of(const Cell& cell);

// Returns the id if the handle is that of a grain of this node. That may have ended, until its cell
// is reused. Thread-safe.
std::optional<GrainId> grain_of(const Pid& actor);

// Creates the actor of a grain, which is kStarting. The caller owns its turn. Errors: those of
// GrainAccess::activate.
Result<Pid> create_grain(const GrainKind& kind, const GrainId& id);

// Lets a grain take no more messages, and stops it when its running handlers have ended, or after
// `grace`. With `activates_again`, an ActivateGrain follows its mailbox. Thread-safe.
void request_deactivation(const Pid& grain, Duration grace, bool activates_again = false);
// Deactivates idle grains while the kind has more than GrainOptions::max_active. Thread-safe.
void keep_within_limit(const GrainKind& kind);
// Returns at most `limit` of the latest grains that are not being deactivated. Thread-safe.
std::vector<Pid> some_grains(const GrainKind& kind, std::size_t limit);

// For a grain that ends, in its turn: returns its messages to Grains, and releases its name.
void leave_mailbox(Cell& cell, Envelope* closed_inbox);
void release_grain(Cell& cell);

}  // namespace goakt::internal
