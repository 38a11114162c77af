#include "goakt/actor/grains/grain_access.h"

#include "goakt/actor/grains/grain_admission.h"
#include "goakt/actor/grains/grain_lifecycle.h"
#include "goakt/actor/grains/grains.h"
#include "goakt/actor/handlers.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/context.h"
#include "goakt/actor/message/exposure.h"
#include "goakt/actor/ports/forwarders.h"

#include <algorithm>
#include <utility>

namespace goakt {

using internal::Cell;
using internal::GrainKind;

GrainAccess::GrainAccess(const ActorSystem& system)
    : grains_(grains_of(internal::System::of(system))) {}

const GrainOptions* GrainAccess::options_of(std::string_view kind) const {
  const GrainKind* const found = grains_.find_kind(kind);
  return found == nullptr ? nullptr : &found->factory.options;
}

Status GrainAccess::check_call(const GrainId& id, const Message& message) const {
  const GrainKind* const found = grains_.find_kind(internal::GrainIdParts(id).kind);
  if (found == nullptr) return {};
  const internal::Exposure* const exposure = found->info->exposure;
  GOAKT_CHECK(internal::check_caller(exposure, message.attributes().caller, id.name()));
  return internal::check_exposed(exposure, message.type_name());
}

bool GrainAccess::is_durable(std::string_view kind) const {
  const GrainKind* const found = grains_.find_kind(kind);
  return found != nullptr && found->durable;
}

StateInMove GrainAccess::state_in_move(std::string_view kind) const {
  const GrainKind* const found = grains_.find_kind(kind);
  if (found == nullptr) return StateInMove::lost;
  if (found->durable) return StateInMove::saved;
  const GrainOptions& options = found->factory.options;
  const internal::KindInfo& info = *found->info;
  if (info.state.is_stateless ||
      (info.state.has_no_data && !options.actor.stashing && !info.has_changed_behaviour))
    return StateInMove::none;
  const bool is_kept_active = options.deactivate_after.count() == 0 || options.timers_keep_alive;
  return is_kept_active && options.rebalancing != Rebalancing::always ? StateInMove::lost
                                                                      : StateInMove::transient;
}

std::optional<std::vector<std::string_view>> GrainAccess::handled_types(
    std::string_view kind) const {
  const Behaviour& behaviour = *grains_.find_kind(kind)->behaviour;
  if (behaviour.takes_anything || behaviour.find(&message_type<UnknownMessage>()) != nullptr)
    return std::nullopt;
  std::vector<std::string_view> types;
  for (const Behaviour::Entry& entry : behaviour.entries) types.emplace_back(entry.type->name);
  return types;
}

Pid GrainAccess::find(const GrainId& id) const {
  return grains_.find(id);
}

GrainAccess::Page GrainAccess::scan(std::uint64_t cursor, std::size_t limit) const {
  Page page;
  if (count() == 0) return page;  // The table may have a million other actors.
  page.next = grains_.system().names.scan(cursor, limit, [&](Cell& cell) {
    if (!cell.has(internal::kGrain)) return false;
    page.grains.push_back(internal::pid_of(cell));
    return true;
  });
  return page;
}

std::vector<GrainKindMetric> GrainAccess::metrics() const {
  std::vector<GrainKindMetric> metrics;
  for (const GrainKind* kind = grains_.kinds(); kind != nullptr; kind = kind->next.get())
    metrics.push_back({kind->factory.kind, kind->active, kind->activations,
                       kind->info->failed_activations, kind->moves_to_newer});
  std::ranges::sort(metrics, {}, &GrainKindMetric::kind);
  return metrics;
}

std::size_t GrainAccess::count() const {
  std::size_t count = 0;
  for (const GrainKind* kind = grains_.kinds(); kind != nullptr; kind = kind->next.get())
    count += kind->active;
  return count;
}

Status GrainAccess::admit(const GrainId& id, const ActivationCause& cause) const {
  return internal::admit_activation(*grains_.find_kind(internal::GrainIdParts(id).kind), id, cause);
}

bool GrainAccess::is_overloaded() const {
  return !internal::check_node_capacity(grains_.system());
}

void GrainAccess::post(const GrainId& id, std::function<void()> task) const {
  internal::post(grains_.activator_of(id), [task = std::move(task)](Cell&) { task(); });
}

Result<Pid> GrainAccess::activate(const GrainId& id, const ActivationCause& cause,
                                  const std::optional<Address>& predecessor) const {
  return grains_.activate(id, cause, predecessor);
}

Status GrainAccess::tell_in_order(const GrainId& id, Message message) const {
  GOAKT_CHECK(grains_.send(id, std::move(message), internal::Refused::reported));
  grains_.system().dispatcher.normal().flush_lane();
  return {};
}

void GrainAccess::deactivate(const GrainId& id, Duration grace) const {
  if (const Pid grain = find(id)) internal::request_deactivation(grain, grace);
}

void GrainAccess::reactivate(const GrainId& id, Duration grace) const {
  if (const Pid grain = find(id)) internal::reactivate_grain(grain, grace);
}

void GrainAccess::give_up(const GrainId& id) const {
  deactivate(id, Duration::zero());
}

void GrainAccess::give_up_all() const {
  for (const GrainKind* kind = grains_.kinds(); kind != nullptr; kind = kind->next.get())
    for (const Pid& grain : kind->parent.children())
      internal::displace_grain(grain, Duration::zero());
}

void GrainAccess::evacuate_some(std::string_view name, Duration grace) const {
  // Each deactivation is a write to the store of names, so they are spread over the calls.
  constexpr std::size_t kAtOnce = 256;
  for (const GrainKind* kind = grains_.kinds(); kind != nullptr; kind = kind->next.get())
    if (name.empty() || name == kind->factory.kind)
      for (const Pid& grain : internal::some_grains(*kind, kAtOnce))
        internal::displace_grain(grain, grace);
}

void GrainAccess::offer(std::string_view kind, std::size_t count,
                        std::function<bool(const GrainId&)> may_leave,
                        std::function<void(const GrainId&)> on_leaving) const {
  if (const GrainKind* const found = grains_.find_kind(kind))
    internal::offer_grains(*found, count, std::move(may_leave), std::move(on_leaving));
}

void GrainAccess::offer(const GrainId& id, std::function<void(const GrainId&)> on_leaving) const {
  if (const Pid grain = find(id)) internal::offer_grain(grain, std::move(on_leaving));
}

bool is_forwarding(ActorSystem& system, Duration period) {
  const internal::System& runtime = internal::System::of(system);
  return forwarders_of(runtime).is_busy(period) || grains_of(runtime).has_waiting_messages();
}

}  // namespace goakt
