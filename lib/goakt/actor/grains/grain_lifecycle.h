#pragma once

#include "goakt/actor/grains/grain_kind.h"
#include "goakt/actor/internal/cell/cell.h"
#include "goakt/base/clock.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <functional>
#include <vector>

// How the life of a grain differs from that of other actors. It starts as after a restart
// (lifecycle.h), in its own turn and with messages in its mailbox, and it returns its mailbox to
// Grains when it ends.
namespace goakt::internal {

// Requires a cell with the flag kGrain.
const GrainKind& grain_kind_of(const Cell& cell);

// Creates the actor of a grain, which is kStarting. The caller owns its turn. Error:
// system_shutting_down.
Result<Pid> create_grain(const GrainKind& kind, const GrainId& id);

// Returns true if a grain that has stopped did so by itself, and without handling a message.
bool has_ended_in_vain(const Cell& cell);

// Lets a grain take no more messages, and stops it when its running handlers have ended, or after
// `grace`. Thread-safe.
void request_deactivation(const Pid& grain, Duration grace);
// The same in the grain's own turn, so that it handles no message in between.
void deactivate_in_turn(Cell& cell, Duration grace);
// As request_deactivation(), for a grain that must leave this node. If it is eager, or has
// timers that can move, an ActivateGrain follows its mailbox.
void displace_grain(const Pid& grain, Duration grace);
// The same, but with an ActivateGrain for any grain.
void reactivate_grain(const Pid& grain, Duration grace);
// Returns at most `limit` of the latest grains that are not being deactivated. Thread-safe.
std::vector<Pid> some_grains(const GrainKind& kind, std::size_t limit);
// See GrainAccess::offer. Thread-safe.
void offer_grains(const GrainKind& kind, std::size_t count,
                  std::function<bool(const GrainId&)> may_leave,
                  std::function<void(const GrainId&)> on_leaving);
void offer_grain(const Pid& grain, std::function<void(const GrainId&)> on_leaving);

}  // namespace goakt::internal
