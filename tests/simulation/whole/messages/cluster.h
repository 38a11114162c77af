#pragma once

#include "goakt/testkit/cluster/process.h"
#include "tests/simulation/whole/messages/faults.h"
#include "tests/simulation/whole/messages/ledger.h"
#include "tests/simulation/whole/messages/party.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

namespace sim::messages {

// One run of whole nodes, as in a TestCluster: with the runtime, remoting, registry and relocator
// of goaktd, but without gossip, and with a model of etcd. Each node N begins with these actors:
//
//   idle-N     a bystander, which handles each message at once
//   slow-N     has a small mailbox with any overflow policy, and may be stuck for seconds
//   sender-N   tells and asks the actors above on all nodes, by name or by handle
//   mortal-N   sends a burst of tells to its watcher, and stops
//   watcher-N  watches the mortal of the next node, and has a small mailbox that blocks
//
// The first two are relocatable. faults.h has the faults, and ledger.h the invariants.
class Cluster {
 public:
  // Prints the events and the logs to `history`, unless that is null.
  Cluster(std::uint64_t seed, std::ostream* history);
  ~Cluster();

  // Throws goakt::TestFailure if a node or an actor does not start, or if an actor fails.
  void run();

  const Ledger& ledger() const { return ledger_; }

 private:
  using Process = goakt::testkit::Process;

  // An actor, and the process to which its handle belongs.
  struct Actor {
    Process* process;
    goakt::Pid pid;
  };

  void load_plugin(goakt::Plugin& plugin);
  void start_node(Machine node);
  Actor spawn(Machine node, const std::string& name, const std::string& kind);
  Pace draw_pace();
  void add_sender(Machine node, const std::string& name);
  void keep_sending(const Actor& sender, Ledger::Flow& flow, const goakt::Pid& handle);
  void send(goakt::ReceiveContext& ctx, Ledger::Flow& flow, const goakt::Pid& handle,
            std::uint64_t tells);
  void add_flood();
  void add_watch(Machine node);
  // Has no effect if the actor has ended by then, or if its mailbox is full.
  void after(Duration delay, const Actor& actor, std::function<void(goakt::ReceiveContext&)> job);
  void keep_inspecting();
  void run_until(TimePoint time);

  TimePoint now() const { return world_.clock().now(); }

  std::ostream* const history_;
  goakt::testkit::Site site_;
  World& world_ = site_.world;
  const std::shared_ptr<Faults> faults_ = std::make_shared<Faults>(world_);
  Ledger ledger_{world_, *faults_, history_};
  Paces paces_;
  TimePoint load_begin_;
  Machine starting_ = 0;                             // the node that loads the plugin
  std::vector<std::unique_ptr<Process>> processes_;  // including the one that has crashed
  std::vector<Process*> nodes_;
};

}  // namespace sim::messages
