#include "goakt/cluster/placement/io/relocation_service.h"

#include "goakt/actor/ports/move.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/system.h"
#include "goakt/base/address.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/async/completion.h"
#include "goakt/cluster/members/io/authority.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/cluster/names/io/crash_check.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/placement/io/current_rules.h"
#include "goakt/cluster/placement/io/grain_hand_over.h"
#include "goakt/cluster/placement/io/relocator.h"
#include "goakt/cluster/placement/planner.h"
#include "goakt/cluster/stored/stored_actors.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

namespace goakt::cluster {

namespace {

// So many failures are named in one event. The log has all.
constexpr std::size_t kMaxNamed = 20;

std::string describe_failures(const std::vector<wire::NotRelocated>& failures) {
  std::string text;
  for (std::size_t i = 0; i < std::min(failures.size(), kMaxNamed); ++i)
    text += (i == 0 ? "" : "; ") + failures[i].name + ": " + failures[i].reason;
  return text;
}

void ask_to_activate(const RemoteAccess& runtime, const GrainId& id, Callback<void> done) {
  runtime.ask_async(id, Message::make<ActivateGrain>(), {}, kHandOverTime,
                    [done = std::move(done)](Result<Message> reply) {
                      done(std::move(reply).map([](const Message&) {}));
                    });
}

}  // namespace

RelocationService::RelocationService(ActorSystem& system, std::shared_ptr<ReconcileLoop> loop,
                                     PlacementDependencies cluster, PlacementService& placement)
    : system_(system),
      clock_(RemoteAccess(system).clock()),
      cluster_(std::move(cluster)),
      relocator_(std::make_unique<Relocator>(std::move(loop), *cluster_.store, *cluster_.client,
                                             placement, relocator_options())) {}

RelocationService::~RelocationService() = default;

RelocatorOptions RelocationService::relocator_options() {
  RelocatorOptions options;
  options.view = std::bind_front(&CurrentView::get, cluster_.view);
  options.rules = std::bind_front(&CurrentRules::cached, cluster_.rules);
  options.trusts_gossip = cluster_.authority->trusts_gossip();
  options.departed_go_nodes = cluster_.departed_go_nodes;
  options.singletons = cluster_.singletons;
  options.missing_grains = cluster_.hand_over->missing();
  options.activate_grain = std::bind_front(ask_to_activate, RemoteAccess(system_));
  if (cluster_.store->partitioning().count == 0)
    options.store_identity = [this] { return cluster_.registry->run(&Session::store_identity); };
  options.stored = &StoredActors::of(system_);
  options.log = cluster_.log;
  options.name_of = std::bind_front(&NodeNames::of, &cluster_.view->names());
  options.on_begun = [this](const MemberId& departed, std::size_t actors) {
    RemoteAccess(system_).publish(RelocationStarted{departed.text(), clock_.wall(), actors, 0,
                                                    false, cluster_.view->name_of(departed)});
  };
  options.on_relocated = [this](const std::string& name, const MemberId& target) {
    cluster_.on_event("actor.relocated", name, "to " + cluster_.view->name_of(target));
  };
  options.check_restart = restart_check_of(quarantine_of(system_));
  options.on_failed = [this](std::size_t actors) { failed_ += actors; };
  options.on_finished = [this](const MemberId& departed, const Relocation::Summary& summary) {
    const auto& [address, relocated, failures, lost] = summary;
    const std::string name = cluster_.view->name_of(departed);
    relocated_ += relocated;
    if (!failures.empty())
      RemoteAccess(system_).publish(RelocationFailed{
          departed.text(), clock_.wall(), failures.size(), 0, describe_failures(failures), name});
    std::string text = std::to_string(relocated) + " actors relocated, " +
                       std::to_string(failures.size()) + " failed";
    if (lost != 0) text += ", an unknown number lost with " + std::to_string(lost) + " partitions";
    cluster_.on_event("relocation.finished", name, std::move(text));
  };
  options.on_partitions_lost = [this](std::size_t lost) {
    last_loss_ = clock_.wall();
    lost_partitions_ += lost;
    cluster_.on_event("partitions.lost", "",
                      std::to_string(lost) + " of " +
                          std::to_string(cluster_.store->partitioning().count) +
                          " partitions have lost all copies");
  };
  return options;
}

void RelocationService::wake() {
  relocator_->wake();
}

RelocatorStatus RelocationService::status(std::size_t examples) const {
  return relocator_->status(examples);
}

void RelocationService::stop() {
  relocator_->close();
}

void RelocationService::hand_over_singletons() {
  const MemberId self = cluster_.view->self_id();
  std::map<std::string, Pid> singletons;
  Inventory inventory;
  for (const Pid& actor : system_.actors()) {
    // One whose move has no result yet may run on another node, and a stop would follow it there.
    if (!actor.is_singleton() || is_moving(actor)) continue;
    // It would lose the state that the next member gets from the database.
    if (StoredActors::of(system_).saves_snapshots(actor)) continue;
    singletons.emplace(actor.name(), actor);
    inventory.actors.push_back({.name = actor.name(),
                                .kind = actor.kind(),
                                .node = self,
                                .role = LocalActors::role_of(actor),
                                .is_singleton = true});
  }
  if (singletons.empty()) return;
  inventory.hosts = *coro::block_on([&] {
    return query_targets(*cluster_.client, hosts_of(cluster_.view->get()),
                         kRelocationLoadQueryTimeout);
  });
  const Vacate wish{
      .member = self, .moves_pinned = true, .moves_singletons = true, .may_break_rules = true};
  const Plan planned = plan({wish}, *cluster_.rules->cached(), inventory);
  // At the same time, so that a slow start delays no other.
  BlockingPool transfers("goakt-placement", singletons.size());
  for (const PlannedMove& move : planned.moves) {
    const Host& target = *std::ranges::find(inventory.hosts, move.to, &Host::id);
    transfers.submit(
        [this, actor = singletons.at(move.name), target] { hand_over(cluster_, actor, target); });
  }
  transfers.finish();
}

void RelocationService::hand_over(const PlacementDependencies& cluster, const Pid& actor,
                                  const Member& target) {
  const std::string name(actor.name());
  const NodeAddress self = NodeAddress::of(*Address::parse(actor.path()));
  auto offered = Completion<std::optional<std::string>>::of(
      [&](auto done) { cluster.directory->offer_when_stopped(name, std::move(done)); });
  static_cast<void>(actor.stop_blocking());
  const auto record = offered->wait(kOfferTimeout);
  if (!record || !*record) return;
  const wire::Relocate request{
      .departed = self.text(), .actors = {**record}, .overrides_cordon = is_cordoned(target)};
  const auto failures =
      cluster.client->call(target.address(), request, kRelocationStartTimeout).get();
  if (failures && failures->empty()) {
    cluster.log.info("an actor has been handed over", {{"actor", name}, {"node", target.name}});
    return cluster.on_event("actor.relocated", name, "to " + target.name);
  }
  cluster.log.warn("an actor could not be handed over; it will be relocated",
                   {{"actor", name},
                    {"node", target.name},
                    {"reason", failures ? failures->front().reason : failures.error().message()}});
}

}  // namespace goakt::cluster
