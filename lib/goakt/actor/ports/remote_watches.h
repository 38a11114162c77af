#pragma once

#include "goakt/actor/internal/pid_set.h"
#include "goakt/actor/pid.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

namespace goakt {
struct RemoteActor;
}

namespace goakt::internal {

class System;

// Tracks the death watches between this node and others, in both directions. A failed node can
// neither report that its actors have ended nor cancel its own watches, so this class does both on
// its behalf. Membership reports the failure of a member that is a goaktd. Any other node, an
// outsider, is probed while there are watches between it and this one. Thread-safe.
class RemoteWatches {
 public:
  // The limit of remote_watchers(), and the part of it that one node can take.
  static constexpr std::size_t kMaxRemoteWatchers = 1'000'000;
  static constexpr std::size_t kMaxWatchersPerNode = 250'000;

  // Returns true if the node, HOST:PORT, is a member of the cluster now.
  using IsMember = std::function<bool(std::string_view node)>;

  explicit RemoteWatches(IsMember is_member) : is_member_(std::move(is_member)) {}

  // Count a watch that an actor of this node has on a remote one.
  void add(const Pid& watcher);
  void remove(const Pid& watcher);

  // Notifies all watchers of actors at that node, HOST:PORT, that these have ended.
  void end(const std::string& node, WallTime at) const;

  // As send_watch(), for a local watcher and an actor on an outsider. The watcher also gets
  // Terminated if that node stays unreachable or is replaced by another process. Returns false, and
  // does nothing, for an actor on a member.
  bool watch_outsider(System& system, const Pid& watcher, const Pid& actor,
                      std::string_view activation);
  // Call it when any watch of an actor at that node has ended.
  void forget_watch(std::string_view node, const Pid& watcher, const Pid& actor);
  // Sends the watches of that outsider again after its next successful probe.
  void renew_later(std::string_view node);

  // See watch_losses.h.
  void on_node_response(std::string_view node, std::uint64_t process, std::uint64_t losses);

  void count_loss() { ++losses_; }

  std::uint64_t losses() const { return losses_; }

  // Count a watcher on that node for an actor of this one. The first returns false at a limit.
  [[nodiscard]] bool add_remote_watcher(const Pid& actor, const std::string& node);
  void remove_remote_watcher(const Pid& actor, const std::string& node);
  std::size_t remote_watchers() const;
  // Call it after add_remote_watcher(). While the node of `watcher` has watchers here and is no
  // member, it is probed. Its watches end if it is unreachable for kDeathWatchLifetime.
  void keep_probing(System& system, const Pid& watcher);

 private:
  // Counts the death watches that one other node holds on actors of this node, for each watched
  // actor and in total.
  struct NodeWatchers {
    std::unordered_map<Pid, std::size_t> by_actor;
    std::size_t sum = 0;
    // One of the watchers, for its route. It need not exist any more.
    std::shared_ptr<const RemoteActor> probed;
    int failed_probes = 0;
  };

  // The actors on one outsider that one actor of this node watches.
  struct WatchedActors {
    PidSet all;
    // The others get Terminated if their request fails, or have been sent one.
    PidSet confirmed;
  };

  // The death watches that actors of this node hold on one outsider.
  struct Outsider {
    PidSet watchers;  // the keys of by_watcher, in a repeatable order
    std::unordered_map<Pid, WatchedActors> by_watcher;
    // One of the actors, for its route. It need not exist any more.
    std::shared_ptr<const RemoteActor> probed;
    int failed_probes = 0;
    std::uint64_t process = 0;  // 0 if the node has not told it
    std::uint64_t losses = 0;
    bool needs_renewal = false;
  };

  void confirm_watch(std::string_view node, const Pid& watcher, const Pid& actor);
  void probe_outsiders(System& system);
  void on_outsider_probed(std::string_view node, bool is_reachable);

  void probe_nodes(System& system);
  void on_probed(const std::string& node, bool is_reachable);
  // Ends the watches that the actors of that node have begun here, without a notification.
  void drop_watchers_of(const std::string& node) const;

  const IsMember is_member_;
  mutable Mutex mutex_;
  PidSet watchers_ GOAKT_GUARDED_BY(mutex_);  // the keys of watch_counts_, in a repeatable order
  std::unordered_map<Pid, std::size_t> watch_counts_ GOAKT_GUARDED_BY(mutex_);
  std::unordered_map<std::string, NodeWatchers> by_node_ GOAKT_GUARDED_BY(mutex_);
  std::size_t remote_watchers_ GOAKT_GUARDED_BY(mutex_) = 0;
  bool is_probe_scheduled_ GOAKT_GUARDED_BY(mutex_) = false;
  std::map<std::string, Outsider, std::less<>> outsiders_ GOAKT_GUARDED_BY(mutex_);
  bool is_outsider_probe_scheduled_ GOAKT_GUARDED_BY(mutex_) = false;
  std::atomic<std::uint64_t> losses_{0};
};

// Returns HOST:PORT of an actor on another node, or an empty string for any other handle.
std::string remote_node_of(const Pid& actor);

// Register and deregister `watcher` with an actor on any node. If the watch cannot begin, the
// watcher gets Terminated.
void send_watch(const Pid& actor, const Pid& watcher, std::string_view activation = {});
void send_unwatch(const Pid& actor, const Pid& watcher);

// For the error of a request to a node. Any other error shows that a process has the port.
bool is_silence(const Error& error);

}  // namespace goakt::internal
