#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/core/departed_go_nodes.h"
#include "goakt/cluster/core/relocation.h"
#include "goakt/cluster/core/store.h"

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

namespace goakt {
class ActorSystem;
class Pid;
}  // namespace goakt

namespace goakt::remoting {
class Client;
}

namespace goakt::cluster {

class ActorDirectory;
class Membership;
class MemberStates;
class SharedRules;
struct MemberInfo;

struct RelocatorOptions {
  std::shared_ptr<const Membership> membership;
  std::shared_ptr<remoting::Client> client;
  // Has the names of the actors.
  std::shared_ptr<Store> store;
  // Ends the session of a node that gossip has declared dead, which requires the split-brain
  // resolver. Otherwise only its lease decides: even a refused connection may be a firewall.
  bool trusts_gossip = false;
  std::shared_ptr<ActorDirectory> directory;
  std::shared_ptr<const MemberStates> states;
  std::shared_ptr<const SharedRules> rules;
  // Has what GoAkt nodes have sent before they left.
  std::shared_ptr<DepartedGoNodes> departed_go_nodes;
  Logger log = {};
  // Called for "actor.relocated" with the name and the new node, and for "relocation.finished" with
  // the node that has left and the numbers. The other events are on the system's event stream.
  std::function<void(std::string_view type, std::string subject, std::string text)> on_event =
      [](std::string_view, const std::string&, const std::string&) {};
};

// Frees the names of nodes that have failed, and starts the actors of nodes that have left or
// failed on other members (Relocation), while this node is the oldest goaktd and the quorum is
// present. The leader of the cluster can be a GoAkt (Go) node, which then does this for the other
// nodes of GoAkt; what it has left after a minute is done here. Has a thread of its own.
// Thread-safe.
class GOAKT_API Relocator {
 public:
  // `system` must outlive it.
  Relocator(ActorSystem& system, RelocatorOptions options);
  // Calls close().
  ~Relocator();
  Relocator(const Relocator&) = delete;
  Relocator& operator=(const Relocator&) = delete;

  // Looks for missing actors at once, because the members have changed.
  void wake();
  // Begins nothing new. Does not wait.
  void stop();
  // Moves the singletons of this node to other members, because it is about to stop. Those that no
  // other member can run stay. Blocks.
  void hand_over_singletons();
  // Stops, and waits for open requests to other members. These end when the client is closed.
  void close();

  // The numbers of actors since the start of this node.
  std::uint64_t relocated() const { return relocated_; }

  std::uint64_t failed() const { return failed_; }

 private:
  void run();
  // Returns false if the relocator is stopping.
  bool wait(Duration interval);
  bool is_stopping() const;

  // Returns true if this node is the oldest goaktd and the quorum is present.
  bool is_responsible(const std::vector<MemberInfo>& members) const;
  // Lets the actors of GoAkt nodes that have left be relocated like all others. Returns false if
  // the store has failed.
  bool adopt_go_actors(std::vector<StoreEntry>& records, const std::vector<MemberInfo>& members);
  // Reads the store, and starts what is missing. Returns when to do that again.
  Duration look(const std::vector<MemberInfo>& members);
  std::optional<std::vector<StoreEntry>> list(std::string_view prefix) const;
  // Removes the sessions that have ended according to gossip. Returns true if there were any.
  bool end_sessions(const std::vector<StoreEntry>& sessions,
                    const std::vector<MemberInfo>& members) const;
  // Returns false if no member can start actors now.
  bool start_missing(const std::vector<MemberInfo>& members);
  std::vector<Host> find_targets(const std::vector<MemberInfo>& members) const;
  void hand_over(const Pid& actor, const std::string& target, const std::string& id);
  // Lets a GoAkt node start the actors. Returns those that it could not start.
  std::vector<Relocation::Failure> start_on_go_node(const Relocation::Batch& batch) const;
  void report(const std::vector<MemberInfo>& members, const Relocation::Summary& summary);

  ActorSystem& system_;
  const RelocatorOptions options_;
  std::atomic<std::uint64_t> relocated_{0};
  std::atomic<std::uint64_t> failed_{0};

  mutable Mutex mutex_;
  CondVar changed_;
  bool is_woken_ GOAKT_GUARDED_BY(mutex_) = false;
  bool is_stopping_ GOAKT_GUARDED_BY(mutex_) = false;

  // Used by the thread only.
  Relocation relocation_;
  std::vector<StoreEntry> sessions_;
  // The remoting addresses of the members when the records were last read.
  std::vector<std::string> present_;
  TimePoint next_full_look_{};
  // When the members have changed last.
  TimePoint changed_at_{};
  std::thread thread_;  // last: uses everything above
};

}  // namespace goakt::cluster
