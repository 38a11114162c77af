#include "goakt/actor/quarantine/quarantine_filter.h"

#include "goakt/actor/inspection/running_actor.h"
#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/deterministic_bytes.h"
#include "goakt/actor/message/type.h"
#include "goakt/actor/quarantine/construction.h"
#include "goakt/base/hash.h"

#include <optional>
#include <utility>

namespace goakt::internal {

QuarantineFilter::QuarantineFilter(System& system)
    : quarantine(system.clock, [&system](bool filters) { system.filter_messages(filters); }) {}

Status QuarantineFilter::admit_message(const Cell& cell, const Envelope& message) const {
  return quarantine.admit_message(cell.kind->name, message.type->name, [&] {
    return has_history(cell, 0) ? std::string() : digest_of_message(message);
  });
}

std::function<void()> QuarantineFilter::blame_on_caller(std::function<void()> task) const {
  const RunningActor caller = running_actor();
  if (caller.root.empty()) return task;
  // The task may outlive the actor, so it needs copies of the names.
  return [name = blamed_name(caller), kind = std::string(caller.kind), task = std::move(task)] {
    const Construction blamed(name, kind);
    task();
  };
}

Quarantine& quarantine_of(const System& system) {
  return static_cast<QuarantineFilter&>(*system.hooks.quarantine).quarantine;
}

bool has_history(const Cell& cell, std::uint64_t current) noexcept {
  if (const Transactions* const transactions = transactions_of(cell))
    return transactions->has_state();
  return cell.processed.load(std::memory_order_relaxed) > current;
}

std::string digest_of_message(const Envelope& message) {
  const std::optional<std::string> bytes = deterministic_bytes(message);
  return bytes ? stable_hash_text(*bytes, 16) : std::string();
}

}  // namespace goakt::internal

namespace goakt {

Quarantine& quarantine_of(const ActorSystem& system) {
  return internal::quarantine_of(internal::System::of(system));
}

}  // namespace goakt
