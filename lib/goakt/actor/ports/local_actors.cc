#include "goakt/actor/ports/local_actors.h"

#include "goakt/actor/internal/cell/name_table.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/grain_id.h"

#include <utility>

namespace goakt {

using internal::Cell;

LocalActors::LocalActors(ActorSystem& system) : system_(internal::System::of(system)) {}

void LocalActors::name_kind(const std::type_info& actor_class, std::string_view kind) const {
  system_.name_kind(actor_class, kind);
}

Pid LocalActors::root_guardian() const {
  return system_.root == nullptr ? Pid() : internal::pid_of(*system_.root);
}

Pid LocalActors::user_guardian() const {
  return system_.user == nullptr ? Pid() : internal::pid_of(*system_.user);
}

Pid LocalActors::system_guardian() const {
  return system_.system_guardian == nullptr ? Pid() : internal::pid_of(*system_.system_guardian);
}

Pid LocalActors::find(std::string_view parent, std::string_view name) const {
  Pid found;
  system_.names.visit(name, [&](const Cell& cell) {
    if (cell.has(internal::kStarting)) return;
    if (is_top_level(cell) ? parent.empty() : !parent.empty() && internal::is_below(cell, parent))
      found = internal::pid_of(const_cast<Cell&>(cell));
  });
  return found;
}

Pid LocalActors::find_starting(std::string_view name) const {
  const auto found = system_.names.find_child(*system_.user, name);
  const Pid actor = internal::PidAccess::make(found.cell, found.generation);
  return internal::is_starting(actor) ? actor : Pid();
}

Result<bool> LocalActors::has_actor(std::string_view name) const {
  // In the order in which an actor passes these states.
  if (find_starting(name)) return fail(ErrorCode::relocation_in_progress);
  const auto slash = name.starts_with(GrainId::kPathPrefix) ? name.find('/') : name.npos;
  const Pid actor =
      slash == name.npos ? find({}, name) : find(name.substr(0, slash), name.substr(slash + 1));
  if (!actor) return false;
  if (are_actors_paused()) return fail(ErrorCode::relocation_in_progress);
  return true;
}

Pid LocalActors::add_system_actor(std::string_view name, std::unique_ptr<Actor> object,
                                  const Behaviour& behaviour) const {
  return internal::pid_of(system_.add_system_actor(name, std::move(object), behaviour));
}

std::vector<Pid> LocalActors::top_level_actors() const {
  std::vector<Pid> actors;
  system_.names.scan(0, SIZE_MAX, [&](Cell& cell) {
    const bool is_taken =
        !cell.has(internal::kSystemActor | internal::kInternal) && cell.parent == system_.user;
    if (is_taken) actors.push_back(internal::pid_of(cell));
    return is_taken;
  });
  return actors;
}

void LocalActors::pause_actors_at(TimePoint time) const {
  system_.pause.begin_at(time);
}

bool LocalActors::are_actors_paused() const {
  return system_.pause.has_begun();
}

std::string LocalActors::role_of(const Pid& pid) {
  const auto* x = internal::extension_or_null(*internal::PidAccess::cell(pid));
  return x == nullptr ? std::string() : x->role;
}

Passivation LocalActors::passivation_of(const Pid& pid) {
  const Cell& cell = *internal::PidAccess::cell(pid);
  if (const auto* x = internal::extension_or_null(cell); x != nullptr && x->passivation)
    return *x->passivation;
  const auto timeout = cell.system->options.passivation_timeout;
  if (cell.has(internal::kLongLived | internal::kSystemActor) || timeout.count() <= 0)
    return Passivation::long_lived();
  return Passivation::time_based(timeout);
}

SpawnOnOptions LocalActors::options_of(const Pid& pid) {
  SpawnOnOptions options{
      .actor = {.passivation = passivation_of(pid), .relocatable = pid.is_relocatable()}};
  const auto* x = internal::extension_or_null(*internal::PidAccess::cell(pid));
  if (x == nullptr) return options;
  options.singleton = x->singleton;
  options.actor.supervisor = x->supervisor;
  options.actor.stashing = x->stashing;
  options.actor.reentrancy = x->reentrancy;
  options.actor.dependencies = x->dependencies;
  options.actor.init_timeout = x->init_timeout;
  options.actor.role = x->role;
  if (x->flow) options.actor.delivery = x->flow->delivery();
  return options;
}

}  // namespace goakt
