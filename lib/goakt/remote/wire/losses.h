#pragma once

#include "goakt/actor/message/loss.h"

#include <algorithm>
#include <cstdint>
#include <internal/peers.pb.h>

// Converts a Loss to and from the message of the protocol.
namespace goakt::wire {

inline void write_loss(const Loss& loss, internalpb::MoveLoss& to) {
  to.set_what(loss.what);
  to.set_kind(static_cast<std::uint32_t>(loss.kind));
  to.set_reason(loss.reason);
  to.set_count(loss.count);
}

// A kind of a later release counts as a loss of state.
inline Loss read_loss(const internalpb::MoveLoss& from) {
  const bool is_known = from.kind() <= static_cast<std::uint32_t>(Loss::Kind::unknown);
  return {from.what(), is_known ? static_cast<Loss::Kind>(from.kind()) : Loss::Kind::state,
          from.reason(), std::max<std::uint64_t>(from.count(), 1)};
}

}  // namespace goakt::wire
