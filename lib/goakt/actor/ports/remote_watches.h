#pragma once

#include "goakt/actor/internal/pid_set.h"
#include "goakt/actor/pid.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <functional>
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
// its behalf. Thread-safe.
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
