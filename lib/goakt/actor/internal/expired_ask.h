#pragma once

#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/message/envelope.h"

#include <cstdint>

// An ask has expired when its caller no longer waits. Whoever watches the deadline closes the reply
// slot, so this takes no clock to find out. An expired ask is dropped before its handler and
// counted in System::expired_asks. It is no dead letter, because the caller has had its error.
namespace goakt::internal {

inline bool is_expired_ask(const Envelope& message) {
  // One bit tells an ask from a tell, and a control task is no message of a mailbox.
  return (message.origin & static_cast<std::uint64_t>(OriginKind::slot)) != 0 &&
         !is_waiting(message.origin);
}

// For a message that a handler forwards or stashes. If its ask is over, usually because that
// handler has replied, the work has begun and continues as a tell.
inline void keep_from_expiring(Envelope& message) {
  if (is_expired_ask(message)) message.origin = 0;
}

}  // namespace goakt::internal
