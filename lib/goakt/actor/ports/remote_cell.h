#pragma once

#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/ports/ask_group.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/ports/remote_watches.h"
#include "goakt/base/mutex.h"

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_set>
#include <utility>

// Handles to actors on other nodes are cells with the flag kRemote. Their actor object handles no
// messages but refers to a RemoteActor. Senders check the flag together with those of actors that
// accept no messages, so local sends pay nothing for it. All functions are thread-safe.
namespace goakt::internal {

// Keeps one actor system's handles to actors on other nodes, and carries out operations on those
// actors, such as a stop or a restart. The actor runtime calls it through the interface
// RemoteHooks.
class Remotes final : public RemoteHooks {
 public:
  Remotes(System& system, RemoteWatches::IsMember is_member)
      : watches(std::move(is_member)), system_(system) {}

  void on_stopped() override { callback_asks.close(); }

  std::shared_ptr<const void> pin(const Pid& actor) override;
  Status keep(const Pid& actor) override;
  std::string address_of(const Pid& actor) override;
  Status deliver(const Pid& to, Envelope* message, Refused then) override;
  void command(const Pid& actor, Command command, Duration timeout,
               CompletionPtr completion) override;
  void watch(Cell& watcher, const Pid& actor, std::string_view activation) override;
  void unwatch(Cell& watcher, const Pid& actor, bool has_ended) override;
  bool add_watcher(Cell& actor, const Pid& watcher) override;
  void remove_watcher(Cell& actor, const Pid& watcher) override;

  RemoteWatches watches;
  AskGroup callback_asks{ErrorCode::system_shutting_down};
  std::shared_ptr<Placer> placer;               // constant after the start
  std::function<ClusterState()> cluster_state;  // the same; may be empty

 private:
  System& system_;
  std::atomic<bool> has_refused_handle_{false};
};

inline Remotes& remotes_of(const System& system) {
  return static_cast<Remotes&>(*system.hooks.remote);
}

// The handles of one HandleTable that have passed keep_handle().
struct KeptHandles {
  explicit KeptHandles(std::size_t further) : allowance(further) {}

  // The number that is allowed in addition to affordable_handles().
  const std::size_t allowance;
  std::atomic<std::size_t> count{0};
  Mutex mutex;
  // Advances the evictions of the table, which otherwise only new keys do. Empty after its end.
  std::function<void()> on_refusal GOAKT_GUARDED_BY(mutex);
};

// Returns the number of handles that fill a quarter of the node's memory.
std::size_t affordable_handles(const System& system);

// The name of the actor must be valid.
Pid make_remote_handle(System& system, RemoteActor actor);

// Returns null if the handle is empty, refers to a local actor, or has been evicted. Counts as a
// use. The handle is not evicted while the result exists.
std::shared_ptr<const RemoteActor> remote_actor(const Pid& pid);

// As deliver_or_dead_letter(), for an actor on another node. Returns the error of the route.
Status route_or_dead_letter(System& system, RemoteRoute& route, const Address& to,
                            Envelope* message, bool was_held);
// The same. A message that this node has accepted earlier has a source; see RemoteRoute::pass_on.
Status send_or_dead_letter(System& system, RemoteRoute& route, const Address& to, Envelope* message,
                           std::optional<GrainSource> source);

// Returns false, and does nothing, unless the handle refers to a remote actor and has not been
// evicted.
bool mark_used(const Pid& pid);

// For a new handle, which then counts there from keep_handle() to its end.
void count_when_kept(const Pid& pid, std::shared_ptr<KeptHandles> kept);

// Returns true if the handle has passed keep_handle().
bool is_kept_handle(const Pid& pid);

// Returns the actor of a handle, unless that is pinned or has been used since the last call of this
// function or the next one. Does not count as a use.
std::optional<RemoteActor> unused_actor(const Pid& pid);

// Ends a remote handle and returns true, on the same condition.
bool release_if_unused(const Pid& pid);

// See HandleTable::detach and HandleTable::attach.
void detach_route(const Pid& pid, const std::unordered_set<const RemoteRoute*>& routes,
                  const std::shared_ptr<RemoteRoute>& stand_in);
void attach_route(const Pid& pid, const RemoteRoute& stand_in,
                  const std::shared_ptr<RemoteRoute>& route);

}  // namespace goakt::internal
