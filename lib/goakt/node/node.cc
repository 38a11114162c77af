#include "goakt/node/node.h"

#include "goakt/actor/durability/state_access.h"
#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/remote/remote.h"
#include "goakt/actor/system_options.h"
#include "goakt/base/async/task_thread.h"
#include "goakt/base/hash.h"
#include "goakt/base/host_port.h"
#include "goakt/base/logging/log_output.h"
#include "goakt/base/mutex.h"
#include "goakt/base/thread_role.h"
#include "goakt/cluster/members/io/database_agreement.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/placement/io/actor_placer.h"
#include "goakt/config/remoting.h"
#include "goakt/datacenter/datacenters.h"
#include "goakt/discovery/peer_finder.h"
#include "goakt/dmap/io/map_service.h"
#include "goakt/maintenance/maintenance.h"
#include "goakt/node/cluster_services.h"
#include "goakt/node/internal/clustering.h"
#include "goakt/node/internal/datacenter_setup.h"
#include "goakt/node/internal/peer_tls.h"
#include "goakt/node/internal/providers.h"
#include "goakt/node/internal/shared_store.h"
#include "goakt/node/internal/tracing_setup.h"
#include "goakt/node/keep_waiting.h"
#include "goakt/node/remoting.h"
#include "goakt/node/state_engine.h"
#include "goakt/node/system_options.h"
#include "goakt/observe/audit_log.h"
#include "goakt/plugin/application.h"
#include "goakt/plugin/hosting.h"
#include "goakt/plugin/internal/timed_call.h"
#include "goakt/remoting/client.h"
#include "goakt/state/client.h"

#include <algorithm>
#include <cstdint>

namespace goakt::node {

namespace {

// How long frames that are in flight to other nodes may take when the node stops.
constexpr std::chrono::seconds kRemotingCloseTimeout{5};
// Same as GoAkt's cluster engine.
constexpr std::chrono::seconds kLeaveTimeout{5};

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
  const auto url = std::make_shared<Guarded<std::string>>(settings.text("state.postgres.url"));
  if (needs_state_engine(settings, kinds)) {
    GOAKT_TRY(system_options.state.engine,
              open_state_engine(settings, [url] { return url->get(); }));
  }
  const auto agreement = std::make_shared<cluster::DatabaseAgreement>(options.log.named("cluster"));
  const ClusterMode mode = cluster_mode(settings);
  if (mode == ClusterMode::registry)
    system_options.state.admit = std::bind_front(&cluster::DatabaseAgreement::admit, agreement);
  auto shutdown = std::make_shared<ShutdownState>();
  shutdown->on_failure = options.on_failure;
  for (const auto phase : {ShutdownPhase::before_unbind, ShutdownPhase::after_actors_stop})
    system_options.shutdown_hooks.push_back(std::make_shared<ShutdownStateHook>(shutdown, phase));
  GOAKT_TRY(auto control_plane,
            make_control_plane(settings, kinds.adapters(), options.log.named("dc")));
  auto audit_log = std::make_unique<observe::AuditLog>(options.logs);
  GOAKT_CHECK(audit_log->open(settings.text("admin.audit-file")));
  std::unique_ptr<Remoting> remoting;
  if (config::is_remoting_enabled(settings)) {
    GOAKT_TRY(remoting, Remoting::open(settings, options.log.named("remoting")));
    system_options.host = remoting->host();
    system_options.port = remoting->port();
    system_options.extensions.push_back(remoting->extension());
  }
  GOAKT_TRY(auto application, plugin::Application::create(kinds, settings,
                                                          {.log = options.log.named("plugins"),
                                                           .is_cancelled = options.is_cancelled}));
  std::ranges::copy(application->extensions(), std::back_inserter(system_options.extensions));
  GOAKT_TRY(const auto exporter,
            make_trace_exporter(settings,
                                join_host_port(system_options.host,
                                               static_cast<std::uint16_t>(system_options.port)),
                                options.log.named("tracing")));
  system_options.tracer = exporter;
  GOAKT_TRY(auto system,
            RemoteAccess::create_system(settings.text("system.name"), std::move(system_options),
                                        cluster_ports(mode, kinds)));
  set_system_threads(*system, static_cast<std::size_t>(settings.number("system.system-threads")));
  std::unique_ptr<Node> node(new Node(
      settings, std::move(kept), std::move(application), std::move(system), std::move(remoting),
      std::move(control_plane), std::move(audit_log), std::move(options), std::move(shutdown)));
  node->database_agreement_ = agreement;
  node->trace_exporter_ = exporter;
  if (exporter)
    node->set_reload_hook("tracing", [exporter](const config::Settings& fresh) {
      return config::PreparedReload{{},
                                    std::bind_front(&observe::TraceExporter::set_sample_ratio,
                                                    exporter, fresh.real("tracing.sample-ratio"))};
    });
  node->set_reload_hook("state",
                        [url](const config::Settings& fresh) -> Result<config::PreparedReload> {
                          return config::PreparedReload{
                              {}, [url, fresh] { url->set(fresh.text("state.postgres.url")); }};
                        });
  return node;
}

Node::Node(const config::Settings& settings, std::unique_ptr<const Kinds> kinds,
           std::unique_ptr<plugin::Application> application, std::unique_ptr<ActorSystem> system,
           std::unique_ptr<Remoting> remoting,
           std::unique_ptr<controlplane::ControlPlane> control_plane,
           std::unique_ptr<observe::AuditLog> audit_log, NodeOptions options,
           std::shared_ptr<ShutdownState> shutdown)
    : kinds_(std::move(kinds)),
      application_(std::move(application)),
      options_(std::move(options)),
      shutdown_(std::move(shutdown)),
      audit_log_(std::move(audit_log)),
      system_(std::move(system)),
      remoting_(std::move(remoting)),
      ask_timeout_(settings.duration("system.ask-timeout")),
      birthdate_(SystemClock::instance().wall()),
      reloader_(settings, options_.types,
                {options_.load_settings, options_.before_reload, options_.after_reload}) {
  plugin::register_types(*system_, *kinds_);
  services_ = std::make_unique<ClusterServices>(
      *system_, *kinds_, settings, birthdate_, options_.log.named("cluster"),
      [this](std::string_view type, std::string actor, std::string reason) {
        events_->add({0, SystemClock::instance().wall(), std::string(type), std::move(actor),
                      std::move(reason)});
      });
  if (remoting_) {
    remoting_->serve(*system_, services_->service_options(), *audit_log_);
    reloader_.set_hook("remoting",
                       [this](const config::Settings&) -> Result<config::PreparedReload> {
                         return remoting_->tls().prepare_reload();
                       });
  }
  datacenters_ = set_up_datacenters(*this, std::move(control_plane), services_->placer(),
                                    options_.log.named("dc"));
  if (datacenters_)
    reloader_.set_hook("datacenters",
                       control_plane_reload(*this, kinds_->adapters(), options_.log.named("dc")));
  // Ids of events differ between runs of a node, so that a client cannot mistake one for another.
  // Ids of operations contain only the node, so that any run can tell whose they are.
  const std::string name = settings.text("system.name");
  const std::string run = name + std::to_string(birthdate_.time_since_epoch().count());
  // An actor system accepts subscribers before it starts.
  events_ = std::make_unique<observe::EventLog>(
      *system_->subscribe({.capacity = observe::EventLog::kKept, .filter = is_worth_recording}),
      stable_hash_text(run, 6));
  log_level_ = std::make_unique<observe::LogLevelControl>(
      options_.log, parse_log_level(settings.text("log.level")).value_or(LogLevel::info));
  reloader_.set_hook("system",
                     [this](const config::Settings& fresh) -> Result<config::PreparedReload> {
                       return config::PreparedReload{
                           {}, [this, fresh] {
                             tune_system(*system_, fresh);
                             log_level_->configure(
                                 parse_log_level(fresh.text("log.level")).value_or(LogLevel::info));
                           }};
                     });
  reloader_.set_hook("application", [this](const config::Settings& fresh) {
    return application_->prepare_reload(fresh, *system_);
  });
  reloader_.set_hook(
      "audit", [this](const config::Settings& fresh) -> Result<config::PreparedReload> {
        const std::string path = fresh.text("admin.audit-file");
        // Checked only: opening would create the file, which a dry run must not do.
        GOAKT_CHECK(observe::AuditLog::check(path));
        return config::PreparedReload{
            {}, [this, path] {
              if (const Status opened = audit_log_->open(path); !opened)
                options_.log.log(LogLevel::error,
                                 "audit file not opened; the previous one stays in use",
                                 opened.error());
            }};
      });
  const std::string tag = remoting_ && settings.flag("cluster.enabled")
                              ? maintenance::Operations::member_tag(
                                    join_host_port(remoting_->host(), remoting_->port()))
                              : stable_hash_text(name, 4);
  operations_ =
      std::make_unique<maintenance::Operations>(tag, [this](const maintenance::OperationStatus& s) {
        events_->add({0, SystemClock::instance().wall(), "operation.changed", "",
                      s.id + " " + std::string(to_string(s.state))});
      });
}

Node::~Node() {
  if (system_->is_running()) static_cast<void>(stop());
  if (maintenance_) maintenance_->shut_down();
  if (datacenters_) datacenters_->stop();
  // The services and the split-brain resolver report to the event log until then.
  services_->close();
  if (bulk_) bulk_->stop();
  if (control_) control_->stop();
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

Result<config::ReloadReport> Node::reload() {
  auto report = reloader_.reload();
  if (report)
    events_->add({0, SystemClock::instance().wall(), "config.reloaded", "",
                  std::to_string(report->changed.size()) + " changed"});
  return report;
}

Status Node::start() {
  GOAKT_CHECK(system_->start());
  if (Status joined =
          plugin::register_grains(*system_, *kinds_).and_then([this] { return join(); });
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
  control_ = std::move(joined.control);
  peer_finder_ = std::move(joined.peer_finder);
  reloader_.set_hook("servers",
                     [this](const config::Settings& fresh) { return prepare_servers(fresh); });
  if (store_->store) {
    database_agreement_->open(cluster_, services_->placement().states(),
                              remoting_->shared_client());
    bulk_ = std::make_unique<TaskThread>("goakt-bulk", ThreadRole::shared);
  }
  GOAKT_CHECK(services_->open({.members = cluster_,
                               .client = remoting_->shared_client(),
                               .store = store_->store,
                               .session_ttl = store_->session_ttl,
                               .resolver = store_->resolver,
                               .control = control_->executor(),
                               .bulk = bulk_ ? bulk_->executor() : Executor(),
                               .keep_waiting = keep_waiting,
                               .check_store = [this] { return store_->check_partitions(); }}));
  if (services_->has_names()) {
    const Logger log = options_.log.named("cluster");
    store_->check_replica_count(settings, log);
    maintenance_ = std::make_unique<maintenance::Maintenance>(
        *this, services_->placement(), services_->rules(), log, options_.on_leave);
  }
  services_->start_placement();
  return {};
}

// Applies changes of discovery.*, and of the credentials for etcd.
Result<config::PreparedReload> Node::prepare_servers(const config::Settings& fresh) {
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
  return config::PreparedReload{{}, [this, fresh, has_changed, providers] {
                                  store_->reload(fresh);
                                  if (has_changed)
                                    peer_finder_->set_providers(std::move(*providers));
                                }};
}

Status Node::stop() {
  shutdown_->requested = true;
  const std::uint64_t earlier_dead_letters = system_->dead_letters_count();
  Status stopped = application_->stop(HookTime::before_drain, *system_);
  if (maintenance_) maintenance_->shut_down();
  services_->hand_over();
  if (maintenance_) maintenance_->drainer().finish_forwarding(services_->mover());
  plugin::add_error(stopped, services_->stop());
  if (datacenters_) datacenters_->stop();
  if (peer_finder_) peer_finder_->stop();
  // Same order as GoAkt: the node stays a member until its actors have stopped.
  if (cluster_) cluster_->leave(kLeaveTimeout);
  if (control_) control_->stop();
  if (store_ && store_->map) store_->map->stop();
  if (remoting_) remoting_->close(kRemotingCloseTimeout);
  if (const std::uint64_t lost = system_->dead_letters_count() - earlier_dead_letters; lost != 0)
    log().warn("messages have become dead letters during the stop", {{"messages", lost}});
  plugin::add_error(stopped, application_->stop(HookTime::after_actors, *system_));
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

cluster::RelocationService* Node::relocator() const {
  return services_->relocator();
}

cluster::MeteredStore* Node::store() const {
  return store_ ? store_->store.get() : nullptr;
}

dmap::MapService* Node::map() const {
  return store_ ? store_->map.get() : nullptr;
}

std::vector<Pid> Node::singletons() const {
  return services_->singletons();
}

std::uint64_t Node::stopped_duplicates() const {
  return services_->stopped_duplicates();
}

bool Node::is_paused() const {
  return RemoteAccess(*system_).are_actors_paused();
}

bool Node::is_paused(std::string_view remoting_address) const {
  // Only the users of etcd announce whether they have a session.
  if (!services_->has_names() || store_->map) return false;
  const auto members = cluster_->members();
  return std::any_of(members.begin(), members.end(), [&](const cluster::MemberInfo& member) {
    return member.node && member.node->remoting_address().text() == remoting_address &&
           member.node->goaktd && member.node->goaktd->store.empty();
  });
}

std::string Node::id() const {
  if (cluster_) return cluster_->id();
  const std::string path = system_->no_sender().path();  // goakt://NAME@HOST:PORT/...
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
