#include "goakt/actor/inspection/running_actor.h"

#include "goakt/actor/durability/durability.h"
#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/actor/internal/spawn.h"
#include "goakt/actor/internal/system.h"
#include "goakt/message/type.h"

namespace goakt {

RunningActor running_actor() noexcept {
  const internal::ThreadState& thread = internal::this_thread;
  RunningActor actor;
  const internal::Cell* cell = internal::starting_actor();
  if (cell == nullptr) {
    if (thread.running == nullptr || thread.gone) return actor;
    cell = thread.running;
    if (thread.handling != nullptr) actor.message_type = thread.handling->name;
    if (const auto* durability = durability_of(*cell); durability && durability->due_message()) {
      actor.durable_id = durability->id();
      actor.durable_message = *durability->due_message();
    }
  }
  actor.name = cell->name();
  actor.kind = cell->kind->name;
  if (cell->has(internal::kSystemActor)) return actor;
  if (!cell->parent->has(internal::kSystemActor)) actor.parent = cell->parent->name();
  while (!cell->parent->has(internal::kSystemActor)) cell = cell->parent;
  if (cell->parent == cell->system->user && !cell->has(internal::kInternal))
    actor.top_level = cell->name();
  return actor;
}

}  // namespace goakt
