#pragma once

#include "goakt/actor/system.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/node_names.h"
#include "goakt/config/reload.h"
#include "goakt/config/settings.h"
#include "goakt/node/operations/health.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/operations.h"
#include "goakt/node/operations/spawner.h"
#include "goakt/node/stages.h"
#include "goakt/node/telemetry/event_log.h"
#include "goakt/node/telemetry/log_ring.h"
#include "goakt/plugin/kinds.h"
#include "goakt/plugin/schema/message_types.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace goakt {
class LogOutput;
class TaskThread;
}  // namespace goakt

namespace goakt::cluster {
class Roster;
}  // namespace goakt::cluster

namespace goakt::crdt {
class SnapshotFile;
}

namespace goakt::net {
class Reactor;
}

namespace goakt::storage {
class KnownCommits;
}

namespace goakt::telemetry {
class AuditLog;
class TraceExporter;
}  // namespace goakt::telemetry

namespace goakt::operations {
class OperationHistory;
}

namespace goakt::plugin {
class Application;
}

namespace goakt::node {

class ClusterServices;
class CrashLogStore;
class DatacenterRole;
class LeaseKeeper;
class MarksKeeper;
class Remoting;
class StandaloneSchedules;
class StoreAdmission;
class TypeCheck;
struct SharedStore;

// The options of a Node that do not come from the configuration, such as its logger. The program
// that creates the node supplies them.
struct NodeOptions {
  Logger log = {};  // the parent of all loggers of the node; the node may change its level
  std::shared_ptr<telemetry::LogRing> logs = {};  // the sink of `log`; created if null
  // Where the lines of `log` end, if anywhere. The node reports how many of them it loses.
  std::shared_ptr<const LogOutput> log_output = {};
  // Reads the configuration again for a reload. If it is empty, the settings stay, and a reload
  // reads only the files that they name.
  std::function<Result<config::Settings>()> load_settings = {};
  // Called before each reload, except for dry runs, on the thread that reloads.
  std::function<void()> before_reload = {};
  // Called after each reload, whether it has succeeded or not, except for dry runs.
  std::function<void(const config::Settings& before, const config::Settings& now,
                     const Result<config::ReloadReport>& report)>
      after_reload = {};
  // Called if the actor system stops without stop(), after Health::has_failed() has become true.
  // Runs on a thread of the runtime and must not block.
  std::function<void()> on_failure = {};
  // See cluster::MembershipOptions.
  bool has_mutual_seeds = false;
  // Called when an operator has made the node leave its cluster, so that the program calls stop().
  // Must not block.
  std::function<void()> on_leave = {};
  // Polled by start() while it waits for other members, on its thread. Returns true to cancel the
  // start, which then fails with system_shutting_down.
  std::function<bool()> is_cancelled = {};
  // Called every few seconds meanwhile, with what the start waits for.
  std::function<void(const std::string& awaited)> on_waiting = {};
  // Message types for JSON. If null, those of plugins.proto-dir are loaded.
  std::shared_ptr<const schema::MessageTypes> types = {};
};

// A running goaktd node. This class only creates the node's components, connects them, and starts
// and stops them in order. Code that needs a component is given that component, not the Node. The
// accessors are thread-safe, and the components that they return exist from create() on.
class GOAKT_INTERNAL_API Node {
 public:
  // Binds the remoting port but does not listen yet. Errors: invalid_argument for a system name,
  // an option or a control plane that `kinds` lacks, address_in_use, invalid_tls_configuration.
  [[nodiscard]] static Result<std::unique_ptr<Node>> create(const config::Settings& settings,
                                                            Kinds kinds, NodeOptions options = {});
  // Stops the node if it is running.
  ~Node();

  // Starts the actor system and joins the cluster, if there is one. Errors: those of
  // ActorSystem::start and cluster::Membership::start, invalid_argument for a discovery provider.
  [[nodiscard]] Status start();
  // Stops the stages of start() in reverse: it runs the stop hooks, drains the node
  // (shutdown.drain), stops the remaining actors, leaves the cluster and closes remoting. Blocks
  // until then.
  [[nodiscard]] Status stop();

  // Runs after start().
  ActorSystem& system() { return *system_; }

  // Who this node is, and its cluster if it has joined one.
  const operations::LocalNode& local() const { return local_; }

  const operations::Health& health() const { return health_; }

  operations::Health& health() { return health_; }

  const operations::Spawner& spawner() const { return spawner_; }

  // The program calls its open() after the start hooks.
  declarations::DeclaredActors& declared() { return *declared_; }

  operations::Attributes& attributes() { return attributes_; }

  // The long-running work that operators have started, such as drains and backups.
  operations::Operations& operations() { return operations_; }

  // Runs the hooks and checks of plugins. The program calls its start() after start().
  plugin::Application& application() { return *application_; }

  // The effective configuration. Each reload that succeeds is also an event, config.reloaded.
  config::Reloader& reloader() { return reloader_; }

  // The message types that can be read and written as JSON.
  const schema::CurrentTypes& types() const { return types_; }

  // The reactor that the workers serve. Null if the node has neither remoting nor api.listen.
  const std::shared_ptr<net::Reactor>& reactor() const { return reactor_; }

  // Null if remoting is disabled.
  Remoting* remoting() const { return remoting_.get(); }

  // The recent events, which `goaktctl events` shows.
  telemetry::EventLog& events() { return events_; }

  // The record of all changes that operators and other nodes have made.
  telemetry::AuditLog& audit_log() { return *audit_log_; }

  // The program tells it when the node is ready, and when the process crashes.
  CrashLogStore& crashes() { return *crashes_; }

  // See LocalNode::records().
  records::Records& records() const { return local_.records(); }

  // Null if tracing is off.
  const telemetry::TraceExporter* trace_exporter() const { return trace_exporter_.get(); }

  // The options of create(), in which `logs` is always set.
  const NodeOptions& options() const { return options_; }

 private:
  // What must exist before the actor system, and that system.
  struct Dependencies;

  Node(const config::Settings& settings, NodeOptions options, Dependencies dependencies);

  void keep_crash_log(const config::Settings& settings);
  void add_reload_hooks();
  Result<config::PreparedReload> prepare_servers(const config::Settings& fresh);
  bool continue_start(std::string awaited);

  // The stages with which a member begins; start() lists all others.
  Status join_cluster();

  // What the stages do.
  Status try_database() const;
  Status restore_replicated_data();
  void keep_marks();
  void start_polling();
  Status prepare_stop();
  Status open_store();
  Status open_membership();
  void start_lease();
  Status start_discovery();
  Status join();
  void follow_members();
  void leave();
  Status open_services();
  Status open_services_alone();
  void share_crash_log();
  void open_roster();
  void start_maintenance();
  void start_schedules_alone();
  void publish_cluster();
  void start_datacenters();
  void stop_datacenters();

  // These are declared before the system, whose actors and hooks refer to them.
  const std::shared_ptr<const Kinds> kinds_;
  const std::unique_ptr<storage::KnownCommits> known_commits_;
  const std::unique_ptr<plugin::Application> application_;
  const std::shared_ptr<telemetry::TraceExporter> trace_exporter_;
  const NodeOptions options_;
  const std::shared_ptr<operations::Lifecycle> lifecycle_;
  const std::unique_ptr<telemetry::AuditLog> audit_log_;  // outlives remoting, which writes to it
  const std::shared_ptr<net::Reactor> reactor_;
  const std::unique_ptr<ActorSystem> system_;
  const std::unique_ptr<Remoting> remoting_;
  std::shared_ptr<datacenter::Datacenters> datacenters_;
  const std::shared_ptr<StoreAdmission> store_admission_;
  const std::shared_ptr<const TypeCheck> type_check_;
  const std::shared_ptr<Guarded<std::string>> database_url_;
  const std::unique_ptr<LeaseKeeper> lease_;  // null except in a cluster on PostgreSQL
  const std::function<bool(std::string awaited)> keep_waiting_;
  std::optional<TimePoint> next_start_review_;
  // start() sets these in a cluster, but maintenance_ only with an actor registry.
  std::unique_ptr<SharedStore> store_;
  std::shared_ptr<cluster::Membership> membership_;
  std::shared_ptr<discovery::PeerFinder> peer_finder_;  // reports to membership_
  std::unique_ptr<cluster::Roster> roster_;
  std::unique_ptr<TaskThread> control_;
  const WallTime birthdate_;
  telemetry::EventLog events_;
  operations::Attributes attributes_;
  schema::CurrentTypes types_;
  config::Reloader reloader_;
  const std::unique_ptr<ClusterServices> services_;
  operations::LocalNode local_;
  operations::Health health_;
  const operations::Spawner spawner_;
  std::unique_ptr<DatacenterRole> role_;  // null without datacenters
  std::unique_ptr<MarksKeeper> marks_;    // null without a database
  std::unique_ptr<CrashLogStore> crashes_;
  std::unique_ptr<crdt::SnapshotFile> snapshots_;
  std::unique_ptr<operations::Maintenance> maintenance_;
  std::unique_ptr<operations::OperationHistory> history_;
  operations::Operations operations_;  // running operations use everything above
  // These outlast stop(), because requests of the admin API may still wait for their tasks.
  std::unique_ptr<TaskThread> bulk_;
  std::unique_ptr<TaskThread> maintenance_thread_;
  std::unique_ptr<StandaloneSchedules> standalone_schedules_;
  std::unique_ptr<declarations::DeclaredActors> declared_;
  Stages stages_;
};

}  // namespace goakt::node
