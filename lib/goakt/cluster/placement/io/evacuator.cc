#include "goakt/cluster/placement/io/evacuator.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/ports/local_actors.h"
#include "goakt/actor/system.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/placement/io/actor_mover.h"
#include "goakt/cluster/placement/io/grain_hand_over.h"
#include "goakt/cluster/placement/io/shared_rules.h"
#include "goakt/cluster/placement/load_query.h"
#include "goakt/cluster/timing.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/reliable/flows.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>

namespace goakt::cluster {

Evacuator::Evacuator(PlacementDependencies cluster, ActorMover& mover, Executor executor)
    : cluster_(std::move(cluster)),
      system_(cluster_.client->runtime().system()),
      mover_(mover),
      strand_(std::make_shared<coro::Strand>(cluster_.client->runtime().clock(),
                                             std::move(executor))) {}

void Evacuator::observe(const ClusterView& view) {
  strand_->run([&] { update(view); });
}

void Evacuator::update(const ClusterView& view) {
  storage::Client* const database = state_client(system_);
  if (database == nullptr) return;
  const bool is_stranded = !database->write_health();
  destinations_.clear();
  for (const Member& member : view.peers()) {
    const MemberStatus& status = member.status;
    // If the cause is a common one, such as a full disk, an idle node must not seem to be healthy.
    if (!is_stranded && status.lacks_database) database->suspect_writes();
    if (is_stranded && member.is_working() && is_in_service(member) && status.has_reported() &&
        !status.is_impaired(/*for_durable=*/true))
      destinations_.push_back({member});
  }
  if (destinations_.empty()) return stranded_since_.reset();
  if (!stranded_since_) stranded_since_ = strand_->now();
  // Members notice a common outage within one timeout of each other. To notice that writes fail,
  // they may need one more for each of two trials.
  const int timeouts = database->is_available() ? 3 : 1;
  if ((strand_->now() - *stranded_since_) / timeouts < database->options().timeout) return;
  if (!is_evacuating_grains_ && !stranded_kinds().empty()) strand_->start(evacuate_grains());
  if (!is_evacuating_outboxes_ && !stranded_outboxes().empty()) strand_->start(evacuate_outboxes());
}

// -- Grains

std::vector<std::string> Evacuator::stranded_kinds() const {
  std::vector<std::string> kinds;
  const GrainAccess grains(system_);
  for (const GrainKindMetric& kind : grains.metrics()) {
    if (kind.active == 0 || !grains.is_durable(kind.kind)) continue;
    const PlacedActor grain{.kind = kind.kind, .is_grain = true, .is_durable = true};
    if (!choose_node(grain, destinations_, *cluster_.rules->cached(), {UseExcluded::if_no_other})
             .eligible.empty())
      kinds.push_back(kind.kind);
  }
  return kinds;
}

coro::Task<> Evacuator::evacuate_grains() {
  is_evacuating_grains_ = true;
  cluster_.log.warn("this node hands its durable grains over, because it has lost the database");
  const Duration grace = cluster_.client->runtime().options().ask_timeout;
  for (auto kinds = stranded_kinds(); !kinds.empty(); kinds = stranded_kinds()) {
    for (const std::string& kind : kinds) cluster_.hand_over->evacuate_some(kind, grace);
    co_await strand_->sleep(kEvacuationInterval);
  }
  is_evacuating_grains_ = false;
}

// -- Outboxes

std::vector<PlacedActor> Evacuator::stranded_outboxes() const {
  std::vector<PlacedActor> outboxes;
  if (destinations_.empty()) return outboxes;
  for (const reliable::FlowStatus& flow : reliable::Flows::of(system_).status()) {
    const Pid actor = flow.needs_database ? LocalActors(system_).find({}, flow.endpoint) : Pid();
    if (actor && actor.is_relocatable())
      outboxes.push_back({.name = flow.endpoint,
                          .kind = actor.kind(),
                          .role = LocalActors::options_of(actor).actor.role,
                          .is_durable = true});
  }
  return outboxes;
}

coro::Task<> Evacuator::evacuate_outboxes() {
  is_evacuating_outboxes_ = true;
  Result<std::vector<Host>> hosts =
      co_await query_targets(*cluster_.client, destinations_, kLoadQueryTimeout);
  std::map<MemberId, std::vector<std::string>> by_member;
  for (const PlacedActor& outbox : stranded_outboxes()) {
    const NodeChoice choice = choose_node(
        outbox, *hosts, *cluster_.rules->cached(),
        {.use_excluded = UseExcluded::if_no_other, .is_live_move = true, .moves_pinned = true});
    if (choice.eligible.empty()) continue;
    Host& target = (*hosts)[choice.best];
    ++target.actors;
    by_member[target.id].push_back(outbox.name);
  }
  for (const auto& batch : by_member) co_await move(batch.second, batch.first);
  // Those that have stayed are tried again after this pause.
  co_await strand_->sleep(state_client(system_)->options().timeout);
  is_evacuating_outboxes_ = false;
}

coro::Task<> Evacuator::move(std::vector<std::string> names, MemberId member) {
  const ClusterView view = cluster_.view->get();
  const Member* const target = view.find(member);
  if (target == nullptr || !target->is_present()) co_return;
  cluster_.log.warn("this node moves its outboxes, because it has lost the database");
  const MoveOptions options{.overrides_cordon = true};
  auto moving = strand_->call<std::vector<Status>>(
      std::bind_front(&ActorMover::begin_move, &mover_, names, *target, options));
  const Result<std::vector<Status>> outcomes = co_await moving;
  for (std::size_t i = 0; outcomes && i < names.size(); ++i)
    if (const Status& outcome = (*outcomes)[i]; !outcome)
      cluster_.log.log(LogLevel::warn, "an outbox could not be moved", outcome.error(),
                       {{"actor", names[i]}});
}

}  // namespace goakt::cluster
