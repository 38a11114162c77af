#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"

#include <cstdint>

// Envelope::origin: where a reply goes. Bits [1:0] are an OriginKind.
// actor: [47:6] cell of the sender, [63:48] low half of its generation.
// slot:  [25:2] index of the ask's reply slot, [63:26] low 38 bits of the slot's generation.
namespace goakt::internal {

enum class OriginKind : std::uint8_t { none = 0, actor = 1, slot = 2 };

// Marks a control task (control.h), which has no sender.
inline constexpr std::uint64_t kTaskOrigin = 3;

inline OriginKind origin_kind(std::uint64_t origin) {
  return static_cast<OriginKind>(origin & 3);
}

inline std::uint64_t origin_of_actor(const Pid& pid) {
  if (!pid) return 0;
  return reinterpret_cast<std::uint64_t>(PidAccess::cell(pid)) |
         std::uint64_t{PidAccess::generation(pid)} << 48 |
         static_cast<std::uint64_t>(OriginKind::actor);
}

// Returns the actor that asks through that slot. Empty if the ask is over or comes from outside.
Pid asker_of(std::uint64_t origin);

// Returns the actor that sent the message. Empty for threads outside the runtime.
inline Pid sender_of(std::uint64_t origin) {
  if (GOAKT_UNLIKELY(origin_kind(origin) != OriginKind::actor)) return asker_of(origin);
  auto* cell = reinterpret_cast<Cell*>(origin & 0x0000'ffff'ffff'ffc0ull);
  const std::uint32_t now = cell->generation.load(std::memory_order_acquire);
  // Generations only increase: the sender's is the latest one with these low bits.
  const auto low = static_cast<std::uint32_t>(origin >> 48);
  std::uint32_t generation = (now & 0xffff'0000u) | low;
  if (generation > now) generation -= 0x10000;
  return PidAccess::make(cell, generation);
}

// One bit tells an ask from a tell, and a control task is no message of a mailbox.
inline bool is_ask_in_mailbox(const Envelope& message) {
  return (message.origin & static_cast<std::uint64_t>(OriginKind::slot)) != 0;
}

// An ask has expired when its caller no longer waits. Whoever watches the deadline closes the reply
// slot, so this takes no clock to find out. An expired ask is dropped before its handler and
// counted in System::expired_asks. It is no dead letter, because the caller has had its error.

inline bool is_expired_ask(const Envelope& message) {
  return is_ask_in_mailbox(message) && !is_waiting(message.origin);
}

// For a message that a handler forwards or stashes after it has replied: the work continues as a
// tell. An ask that has merely timed out during the handler stays one, and is dropped later.
inline void keep_from_expiring(Envelope& message) {
  if (is_expired_ask(message)) message.origin = 0;
}

}  // namespace goakt::internal
