#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/go/departed_go_nodes.h"
#include "goakt/cluster/placement/relocation.h"
#include "goakt/cluster/store/store.h"

#include <atomic>
#include <cstdint>
#include <functional>
#include <future>
#include <map>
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
// nodes of GoAkt; what it has left after a minute is done here. Has a thread of its own, and one
// for each open request, so that a slow start delays no other. Thread-safe.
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
  // The outcome of a request to start actors.
  struct Response {
    Relocation::Batch batch;
    std::vector<Relocation::Failure> failures;
  };

  void run();
  bool is_stopping() const;
  // Also returns at wake() and at a response. Returns false if the relocator is stopping.
  bool wait(Duration interval);
  // Lets the records be read at once, and at short intervals again.
  void note_change();

  // Returns true if this node is the oldest goaktd and the quorum is present.
  bool is_responsible(const std::vector<MemberInfo>& members) const;
  // Lets the actors of GoAkt nodes that have left be relocated like all others. Returns false if
  // the store has failed.
  bool adopt_go_actors(std::vector<StoreEntry>& records, const std::vector<MemberInfo>& members);
  // Reads the sessions and, if that is due, the records. Returns false if the store has failed.
  bool look(const std::vector<MemberInfo>& members);
  bool read_records(const std::vector<MemberInfo>& members);
  // Returns when the records must be read again although the sessions and members are the same.
  TimePoint next_read() const;
  std::optional<std::vector<StoreEntry>> list(std::string_view prefix) const;
  // Removes the sessions that have ended according to gossip. Returns true if there were any.
  bool end_sessions(const std::vector<StoreEntry>& sessions,
                    const std::vector<MemberInfo>& members) const;
  // Sends the requests that are due. Does not wait for their responses.
  void start_missing(const std::vector<MemberInfo>& members);
  void take_responses(const std::vector<MemberInfo>& members);
  std::vector<Host> find_targets(const std::vector<MemberInfo>& members) const;
  void hand_over(const Pid& actor, const std::string& target, const std::string& id);
  // These let the target start the actors, and return those that it could not start. They block.
  std::vector<Relocation::Failure> start_on_goaktd(const Relocation::Batch& batch) const;
  std::vector<Relocation::Failure> start_on_go_node(const Relocation::Batch& batch) const;
  void report_failures(const std::vector<MemberInfo>& members);
  void report(const std::vector<MemberInfo>& members, const Relocation::Summary& summary);

  ActorSystem& system_;
  const RelocatorOptions options_;
  std::atomic<std::uint64_t> relocated_{0};
  std::atomic<std::uint64_t> failed_{0};

  mutable Mutex mutex_;
  CondVar changed_;
  bool is_woken_ GOAKT_GUARDED_BY(mutex_) = false;
  bool is_stopping_ GOAKT_GUARDED_BY(mutex_) = false;
  std::vector<Response> responses_ GOAKT_GUARDED_BY(mutex_);

  // Used by the thread only.
  Relocation relocation_;
  // The threads of the open requests, by the id of their batch.
  std::map<std::uint64_t, std::future<void>> requests_;
  // The sessions and the remoting addresses of the members at the last look, and when that was.
  std::vector<StoreEntry> sessions_;
  std::vector<std::string> present_;
  TimePoint looked_at_{};
  // When these have changed last.
  TimePoint changed_at_{};
  // When the records were read. Empty if that was before the last change.
  std::optional<TimePoint> read_at_;
  std::thread thread_;  // last: uses everything above
};

}  // namespace goakt::cluster
