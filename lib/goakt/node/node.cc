#include "goakt/node/node.h"

#include "goakt/actor/inspect.h"
#include "goakt/actor/remote.h"
#include "goakt/actor/shutdown_hook.h"
#include "goakt/actor/state_access.h"
#include "goakt/actor/tuning.h"
#include "goakt/base/hash.h"
#include "goakt/base/host_port.h"
#include "goakt/base/log_output.h"
#include "goakt/base/task_thread.h"
#include "goakt/base/thread_role.h"
#include "goakt/cluster/go/departed_go_nodes.h"
#include "goakt/cluster/go/io/go_successors.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/cluster/placement/io/actor_mover.h"
#include "goakt/cluster/placement/io/actor_placer.h"
#include "goakt/cluster/placement/io/grain_placer.h"
#include "goakt/cluster/placement/io/relocation_service.h"
#include "goakt/cluster/store/io/map_store.h"
#include "goakt/cluster/topics/remote_topics.h"
#include "goakt/config/remoting.h"
#include "goakt/datacenter/datacenters.h"
#include "goakt/discovery/peer_finder.h"
#include "goakt/dmap/io/map_service.h"
#include "goakt/node/application.h"
#include "goakt/node/audit_log.h"
#include "goakt/node/hosting.h"
#include "goakt/node/internal/actor_names.h"
#include "goakt/node/internal/clustering.h"
#include "goakt/node/internal/database_agreement.h"
#include "goakt/node/internal/datacenter_setup.h"
#include "goakt/node/internal/keep_waiting.h"
#include "goakt/node/internal/peer_tls.h"
#include "goakt/node/internal/providers.h"
#include "goakt/node/internal/shared_store.h"
#include "goakt/node/internal/timed_call.h"
#include "goakt/node/internal/tracing_setup.h"
#include "goakt/node/maintenance.h"
#include "goakt/node/remoting.h"
#include "goakt/node/state_engine.h"
#include "goakt/node/system_options.h"
#include "goakt/remoting/client.h"
#include "goakt/state/client.h"

#include <algorithm>

namespace goakt::node {

namespace {

// How long frames that are in flight to other nodes may take when the node stops.
constexpr std::chrono::seconds kRemotingCloseTimeout{5};
// How long a node that stops forwards messages to the actors that have moved away. Longer than
// other nodes cache a name of the distributed map.
constexpr std::chrono::seconds kForwardingTimeout{6};
// Same as GoAkt's cluster engine.
constexpr std::chrono::seconds kLeaveTimeout{5};

std::shared_ptr<cluster::ActorMover> make_mover(
    ActorSystem& system, PostTask bulk, Remoting& remoting, const ActorNames& names,
    const std::weak_ptr<const cluster::Membership>& membership, EventLog& events) {
  cluster::ActorMover::Cluster parts;
  parts.client = remoting.shared_client();
  parts.directory = names.directory();
  parts.store = names.store();
  parts.peers = [membership] {
    const auto existing = membership.lock();
    return existing ? existing->peers() : std::vector<cluster::NodeMeta>();
  };
  parts.on_moved = [&events](const std::string& name, std::string text) {
    events.add({0, SystemClock::instance().wall(), "actor.moved", name, std::move(text)});
  };
  return std::make_shared<cluster::ActorMover>(system, std::move(bulk), std::move(parts));
}

// Requires a cluster with an actor registry.
cluster::GrainPlacer& grain_placer(ActorSystem& system) {
  return static_cast<cluster::GrainPlacer&>(*RemoteAccess(system).ports().grains);
}

// Grains and their children come and go so often that they would displace all other events.
bool is_worth_recording(const Event& event) {
  const auto is_of_grain = [](const auto* routine) {
    return routine != nullptr && exact_name(routine->actor_path).starts_with(GrainId::kPathPrefix);
  };
  return !is_of_grain(std::get_if<ActorStarted>(&event)) &&
         !is_of_grain(std::get_if<ActorStopped>(&event)) &&
         !is_of_grain(std::get_if<ActorPassivated>(&event)) &&
         !is_of_grain(std::get_if<ActorChildCreated>(&event));
}

}  // namespace

// Records when the actor system begins to stop without a request, and when it has stopped.
class Node::ShutdownStateHook final : public ShutdownHook {
 public:
  ShutdownStateHook(std::shared_ptr<ShutdownState> state, ShutdownPhase phase)
      : state_(std::move(state)), phase_(phase) {}

  Status execute(ActorSystem&) override {
    if (phase_ == ShutdownPhase::after_actors_stop) {
      state_->ended = true;
    } else if (!state_->requested && !state_->failed.exchange(true) && state_->on_failure) {
      state_->on_failure();
    }
    return {};
  }

  ShutdownPhase phase() const override { return phase_; }

 private:
  const std::shared_ptr<ShutdownState> state_;
  const ShutdownPhase phase_;
};

Result<std::unique_ptr<Node>> Node::create(const config::Settings& settings, Kinds registered,
                                           NodeOptions options) {
  auto kept = std::make_unique<const Kinds>(std::move(registered));
  const Kinds& kinds = *kept;
  if (!options.logs) options.logs = std::make_shared<observe::LogRing>(nullptr);
  if (!options.types) {
    GOAKT_TRY(options.types, load_message_types(settings));
  }
  GOAKT_TRY(SystemOptions system_options, node::system_options(settings));
  system_options.logger = options.log.named("system");
  GOAKT_CHECK(check_state_engine(settings, kinds));
  const auto url = std::make_shared<DatabaseUrl>();
  url->set(settings);
  if (needs_state_engine(settings, kinds)) {
    GOAKT_TRY(system_options.state.engine,
              open_state_engine(settings, [url] { return url->get(); }));
  }
  const auto agreement = std::make_shared<DatabaseAgreement>(options.log.named("cluster"));
  if (has_cluster_names(settings))
    system_options.state.admit = std::bind_front(&DatabaseAgreement::admit, agreement);
  auto shutdown = std::make_shared<ShutdownState>();
  shutdown->on_failure = options.on_failure;
  for (const auto phase : {ShutdownPhase::before_unbind, ShutdownPhase::after_actors_stop})
    system_options.shutdown_hooks.push_back(std::make_shared<ShutdownStateHook>(shutdown, phase));
  GOAKT_TRY(auto control_plane,
            make_control_plane(settings, kinds.adapters(), options.log.named("dc")));
  auto audit_log = std::make_unique<AuditLog>(options.logs);
  GOAKT_CHECK(audit_log->open(settings.text("admin.audit-file")));
  std::unique_ptr<Remoting> remoting;
  if (config::is_remoting_enabled(settings)) {
    GOAKT_TRY(remoting, Remoting::open(settings, options.log.named("remoting")));
    system_options.host = remoting->host();
    system_options.port = remoting->port();
    system_options.extensions.push_back(remoting->extension());
  }
  GOAKT_TRY(auto application, Application::create(kinds, settings,
                                                  {.log = options.log.named("plugins"),
                                                   .is_cancelled = options.is_cancelled}));
  std::ranges::copy(application->extensions(), std::back_inserter(system_options.extensions));
  GOAKT_TRY(const auto exporter,
            make_trace_exporter(settings,
                                join_host_port(system_options.host,
                                               static_cast<std::uint16_t>(system_options.port)),
                                options.log.named("tracing")));
  system_options.tracer = exporter;
  ClusterPorts ports;
  if (has_cluster_names(settings)) {
    ports.directory = std::make_shared<cluster::ActorDirectory>();
    ports.grains = std::make_shared<cluster::GrainPlacer>();
  }
  if (settings.flag("cluster.enabled"))
    ports.topic_relay = std::make_shared<cluster::RemoteTopics>(kinds.serializers());
  GOAKT_TRY(auto system, RemoteAccess::create_system(settings.text("system.name"),
                                                     std::move(system_options), std::move(ports)));
  set_system_threads(*system, static_cast<std::size_t>(settings.number("system.system-threads")));
  std::unique_ptr<Node> node(new Node(
      settings, std::move(kept), std::move(application), std::move(system), std::move(remoting),
      std::move(control_plane), std::move(audit_log), std::move(options), std::move(shutdown)));
  node->database_agreement_ = agreement;
  node->trace_exporter_ = exporter;
  if (exporter)
    node->set_reload_hook("tracing", [exporter](const config::Settings& fresh) {
      return PreparedReload{{},
                            std::bind_front(&observe::TraceExporter::set_sample_ratio, exporter,
                                            fresh.real("tracing.sample-ratio"))};
    });
  node->set_reload_hook("state", [url](const config::Settings& fresh) -> Result<PreparedReload> {
    return PreparedReload{{}, [url, fresh] { url->set(fresh); }};
  });
  return node;
}

Node::Node(const config::Settings& settings, std::unique_ptr<const Kinds> kinds,
           std::unique_ptr<Application> application, std::unique_ptr<ActorSystem> system,
           std::unique_ptr<Remoting> remoting,
           std::unique_ptr<controlplane::ControlPlane> control_plane,
           std::unique_ptr<AuditLog> audit_log, NodeOptions options,
           std::shared_ptr<ShutdownState> shutdown)
    : kinds_(std::move(kinds)),
      application_(std::move(application)),
      options_(std::move(options)),
      shutdown_(std::move(shutdown)),
      audit_log_(std::move(audit_log)),
      system_(std::move(system)),
      remoting_(std::move(remoting)),
      placer_(std::make_shared<cluster::ActorPlacer>(
          [this](std::string_view name, std::string_view kind, const KindOptions& chosen) {
            return spawn_here(
                {.name = std::string(name), .kind = std::string(kind), .options = chosen});
          })),
      ask_timeout_(settings.duration("system.ask-timeout")),
      birthdate_(SystemClock::instance().wall()),
      reloader_(settings, options_.types,
                {options_.load_settings, options_.before_reload, options_.after_reload}) {
  register_types(*system_, *kinds_);
  if (remoting_) {
    if (has_cluster_names(settings)) {
      departed_go_nodes_ = std::make_shared<cluster::DepartedGoNodes>();
      placement_ = std::make_shared<cluster::PlacementService>();
      placement_->states()->change_own([&](cluster::MemberStatus& status) {
        const auto self = describe_node(settings, remoting_->host(), remoting_->port());
        status = {.id = self.peers_address(),
                  .remoting = self.remoting_address(),
                  .birthdate = birthdate_.time_since_epoch().count(),
                  .app_version = settings.text("cluster.app-version")};
      });
    }
    remoting_->serve(*system_, *kinds_, *audit_log_, departed_go_nodes_, placement_);
    reloader_.set_hook("remoting", [this](const config::Settings&) -> Result<PreparedReload> {
      return remoting_->tls().prepare_reload();
    });
  }
  datacenters_ =
      set_up_datacenters(*this, std::move(control_plane), placer_, options_.log.named("dc"));
  if (datacenters_)
    reloader_.set_hook("datacenters",
                       control_plane_reload(*this, kinds_->adapters(), options_.log.named("dc")));
  // Ids of events differ between runs of a node, so that a client cannot mistake one for another.
  // Ids of operations contain only the node, so that any run can tell whose they are.
  const std::string name = settings.text("system.name");
  const std::string run = name + std::to_string(birthdate_.time_since_epoch().count());
  // An actor system accepts subscribers before it starts.
  events_ = std::make_unique<EventLog>(
      *system_->subscribe({.capacity = EventLog::kKept, .filter = is_worth_recording}),
      stable_hash_text(run, 6));
  log_level_ = std::make_unique<LogLevelControl>(
      options_.log, parse_log_level(settings.text("log.level")).value_or(LogLevel::info));
  reloader_.set_hook("system", [this](const config::Settings& fresh) -> Result<PreparedReload> {
    return PreparedReload{
        {}, [this, fresh] {
          tune_system(*system_, fresh);
          log_level_->configure(parse_log_level(fresh.text("log.level")).value_or(LogLevel::info));
        }};
  });
  reloader_.set_hook("application", [this](const config::Settings& fresh) {
    return application_->prepare_reload(fresh, *system_);
  });
  reloader_.set_hook("audit", [this](const config::Settings& fresh) -> Result<PreparedReload> {
    const std::string path = fresh.text("admin.audit-file");
    // Checked only: opening would create the file, which a dry run must not do.
    GOAKT_CHECK(AuditLog::check(path));
    return PreparedReload{{}, [this, path] {
                            if (const Status opened = audit_log_->open(path); !opened)
                              options_.log.log(
                                  LogLevel::error,
                                  "audit file not opened; the previous one stays in use",
                                  opened.error());
                          }};
  });
  const std::string tag =
      remoting_ && settings.flag("cluster.enabled")
          ? Operations::member_tag(join_host_port(remoting_->host(), remoting_->port()))
          : stable_hash_text(name, 4);
  operations_ = std::make_unique<Operations>(tag, [this](const OperationStatus& s) {
    events_->add({0, SystemClock::instance().wall(), "operation.changed", "",
                  s.id + " " + std::string(to_string(s.state))});
  });
}

Node::~Node() {
  if (system_->is_running()) static_cast<void>(stop());
  if (maintenance_) maintenance_->shut_down();
  if (datacenters_) datacenters_->stop();
  // They report to the event log.
  if (relocator_) relocator_->stop();
  mover_.reset();
  // The registry and the split-brain resolver report to the event log until then.
  if (names_) {
    grain_placer(*system_).close();
    names_->close();
  }
  if (cluster_) cluster_->stop();
}

Node::Attributes Node::attributes() const {
  MutexLock lock(mutex_);
  return attributes_;
}

void Node::set_weight(int weight) {
  if (maintenance_) maintenance_->set_weight(weight);
  MutexLock lock(mutex_);
  attributes_.weight = weight;
  ++attributes_.version;
}

void Node::attributes_changed() {
  MutexLock lock(mutex_);
  ++attributes_.version;
}

void Node::register_log(std::string name, std::shared_ptr<const LogOutput> output) {
  MutexLock lock(mutex_);
  if (output)
    logs_[std::move(name)] = std::move(output);
  else
    logs_.erase(name);
}

std::vector<LostLogLines> Node::lost_log_lines() const {
  std::vector<LostLogLines> lost;
  if (const auto audit = audit_log_->file())
    lost.push_back({"audit", audit->dropped(), audit->failed()});
  MutexLock lock(mutex_);
  for (const auto& [name, output] : logs_)
    lost.push_back({name, output->dropped(), output->failed()});
  return lost;
}

Result<ReloadReport> Node::reload() {
  auto report = reloader_.reload();
  if (report)
    events_->add({0, SystemClock::instance().wall(), "config.reloaded", "",
                  std::to_string(report->changed.size()) + " changed"});
  return report;
}

Status Node::start() {
  GOAKT_CHECK(system_->start());
  if (Status joined = register_grains(*system_, *kinds_).and_then([this] { return join(); });
      !joined) {
    static_cast<void>(stop());
    return joined;
  }
  if (datacenters_) start_datacenters(*this, datacenters_);
  if (state::Client* const client = state_client(*system_)) client->start_polling();
  started_ = true;
  return {};
}

Status Node::join() {
  const config::Settings settings = this->settings();
  if (!settings.flag("cluster.enabled")) return {};
  const KeepWaiting keep_waiting = [this](std::string awaited) {
    {
      MutexLock lock(mutex_);
      awaited_ = std::move(awaited);
    }
    return !options_.is_cancelled || !options_.is_cancelled();
  };
  GOAKT_TRY(SharedStore store, SharedStore::open(settings, *remoting_));
  store_ = std::make_unique<SharedStore>(std::move(store));
  GOAKT_TRY(JoinedCluster joined, join_cluster(settings, kinds_->adapters(), *remoting_, *system_,
                                               birthdate_, *store_, options_.log, keep_waiting));
  cluster_ = std::move(joined.membership);
  peer_finder_ = std::move(joined.peer_finder);
  reloader_.set_hook("servers",
                     [this](const config::Settings& fresh) { return prepare_servers(fresh); });
  if (store_->store) {
    database_agreement_->open(cluster_, placement_->states(), remoting_->shared_client());
    GOAKT_TRY(names_,
              ActorNames::open(
                  *store_, *system_, *remoting_, cluster_, birthdate_, placement_->singletons(),
                  *events_, options_.log.named("cluster"), keep_waiting,
                  [this, is_on = settings.flag("system.relocation")](const std::string& kind) {
                    return is_on && kinds_->find(kind) != nullptr;
                  }));
    store_->check_replica_count(settings, options_.log.named("cluster"));
    bulk_ = std::make_unique<TaskThread>("goakt-bulk", ThreadRole::shared);
    mover_ = make_mover(*system_, bulk_->poster(), *remoting_, *names_, cluster_, *events_);
  }
  cluster::ActorPlacer::Cluster places{cluster_, remoting_->shared_client(), nullptr};
  if (names_) {
    maintenance_ = std::make_unique<Maintenance>(*this, *placement_, names_->store(),
                                                 options_.log.named("cluster"), options_.on_leave);
    grain_placer(*system_).open({cluster_, remoting_->shared_client(), names_->store(),
                                 names_->registry(), placement_->states(), maintenance_->rules()});
    start_relocator();
    places.store = names_->store();
    places.states = placement_->states();
    places.rules = maintenance_->rules();
  }
  placer_->open(std::move(places));
  return {};
}

// Applies changes of discovery.*, and of the credentials for etcd.
Result<PreparedReload> Node::prepare_servers(const config::Settings& fresh) {
  const config::Settings current = settings();
  const bool has_changed =
      std::any_of(config::keys().begin(), config::keys().end(), [&](const config::Key& key) {
        return key.name.starts_with("discovery.") && fresh.text(key.name) != current.text(key.name);
      });
  const auto providers = std::make_shared<std::vector<std::unique_ptr<discovery::Provider>>>();
  if (has_changed) {
    GOAKT_TRY(*providers,
              make_providers(fresh, kinds_->adapters(), describe_self(current, remoting_->host())));
  }
  return PreparedReload{{}, [this, fresh, has_changed, providers] {
                          store_->reload(fresh);
                          if (has_changed) peer_finder_->set_providers(std::move(*providers));
                        }};
}

void Node::start_relocator() {
  cluster::RelocationService::Cluster options;
  options.membership = cluster_;
  options.client = remoting_->shared_client();
  options.store = names_->store();
  options.trusts_gossip = store_->map != nullptr;
  options.directory = names_->directory();
  options.states = placement_->states();
  options.rules = maintenance_->rules();
  options.departed_go_nodes = departed_go_nodes_;
  if (store_->map) {
    const auto count = static_cast<std::size_t>(settings().number("cluster.partition-count"));
    options.partitioning = {count, std::bind_front(&cluster::partition_of_key, count)};
  }
  options.singletons = placement_->singletons();
  options.log = options_.log.named("cluster");
  options.on_event = [this](std::string_view type, std::string subject, std::string text) {
    events_->add({0, SystemClock::instance().wall(), std::string(type), std::move(subject),
                  std::move(text)});
  };
  relocator_ =
      std::make_unique<cluster::RelocationService>(*system_, bulk_->poster(), std::move(options));
  cluster_->on_change([this] { relocator_->wake(); });
}

Status Node::stop() {
  shutdown_->requested = true;
  Status stopped = application_->stop(HookTime::before_drain, *system_);
  if (maintenance_) maintenance_->shut_down();
  if (relocator_) {
    relocator_->stop();
    relocator_->hand_over_singletons();
  }
  if (names_)
    cluster::hand_over_to_go_members(*cluster_, remoting_->client(), *names_->store(),
                                     options_.log.named("cluster"));
  if (mover_ && !mover_->close(kForwardingTimeout))
    options_.log.named("cluster").warn(
        "this node still forwards messages to actors that have moved; some may be lost");
  add_error(stopped, system_->stop());
  placer_->close();
  if (names_) {
    grain_placer(*system_).close();
    names_->close();
  }
  if (datacenters_) datacenters_->stop();
  if (peer_finder_) peer_finder_->stop();
  // Same order as GoAkt: the node stays a member until its actors have stopped.
  if (cluster_) cluster_->leave(kLeaveTimeout);
  if (store_ && store_->map) store_->map->stop();
  if (remoting_) remoting_->close(kRemotingCloseTimeout);
  add_error(stopped, application_->stop(HookTime::after_actors, *system_));
  if (trace_exporter_) trace_exporter_->close();
  return stopped;
}

bool Node::has_started() const {
  return started_;
}

std::string Node::awaited() const {
  MutexLock lock(mutex_);
  return started_ ? std::string() : awaited_;
}

bool Node::has_failed() const {
  return shutdown_->failed;
}

bool Node::has_ended() const {
  return shutdown_->ended;
}

bool Node::is_alive() {
  if (has_failed()) return false;
  if (!system_->is_running()) return true;
  const auto answer = ping(*system_, std::chrono::seconds(2));
  return answer || !answer.error().is(ErrorCode::request_timeout);
}

MeteredStore* Node::store() const {
  return store_ ? store_->store.get() : nullptr;
}

dmap::MapService* Node::map() const {
  return store_ ? store_->map.get() : nullptr;
}

std::vector<Pid> Node::singletons() const {
  return names_ ? names_->directory()->singletons() : std::vector<Pid>();
}

std::uint64_t Node::stopped_duplicates() const {
  return names_ ? names_->stopped_duplicates() : 0;
}

bool Node::is_paused() const {
  return RemoteAccess(*system_).are_actors_paused();
}

bool Node::is_paused(std::string_view remoting_address) const {
  // Only the users of etcd announce whether they have a session.
  if (!names_ || store_->map) return false;
  const auto members = cluster_->members();
  return std::any_of(members.begin(), members.end(), [&](const cluster::MemberInfo& member) {
    return member.node && member.node->remoting_address().text() == remoting_address &&
           member.node->goaktd && member.node->goaktd->store.empty();
  });
}

std::string Node::id() const {
  if (cluster_) return cluster_->id();
  const std::string path = system_->user_guardian().path();  // goakt://NAME@HOST:PORT/...
  const auto at = path.find('@');
  const auto slash = path.find('/', at);
  return at == std::string::npos ? std::string() : path.substr(at + 1, slash - at - 1);
}

std::string Node::member_id(std::string_view remoting_address) const {
  if (cluster_)
    for (const cluster::MemberInfo& member : cluster_->members())
      if (member.node && member.node->remoting_address().text() == remoting_address)
        return member.id;
  return std::string(remoting_address);
}

}  // namespace goakt::node
