#include "goakt/actor/ports/cluster_names.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/dispatch/job_scope.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/ports/forwarders.h"
#include "goakt/actor/ports/local_actors.h"
#include "goakt/actor/ports/move.h"
#include "goakt/base/address.h"

#include <chrono>
#include <memory>
#include <utility>

namespace goakt::internal {

namespace {

// A name may begin with a slash, to say that it is a whole path.
std::string_view without_root(std::string_view name) {
  return name.substr(name.starts_with('/') ? 1 : 0);
}

// The name of a local actor may be its address.
std::string_view route_name(std::string_view name, const Result<Pid>& local) {
  return without_root(local ? exact_name(name) : name);
}

}  // namespace

Result<Pid> ClusterNames::find_here(std::string_view name) const {
  return find_actor(*system_.facade, name, NameMatch::whole, ActorScope::user);
}

// Around a move or a start, the directory keeps messages from overtaking earlier ones.
bool ClusterNames::needs_directory(std::string_view name, const Result<Pid>& local) const {
  if (!local && !local.error().is(ErrorCode::actor_not_found)) return false;
  const LocalActors actors(system_);
  const std::string_view path = without_root(name);
  const bool is_descendant = top_level_path(path) != path;
  if (!local && !is_descendant) return true;
  const Cell* top = PidAccess::cell(local ? *local : actors.find(top_level_path(path)));
  while (top != nullptr && !top->has(kGrain) && !is_top_level(*top)) top = top->parent;
  if (top == nullptr || top->has(kDeparting) || (top->has(kArrived) && !top->has(kGrain)))
    return true;
  return !local && actors.find_descendant(path).has_value();
}

Result<Pid> ClusterNames::find_elsewhere(std::string_view name, NameUse use) {
  const auto resolved = Completion<Pid>::of([&](Callback<Pid> done) {
    const StoreSendingScope sending;
    if (use == NameUse::command) return directory_.resolve(name, std::move(done));
    directory_.discover(name, std::move(done));
  });
  return await_completion(system_, *resolved, system_.options.ask_timeout);
}

Result<Pid> ClusterNames::find(std::string_view name, NameUse use) {
  Result<Pid> actor = find_here(name);
  if (!needs_directory(name, actor)) return actor;
  const std::string_view path = route_name(name, actor);
  if (use == NameUse::lookup || use == NameUse::command) {
    if (actor) return actor;
    return find_elsewhere(path, use);
  }
  if (!actor && use != NameUse::route) {
    // The cache knows only top-level actors, so the first message to a descendant looks for it.
    const Pid cached = top_level_path(path) == path || directory_.is_routing(path)
                           ? directory_.cached(path)
                           : Pid();
    actor = cached ? Result<Pid>(cached) : find_elsewhere(path, use);
    if (!actor) return actor;
  }
  Result<Pid> route = directory_.handle_of(path);
  if (route || !actor) return route;
  return actor;
}

void ClusterNames::find_async(std::string_view name, std::function<void(Result<Pid>)> done) {
  Result<Pid> actor = find_here(name);
  if (actor || !needs_directory(name, actor)) return done(std::move(actor));
  directory_.discover(without_root(name), std::move(done));
}

Status ClusterNames::deliver(std::string_view name, Message& message) {
  Result<Pid> to = find_here(name);
  if (needs_directory(name, to)) {
    Status sent = directory_.tell(route_name(name, to), message);
    // A local actor does not depend on the cluster.
    if (sent || !to || !sent.error().is(ErrorCode::cluster_quorum)) return sent;
  }
  if (!to) return unexpected(std::move(to).error());
  deliver_or_dead_letter(system_, *to, message.release());
  return {};
}

Status ClusterNames::tell(std::string_view name, Message message) {
  Result<Pid> actor = find_here(name);
  if (needs_directory(name, actor)) {
    if (auto sent = directory_.tell_as_before(route_name(name, actor), message))
      return *std::move(sent);
    actor = find(name, NameUse::tell);
  }
  if (!actor) return unexpected(std::move(actor).error());
  return internal::deliver(*actor, message.release());
}

void ClusterNames::claim(Cell& cell, CompletionPtr claimed) {
  directory_.claim(pid_of(cell), [claimed = std::move(claimed)](Status done) {
    claimed->finish(std::move(done));
  });
  // From here on, an orphan starts like a new actor.
  CellExtension* const x = extension_or_null(cell);
  if (x != nullptr && x->arrival && x->arrival->is_orphan) x->arrival.reset();
}

// The address of a new actor may have belonged to one that has moved away. Local senders use the
// route of its name for as long as they could overtake earlier messages.
void ClusterNames::on_started(Cell& cell, bool has_moved_here) {
  // Longer than a route remembers the messages that were sent to an earlier node, and then waits
  // for them.
  constexpr auto kArrivalTime = std::chrono::seconds(50);
  constexpr auto end_arrival = [](Cell& arrived) {
    arrived.flags.fetch_and(~std::uint32_t{kArrived}, std::memory_order_relaxed);
  };
  forwarders_of(system_).forget(cell.name());
  // The actor is running, so a route that is idle now will hold no message.
  if (!has_moved_here && !directory_.is_routing(cell.name())) return end_arrival(cell);
  system_.timers.after(kArrivalTime, [end_arrival, pid = pid_of(cell)] { post(pid, end_arrival); });
}

void ClusterNames::release(Cell& cell) {
  directory_.release(cell.name());
}

bool ClusterNames::on_arrival_failed(Cell& cell, const Arrival& arrival) {
  Forwarders& forwarders = forwarders_of(system_);
  // An earlier forwarder has got the messages instead of this cell.
  if (!system_.running() || forwarders.find(cell.name())) return false;
  auto route = directory_.route_to_source(pid_of(cell), arrival.source);
  if (!route) return false;
  forwarders.add_unstarted(cell, arrival.source, std::move(route));
  return true;
}

}  // namespace goakt::internal
