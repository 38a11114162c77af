#include "goakt/actor/ports/cluster_names.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/dispatch/job_scope.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/ports/forwarders.h"
#include "goakt/actor/ports/move.h"

#include <chrono>
#include <memory>
#include <utility>

namespace goakt::internal {

namespace {

// Returns true if messages by name go through the directory, given the result of the local search.
// Around a move or a start, the directory keeps messages from overtaking earlier ones.
bool needs_directory(const Result<Pid>& local) {
  if (!local) return local.error().is(ErrorCode::actor_not_found);
  return PidAccess::cell(*local)->has(kDeparting | kArrived);
}

}  // namespace

Result<Pid> ClusterNames::find_here(std::string_view name) const {
  return find_actor(*system_.facade, name, NameMatch::exact, ActorScope::user);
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
  if (use == NameUse::route) {
    if (!needs_directory(actor)) return actor;
    if (actor) return directory_.handle_of(name_view(*actor)).value_or(*actor);
    return directory_.handle_of(name);
  }
  if (actor || !actor.error().is(ErrorCode::actor_not_found)) return actor;
  if (use == NameUse::lookup || use == NameUse::command) return find_elsewhere(name, use);
  const Pid cached = directory_.cached(name);
  actor = cached ? Result<Pid>(cached) : find_elsewhere(name, use);
  if (use == NameUse::ask && actor && !actor->is_local()) return directory_.handle_of(name);
  return actor;
}

void ClusterNames::find_async(std::string_view name, std::function<void(Result<Pid>)> done) {
  Result<Pid> actor = find_here(name);
  if (actor || !actor.error().is(ErrorCode::actor_not_found)) return done(std::move(actor));
  directory_.discover(name, std::move(done));
}

Status ClusterNames::deliver(std::string_view name, Message& message) {
  Result<Pid> to = find_here(name);
  if (needs_directory(to)) {
    Status sent = directory_.tell(to ? name_view(*to) : name, message);
    // A local actor does not depend on the cluster.
    if (sent || !to || !sent.error().is(ErrorCode::cluster_quorum)) return sent;
  }
  if (!to) return unexpected(std::move(to).error());
  deliver_or_dead_letter(system_, *to, message.release());
  return {};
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
  // Longer than a route waits for messages that were sent to an earlier node.
  constexpr auto kArrivalTime = std::chrono::seconds(30);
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
