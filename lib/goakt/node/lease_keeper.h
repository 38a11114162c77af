#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/lease/server_agreement.h"
#include "goakt/cluster/lease/store_lease.h"
#include "goakt/cluster/members/heartbeat.h"
#include "goakt/node/cluster_services.h"

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace goakt::cluster {
class Authority;
class Membership;
}  // namespace goakt::cluster

namespace goakt::discovery {
class NodeTable;
}

namespace goakt::storage {
class Engine;
class LeaseConnection;
}  // namespace goakt::storage

namespace goakt::node {

class ProcessFile;

// Keeps a cluster member's store lease renewed. cluster::StoreLease implements the protocol, and
// this class gives it a database connection and a thread. This class also attaches the member's
// fencing credentials to the node's database requests, and reports the state of the lease to
// discovery and to the admin API. The const functions are thread-safe. Call the others only on the
// thread that starts or stops the node.
class GOAKT_INTERNAL_API LeaseKeeper final : public cluster::ServerCheck {
 public:
  // Requires config::Topology::has_store_lease. Does not connect yet.
  LeaseKeeper(config::Settings settings, storage::Engine& engine, Logger log);
  ~LeaseKeeper() override;

  // The database as the actor system must use it.
  const std::shared_ptr<storage::Engine>& engine() const { return engine_; }

  storage::KnownCommits& known_commits() const { return known_; }

  // Call these before start(). The second listener must not block.
  void on_event(telemetry::AddEvent add_event) { add_event_ = std::move(add_event); }

  void on_role_change(std::function<void()> listener) { on_role_change_ = std::move(listener); }

  // Returns a value for MembershipOptions::needs_permission.
  bool governs_start() const;
  // Call it when gossip listens, because it publishes that address. `authority` and `control` must
  // work until stop().
  void start(const cluster::MemberProcess& self, cluster::Authority& authority, Executor control);
  // Waits for the outcome of the first exchange, without which no other node can be compared.
  [[nodiscard]] Status await_server(const KeepWaiting& keep_waiting) const;
  // Calls Membership::join. If governs_start(), it first waits without a limit until the node has
  // met the cluster that serves the store, or may begin one.
  [[nodiscard]] Status join(cluster::Membership& members, const KeepWaiting& keep_waiting);

  // Call it before the node leaves its cluster. The other members may then remove it from the
  // record sooner than stop() does, which is no loss.
  void expect_removal() { is_leaving_ = true; }

  // Gives up the lease, so call it after the last request to the store. Further calls do nothing.
  void stop();

  // For the discovery provider "postgres".
  const std::shared_ptr<discovery::NodeTable>& table() const { return table_; }

  cluster::LeaseStatus status() const;
  // The same after start(), but it also makes the lease notice a new session at once.
  cluster::LeaseStatus poll() const;

  // Returns true if a migration of the store has caused the latest LeaseStatus::error.
  bool has_met_migration() const { return has_met_migration_; }

  // Requires start(). Thread-safe.
  void set_datacenters(cluster::DatacenterFacts facts) const {
    lease_->set_datacenters(std::move(facts));
  }

  // Returns true on a standby, which the store admits for reads.
  bool only_reads() const { return pass_->get().may_read; }

  // Returns the names of the running nodes that the record has not listed for a whole lease.
  std::vector<std::string> contenders() const;
  // Returns a copy.
  cluster::ServerAgreement servers() const;

  cluster::ServerReport report() const override;
  Status compare(const cluster::PeerServer& peer, bool has_started) override;
  std::vector<std::string> in_doubt(
      const std::vector<cluster::MemberProcess>& members) const override;

 private:
  void publish_pass() GOAKT_REQUIRES(mutex_);
  void on_status(const cluster::LeaseStatus& status);
  std::string server_obstacle() const;
  // Returns why the node may neither join nor begin a cluster yet, or an empty text.
  std::string find_obstacle(const cluster::Membership& members) const;

  const config::Settings settings_;
  const Logger log_;
  const std::shared_ptr<storage::SharedLeasePass> pass_;
  const std::shared_ptr<storage::Engine> engine_;
  storage::KnownCommits& known_;
  const std::unique_ptr<storage::LeaseConnection> connection_;
  const std::shared_ptr<discovery::NodeTable> table_;
  telemetry::AddEvent add_event_;
  std::function<void()> on_role_change_ = [] {};
  std::shared_ptr<const cluster::CurrentView> view_;  // set by start()
  std::string address_;                               // of gossip
  std::unique_ptr<ProcessFile> process_file_;
  std::atomic<bool> has_joined_{false};
  std::atomic<bool> is_leaving_{false};
  std::atomic<bool> has_met_migration_{false};
  bool has_stopped_ = false;

  mutable Mutex mutex_;
  cluster::LeaseStatus status_ GOAKT_GUARDED_BY(mutex_);
  cluster::ServerAgreement servers_ GOAKT_GUARDED_BY(mutex_);
  std::map<cluster::ProcessKey, TimePoint> unlisted_since_ GOAKT_GUARDED_BY(mutex_);

  std::unique_ptr<cluster::StoreLease> lease_;
  BlockingPool thread_{"goakt-lease", 1, ThreadRole::shared};  // last: it uses the connection
};

}  // namespace goakt::node
