#include "goakt/actor/ports/local_actors.h"

#include "goakt/actor/internal/cell/name_table.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/ports/departure.h"
#include "goakt/base/address.h"
#include "goakt/base/errors.h"

#include <utility>

namespace goakt {

using internal::Cell;

namespace {

// The guardians are no part of a path.
internal::PathMatch match_path(const Cell& cell, std::string_view parents) {
  if (!parents.empty() && is_top_level(cell)) return internal::PathMatch::none;
  return internal::match_parents(cell, parents);
}

// Returns the actor in any state.
Pid actor_with_path(const internal::System& system, std::string_view path) {
  const std::size_t slash = path.rfind('/');
  if (slash == 0) return {};
  const std::string_view parents = path.substr(0, slash == std::string_view::npos ? 0 : slash);
  Pid found;
  system.names.visit(path.substr(slash + 1), [&](const Cell& cell) {
    if (match_path(cell, parents) == internal::PathMatch::whole)
      found = internal::pid_of(const_cast<Cell&>(cell));
  });
  return found;
}

}  // namespace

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
  Pid whole, end;
  std::size_t ends = 0;
  system_.names.visit(name, [&](const Cell& cell) {
    if (cell.has(internal::kStarting)) return;
    const internal::PathMatch match = match_path(cell, parent);
    if (match == internal::PathMatch::none) return;
    const bool is_whole = match == internal::PathMatch::whole;
    (is_whole ? whole : end) = internal::pid_of(const_cast<Cell&>(cell));
    if (!is_whole) ++ends;
  });
  return whole || parent.empty() || ends != 1 ? whole : end;
}

Pid LocalActors::find(std::string_view path) const {
  const Pid actor = actor_with_path(system_, path);
  return internal::is_starting(actor) ? Pid() : actor;
}

Pid LocalActors::find_starting(std::string_view path) const {
  const Pid actor = actor_with_path(system_, path);
  // The messages of a grain wait in its queue.
  const bool takes_messages =
      internal::is_starting(actor) && !internal::PidAccess::cell(actor)->has(internal::kGrain);
  return takes_messages ? actor : Pid();
}

Result<Pid> LocalActors::find_descendant(std::string_view path) const {
  if (const Pid actor = find(path)) return actor;
  // In the order in which a child that arrives passes these states.
  if (const Pid stand_in = moves_of(system_).arrived.find_stand_in(path)) return stand_in;
  if (const Pid actor = actor_with_path(system_, path)) return actor;
  const Pid top = actor_with_path(system_, top_level_path(path));
  if (!top || internal::PidAccess::cell(top)->has(internal::kStarting | internal::kDeparting))
    return fail(ErrorCode::relocation_in_progress);
  return unexpected(errors::actor_not_found(path));
}

Result<bool> LocalActors::has_actor(std::string_view path) const {
  const std::string_view top = top_level_path(path);
  // In the order in which an actor passes these states.
  if (find_starting(top) || moves_of(system_).arrived.is_on_trial(top))
    return fail(ErrorCode::relocation_in_progress);
  if (!find(top)) return false;
  if (are_actors_paused()) return fail(ErrorCode::relocation_in_progress);
  if (top == path) return true;
  Result<Pid> descendant = find_descendant(path);
  if (descendant || descendant.error().is(ErrorCode::actor_not_found))
    return descendant.has_value();
  return unexpected(std::move(descendant).error());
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

std::optional<SpawnOnOptions> LocalActors::options_if_alive(const Pid& pid) const {
  std::optional<SpawnOnOptions> options;
  // Under the lock of the name table, because an actor leaves the table before it is destroyed.
  system_.names.visit(pid.name(), [&](const Cell& cell) {
    if (&cell == internal::PidAccess::cell(pid) && cell.is(internal::PidAccess::generation(pid)))
      options = options_of(pid);
  });
  return options;
}

}  // namespace goakt
