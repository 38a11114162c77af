#include "goakt/node/cluster_services.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/inspection/work.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/message/exposure.h"
#include "goakt/actor/ports/move.h"
#include "goakt/actor/ports/probation.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/quarantine/construction.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/host_port.h"
#include "goakt/cluster/crdt/io/replication.h"
#include "goakt/cluster/datacenter/grain_router.h"
#include "goakt/cluster/events/event_relay.h"
#include "goakt/cluster/go/departed_go_nodes.h"
#include "goakt/cluster/go/go_records.h"
#include "goakt/cluster/go/io/go_successors.h"
#include "goakt/cluster/lease/lease_status.h"
#include "goakt/cluster/members/io/authority.h"
#include "goakt/cluster/members/io/cluster_watch.h"
#include "goakt/cluster/members/io/member_states.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/members/published_work.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/cluster/names/io/crash_check.h"
#include "goakt/cluster/placement/io/actor_mover.h"
#include "goakt/cluster/placement/io/actor_placer.h"
#include "goakt/cluster/placement/io/current_rules.h"
#include "goakt/cluster/placement/io/grain_hand_over.h"
#include "goakt/cluster/placement/io/grain_placer.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/cluster/placement/io/reconciler.h"
#include "goakt/cluster/placement/io/relocation_service.h"
#include "goakt/cluster/records/records.h"
#include "goakt/cluster/records/roll.h"
#include "goakt/cluster/stored/stored_actors.h"
#include "goakt/cluster/timing.h"
#include "goakt/cluster/topics/remote_topics.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/node/app_interface.h"
#include "goakt/node/internal/clustering.h"
#include "goakt/node/internal/paused_members.h"
#include "goakt/node/internal/record_journals.h"
#include "goakt/node/internal/split_brain.h"
#include "goakt/node/internal/start_wait.h"
#include "goakt/node/remoting.h"
#include "goakt/plugin/hosting.h"
#include "goakt/remote/child_options.h"
#include "goakt/remote/client_remote_nodes.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

namespace goakt::node {

namespace {

using cluster::NodeAddress;
using cluster::NodeMeta;

constexpr std::chrono::seconds kReleaseTimeout{5};
// For the exchanges with which a node enters the store lease.
constexpr std::chrono::seconds kLeaseEntryTimeout{5};
// Members notice within this time that their store has lost its data.
constexpr std::chrono::seconds kStoreChangeTimeout{15};

// Names the setting that is wrong.
Error start_error(const Error& error, bool has_map) {
  if (error.is(ErrorCode::address_in_use))
    return Error(error.code(), "remoting.port: " + error.message())
        .with_hint("give each node an address of its own: set remoting.bind or remoting.port");
  const bool is_temporary =
      error.is(ErrorCode::unreachable) || error.is(ErrorCode::request_timeout);
  if (has_map)
    return Error(ErrorCode::cluster_quorum, "cluster.peers-port: " + error.message())
        .with_hint("check that the members can connect to this port of each other");
  return Error(is_temporary ? ErrorCode::cluster_quorum : error.code(),
               "etcd.endpoints: " + error.message())
      .with_hint("check that etcd runs at these addresses");
}

// Stops the actor or grain whose name another node has taken over.
void give_up_name(ActorSystem& system, const std::string& name) {
  if (const auto grain = GrainId::from_path(name)) return GrainAccess(system).give_up(*grain);
  const LocalActors local_actors(system);
  // In the order in which an actor passes these states.
  const Pid starting = local_actors.find_starting(name);
  if (const Pid actor = starting ? starting : local_actors.find({}, name)) stop_on_this_node(actor);
}

// Neither a machine that fails nor a node that pauses resets its connections, so its callers would
// wait for their timeouts.
void fail_calls_to(ActorSystem& system, const NodeAddress& member, const std::string& why) {
  const auto client = remote::ClientRemoteNodes::client_of(system);
  const auto node = parse_host_port(member.text());
  if (!client || !node) return;
  client->fail_open_calls(*node, Error(ErrorCode::connection_lost, "the member " + why));
}

NodeMeta describe_system(ActorSystem& system, const config::Settings& settings) {
  const SystemOptions& options = RemoteAccess(system).options();
  return describe_node(settings, options.host, static_cast<std::uint16_t>(options.port));
}

std::shared_ptr<cluster::ActorPlacer> make_placer(ActorSystem& system, const Kinds& kinds) {
  return std::make_shared<cluster::ActorPlacer>([&system, &kinds](
                                                    std::string_view name, std::string_view kind,
                                                    const SpawnOnOptions& options) -> Result<Pid> {
    GOAKT_TRY(PreparedSpawn spawn, construct_actor(system, name, kind, [&] {
                return plugin::prepare_actor(kinds, std::string(kind), options);
              }));
    return internal::spawn_from_spec(system, name, std::move(spawn.spec), std::move(spawn.options));
  });
}

// Returns a value for MemberStatus::grain_handlers.
std::vector<std::uint32_t> digests_of_handlers(const GrainAccess& grains,
                                               const std::vector<std::string>& kinds) {
  std::vector<std::uint32_t> digests;
  for (const std::string& kind : kinds) {
    auto types = grains.handled_types(kind);
    if (!types || digests.size() + types->size() > cluster::MemberStatus::kMaxHandlers)
      types.emplace(1, cluster::kAnyType);
    for (const std::string_view type : *types)
      digests.push_back(cluster::digest_of_handler(kind, type));
  }
  std::ranges::sort(digests);
  return digests;
}

}  // namespace

ClusterPorts cluster_ports(const config::Topology& topology, const Kinds& kinds) {
  ClusterPorts ports;
  ports.stored = std::make_shared<cluster::StoredActors>();
  if (topology.is_cluster) {
    ports.topic_relay = std::make_shared<cluster::RemoteTopics>(kinds.serializers());
    ports.directory = std::make_shared<cluster::ActorDirectory>();
    ports.grains = std::make_shared<cluster::GrainPlacer>();
  }
  return ports;
}

void report_membership(ActorSystem& system, const cluster::MembershipEvent& event) {
  using Kind = cluster::MembershipEvent::Kind;
  const RemoteAccess runtime(system);
  if (event.kind == Kind::left || event.kind == Kind::failed)
    runtime.handles().node_left(event.remoting.text());
  if (event.kind == Kind::failed) fail_calls_to(system, event.remoting, event.name + " has failed");
  const WallTime now = runtime.clock().wall();
  switch (event.kind) {
    case Kind::joined:
      return runtime.publish(NodeJoined{event.node.text(), now, event.name});
    case Kind::left:
      return runtime.publish(NodeLeft{event.node.text(), now, event.name});
    case Kind::failed:
      return runtime.publish(NodeFailed{event.node.text(), now, event.name});
    case Kind::leader_changed:
      return runtime.publish(LeaderChanged{event.node.text(), now, event.name});
  }
}

void report_peers(remote::Client& client, const cluster::ClusterView& view, const Logger& log) {
  auto& topics = static_cast<cluster::RemoteTopics&>(*client.runtime().ports().topic_relay);
  if (const Status set = topics.set_peers(client, view); !set)
    log.log(LogLevel::warn, "a member gets no published messages", set.error());
}

ClusterServices::ClusterServices(ActorSystem& system, const Kinds& kinds, config::Settings settings,
                                 WallTime birthdate, Logger log, telemetry::AddEvent add_event)
    : system_(system),
      clock_(RemoteAccess(system).clock()),
      kinds_(kinds),
      settings_(std::move(settings)),
      self_(describe_system(system, settings_)),
      birthdate_(birthdate),
      log_(std::move(log)),
      add_event_(std::move(add_event)),
      view_(std::make_shared<cluster::CurrentView>(
          own_member(self_, birthdate_, !RemoteAccess(system).ports().topic_relay))),
      states_(std::make_shared<cluster::MemberStates>(view_)),
      pause_(std::make_shared<ActorPause>(system)),
      placer_(make_placer(system, kinds)),
      watch_(std::make_shared<cluster::ClusterWatch>(view_->get())),
      directory_(std::static_pointer_cast<cluster::ActorDirectory>(
          RemoteAccess(system).ports().directory)),
      grains_(std::static_pointer_cast<cluster::GrainPlacer>(RemoteAccess(system).ports().grains)) {
  RemoteAccess(system).set_cluster_state(std::bind_front(&cluster::ClusterWatch::read, watch_));
  crdt::configure_store(system, settings_);
  if (directory_) {
    departed_go_nodes_ = std::make_shared<cluster::DepartedGoNodes>();
    placement_ = std::make_shared<cluster::PlacementService>(states_);
    grain_hand_over_ = std::make_shared<cluster::GrainHandOver>(system);
  }
  states_->change_own([this](cluster::MemberStatus& status) {
    status.app_version = settings_.get(config::kClusterAppVersion);
    status.app_build = interface_of(kinds_).build;
  });
}

ClusterServices::~ClusterServices() = default;

remote::ServiceOptions ClusterServices::service_options() const {
  const remote::ClientOptions client = client_options(settings_);
  remote::ServiceOptions options;
  options.serializers = kinds_.serializers();
  options.protocols = client.protocols;
  options.max_frame_size = client.max_frame_size;
  options.make_actor = std::bind_front(&plugin::make_actor, std::cref(kinds_));
  options.client_kinds = kinds_.names();
  if (!RemoteAccess(system_).ports().topic_relay) return options;  // every member has one
  options.kinds = [&kinds = kinds_] { return kinds.names(); };
  options.exchange_status = [placement = placement_](const std::string& status) {
    return placement->exchange_status(status);
  };
  options.placement = placement_;
  options.store_actors = [&actors = stored()](const std::string& path, Callback<void> done) {
    if (!path.empty()) return actors.commit(path, std::move(done));
    actors.request_offer();
    done({});
  };
  options.has_joined = [directory = directory_] { return directory->store() != nullptr; };
  options.on_leaving = [nodes = departed_go_nodes_](const auto& node, const auto& actors,
                                                    const auto& grains) {
    nodes->add(NodeAddress(node), actors, grains);
  };
  options.release_go_records = [directory = directory_](const auto& node, const auto& actors,
                                                        const auto& grains) -> Status {
    const auto store = directory->store();
    if (!store) return fail(ErrorCode::cluster_quorum, "this node has not joined the cluster");
    return coro::block_on(
        [&] { return cluster::release_go_records(*store, NodeAddress(node), actors, grains); });
  };
  return options;
}

// -- Start

void ClusterServices::prepare_join(const std::shared_ptr<remote::Client>& client) {
  crdt::start_replicator(system_, settings_, client);
}

Status ClusterServices::open(Environment environment, Stages& stages) {
  environment_ = std::move(environment);
  const bool has_lease = environment_.store_lease != nullptr;
  const Stage lease_entry =
      only_if(has_lease, {"lease entry", [this] { return await_store_lease(); }});
  const Stage status{"own status", [this] { update_status(); }};
  const Stage kept_records{"records", [this] { return open_records(); },
                           [this] { records_->close(); }};
  GOAKT_CHECK(stages.start({
      {"replication", [this] { crdt::replicate_with(system_, view_); }},
      {"cluster state", [this] { watch_->follow(view_); }, [this] { watch_->follow(nullptr); }},
  }));
  return stages.start({
      status,
      only_if(!has_lease, kept_records),
      {"names", [this] { create_registry(); }, [this] { close_registry(); }},
      {"acceptance", [this] { return await_acceptance(); }},
      {"session", [this] { return await_lease(); }},
      {"common store", [this] { return await_same_store(); }},
      // The database serves this node only now that the cluster has accepted it.
      lease_entry,
      only_if(has_lease, status),
      only_if(has_lease, kept_records),
      {"stored actors", [this] { open_stored_actors(); }, [this] { stored().close(); }},
      {"directory", [this] { open_directory(); }},
      {"placement service", [this] { open_placement_service(); }, [this] { placement_->close(); }},
  });
}

Status ClusterServices::open_alone(Executor bulk, KeepWaiting keep_waiting, Stages& stages) {
  environment_.bulk = std::move(bulk);
  environment_.keep_waiting = std::move(keep_waiting);
  loop_ = std::make_shared<cluster::ReconcileLoop>(clock_, environment_.bulk);
  return stages.start(
      {{"records", [this] { return open_records(); }, [this] { records_->close(); }},
       {"stored actors", [this] { open_stored_actors(); }, [this] { stored().close(); }},
       {"reconcile loop", {}, [this] { loop_->strand()->close(); }}});
}

Status ClusterServices::start_placement(Stages& stages) {
  const cluster::PlacementDependencies cluster = placement_dependencies();
  return stages.start({
      {"event relay", [this] { relay_events(); }},
      {"grains", [&] { grains_->open(cluster); }, [this] { grains_->close(); }},
      {"spawns", [&] { placer_->open(cluster); }, [this] { placer_->close(); }},
  });
}

Status ClusterServices::start_moves(Stages& stages) {
  return stages.start({
      {"relocator", [this] { start_relocator(); }, [this] { relocator_->stop(); }},
      {"reconciler", [this] { start_reconciler(); }, [this] { reconciler_->close(); }},
      {"reports", [this] { start_reports(); }},
  });
}

// Reads them before this node can get any work. If that fails, the node starts nevertheless, and
// the records try again.
Status ClusterServices::open_records() {
  records_ = std::make_shared<records::Records>(
      record_journals(system_, settings_, environment_.store, environment_.store_lease), clock_,
      environment_.bulk);
  const auto read = std::make_shared<Completion<>>();
  records_->open([read] { read->finish({}); });
  Status opened = await("the cluster's records", [&](std::string& reason) -> Result<bool> {
    reason = "the state database or the actor registry has not responded yet";
    return read->is_done();
  });
  if (!opened)
    records_->close();
  else if (environment_.store)
    adopt_rules();
  return opened;
}

void ClusterServices::adopt_rules() {
  rules_ = std::make_shared<cluster::CurrentRules>(
      records_, cluster::OwnRules{view_->self_id(), self_.name},
      cluster::FormerRules{has_partitions() ? nullptr : environment_.store,
                           former_rules_files(system_, settings_)});
  const auto rules = rules_->cached();
  states_->change_own(
      [&](cluster::MemberStatus& status) { rules_->own().adopt(*rules, status, birthdate_); });
}

cluster::StoredActors& ClusterServices::stored() const {
  return cluster::StoredActors::of(system_);
}

void ClusterServices::open_stored_actors() {
  const storage::Client* const client = state_client(system_);
  if (client == nullptr || (registry_ && !settings_.get(config::kSystemRelocation))) return;
  cluster::StoredActors::Dependencies deps;
  deps.system = &system_;
  deps.database = database_of_stored_actors(system_, settings_, environment_.store_lease);
  deps.health = [client] { return client->health(); };
  deps.executor = environment_.bulk;
  deps.self = {self_.remoting_address(), birthdate_.time_since_epoch().count()};
  deps.is_relocatable = [this](const std::string& kind) { return kinds_.find(kind) != nullptr; };
  deps.make_actor =
      remote::child_maker(system_, std::bind_front(&plugin::make_actor, std::cref(kinds_)));
  deps.log = log_;
  if (registry_) {
    deps.registry = registry_.get();
    deps.store = environment_.store.get();
    deps.view = view_.get();
    deps.on_request = [this] { relocator_->wake(); };
    deps.fail_over = [this](const Pid& actor) {
      const cluster::ClusterView view = view_->get();
      cluster::RelocationService::hand_over(placement_dependencies(), actor, view.self());
    };
  }
  stored().open(std::move(deps));
}

void ClusterServices::create_registry() {
  cluster::RegistryOptions options;
  options.ttl = environment_.session_ttl;
  options.node = self_.remoting_address();
  options.birthdate = birthdate_;
  options.check_restart = cluster::restart_check_of(quarantine_of(system_));
  options.take_over = environment_.take_over;
  options.cache_size = static_cast<std::size_t>(settings_.get(config::kClusterNameCacheSize));
  options.route_to = [client = environment_.client, self = options.node](const Address& address) {
    if (address.host_port() == self.text()) return std::shared_ptr<RemoteRoute>();
    return client->remote_actor(address).value_or(RemoteActor()).route;
  };
  options.has_actor = [client = environment_.client](const Address& actor, Callback<bool> done) {
    client
        ->call(wire::node_of(actor), wire::HasActor{std::string(actor.qualified_name())},
               cluster::kCacheConfirmationTimeout)
        .then(std::move(done));
  };
  options.members = [view = view_] {
    return view->get().addresses_of_peers(&cluster::Abilities::takes_notices);
  };
  options.on_deadline =
      std::bind_front(&ActorPause::set_deadline, pause_, ActorPause::Reason::store);
  options.on_suspended = [this] {
    log_.error("the actor registry does not respond; actors wait until it does");
    environment_.bulk(Duration::zero(), [this] {
      has_announced_store_ = false;
      environment_.authority->on_session({});
    });
  };
  options.on_resumed = [this] { log_.info("the actor registry responds again; actors continue"); };
  options.on_lost = [this](const std::string& name) {
    constexpr const char* kText = "another node has taken over the name of an actor; it is stopped";
    ++stopped_duplicates_;
    log_.error(kText, {{"actor", text_form(name)}});
    add_event_("actor.duplicate", name, kText);
    stored().on_ended(name, /*is_final=*/false);
    give_up_name(system_, name);
  };
  if (has_partitions())
    options.on_singleton =
        std::bind_front(&cluster::KnownSingletons::set_own, placement_->singletons());
  options.trusts_gossip = environment_.authority->trusts_gossip();
  environment_.authority->govern(options);
  registry_ = cluster::Registry::create(*environment_.store, clock_, environment_.control,
                                        environment_.bulk, std::move(options));
}

// Tells the authority in which store this node registers names, once it has a session there.
void ClusterServices::announce_store() {
  has_announced_store_ = true;
  const std::string identity = registry_->run(&cluster::Session::usable_store);
  if (identity.empty())
    has_announced_store_ = false;
  else if (has_announced_store_)
    environment_.authority->on_session(identity);
}

bool ClusterServices::has_partitions() const {
  return environment_.store->partitioning().count != 0;
}

Status ClusterServices::await(const std::string& what,
                              const std::function<Result<bool>(std::string& reason)>& check) {
  return await_at_start(clock_, log_, environment_.keep_waiting, what, check);
}

// Waits until the authority lets this node use the store.
Status ClusterServices::await_acceptance() {
  cluster::ControlledActors actors;
  actors.on_state = obey_verdicts(system_, add_event_, log_, view_);
  actors.use_of = [weak = std::weak_ptr(registry_)](const auto& name, cluster::Version version) {
    const auto registry = weak.lock();
    return registry ? registry->use_of(name, version) : cluster::NameUse::none;
  };
  actors.on_deadline =
      std::bind_front(&ActorPause::set_deadline, pause_, ActorPause::Reason::split_brain);
  environment_.authority->start(std::move(actors));
  const TimePoint deadline = clock_.now() + 3 * environment_.session_ttl;
  return await("the split-brain resolver", [&](std::string& reason) -> Result<bool> {
    Status accepted = environment_.authority->check();
    if (accepted) return true;
    reason = accepted.error().message();
    // The database decides sooner or later, and a restart would not hasten that.
    if (clock_.now() < deadline ||
        config::topology_of(settings_).arbiter == config::Arbiter::database)
      return false;
    return unexpected(
        std::move(accepted).error().with_hint("run goaktctl cluster check --summary on another "
                                              "member"));
  });
}

Status ClusterServices::await_lease() {
  post_repeatedly(environment_.bulk, cluster::SessionTimes{environment_.session_ttl}.retry_delay(),
                  [this] {
                    if (!has_announced_store_) announce_store();
                  });
  // The registry has a timeout of its own.
  auto started = Completion<>::of([this](auto done) { registry_->start(std::move(done)); });
  GOAKT_CHECK(await("the actor registry", [&](std::string& reason) -> Result<bool> {
    if (started->is_done()) return true;
    GOAKT_CHECK(environment_.check_store());
    reason = registry_->run(&cluster::Session::startup_blocker);
    return false;
  }));
  if (const Status status = started->wait(); !status)
    return unexpected(start_error(status.error(), has_partitions()));
  announce_store();
  return {};
}

// Fails if the names of this node are not in the store of the other members. Waits for a while,
// because members that have not noticed yet that their store has lost its data seem to use another.
Status ClusterServices::await_same_store() {
  const TimePoint deadline = clock_.now() + kStoreChangeTimeout;
  return await("the members to use the same etcd", [&](std::string& reason) -> Result<bool> {
    const cluster::ClusterView view = view_->get();
    // Empty until the view has this node's announcement, so that it equals no peer's.
    const std::string own(view.self().node.store());
    std::string other;
    for (const cluster::Member& peer : view.peers()) {
      if (!peer.abilities.coordinates || peer.node.store().empty()) continue;
      if (peer.node.store() == own) return true;
      if (other.empty()) other = peer.name;
    }
    reason =
        own.empty() ? "this node has no session" : "the member " + other + " uses another etcd";
    if (other.empty() || own.empty() || clock_.now() < deadline) return other.empty();
    return unexpected(Error(ErrorCode::invalid_argument,
                            "etcd.endpoints: " + reason + ", so names could exist twice")
                          .with_hint("configure the same etcd for all members"));
  });
}

// Waits long enough for the lease of a crashed cluster to expire. After that, or without a
// database, the node starts without its durable grains, because the other members already count on
// it.
Status ClusterServices::await_store_lease() {
  const TimePoint begun = clock_.now();
  return await("the store lease", [&](std::string& reason) -> Result<bool> {
    const cluster::LeaseStatus lease = environment_.store_lease();
    reason = lease.reason();
    return lease.is_held() || !lease.error.empty() || lease.state == cluster::LeaseState::foreign ||
           clock_.now() - begun > lease.record.duration + kLeaseEntryTimeout;
  });
}

void ClusterServices::open_directory() {
  cluster::ActorDirectory::Options options;
  options.has_quorum = [view = view_] { return view->get().has_quorum(); };
  if (settings_.get(config::kSystemRelocation))
    options.is_relocatable = [&kinds = kinds_](const std::string& kind) {
      return kinds.find(kind) != nullptr;
    };
  options.store = environment_.store;
  options.members.present = [current = view_] {
    const cluster::ClusterView view = current->get();
    std::vector<NodeAddress> nodes{view.self().address()};
    for (const cluster::Member& peer : view.peers()) nodes.push_back(peer.address());
    return nodes;
  };
  options.members.are_complete = [view = view_] { return view->get().is_settled(); };
  directory_->open(system_, environment_.client, registry_, std::move(options));
}

cluster::PlacementDependencies ClusterServices::placement_dependencies() const {
  return {.view = view_,
          .client = environment_.client,
          .store = environment_.store,
          .registry = registry_,
          .directory = directory_,
          .states = states_,
          .rules = rules_,
          .hand_over = grain_hand_over_,
          .singletons = placement_->singletons(),
          .departed_go_nodes = departed_go_nodes_,
          .authority = environment_.authority,
          .router = environment_.router,
          .log = log_,
          .on_event = add_event_,
          .balances_work = settings_.get(config::kClusterBalanceWork)};
}

void ClusterServices::open_placement_service() {
  records_->follow([&system = system_, view = view_](const records::Snapshot& before,
                                                     const records::Snapshot& after) {
    if (after.changed_keys(records::kRolls.name, before).empty()) return;
    const records::Roll roll = after.get(records::kRolls, records::Roll::kKey)
                                   .value_or(records::Record<records::Roll>())
                                   .value;
    const cluster::ClusterView members = view->get();
    std::uint64_t probation = 0;
    for (const records::RolledNode& node : roll.nodes)
      if (cluster::is_named(members.self(), node.name)) probation = probation_in(roll, node);
    set_probation(system, probation, !roll.rejection.empty());
    cluster::StoredActors::of(system).on_roll_changed();
  });
  mover_ =
      std::make_unique<cluster::ActorMover>(system_, environment_.bulk, placement_dependencies());
  placement_->open(placement_dependencies(), *mover_);
}

void ClusterServices::relay_events() {
  if (storage::Client* const client = state_client(system_))
    client->watchers().set_relay(std::make_shared<cluster::EventRelay>(self_.remoting_address(),
                                                                       view_, environment_.client));
}

void ClusterServices::start_relocator() {
  loop_ = std::make_shared<cluster::ReconcileLoop>(clock_, environment_.bulk);
  relocator_ = std::make_unique<cluster::RelocationService>(system_, loop_,
                                                            placement_dependencies(), *placement_);
  view_->on_change([this] { relocator_->wake(); });
}

void ClusterServices::start_reconciler() {
  reconciler_ = std::make_unique<cluster::Reconciler>(
      placement_dependencies(), *placement_, environment_.bulk,
      cluster::Reconciler::Options{
          static_cast<std::uint64_t>(settings_.get(config::kClusterGrainRebalanceRate)),
          settings_.get(config::kClusterGrainRebalanceDelay)});
}

void ClusterServices::start_reports() {
  report_status();
  const auto paused = std::make_shared<PausedMembers>();
  post_repeatedly(environment_.bulk, cluster::kStatusInterval, [this, paused] {
    if (!system_.is_running()) return;
    report_status();
    for (const cluster::Member& member : paused->update(view_->get(), clock_.now()))
      fail_calls_to(system_, member.address(), member.name + " has lost the actor registry");
  });
}

// -- The status of this node

void ClusterServices::update_status() {
  const GrainAccess grains(system_);
  std::vector<std::string> kinds;
  for (GrainKindMetric& kind : grains.metrics())
    if (cluster::has_role(self_.roles, grains.options_of(kind.kind)->actor.role))
      kinds.push_back(std::move(kind.kind));
  std::vector<std::string> unguarded = kinds;
  std::erase_if(unguarded, [this](const std::string& name) {
    const Kind* const kind = kinds_.find(name);
    return kind == nullptr || !goakt::internal::check_readable(kind->exposure) ||
           kind->exposure->authorize != nullptr;
  });
  std::vector<std::string> durable = kinds;
  std::erase_if(durable, [&](const std::string& name) { return !grains.is_durable(name); });
  const storage::Client* const database = state_client(system_);
  const auto& lease = environment_.store_lease;
  const cluster::LeaseStatus last_read = lease ? lease() : cluster::LeaseStatus();
  const bool lacks_database =
      (database != nullptr && !database->write_health()) || (lease && !last_read.serves());
  const bool reads_primary =
      last_read.error.empty() && !(environment_.router && environment_.router->routing().uses_copy);
  const NodeWork work = measure_work(system_);
  states_->change_own([&](cluster::MemberStatus& status) {
    // The handlers of a kind never change.
    if (kinds != status.grain_kinds) status.grain_handlers = digests_of_handlers(grains, kinds);
    status.grain_kinds = std::move(kinds);
    status.unguarded_kinds = std::move(unguarded);
    status.durable_kinds = std::move(durable);
    status.app_build.generation = environment_.app_generation();
    status.lacks_database = lacks_database;
    status.is_overloaded = grains.is_overloaded();
    status.work = cluster::work_to_publish(status.work, work);
    status.roles = self_.roles;
    status.store_owner = reads_primary ? last_read.record.datacenter : "";
  });
}

void ClusterServices::report_status() {
  update_status();
  states_->begin_announcing(*environment_.client);
  watch_->publish(system_);
  reconcile();
}

void ClusterServices::reconcile() {
  if (reconciler_) reconciler_->reconcile();
}

// -- Stop

void ClusterServices::halt() {
  is_halted_ = true;
  pause_->set_deadline(ActorPause::Reason::halted, TimePoint::min());
}

void ClusterServices::hand_over() {
  placement_->close();  // Other members must not move actors to this node any more.
  relocator_->hand_over_singletons();
  cluster::hand_over_to_go_members(view_->get(), *environment_.client, *environment_.store, log_);
}

void ClusterServices::close_registry() {
  const auto released = Completion<>::of([this](auto done) { registry_->stop(std::move(done)); });
  const TimePoint begun = clock_.now();
  while (!is_halted_ && !released->is_done() && clock_.now() - begun < kReleaseTimeout)
    sleep_between_polls(clock_, begun);
  directory_->close();
  registry_->close();
}

}  // namespace goakt::node
