#include "goakt/node/operations/datacenter_evacuation.h"

#include "goakt/base/async/block_on.h"
#include "goakt/base/async/poll_loop.h"
#include "goakt/base/names.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/cluster/datacenter/member_directory.h"
#include "goakt/cluster/datacenter/selection.h"
#include "goakt/cluster/placement/loss_forecast.h"
#include "goakt/cluster/timing.h"
#include "goakt/node/datacenter_role.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/node/operations/move_operation.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <set>
#include <utility>

namespace goakt::operations {

namespace {

using cluster::Host;
using cluster::Member;

// A step fails if it makes no progress for this time, which is longer than a lease lasts by
// default.
constexpr std::chrono::seconds kEvacuationStallTime{60};
constexpr Backoff kEvacuationPolls{std::chrono::milliseconds(20), std::chrono::milliseconds(250)};
// More than within a cluster, because each batch takes several slow round trips.
constexpr std::size_t kEmigrantsPerBatch = 128;

cluster::PlacementService& placement_of(const LocalNode& node) {
  return node.registry()->maintenance.placement();
}

// Errors: those of remoting.
coro::Task<Result<std::vector<wire::GrainLoad>>> query_all_grains(const LocalNode& node) {
  const std::vector<Host> members = cluster::hosts_of(node.view());
  std::vector<coro::Pending<Result<std::vector<wire::GrainLoad>>>> answers;
  for (const Host& member : members)
    answers.push_back(
        node.client()
            ->call(member.address(), wire::GetGrainLoads(), cluster::kLoadQueryTimeout)
            .on(coro::Strand::current()));
  std::vector<wire::GrainLoad> all;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    auto& answer = answers[i];
    auto loads = co_await answer;
    if (!loads)
      co_return unexpected(std::move(loads).error().while_doing("asking " + members[i].name));
    all.insert(all.end(), loads->begin(), loads->end());
  }
  co_return std::move(all);
}

std::uint64_t count_active_grains(const std::vector<wire::GrainLoad>& loads) {
  std::uint64_t active = 0;
  for (const wire::GrainLoad& load : loads) active += load.active;
  return active;
}

// -- The successor

coro::Task<Result<Host>> query_foreign_host(remote::Client& client, cluster::MemberStatus status) {
  coro::Strand& strand = coro::Strand::current();
  const cluster::ForeignMember member = *cluster::ForeignMember::from_id(status.id);
  auto of_kinds = client.call(member.remoting, wire::GetKinds(), cluster::kProbeTimeout).on(strand);
  auto of_load = client.call(member.remoting, wire::GetLoad(), cluster::kProbeTimeout).on(strand);
  GOAKT_CO_TRY(std::vector<std::string> kinds, co_await of_kinds);
  const Result<std::uint64_t> load = co_await of_load;
  Host host{member.as_member(), std::move(kinds), load.value_or(0)};
  host.node.roles = status.roles;
  host.status = std::move(status);
  co_return std::move(host);
}

// Returns the goaktd that respond. Error: unreachable if there is none.
coro::Task<Result<std::vector<Host>>> query_foreign_hosts(const LocalNode& node,
                                                          const controlplane::Record& successor) {
  auto query = node.datacenters()->directory()->query(successor);
  GOAKT_CO_TRY(const auto members, co_await query);
  std::vector<coro::Pending<Result<Host>>> answers;
  for (const cluster::MemberStatus& member : members)
    answers.push_back(coro::Strand::current().spawn(query_foreign_host(*node.client(), member)));
  std::vector<Host> hosts;
  for (auto& answer : answers)
    if (auto host = co_await answer) hosts.push_back(*std::move(host));
  if (hosts.empty())
    co_return fail(ErrorCode::unreachable,
                   "no member of " + successor.datacenter.name + " responds");
  co_return std::move(hosts);
}

// The result may be incomplete, so each move checks its name again.
coro::Task<std::set<std::string>> query_taken_names(const LocalNode& node,
                                                    const std::vector<Host>& members) {
  std::vector<coro::Pending<Result<std::vector<Address>>>> answers;
  for (const Host& member : members)
    for (const std::string_view parent : {names::kUserGuardian, names::kSingletonManager})
      answers.push_back(node.client()
                            ->call(member.address(), wire::GetChildren{std::string(parent)},
                                   cluster::kProbeTimeout)
                            .on(coro::Strand::current()));
  std::set<std::string> taken;
  for (auto& answer : answers)
    if (const auto actors = co_await answer)
      for (const Address& actor : *actors) taken.emplace(actor.name());
  co_return std::move(taken);
}

// The successor is asked for its `members` unless they are known.
coro::Task<Result<cluster::Inventory>> list_emigrants(const LocalNode& node,
                                                      const controlplane::Record& successor,
                                                      std::vector<Host> members,
                                                      const cluster::MoveProgress& progress) {
  GOAKT_CO_TRY(auto actors, co_await placement_of(node).find_actors());
  cluster::Inventory inventory{std::move(members), progress.remaining(std::move(actors))};
  if (inventory.actors.empty()) co_return std::move(inventory);
  if (inventory.hosts.empty()) {
    GOAKT_CO_TRY(inventory.hosts, co_await query_foreign_hosts(node, successor));
  }
  inventory.taken = co_await query_taken_names(node, inventory.hosts);
  co_return std::move(inventory);
}

cluster::MoveJob emigration_job(const LocalNode& node, const controlplane::Record& successor,
                                std::vector<Host> members = {}) {
  return {
      {cluster::Vacate{.successor = successor.datacenter.name}},
      std::bind_front(list_emigrants, std::cref(node), std::cref(successor), std::move(members)),
      {.concurrency = kEmigrantsPerBatch}};
}

// -- The plan

OrProblem<controlplane::Record> find_successor(const datacenter::Datacenters& datacenters,
                                               std::string_view name) {
  if (datacenters.is_self(name))
    return problem(Problem::invalid_argument, "a datacenter cannot be evacuated to itself");
  const datacenter::Snapshot known = datacenters.snapshot();
  if (!known.is_ready) return problem(datacenter::staleness_error(known));
  auto record = datacenter::find_record(known.records, name);
  if (!record && datacenter::find_record(known.failed, name))
    return problem(Problem::wrong_state, "the datacenter " + std::string(name) + " has failed");
  if (!record) return problem(record.error());
  const controlplane::Datacenter& place = record->datacenter;
  if (!place.labels.contains(controlplane::kImplLabel))
    return problem(Problem::peer_unsupported,
                   place.name + " runs GoAkt (Go), which cannot take over a datacenter");
  if (record->drain_reason())
    return problem(ProblemDetails(Problem::wrong_state, place.name + " is drained")
                       .with_hint("goaktctl dc activate " + place.name));
  // The lease and the routing of grains know datacenters by their names.
  if (const auto unique = datacenter::find_record(known.records, place.name);
      !unique || place.name == datacenters.self().name)
    return problem(Problem::ambiguous_name, "several datacenters have the name " + place.name);
  return *std::move(record);
}

// Returns what tells the application of `member` apart from that of `other`.
std::string version_or_build(const Member& member, const Member& other) {
  const std::string& version = member.status.app_version;
  const std::string& theirs = other.status.app_version;
  return version.empty() || theirs.empty() || version == theirs ? member.status.app_build.id()
                                                                : version;
}

// Checks that the members of the successor, `theirs`, can run the application of `own`.
OrProblem<void> check_application(const Member& own, const std::vector<Host>& theirs,
                                  const std::string& successor) {
  if (!own.abilities.moves_actors)
    return problem(Problem::peer_unsupported,
                   own.name + " runs GoAkt (Go), which cannot be evacuated");
  if (!own.status.has_reported())
    return problem(Problem::starting, own.name + " has not reported its kinds yet");
  for (const Host& other : theirs)
    if (other.status.is_outdated_by(own.status))
      return problem(Problem::wrong_state, other.name + " runs version " +
                                               version_or_build(other, own) +
                                               " of the application, which is older than " +
                                               version_or_build(own, other) + " on " + own.name);
  for (const std::string& kind : own.status.grain_kinds) {
    const auto has_kind = [&](const Host& other) {
      return cluster::is_in_service(other) && other.status.has_grain_kind(kind);
    };
    if (std::ranges::none_of(theirs, has_kind))
      return problem(Problem::kind_not_registered,
                     "no member of " + successor + " can run grains of the kind " + kind);
  }
  return {};
}

// Decides what becomes of the store, and checks that the successor can serve it.
OrProblem<void> plan_store(const LocalNode& node, const cluster::ClusterView& ours,
                           const std::vector<Host>& theirs, EvacuationPlan& plan) {
  const std::string& successor = plan.successor.datacenter.name;
  if (node.store_lease() == nullptr) {
    for (const Member& own : ours.present())
      if (!own.status.durable_kinds.empty())
        return problem(ProblemDetails(Problem::wrong_state,
                                      "the grains of the kind " + own.status.durable_kinds.front() +
                                          " have their state in SQLite, which cannot move")
                           .with_hint("use one PostgreSQL store for both datacenters"));
    return {};
  }
  const node::RoleStatus role = node.datacenter_role()->status();
  if (role.store.empty() || role.owner.empty())
    return problem(Problem::wrong_state,
                   "it is unknown which datacenter serves the store, because " + node.name() +
                       " has not reached the database");
  const auto has_store = [&](const Host& other) { return other.status.database == role.store; };
  if (plan.successor.datacenter.label(controlplane::kStoreLabel) != role.store &&
      std::ranges::none_of(theirs, has_store))
    return problem(Problem::wrong_state, successor + " does not use the store " + role.store);

  plan.hands_over = node.datacenters()->is_self(role.owner);
  if (!plan.hands_over && role.owner != successor) return {};
  plan.store = role.store;
  // A member that sees another owner reads a former primary, and would never see the hand-over.
  const auto reaches_primary = [&](const Host& other) {
    return has_store(other) && other.status.store_owner == role.owner;
  };
  if (std::ranges::none_of(theirs, reaches_primary))
    return problem(
        ProblemDetails(Problem::wrong_state,
                       "no member of " + successor + " reaches the writable primary of the store")
            .with_hint("check that state.postgres.url in " + successor + " names that server"));
  return {};
}

// -- The steps

// Calls `check` until it succeeds. It fails with request_timeout and the reason while the step is
// not complete, and with another code if that is final. `has_progressed` extends the time limit.
Status await_step(const Operation& operation, const std::function<Status()>& check,
                  const std::function<bool()>& has_progressed = nullptr) {
  for (PollLoop poll(kEvacuationPolls, kEvacuationStallTime);;) {
    if (operation.is_cancelled()) return fail(ErrorCode::request_canceled);
    Status done = check();
    if (done || !done.error().is(ErrorCode::request_timeout)) return done;
    if (!poll.pause()) return done;
    if (has_progressed && has_progressed()) poll = PollLoop(kEvacuationPolls, kEvacuationStallTime);
  }
}

Status announce_evacuation(const LocalNode& node, const std::string& successor,
                           const std::string& reason) {
  datacenter::Datacenters& datacenters = *node.datacenters();
  // So an evacuation can be completed while the control plane is down.
  if (datacenters.snapshot().successor == successor && reason.empty()) return {};
  auto written =
      datacenters.set_drained(datacenters.self().id(), controlplane::Drain{reason, successor}, {});
  if (written || datacenters.snapshot().successor == successor) return {};
  return unexpected(std::move(written).error().while_doing("before anything has moved"));
}

// The members deactivate their grains when they have read the control plane.
Status await_deactivation(Operation& operation, const LocalNode& node, std::uint64_t planned) {
  std::uint64_t active = planned;
  std::uint64_t fewest = planned;
  const auto check = [&]() -> Status {
    const auto counted = coro::block_on([&] { return query_all_grains(node); });
    if (!counted) return fail(ErrorCode::request_timeout, counted.error().message());
    active = count_active_grains(*counted);
    const cluster::ClusterView view = node.view();
    for (const Member& member : view.present())
      if (!member.status.is_evacuated)
        return fail(ErrorCode::request_timeout,
                    member.name + " has not read the evacuation from the control plane");
    if (active == 0) return {};
    return fail(ErrorCode::request_timeout, std::to_string(active) + " grains are still active");
  };
  const auto has_progressed = [&] {
    return active < std::exchange(fewest, std::min(fewest, active));
  };
  Status deactivated = await_step(operation, check, has_progressed);
  operation.add_result({{"grains", planned - std::min(planned, active)}});
  return deactivated;
}

// Succeeds if the successor can be left with the work.
Status check_successor(const LocalNode& node, const controlplane::Record& record,
                       bool serves_store) {
  using cluster::MemberStatus;
  const std::string& successor = record.datacenter.name;
  const auto members =
      coro::block_on([&] { return node.datacenters()->directory()->query(record); });
  if (!members) return fail(ErrorCode::request_timeout, members.error().message());
  if (std::ranges::all_of(*members, &MemberStatus::is_evacuated))
    return fail(ErrorCode::request_timeout,
                successor + " is evacuated too; activate one of the datacenters");
  const auto serves = [&](const MemberStatus& one) {
    return one.store_owner == successor && !one.lacks_database;
  };
  if (!serves_store || std::ranges::any_of(*members, serves)) return {};
  return fail(ErrorCode::request_timeout,
              "the store belongs to " + successor + ", but none of its members serves it");
}

}  // namespace

OrProblem<EvacuationPlan> plan_datacenter_evacuation(const LocalNode& node,
                                                     std::string_view successor_name) {
  const auto record = find_successor(*node.datacenters(), successor_name);
  if (!record) return problem(record.error());
  EvacuationPlan plan{*record};
  const std::string& successor = record->datacenter.name;
  const auto theirs = coro::block_on([&] { return query_foreign_hosts(node, *record); });
  // The code node-unreachable would mean that the request may have been executed.
  if (!theirs) return problem(Problem::wrong_state, theirs.error().message());
  if (const std::size_t all = record->endpoints.size(); theirs->size() < all)
    plan.warnings.push_back("only " + std::to_string(theirs->size()) + " of the " +
                            std::to_string(all) + " members of " + successor + " respond");
  if (std::ranges::none_of(*theirs, cluster::is_active) &&
      std::ranges::any_of(*theirs, cluster::is_cordoned))
    plan.warnings.push_back("all members of " + successor + " that are in service are cordoned");

  const cluster::ClusterView ours = node.view();
  for (const Member& own : ours.present())
    if (const auto fits = check_application(own, *theirs, successor); !fits)
      return problem(fits.error());
  if (const auto planned = plan_store(node, ours, *theirs, plan); !planned)
    return problem(planned.error());

  const auto grains = coro::block_on([&] { return query_all_grains(node); });
  if (!grains) return problem(Problem::wrong_state, grains.error().message());
  plan.grains = count_active_grains(*grains);
  auto actors = coro::block_on([&] {
    return cluster::make_plan(placement_of(node), emigration_job(node, *record, *theirs));
  });
  if (!actors) return problem(actors.error());
  plan.actors = *std::move(actors);
  for (const wire::GrainLoad& load : *grains) {
    cluster::add_deactivated(load.kind, load.active, load.state, plan.lost_grains);
    cluster::forecast_deactivated(load.kind, load.active, load.state, plan.actors);
  }
  if (!plan.actors.blocked.empty()) {
    const cluster::PlannedMove& first = plan.actors.blocked.front();
    return problem(
        first.problem == Problem::kind_not_registered ? first.problem : Problem::wrong_state,
        "no member of " + successor + " can run the actor " + first.name + ": " + first.reason);
  }
  if (!plan.store.empty() && !plan.actors.staying.empty())
    plan.warnings.emplace_back(
        "an outbox among the actors that stay delivers nothing while another datacenter serves "
        "the store");
  return plan;
}

Status evacuate_datacenter(Operation& operation, const LocalNode& node, const EvacuationPlan& plan,
                           const std::string& reason) {
  const std::string& successor = plan.successor.datacenter.name;
  operation.add_result({{"successor", successor}, {"warnings", plan.warnings}});
  operation.set_phase("draining");
  GOAKT_CHECK(announce_evacuation(node, successor, reason));
  // From now on, the members deactivate their grains even if the operation fails.
  cluster::LossReport losses = plan.lost_grains;
  report_losses(operation, losses);
  if (plan.hands_over) {
    operation.set_phase("handing-over-store");
    GOAKT_CHECK(node.datacenter_role()->hand_over(successor, operation.stop_token()));
  }
  operation.set_phase("deactivating-grains");
  GOAKT_CHECK(await_deactivation(operation, node, plan.grains));
  operation.set_phase("awaiting-successor");
  GOAKT_CHECK(await_step(
      operation, [&] { return check_successor(node, plan.successor, !plan.store.empty()); }));
  if (!plan.store.empty()) operation.add_result({{"store", plan.store}});

  // Only now, because actors may need the store when they start.
  cluster::MoveJob job = emigration_job(node, plan.successor);
  job.limits.accepted = plan.accepted;
  return coro::block_on(
      [&] { return run_moves(operation, placement_of(node), job, {.losses = &losses}); });
}

}  // namespace goakt::operations
