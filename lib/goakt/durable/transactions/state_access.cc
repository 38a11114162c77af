#include "goakt/durable/transactions/state_access.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/system.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/durability.h"
#include "goakt/durable/transactions/durable_grains.h"

#include <string>

namespace goakt {

storage::Client* state_client(const ActorSystem& system) {
  const auto& hooks = *internal::System::of(system).hooks.durability;
  return static_cast<const internal::DurableGrains&>(hooks).client();
}

void wake_durable(ActorSystem& system, std::string_view id) {
  if (storage::Client* const client = state_client(system)) client->poller().wake(std::string(id));
}

std::optional<UnreadableState> recent_unreadable_state(const ActorSystem& system, Duration period) {
  const internal::System& runtime = internal::System::of(system);
  const auto last =
      static_cast<const internal::DurableGrains&>(*runtime.hooks.durability).last_unreadable.get();
  if (last.time <= runtime.clock.now() - period) return std::nullopt;
  return UnreadableState{last.id, last.reason};
}

bool discard_activation(const Pid& actor) {
  const internal::Cell* const cell = internal::PidAccess::cell(actor);
  if (cell == nullptr || !cell->has(internal::kDurable)) return false;
  return internal::post(actor, [](internal::Cell& in_turn) {
    if (internal::Durability* const durability = durability_of(in_turn))
      durability->abort(Error(ErrorCode::state_outcome_unknown));
  });
}

}  // namespace goakt
