#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/lease/lease_status.h"
#include "goakt/cluster/members/heartbeat.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/config/settings.h"
#include "goakt/durable/storage/lease/lease_pass.h"
#include "goakt/node/stages.h"
#include "goakt/plugin/kinds.h"
#include "goakt/testkit/cluster/members.h"
#include "goakt/testkit/cluster/servers.h"
#include "goakt/testkit/cluster/sockets.h"
#include "goakt/testkit/cluster/test_cluster.h"
#include "goakt/testkit/cluster/world.h"
#include "goakt/testkit/test_run.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::cluster {
class StoreLease;
}

namespace goakt::node {
class ClusterServices;
}

namespace goakt::operations {
class Maintenance;
class Operations;
}  // namespace goakt::operations

namespace goakt::plugin {
class Application;
}

namespace goakt::remote {
class Client;
class ClientRemoteNodes;
class Service;
}  // namespace goakt::remote

namespace goakt::testkit {

// The environment that all simulated processes of a TestCluster share: the options, the
// application, the simulated network, and the simulated etcd and database.
struct Site {
  Site(std::uint64_t seed, TestClusterOptions chosen, TestPlugin body)
      : options(std::move(chosen)),
        plugin(std::move(body)),
        versions(options.node_versions),
        run(std::make_shared<internal::TestRun>(seed)),
        world(Rng::local()(), *run->clock),
        servers(world, run->clock) {}

  const TestClusterOptions options;
  const TestPlugin plugin;
  std::map<Machine, TestVersion> versions;       // for the next start of each node
  std::vector<internal::ActivityFactory> stubs;  // the same
  const std::shared_ptr<internal::TestRun> run;
  World world;
  Servers servers;
  Sockets::Listeners listeners;
  Members::Running running;
  std::map<Machine, cluster::ProcessKey> last_processes;  // as in the data directories
};

// Returns HOST:PORT of the node's remoting.
std::string address_of(Machine machine);

// One run of a node of a TestCluster, from its start to its crash or stop. It uses goaktd's real
// code for registering and placing actors (node::ClusterServices), but the network, the database,
// the membership and the clock are simulated.
//
// This object must exist until the scheduler of the simulation (World) is closed, because pending
// events refer to the object, and the test may still hold handles to its actors. The functions that
// return a Status advance the simulation while they wait.
class GOAKT_INTERNAL_API Process {
 public:
  // `site` must outlive it.
  Process(Site& site, Machine machine);
  ~Process();

  // Loads the plugin and joins the cluster. After an error, call crash().
  [[nodiscard]] Status start();
  // Prepares drains and rebalances, and waits a moment for the statuses of the other members.
  void start_maintenance();
  [[nodiscard]] Status run_start_hooks();
  // The two steps of the end of a test. All processes take the first before any takes the second.
  [[nodiscard]] Status prepare_stop();
  [[nodiscard]] Status stop();
  // Has no effect after a crash or stop.
  void crash();
  // As SIGSTOP and SIGCONT. Each has no effect if the process is in that state.
  void freeze();
  void resume();

  // Notices members that have joined or failed.
  void update_members();

  // These require that start() has succeeded.
  TestKit& kit() { return *kit_; }

  node::ClusterServices& services() { return *services_; }

  const Kinds& kinds() const { return kinds_; }

  const plugin::Application& application() const { return *application_; }

  // Requires start_maintenance().
  operations::Maintenance& maintenance() { return *maintenance_; }

  operations::Operations& operations() { return *operations_; }

  // Begins a live move of top-level actors to a node that is up. See cluster::Mover::move().
  void move(std::vector<std::string> names, Machine target,
            std::function<void(Result<std::vector<Status>>)> done);

  bool is_up() const { return !time_since_crash_; }

  bool is_frozen() const { return is_frozen_; }

  // Returns true while one of its calls waits further down the stack. An event of the world must
  // neither crash nor freeze it then.
  bool is_blocked() const { return blocked_calls_ > 0; }

  // Returns true while the actors wait, because the store of names does not respond.
  bool is_paused() const;
  // Pauses the actors for good, whatever becomes of the lease.
  void halt();

 private:
  class Clock;

  [[nodiscard]] Status load_plugin();
  [[nodiscard]] Status create_system();
  void open_remoting();
  [[nodiscard]] Status join();
  void start_lease();
  cluster::LeaseStatus poll_lease();
  void release_lease();
  // All executors of the cluster.
  void post(Duration delay, std::function<void()> task);
  void sleep(Duration duration);

  Site& site_;
  const Machine machine_;
  const Logger log_;
  const WallTime birthdate_;
  const std::shared_ptr<Channel> to_registry_;
  const std::shared_ptr<Channel> to_database_;
  const std::shared_ptr<Channel> to_lease_;
  const std::shared_ptr<storage::SharedLeasePass> pass_ =
      std::make_shared<storage::SharedLeasePass>();
  int blocked_calls_ = 0;
  bool is_frozen_ = false;
  std::vector<std::function<void()>> due_while_frozen_;
  // The system of a crashed process stops in a time of its own, without the world.
  std::optional<Duration> time_since_crash_;
  TestPlugin plugin_;  // The kinds may refer to what it has captured.
  Kinds kinds_;
  config::Settings settings_;
  std::unique_ptr<plugin::Application> application_;
  std::shared_ptr<Members> members_;
  std::unique_ptr<cluster::StoreLease> lease_;
  std::shared_ptr<remote::ClientRemoteNodes> remote_nodes_;
  std::unique_ptr<TestKit> kit_;
  // These use the system of the kit.
  std::shared_ptr<Sockets> sockets_;
  std::shared_ptr<remote::Client> client_;
  std::unique_ptr<remote::Service> service_;
  std::unique_ptr<node::ClusterServices> services_;
  std::unique_ptr<operations::Operations> operations_;
  std::unique_ptr<operations::Maintenance> maintenance_;
  node::Stages stages_{log_};
};

// Gives simulation tests access to the private components of a TestCluster.
struct GOAKT_INTERNAL_API ClusterAccess {
  static Site& site(TestCluster& cluster);
  // Returns the latest process of the node that has started.
  static Process& process(TestCluster& cluster, Machine node);
};

}  // namespace goakt::testkit
