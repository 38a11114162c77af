#pragma once

#include "goakt/actor/lookup.h"
#include "goakt/actor/system.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/config/reload.h"
#include "goakt/config/settings.h"
#include "goakt/maintenance/operations.h"
#include "goakt/manage/spawner.h"
#include "goakt/observe/event_log.h"
#include "goakt/observe/log_level.h"
#include "goakt/observe/log_ring.h"
#include "goakt/plugin/kinds.h"
#include "goakt/schema/message_types.h"

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt {
class LogOutput;
class TaskThread;
}  // namespace goakt

namespace goakt::cluster {
class DatabaseAgreement;
class Membership;
class MeteredStore;
class RelocationService;
}  // namespace goakt::cluster

namespace goakt::datacenter {
class Datacenters;
}

namespace goakt::discovery {
class PeerFinder;
}

namespace goakt::dmap {
class MapService;
}

namespace goakt::maintenance {
class Maintenance;
}

namespace goakt::observe {
class AuditLog;
class TraceExporter;
}  // namespace goakt::observe

namespace goakt::plugin {
class Application;
}

namespace goakt::node {

class ClusterServices;
class Remoting;
struct SharedStore;

// The number of lines that one log has lost.
struct LostLogLines {
  std::string log;            // the name that was passed to Node::register_log
  std::uint64_t dropped = 0;  // because the queue was full
  std::uint64_t failed = 0;   // because the file could not be written
};

// What a program gives its node in addition to the settings.
struct NodeOptions {
  Logger log = {};  // the parent of all loggers of the node; the node may change its level
  std::shared_ptr<observe::LogRing> logs = {};  // the sink of `log`; created if null
  // Reads the configuration again for a reload. If it is empty, the settings stay, and a reload
  // reads only the files that they name.
  std::function<Result<config::Settings>()> load_settings = {};
  // Called before each reload, except for dry runs, on the thread that reloads.
  std::function<void()> before_reload = {};
  // Called after each reload, whether it has succeeded or not, except for dry runs.
  std::function<void(const config::Settings& before, const config::Settings& now,
                     const Result<config::ReloadReport>& report)>
      after_reload = {};
  // Called if the actor system stops without stop(), after has_failed() has become true. Runs on a
  // thread of the runtime and must not block.
  std::function<void()> on_failure = {};
  // Called when an operator has made the node leave its cluster, so that the program calls stop().
  // Must not block.
  std::function<void()> on_leave = {};
  // Polled by start() while it waits for other members, on its thread. Returns true to cancel the
  // start, which then fails with system_shutting_down.
  std::function<bool()> is_cancelled = {};
  // Message types for JSON. If null, those of plugins.proto-dir are loaded.
  std::shared_ptr<const schema::MessageTypes> types = {};
};

// A running node: an actor system, its connections to other nodes, and what operators can inspect
// and change. The admin API is a thin layer over this class. Thread-safe after start().
class GOAKT_API Node {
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
  // Runs the stop hooks, drains the node (shutdown.drain), stops the remaining actors, leaves the
  // cluster and closes remoting, in this order. Blocks until then.
  [[nodiscard]] Status stop();

  // Returns the actor system, which exists from create() on and runs after start().
  ActorSystem& system() { return *system_; }

  // Returns the registrations that were passed to create().
  const Kinds& kinds() const { return *kinds_; }

  // Returns what runs the hooks and checks of plugins. The program calls its start() after start().
  plugin::Application& application() { return *application_; }

  // Null if tracing is off.
  const observe::TraceExporter* trace_exporter() const { return trace_exporter_.get(); }

  // Returns the recent events, which `goaktctl events` shows.
  observe::EventLog& events() { return *events_; }

  // Returns the long-running work that operators have started, such as drains and benchmarks.
  maintenance::Operations& operations() { return *operations_; }

  // The message types that can be read and written as JSON. A reload may replace them.
  std::shared_ptr<const schema::MessageTypes> types() const { return reloader_.types(); }

  // Returns the recent log lines, which `goaktctl log tail` shows.
  observe::LogRing& logs() { return *options_.logs; }

  // Returns the parent of the node's loggers.
  const Logger& log() const { return options_.log; }

  // Returns logs() as a sink, for further loggers whose lines belong in the node's log.
  std::shared_ptr<LogSink> log_sink() const { return options_.logs; }

  // Returns the record of all changes that operators and other nodes have made.
  observe::AuditLog& audit_log() { return *audit_log_; }

  // Returns the control with which operators override the configured log level.
  observe::LogLevelControl& log_level() { return *log_level_; }

  // Returns the time at which create() made the node.
  WallTime birthdate() const { return birthdate_; }

  // Returns false if the actor system has failed or the runtime's own threads do not answer within
  // two seconds. Blocks for that time at most. A node that stops on request is alive.
  bool is_alive();

  // Returns true from the call of stop() on.
  bool is_stopping() const { return shutdown_->requested; }

  // Returns true once start() has succeeded, also after a stop.
  bool has_started() const;
  // Returns what start() waits for, such as "other members: 1 present, 2 required". Empty before
  // its first wait and after it has succeeded. May be called while start() runs, as may
  // has_started(), has_failed(), events() and logs().
  std::string awaited() const;
  // Returns true if the actor system stops, or has stopped, without a call of stop(), because one
  // of the runtime's own actors failed.
  bool has_failed() const;
  // Returns true once the actor system has stopped, whatever the reason: all actors have stopped or
  // the timeout for them has elapsed.
  bool has_ended() const;

  // The member's address in a cluster, "127.0.0.1:3320". Without a cluster the remoting address,
  // "127.0.0.1:0" if remoting is disabled.
  std::string id() const;

  // Returns the id of the member with that remoting address, HOST:PORT, or the address itself if no
  // member has it.
  std::string member_id(std::string_view remoting_address) const;

  // Null if remoting is disabled.
  Remoting* remoting() const { return remoting_.get(); }

  // Null if the node is not a member of a cluster.
  cluster::Membership* cluster() const { return cluster_.get(); }

  // What searches for other members. Null if the node is not a member of a cluster.
  discovery::PeerFinder* peer_finder() const { return peer_finder_.get(); }

  // Starts the actors of nodes that have left again. Null if the cluster has no actor registry.
  cluster::RelocationService* relocator() const;

  // The connection to the clusters of other datacenters. Null unless datacenter.enabled is set.
  datacenter::Datacenters* datacenters() const { return datacenters_.get(); }

  // Cordons, drains and rebalances. Null if the cluster has no actor registry.
  maintenance::Maintenance* maintenance() const { return maintenance_.get(); }

  // The store of the actor registry. Null if the cluster has none.
  cluster::MeteredStore* store() const;

  // Returns the singletons that run on this node. Its other actors add nothing to the cost.
  std::vector<Pid> singletons() const;
  // Returns how many actors this node has stopped because another node had their name.
  std::uint64_t stopped_duplicates() const;

  // This node's part of the distributed map. Null if the cluster has none.
  dmap::MapService* map() const;

  // Returns true while the actors handle no messages, because the store of the cluster's names does
  // not respond. Another node could take over their names.
  bool is_paused() const;
  // The same for the member with that remoting address, as far as this one knows.
  bool is_paused(std::string_view remoting_address) const;

  // Attributes that operators set while the node runs. Each change increments the version.
  struct Attributes {
    int weight = 100;           // the relative share of actors in weighted placement
    std::uint64_t version = 1;  // detects concurrent changes
  };

  // Returns a consistent copy of the weight and the version.
  Attributes attributes() const;
  // Changes the weight for placement and increments the version. The range is not checked.
  void set_weight(int weight);
  // Increments the version after a change of an attribute that is kept elsewhere (the log level).
  void attributes_changed();

  // The effective configuration.
  config::Settings settings() const { return reloader_.settings(); }

  // Reads the configuration again and applies what can change at run time. After an error, nothing
  // has changed. A reload is also an event, config.reloaded.
  [[nodiscard]] Result<config::ReloadReport> reload();

  // A dry run: returns the report or the error that reload() would, and changes nothing.
  [[nodiscard]] Result<config::ReloadReport> try_reload() { return reloader_.try_reload(); }

  // Adds a participant to each reload, or replaces the one of that name. A null hook removes it.
  void set_reload_hook(std::string name, config::ReloadHook hook) {
    reloader_.set_hook(std::move(name), std::move(hook));
  }

  // Includes the log in lost_log_lines() under that name; null removes it. The audit log is always
  // included.
  void register_log(std::string name, std::shared_ptr<const LogOutput> output);
  // Returns the losses of the audit log and of each registered log.
  std::vector<LostLogLines> lost_log_lines() const;

  // Spawns an actor of a registered kind. The result may be an actor on another node. Errors:
  // type_not_registered with the nearest kind, actor_not_found for the parent,
  // actor_already_exists, and those of ActorSystem::spawn_on.
  [[nodiscard]] Result<Pid> spawn(const manage::SpawnRequest& request);
  // Checks the request without spawning. Returns the existing actor that spawn() would return, or
  // nothing if it would create one. The same errors, except those that only the start can show.
  [[nodiscard]] Result<std::optional<Pid>> try_spawn(const manage::SpawnRequest& request);
  // Finds an actor, system actors too: see find_actor(). Errors: actor_not_found, ambiguous_name.
  [[nodiscard]] Result<Pid> find(std::string_view name, NameMatch match = NameMatch::exact);
  // Returns the remoting address of the node that runs the top-level actor of that name, if it is
  // another one. Returns nothing if this node runs it, if it does not exist, or if the cluster has
  // no actor registry. Blocks while the name is being resolved. Errors: those of the store of
  // names.
  [[nodiscard]] Result<std::optional<std::string>> find_other_node(std::string_view actor);
  // Finds an actor to which messages can be sent, on any node if the cluster has an actor registry:
  // NAME, or PARENT/NAME. Blocks as find_other_node() does. Errors: those of find() and
  // find_other_node().
  [[nodiscard]] Result<Pid> find_on_any_node(std::string_view name);
  // Stops an actor and waits until it has stopped. Error: shutdown_forbidden for system actors.
  [[nodiscard]] Status kill(std::string_view name);

  // Returns the setting system.ask-timeout as it was at create().
  std::chrono::nanoseconds ask_timeout() const { return ask_timeout_; }

 private:
  // How the actor system stopped. Its shutdown hooks share it, because they may outlive the node.
  struct ShutdownState {
    std::atomic<bool> requested{false};
    std::atomic<bool> failed{false};
    std::atomic<bool> ended{false};
    std::function<void()> on_failure;
  };

  class ShutdownStateHook;

  Status join();
  Result<config::PreparedReload> prepare_servers(const config::Settings& fresh);
  Result<Pid> spawn_here(const manage::SpawnRequest& request);
  // Finds the actor that has the name of the request, on any node if the cluster has an actor
  // registry. Error: actor_not_found.
  Result<Pid> find_existing(const manage::SpawnRequest& request);
  // Returns the existing actor if the request is fulfilled by it. Errors: actor_already_exists;
  // actor_not_found if its node no longer has it.
  Result<Pid> accept_existing(const manage::SpawnRequest& request, const Pid& existing) const;

  Node(const config::Settings& settings, std::unique_ptr<const Kinds> kinds,
       std::unique_ptr<plugin::Application> application, std::unique_ptr<ActorSystem> system,
       std::unique_ptr<Remoting> remoting,
       std::unique_ptr<controlplane::ControlPlane> control_plane,
       std::unique_ptr<observe::AuditLog> audit_log, NodeOptions options,
       std::shared_ptr<ShutdownState> shutdown);

  // These are declared before the system, whose actors refer to them.
  const std::unique_ptr<const Kinds> kinds_;
  const std::unique_ptr<plugin::Application> application_;
  std::shared_ptr<observe::TraceExporter> trace_exporter_;  // set by create()
  NodeOptions options_;
  const std::shared_ptr<ShutdownState> shutdown_;
  const std::unique_ptr<observe::AuditLog>
      audit_log_;  // declared before remoting, which writes to it
  std::unique_ptr<ActorSystem> system_;
  std::unique_ptr<Remoting> remoting_;
  std::shared_ptr<datacenter::Datacenters> datacenters_;            // set by create()
  std::shared_ptr<cluster::DatabaseAgreement> database_agreement_;  // the same
  std::unique_ptr<SharedStore> store_;                              // set by start() in a cluster
  std::shared_ptr<cluster::Membership> cluster_;                    // set by start()
  std::unique_ptr<discovery::PeerFinder> peer_finder_;  // set by start(), reports to cluster_
  std::unique_ptr<TaskThread> control_;                 // set by start() in a cluster
  std::unique_ptr<TaskThread> bulk_;  // set by start() if the cluster has an actor registry
  std::atomic<bool> started_{false};
  std::chrono::nanoseconds ask_timeout_;
  const WallTime birthdate_;
  std::unique_ptr<observe::EventLog> events_;
  std::unique_ptr<observe::LogLevelControl> log_level_;
  config::Reloader reloader_;
  mutable Mutex mutex_;
  Attributes attributes_ GOAKT_GUARDED_BY(mutex_);
  std::string awaited_ GOAKT_GUARDED_BY(mutex_);
  std::map<std::string, std::shared_ptr<const LogOutput>> logs_ GOAKT_GUARDED_BY(mutex_);
  std::unique_ptr<ClusterServices> services_;
  std::unique_ptr<maintenance::Maintenance>
      maintenance_;  // set by start() if the cluster has an actor registry
  std::unique_ptr<maintenance::Operations>
      operations_;  // last: running operations use everything above
};

}  // namespace goakt::node
