#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/quarantine/quarantine.h"
#include "goakt/base/formats/counted.h"
#include "goakt/cluster/crdt/inspection.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/durable/activities/activity_metrics.h"
#include "goakt/durable/query/backfill_host.h"
#include "goakt/durable/storage/marks/known_commits.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/node/declarations/declared_actors.h"
#include "goakt/node/operations/health.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/reliable/flows.h"
#include "goakt/server/admin/findings/inspection.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace goakt::admin {

namespace {

void inspect_token_keys(Inspection& in) {
  if (const std::string error = in.health.admin_jwks_error.get(); !error.empty())
    in.add(FindingKind::jwks, "admin",
           "the keys for the tokens of operators cannot be fetched: " + error);
  if (const std::string error = in.health.api_jwks_error.get(); !error.empty())
    in.add(FindingKind::jwks, "api",
           "the keys for the tokens of end users cannot be fetched: " + error);
}

// Returns for example "account/a and 2 more".
std::string first_of(const std::string& first, std::uint64_t count) {
  return count > 1 ? first + " and " + std::to_string(count - 1) + " more" : first;
}

void inspect_durable_messages(Inspection& in, const storage::Client& database,
                              const storage::Backlog& backlog) {
  // A failover takes less time.
  constexpr auto kToleratedDelay = std::chrono::minutes(1);
  if (backlog.failed > 0)
    in.add(FindingKind::messages_failed, {}, "durable messages or reminders have failed")
        .links_to("messages", "failed");
  for (const std::string& kind : database.poller().metrics().missing_kinds)
    in.add(FindingKind::kind_missing, kind,
           "durable messages wait for the kind " + kind + ", which no member has")
        .links_to("kind", kind);
  if (backlog.dead_letters > 0)
    in.add(FindingKind::messages_dead, {},
           "durable messages or reminders wait for an operator as dead letters: " +
               std::to_string(backlog.dead_letters))
        .links_to("messages", "dead");
  if (backlog.delay > kToleratedDelay)
    in.add(FindingKind::messages_delayed, {},
           "a durable message or a reminder has been due for more than a minute")
        .caused_by(FindingKind::state_store)
        .caused_by(FindingKind::state_blocked)
        .caused_by(FindingKind::state_poll)
        .caused_by(FindingKind::kind_missing)
        .caused_by(FindingKind::flow_failed)
        .caused_by(FindingKind::flow_waiting)
        .links_to("messages", "due");
}

void inspect_marks(Inspection& in, const storage::KnownCommits& known,
                   const storage::Backlog& backlog) {
  const storage::Assessment found = known.status();
  if (found.fitness == storage::Fitness::behind)
    in.add(FindingKind::data_loss, {}, found.problem()).links_to("database");
  if (found.fitness == storage::Fitness::copy)
    in.add(FindingKind::state_copy, {}, found.problem()).links_to("database");
  if (backlog.lost_commits > 0)
    in.add(FindingKind::data_loss, {},
           "the database has lost at least " +
               counted(backlog.lost_commits, "acknowledged commit") +
               ", and the nodes have continued because of state.accept-loss")
        .links_to("database");
  if (const std::string error = in.health.marks_error.get(); !error.empty())
    in.add(FindingKind::data_dir, in.node.name(),
           "after a restart, " + in.node.name() + " could accept an outdated database")
        .with_error(error);
}

void inspect_database(Inspection& in) {
  const storage::Client* const database = state_client(in.node.system());
  if (database == nullptr) return;
  const storage::ClientMetrics seen = database->metrics();
  if (const storage::KnownCommits* const known = database->known_commits())
    inspect_marks(in, *known, seen.backlog);
  if (const storage::Backlog& backlog = seen.backlog; backlog.lost_actors > 0)
    in.add(FindingKind::data_loss, {},
           "the database has lost committed changes of " +
               first_of(backlog.first_lost, backlog.lost_actors))
        .links_to("grain", backlog.first_lost);
  if (const Status health = database->write_health(); !health)
    in.add(FindingKind::state_store, {}, health.error().message())
        .caused_by(FindingKind::data_loss)
        .caused_by(FindingKind::store_lease)
        .links_to("database");
  if (!database->is_available()) return;
  if (const storage::Blockage& blocked = seen.blockage; blocked.calls > 0)
    in.add(FindingKind::state_blocked, {},
           "the database blocks the requests of " + first_of(blocked.id, blocked.calls))
        .with_error(blocked.error)
        .caused_by(FindingKind::state_store)
        .links_to("grain", blocked.id);
  if (const Status health = database->background_health(); !health)
    in.add(FindingKind::state_poll, {}, health.error().message())
        .caused_by(FindingKind::state_store)
        .links_to("database");
  if (seen.has_old_snapshot)
    in.add(FindingKind::old_snapshot, {},
           "the database cannot remove dead rows, because " + seen.vitals.oldest_snapshot->holder +
               " holds an old snapshot")
        .links_to("database");
  if (const storage::TransactionIdAge& ids = seen.vitals.transaction_ids; ids.is_near_wraparound())
    in.add(FindingKind::wraparound, {},
           "the database " + ids.database + " has not been vacuumed for " +
               std::to_string(ids.age / 100'000'000 * 100) +
               " million transactions; PostgreSQL refuses all writes at 2144 million")
        .links_to("database");
  if (!seen.vitals.problem.empty())
    in.add(FindingKind::database_warning, {}, "the database serves calls, but reports a problem")
        .with_error(seen.vitals.problem)
        .links_to("database");
  inspect_durable_messages(in, *database, seen.backlog);
}

void inspect_projections(Inspection& in) {
  const storage::Client* const database = state_client(in.node.system());
  if (database == nullptr) return;
  for (const storage::ProjectionMonitor::Observed& projection :
       database->projections().observed()) {
    const std::string name(projection.status.kind());
    const auto* const failure = projection.status.failure();
    if (const std::string problem = projection.problem(); !problem.empty())
      in.add(FindingKind::projection_stopped, name, problem)
          .with_error(failure != nullptr ? failure->error : "")
          .caused_by(FindingKind::state_store)
          .links_to("projection", name);
  }
  for (const std::string& id : database->metrics().retaining_projections) {
    const std::string name = id.substr(0, id.find('/'));
    in.add(FindingKind::retention_blocked, name,
           "events are kept beyond state.event-retention, because the projection " + name +
               " has not read them")
        .caused_by(FindingKind::state_store)
        .links_to("projection", name);
  }
}

void inspect_stored_types(Inspection& in) {
  if (const auto state = recent_unreadable_state(in.node.system(), std::chrono::minutes(1)))
    in.add(FindingKind::state_unreadable, {}, "the state of a grain cannot be read")
        .with_error(state->reason)
        .links_to("grain", state->id);
}

void inspect_activities(Inspection& in) {
  for (const ActivityMetric& kind : activity_metrics(in.node.system()))
    if (!kind.lasting_error.empty())
      in.add(FindingKind::activities_failing, kind.kind,
             "all attempts of the activity " + kind.kind + " have failed for more than a minute")
          .with_error(kind.lasting_error)
          .links_to("activity", kind.kind);
}

// An index that is being filled is no finding: a rolling update that waits for a healthy cluster
// would wait for itself.
void inspect_indexes(Inspection& in) {
  for (const IndexStatus& index : index_status(in.node.system()))
    if (!index.is_complete && !index.obstacle.empty())
      in.add(FindingKind::index_incomplete, index.kind,
             "queries of " + index.kind + " fail, because an index stays incomplete")
          .with_error(index.obstacle)
          .caused_by(FindingKind::state_store)
          .links_to("kind", index.kind);
}

void inspect_flows(Inspection& in) {
  std::size_t failed = 0, waiting = 0;
  for (const reliable::FlowStatus& flow : reliable::Flows::of(in.node.system()).status()) {
    if (!flow.failure.empty()) {
      if (++failed <= kNamedActors)
        in.add(FindingKind::flow_failed, flow.endpoint,
               "the flow of " + flow.endpoint + " has failed")
            .with_error(flow.failure)
            .links_to("actor", flow.endpoint);
    } else if (!flow.standstill.empty() && ++waiting <= kNamedActors) {
      in.add(FindingKind::flow_waiting, flow.endpoint, flow.standstill)
          .with_error(flow.attempt_error)
          .caused_by(FindingKind::flow_failed, flow.peer)
          .links_to("actor", flow.endpoint);
    }
  }
}

std::string describe_slow(const SlowHandler& handler) {
  const std::string what =
      handler.message.empty() ? "its start or stop" : "its handler of " + handler.message;
  return handler.actor +
         (handler.is_waiting
              ? " has waited in " + what + " for longer than system.wait-warning"
              : " has been running " + what + " for longer than system.stall-timeout");
}

void inspect_capacity(Inspection& in) {
  const ActorSystem& system = in.node.system();
  const std::string name = in.node.name();
  if (are_all_workers_stalled(system))
    in.add(FindingKind::stalled, name, name + ": all workers are stalled, so no actor runs")
        .links_to("member", name);
  std::vector<SlowHandler> handlers = slow_handlers(system);
  handlers.resize(std::min(handlers.size(), kNamedActors));
  for (const SlowHandler& handler : handlers)
    in.add(FindingKind::slow_handler, handler.actor, name + ": " + describe_slow(handler))
        .caused_by(FindingKind::stalled, name)
        .links_to("member", name);
  for (const ThreadPoolStats& pool : inspect_dispatcher(system).pools)
    if (pool.is_saturated)
      in.add(FindingKind::pool, name + "/" + std::string(pool.name),
             name + ": all threads of the pool " + std::string(pool.name) +
                 " are busy, and tasks have waited for longer than system.stall-timeout")
          .links_to("member", name);
  if (const MemoryStatus memory = inspect_memory(system); memory.is_exhausted)
    in.add(FindingKind::memory, name,
           name + " activates no grains, because it uses " + std::to_string(memory.in_use >> 20) +
               " of " + std::to_string(memory.limit >> 20) + " MiB")
        .links_to("member", name);
}

void inspect_quarantine(Inspection& in) {
  std::vector<Verdict> verdicts = quarantine_of(in.node.system()).verdicts();
  for (std::size_t i = 0; i < std::min(verdicts.size(), kNamedActors); ++i) {
    // The sentence shows the name of the node instead of its address.
    std::string& crashed_on = verdicts[i].note.process.node;
    crashed_on = in.node.name_of(std::string_view(crashed_on));
    Finding& finding = in.add(FindingKind::quarantine, verdicts[i].name, verdicts[i].describe());
    // In the other scopes, the failure of the member is the effect.
    if (verdicts[i].scope == Verdict::Scope::takeovers) finding.caused_by_member();
  }
}

void inspect_congestion(Inspection& in) {
  if (in.node.client() == nullptr) return;
  constexpr auto kToleratedWait = std::chrono::seconds(5);
  std::vector<std::string> actors = in.node.client()->congested_actors(kToleratedWait);
  actors.resize(std::min(actors.size(), kNamedActors));
  for (const std::string& actor : actors)
    in.add(FindingKind::congested, actor,
           "tells from other nodes wait for more than 5 seconds for the full mailbox of " + actor);
}

void inspect_refused_calls(Inspection& in) {
  const RefusedCalls refused = refused_calls(in.node.system());
  const std::string name = in.node.name();
  // Then the mailboxes are long only because their actors get too few turns.
  if (refused.lack_threads || refused.actors.size() > kNamedActors) {
    in.add(FindingKind::congested, name,
           name + " refuses calls, because more arrive than it can answer in time")
        .links_to("member", name);
    return;
  }
  for (const std::string& actor : refused.actors)
    in.add(FindingKind::congested, actor,
           name + " refuses calls to " + actor + ", because more arrive than it can answer in time")
        .links_to("member", name);
}

void inspect_replication(Inspection& in) {
  if (const std::string problem = crdt::replication_status(in.node.system()).problem;
      !problem.empty())
    in.add(FindingKind::replication, in.node.name(), in.node.name() + ": " + problem)
        .links_to("member", in.node.name());
}

void inspect_singletons(Inspection& in) {
  if (in.node.registry() == nullptr) return;
  for (const Pid& actor : in.node.registry()->directory.singletons()) {
    if (!actor.is_suspended()) continue;
    const std::string name(actor.name());
    if (const auto info = inspect(actor))
      in.add(FindingKind::singleton, name,
             "the singleton " + name + " is suspended on " + in.node.name() +
                 (info->state_reason.empty() ? ": it is restarting" : ""))
          .with_error(info->state_reason)
          .links_to("actor", name);
  }
}

void inspect_declared_actors(Inspection& in) {
  if (in.node.declared() == nullptr) return;
  const auto troubles = in.node.declared()->troubles();
  if (troubles.empty()) return;
  const auto& [path, trouble] = *troubles.begin();
  const std::string others =
      troubles.size() == 1 ? "" : " and " + counted(troubles.size() - 1, "other declared actor");
  in.add(FindingKind::declared, path,
         path + others + (trouble.is_unplaced ? " cannot be placed: " : " cannot run: ") +
             trouble.reason);
}

}  // namespace

void inspect_workload(Inspection& in) {
  for (const auto check :
       {inspect_token_keys, inspect_database, inspect_projections, inspect_stored_types,
        inspect_activities, inspect_indexes, inspect_flows, inspect_capacity, inspect_quarantine,
        inspect_congestion, inspect_refused_calls, inspect_replication, inspect_singletons,
        inspect_declared_actors})
    check(in);
}

}  // namespace goakt::admin
