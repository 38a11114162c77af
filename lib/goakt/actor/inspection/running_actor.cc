#include "goakt/actor/inspection/running_actor.h"

#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/spawn.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/type.h"
#include "goakt/actor/quarantine/construction.h"
#include "goakt/actor/quarantine/crash_log.h"
#include "goakt/actor/quarantine/quarantine_filter.h"
#include "goakt/base/grain_id.h"

namespace goakt {

namespace {

// A coroutine handler has taken the message out of the context of its turn.
const Envelope* message_in_hand(const internal::Cell& cell, const internal::ThreadState& thread) {
  using internal::ReceiveAccess;
  const Envelope* message = thread.context ? ReceiveAccess::envelope(*thread.context) : nullptr;
  if (const auto* x = extension_or_null(cell); message == nullptr && x && x->async)
    message = ReceiveAccess::envelope(x->async->ctx);
  return message != nullptr && message->type == thread.handling ? message : nullptr;
}

}  // namespace

RunningActor running_actor() noexcept {
  const internal::ThreadState& thread = internal::this_thread;
  RunningActor actor;
  if (const Construction* const construction = Construction::current()) {
    actor.root = actor.name = construction->name;
    actor.kind = construction->kind;
    return actor;
  }
  const internal::Cell* cell = internal::starting_actor();
  if (cell == nullptr) {
    if (thread.running == nullptr || thread.gone) return actor;
    cell = thread.running;
    if (thread.handling != nullptr) actor.message_type = thread.handling->name;
    if (!has_history(*cell, 1)) actor.first_message = message_in_hand(*cell, thread);
  }
  actor.name = cell->name();
  actor.kind = cell->kind->name;
  actor.root = cell->system->hooks.activities->blamed_grain(*cell);
  if (cell->has(internal::kSystemActor) || !actor.root.empty()) return actor;
  if (!cell->parent->has(internal::kSystemActor)) actor.parent = cell->parent->name();
  while (!cell->parent->has(internal::kSystemActor)) cell = cell->parent;
  if (cell->has(internal::kGrain))
    actor.root_parent = cell->parent->name();
  else if (cell->parent != cell->system->user || cell->has(internal::kInternal))
    return actor;
  actor.root = cell->name();
  return actor;
}

std::string blamed_name(const RunningActor& actor) {
  const std::string root(actor.root);
  const auto grain = GrainId::from_path(std::string(actor.root_parent) + "/" + root);
  return grain ? grain->text() : root;
}

Blame blame_for(const RunningActor& actor, std::string_view signal) {
  Blame blame{
      .actor = blamed_name(actor), .kind = std::string(actor.kind), .cause = std::string(signal)};
  if (!actor.parent.empty())
    blame.cause.append(" in ").append(actor.parent).append("/").append(actor.name);
  if (actor.message_type.empty()) return blame;
  blame.cause.append(" while handling ").append(actor.message_type);
  // No actor could work without the notices of the runtime, such as PostStart.
  if (actor.message_type.starts_with("goakt::")) return blame;
  blame.message_type = actor.message_type;
  if (actor.first_message != nullptr)
    blame.digest = internal::digest_of_message(*actor.first_message);
  return blame;
}

}  // namespace goakt
