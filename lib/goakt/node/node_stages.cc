// The start and the stop of a Node: its stages in their order, and what each of them does.

#include "goakt/actor/ports/local_actors.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/async/task_thread.h"
#include "goakt/base/mutex.h"
#include "goakt/base/thread_role.h"
#include "goakt/cluster/crdt/io/replication.h"
#include "goakt/cluster/crdt/io/snapshot_file.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/cluster/discovery/peer_finder.h"
#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/members/io/roster.h"
#include "goakt/cluster/stored/stored_actors.h"
#include "goakt/config/auto_values.h"
#include "goakt/config/data_directory.h"
#include "goakt/config/etcd.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/net/abandonable_pool.h"
#include "goakt/node/cluster_services.h"
#include "goakt/node/crash_log_store.h"
#include "goakt/node/datacenter_role.h"
#include "goakt/node/declarations/declared_actors.h"
#include "goakt/node/declarations/desired_state.h"
#include "goakt/node/internal/cluster_size_file.h"
#include "goakt/node/internal/clustering.h"
#include "goakt/node/internal/datacenter_setup.h"
#include "goakt/node/internal/providers.h"
#include "goakt/node/internal/shared_store.h"
#include "goakt/node/internal/standalone_schedules.h"
#include "goakt/node/internal/start_wait.h"
#include "goakt/node/lease_keeper.h"
#include "goakt/node/marks_keeper.h"
#include "goakt/node/node.h"
#include "goakt/node/operations/ending_schedules.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/node/operations/node_shutdown.h"
#include "goakt/node/operations/operation_history.h"
#include "goakt/node/remoting.h"
#include "goakt/node/state_engine.h"
#include "goakt/node/store_admission.h"
#include "goakt/node/system_options.h"
#include "goakt/node/type_check.h"
#include "goakt/plugin/application.h"
#include "goakt/plugin/hosting.h"
#include "goakt/remote/peer_client.h"

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace goakt::node {

namespace {

// How long frames that are in flight to other nodes may take when the node stops.
constexpr std::chrono::seconds kRemotingCloseTimeout{5};
// Same as GoAkt's cluster engine.
constexpr std::chrono::seconds kLeaveTimeout{5};
constexpr std::chrono::seconds kStartReviewInterval{5};

// See crdt::OtherDatacenters. Stale records are better than none, because data merges anywhere.
std::map<std::string, std::vector<std::string>> other_endpoints(
    const std::weak_ptr<datacenter::Datacenters>& known) {
  std::map<std::string, std::vector<std::string>> endpoints;
  if (const auto datacenters = known.lock())
    for (const controlplane::Record& record : datacenters->snapshot().records)
      if (!datacenters->is_self(record.id)) endpoints[record.id] = record.endpoints;
  return endpoints;
}

// Adds the providers that fail to the outcome of a join that has found too few members. Only one
// that works shows that this node is the first one, or that members are missing.
Status blame_providers(Status joined, const std::vector<discovery::ProviderStatus>& providers,
                       const Logger& log) {
  std::string failures;
  for (const discovery::ProviderStatus& status : providers) {
    if (status.last_success && !status.failing_since) continue;
    const std::string error = status.failing_since ? status.last_error : "no response yet";
    failures += "; the discovery provider " + status.provider + " fails: " + error;
    if (joined)
      log.warn("discovery does not work, so this node starts alone and may be a separate cluster",
               {{"provider", status.provider}, {"error", error}});
  }
  if (joined || failures.empty()) return joined;
  return unexpected(Error(ErrorCode::cluster_quorum, joined.error().message() + failures)
                        .with_hint("first check the provider's server and credentials; if they "
                                   "are right, " +
                                   joined.error().hint()));
}

// Only now is it known which snapshots could not be stored, so they have an operation of their own.
void store_at_stop(const operations::LocalNode& node, const config::Settings& settings,
                   operations::Operations& all) {
  const cluster::LossReport losses =
      node.stored().save_and_close(operations::grace_before_storing(settings));
  operations::record_losses_of_stop(all, node.name(), losses);
}

// Start hooks spawn their actors again, so these are no warning.
void log_ending_actors(const operations::LocalNode& node, const Logger& log) {
  constexpr std::size_t kActorsLogged = 100;
  const auto stored = node.stored().names();
  const declarations::Wanted declared = declarations::wanted_actors(
      declarations::declarations_in(node.records().cached()), node.view(), /*is_clustered=*/false);
  std::size_t ending = 0;
  for (const Pid& actor : LocalActors(node.system()).top_level_actors()) {
    const std::string name = actor.name();
    if (stored.contains(name) || declared.find(name) != nullptr) continue;
    if (++ending <= kActorsLogged) log.info("an actor ends with this node", {{"actor", name}});
  }
  if (ending > kActorsLogged)
    log.info("further actors end with this node", {{"count", ending - kActorsLogged}});
}

}  // namespace

Status Node::start() {
  const config::Topology topology = config::topology_of(reloader_.settings());
  const bool is_member = topology.is_cluster;
  const Stage actors{"actors", {}, [this] { return system_->stop(); }};
  Status started = stages_.start({
      only_if(trace_exporter_ != nullptr, {"tracing", {}, [this] { trace_exporter_->close(); }}),
      {"database", [this] { return try_database(); }},
      {"snapshots", [this] { return restore_replicated_data(); }, [this] { snapshots_.reset(); }},
      {"last hooks", {}, [this] { return application_->stop(HookTime::after_actors, *system_); }},
      only_if(remoting_ != nullptr,
              {"remoting", {}, [this] { remoting_->close(kRemotingCloseTimeout); }}),
      {"actor system", [this] { return system_->start(); }},
      {"marks", [this] { keep_marks(); }, [this] { marks_.reset(); }},
      {"kinds of grains", [this] { return plugin::register_grains(*system_, *kinds_); }},
      // As in GoAkt, the node stays a member until its actors have stopped.
      only_if(is_member, {"cluster", [this] { return join_cluster(); }}),
      only_if(!is_member, {"single node", [this] { return open_services_alone(); }}),
      {"own records", [this] { local_.set_records(*services_->records()); }},
      only_if(is_member, {"maintenance", [this] { start_maintenance(); }}),
      only_if(is_member, {"placement", [this] { return services_->start_placement(stages_); }}),
      actors,
      // The connection to the database closes with the actor system.
      {"history", [this] { history_->open(*services_->records(), bulk_->executor()); },
       [this] { history_->flush(); }},
      {"stored state", {}, [this] { store_at_stop(local_, reloader_.settings(), operations_); }},
      only_if(is_member, {"forwarding", {}, [this] { maintenance_->finish_forwarding(); }}),
      {"crash note", {}, [this] { crashes_->note_stop(); }},
      only_if(is_member, {"hand-over", {}, [this] { services_->hand_over(); }}),
      only_if(is_member, {"moves", [this] { return services_->start_moves(stages_); }}),
      {"schedules", {}, [this] { operations::log_ending_schedules(*system_, options_.log); }},
      only_if(!is_member,
              {"ending actors", {}, [this] { log_ending_actors(local_, options_.log); }}),
      only_if(!is_member, {"own schedules", [this] { start_schedules_alone(); },
                           [this] { standalone_schedules_->close(); }}),
      only_if(is_member, {"drain", {}, [this] { maintenance_->shut_down(); }}),
      only_if(is_member, {"operations", [this] { publish_cluster(); }}),
      only_if(datacenters_ != nullptr, {"datacenters", [this] { start_datacenters(); }}),
      {"durable work", [this] { start_polling(); }},
      {"replicated data", [this] { crdt::await_data(*system_); }},
      {"first hooks", {}, [this] { return prepare_stop(); }},
      {"declared actors", [this] { declared_->attach(services_->loop()); },
       [this] { declared_->close(); }},
  });
  lifecycle_->has_started = started.has_value();
  if (started) return {};
  // The stage "actors" was not reached, but other members may have spawned some already.
  static_cast<void>(stages_.start({only_if(system_->is_running(), actors)}));
  static_cast<void>(stop());
  return started;
}

Status Node::join_cluster() {
  const bool has_lease = lease_ != nullptr;
  return stages_.start({
      {"replicator", [this] { services_->prepare_join(remoting_->shared_client()); }},
      {"store", [this] { return open_store(); }, [this] { store_->close(); }},
      {"control thread",
       [this] { control_ = std::make_unique<TaskThread>("goakt-control", ThreadRole::control); },
       [this] { control_->stop(); }},
      {"gossip", [this] { return open_membership(); }, [this] { membership_->stop(); }},
      only_if(has_lease, {"store lease", [this] { start_lease(); }, [this] { lease_->stop(); }}),
      only_if(has_lease, {"server", [this] { return lease_->await_server(keep_waiting_); }}),
      {"discovery", [this] { return start_discovery(); }, [this] { peer_finder_->stop(); }},
      {"membership", [this] { return join(); }, [this] { leave(); }},
      {"members", [this] { follow_members(); }},
      // Actors may send messages through the gateways until they have stopped.
      only_if(datacenters_ != nullptr, {"gateways", {}, [this] { stop_datacenters(); }}),
      {"registry", [this] { return open_services(); }},
      {"roster", [this] { open_roster(); }},
      {"crash log", [this] { share_crash_log(); }},
  });
}

Status Node::stop() {
  lifecycle_->is_stopping = true;
  const std::uint64_t earlier_dead_letters = system_->dead_letters_count();
  Status stopped = stages_.stop();
  if (const std::uint64_t lost = system_->dead_letters_count() - earlier_dead_letters; lost != 0)
    options_.log.warn("messages have become dead letters during the stop", {{"messages", lost}});
  return stopped;
}

// -- The stages

// A node waits for a database that is away, but no waiting helps an application that does not fit.
// TypeCheck::admit cannot serve here: it writes to the store, which must first be migrated and
// known to be that of the cluster. Neither a lookup nor a login can be interrupted, so a start that
// is cancelled leaves the attempt behind.
Status Node::try_database() const {
  if (!needs_state_engine(reloader_.settings(), *kinds_)) return {};
  const auto attempt = std::make_shared<Completion<>>();
  net::AbandonablePool pool(1);
  pool.submit([attempt, settings = reloader_.settings(), kinds = kinds_] {
    attempt->finish(try_state_engine(settings, *kinds));
  });
  GOAKT_CHECK(await_at_start(SystemClock::instance(), options_.log, keep_waiting_, "the database",
                             [&](std::string& reason) {
                               reason = "the first attempt to open it has not ended";
                               return attempt->is_done();
                             }));
  // The next stages can be slow without reporting a reason of their own.
  lifecycle_->awaited.set(std::string());
  pool.finish();
  Status tried = attempt->wait();
  return !tried && tried.error().is(ErrorCode::state_unreadable) ? std::move(tried) : Status();
}

Status Node::restore_replicated_data() {
  const config::Settings settings = reloader_.settings();
  const Duration interval = settings.get(config::kReplicationSnapshotInterval);
  if (interval <= Duration::zero()) return {};
  const std::string path =
      config::data_directory(settings) + "/" + config::replicated_data_file(settings);
  GOAKT_CHECK(crdt::SnapshotFile::restore(*system_, path));
  snapshots_ = std::make_unique<crdt::SnapshotFile>(*system_, path, interval);
  return {};
}

void Node::keep_marks() {
  storage::Client* const client = state_client(*system_);
  if (client == nullptr) return;
  const config::Settings settings = reloader_.settings();
  const bool fails_over = settings.get(config::kDatacenterFailoverAfter) != Duration::zero();
  const auto may_accept = [this, fails_over] {
    if (!role_) return true;
    const RoleStatus role = role_->status();
    return !role.forwards_durable() || (fails_over && !role.can_forward);
  };
  marks_ = std::make_unique<MarksKeeper>(
      settings, MarksKeeper::Dependencies{*client, may_accept, health_.marks_error,
                                          options_.log.named("state")});
}

void Node::start_polling() {
  if (storage::Client* const client = state_client(*system_)) client->start_polling();
}

Status Node::prepare_stop() {
  if (storage::Client* const client = state_client(*system_)) client->poller().retire();
  return application_->stop(HookTime::before_drain, *system_);
}

Status Node::open_store() {
  const auto announce = [this](std::string store) {
    membership_->announce_store(std::move(store));
  };
  GOAKT_TRY(SharedStore store,
            SharedStore::open(reloader_.settings(), *remoting_, services_->view(), announce));
  store_ = std::make_unique<SharedStore>(std::move(store));
  return {};
}

Status Node::open_membership() {
  const config::Settings settings = reloader_.settings();
  cluster::MembershipOptions options{.node = services_->self(),
                                     .birthdate = birthdate_,
                                     .seeds = {},
                                     .control = control_->executor(),
                                     .log = options_.log.named("cluster"),
                                     .keep_waiting = keep_waiting_};
  options.has_mutual_seeds = options_.has_mutual_seeds;
  const bool may_start_alone = !config::is_auto(settings, config::kClusterMinimumPeersQuorum) &&
                               settings.get(config::kClusterMinimumPeersQuorum) == 1;
  if (relies_on_majority(settings, options.node) && !may_start_alone)
    options.complete_evidence = [this, size = read_cluster_size(settings)](auto& evidence) {
      evidence.former_size = size;
      add_provider_evidence(evidence, peer_finder_->status());
    };
  GOAKT_TRY(membership_,
            open_gossip(settings, *remoting_, *system_, *store_, lease_.get(), std::move(options)));
  return {};
}

void Node::start_lease() {
  lease_->start({birthdate_.time_since_epoch().count(), local_.id().text(),
                 describe_self(reloader_.settings(), remoting_->host()).address},
                *store_->authority, control_->executor());
}

Status Node::start_discovery() {
  GOAKT_TRY(peer_finder_, find_peers(reloader_.settings(), kinds_->adapters(), remoting_->host(),
                                     lease_.get(), options_.log, *membership_, *store_->authority));
  lifecycle_->peer_finder.set(peer_finder_);
  return {};
}

Status Node::join() {
  if (lease_) return lease_->join(*membership_, keep_waiting_);
  Status joined = membership_->join(reloader_.settings().get(config::kClusterBootstrapTimeout));
  if (joined ? services_->view()->get().size() > 1 : !joined.error().is(ErrorCode::cluster_quorum))
    return joined;
  return blame_providers(std::move(joined), peer_finder_->status(), options_.log.named("cluster"));
}

void Node::follow_members() {
  reloader_.set_hook("servers",
                     [this](const config::Settings& fresh) { return prepare_servers(fresh); });
  store_admission_->open(
      {services_->view(), services_->states(), remoting_->shared_client(), store_->etcd});
  bulk_ = std::make_unique<TaskThread>("goakt-bulk", ThreadRole::shared);
  if (const config::Settings settings = reloader_.settings();
      relies_on_majority(settings, services_->self()))
    keep_cluster_size(settings, services_->view(), bulk_->executor(),
                      options_.log.named("cluster"));
}

void Node::leave() {
  // New nodes must not find this one while it leaves.
  peer_finder_->stop();
  if (lease_) lease_->expect_removal();
  membership_->leave(kLeaveTimeout);
}

Status Node::open_services_alone() {
  bulk_ = std::make_unique<TaskThread>("goakt-bulk", ThreadRole::shared);
  return services_->open_alone(bulk_->executor(), keep_waiting_, stages_);
}

Status Node::open_services() {
  return services_->open({.authority = store_->authority,
                          .client = remoting_->shared_client(),
                          .store = store_->store,
                          .session_ttl = store_->session_ttl,
                          .control = control_->executor(),
                          .bulk = bulk_->executor(),
                          .keep_waiting = keep_waiting_,
                          .check_store = [this] { return store_->check_partitions(); },
                          .take_over = std::bind_front(&CrashLogStore::take_over, crashes_.get()),
                          .store_lease = lease_ ? std::bind_front(&LeaseKeeper::poll, lease_.get())
                                                : std::function<cluster::LeaseStatus()>(),
                          .router = role_ ? role_->router() : nullptr,
                          .app_generation = [this] { return type_check_->generation(); }},
                         stages_);
}

void Node::open_roster() {
  records::Records& stored = *services_->records();
  roster_ = std::make_unique<cluster::Roster>(*services_->view(), stored,
                                              RemoteAccess(*system_).clock(), bulk_->executor());
  const auto update = [this, bulk = bulk_->executor()] {
    bulk(Duration::zero(), [this] { roster_->members(); });
  };
  services_->view()->on_change(update);
  stored.follow([update](const records::Snapshot& before, const records::Snapshot& after) {
    if (!after.changed_keys(cluster::kFailedMembers.name, before).empty()) update();
  });
  update();
}

void Node::share_crash_log() {
  crashes_->join({services_->view(), remoting_->shared_client(), services_->records()});
}

void Node::publish_cluster() {
  const operations::Registry registry{*store_->store,          services_->directory(),
                                      *services_->relocator(), *maintenance_,
                                      store_->map.get(),       services_->stopped_duplicates()};
  operations::Cluster joined{*store_->authority, *membership_,       *roster_,
                             *peer_finder_,      datacenters_.get(), registry};
  joined.lease = lease_.get();
  joined.role = role_.get();
  local_.set_cluster(joined);
}

void Node::start_datacenters() {
  node::start_datacenters(local_, datacenters_, events_);
  if (reloader_.settings().get(config::kReplicationDatacenters))
    crdt::replicate_with(*system_, std::bind_front(&other_endpoints, std::weak_ptr(datacenters_)));
}

void Node::stop_datacenters() {
  role_->stop();
  datacenters_->stop();
}

bool Node::continue_start(std::string awaited) {
  lifecycle_->awaited.set(std::move(awaited));
  const TimePoint now = SystemClock::instance().now();
  if (!next_start_review_) next_start_review_ = now + kStartReviewInterval;
  if (now >= *next_start_review_) {
    next_start_review_.reset();
    if (options_.on_waiting) options_.on_waiting(health_.awaited());
    // A starting node cannot be reloaded, and would wait for ever with an outdated password.
    if (lease_ && options_.load_settings)
      if (const auto fresh = options_.load_settings())
        database_url_->set(fresh->get(config::kStatePostgresUrl));
  }
  return !options_.is_cancelled || !options_.is_cancelled();
}

void Node::start_maintenance() {
  store_->check_replica_count(reloader_.settings(), options_.log.named("cluster"));
  const auto on_state = [this](std::string state) {
    ++attributes_.version;
    events_.add("node.state", local_.name(), std::move(state));
  };
  maintenance_thread_ = std::make_unique<TaskThread>("goakt-operation", ThreadRole::application);
  maintenance_ = std::make_unique<operations::Maintenance>(operations::Dependencies{
      .system = *system_,
      .kinds = *kinds_,
      .settings = [this] { return reloader_.settings(); },
      .view = *services_->view(),
      .birthdate = birthdate_,
      .placement = services_->placement(),
      .records = *services_->records(),
      .rules = services_->rules(),
      .mover = services_->mover(),
      .client = remoting_->client(),
      .map = store_->map.get(),
      .operations = operations_,
      .clock = SystemClock::instance(),
      .executor = maintenance_thread_->executor(),
      .log = options_.log.named("cluster"),
      .tells_for_former_actors = [this] { return remoting_->tells_for_former_actors(); },
      .on_state = on_state,
      .on_leave = options_.on_leave});
  local_.set_schedules(maintenance_->schedules());
}

void Node::start_schedules_alone() {
  standalone_schedules_ = std::make_unique<StandaloneSchedules>(local_, services_->records(),
                                                                bulk_->executor(), options_.log);
  local_.set_schedules(standalone_schedules_->schedules());
}

// Applies changes of discovery.*, etcd.* and nats.*.
Result<config::PreparedReload> Node::prepare_servers(const config::Settings& fresh) {
  const config::Settings current = reloader_.settings();
  const bool has_changed =
      config::etcd_connection(fresh, config::kDiscoveryEtcdConnection) !=
          config::etcd_connection(current, config::kDiscoveryEtcdConnection) ||
      std::any_of(config::keys().begin(), config::keys().end(), [&](const config::Key& key) {
        return (key.name.starts_with("discovery.") || key.name.starts_with("nats.")) &&
               fresh.text(key) != current.text(key);
      });
  const auto providers = std::make_shared<std::vector<std::unique_ptr<discovery::Provider>>>();
  if (has_changed) {
    GOAKT_TRY(*providers, make_providers(fresh, kinds_->adapters(),
                                         describe_self(current, remoting_->host()), lease_.get()));
  }
  return config::PreparedReload{{}, [this, fresh, has_changed, providers] {
                                  store_->reload(fresh);
                                  if (has_changed)
                                    peer_finder_->set_providers(std::move(*providers));
                                }};
}

}  // namespace goakt::node
