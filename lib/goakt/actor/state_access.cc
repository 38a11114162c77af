#include "goakt/actor/state_access.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/durability.h"
#include "goakt/actor/internal/system.h"

namespace goakt {

using internal::Cell;

namespace {

template <class F>
bool post_to_durable(const Pid& actor, F function) {
  const Cell* const cell = internal::PidAccess::cell(actor);
  return cell != nullptr && cell->has(internal::kDurable) &&
         internal::post(actor, [function](Cell& in_turn) {
           if (internal::Durability* durability = durability_of(in_turn)) function(*durability);
         });
}

}  // namespace

state::Client* state_client(const ActorSystem& system) {
  return system.internals().state_client.get();
}

bool wake_durable(const ActorSystem& system, std::string_view id) {
  internal::System& runtime = system.internals();
  if (!runtime.running()) return false;
  const auto found = runtime.names.find_child(*runtime.user, id.substr(id.find('/') + 1));
  return found && post_to_durable(internal::PidAccess::make(found.cell, found.generation),
                                  [](internal::Durability& durability) { durability.wake(); });
}

bool discard_activation(const Pid& actor) {
  return post_to_durable(actor, [](internal::Durability& durability) {
    durability.abort(Error(ErrorCode::state_outcome_unknown));
  });
}

}  // namespace goakt
