#pragma once

#include "goakt/actor/pid.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/crdt/core/store.h"
#include "goakt/cluster/crdt/replicated.h"
#include "goakt/stream/runtime/stream_actor.h"
#include "goakt/stream/runtime/wakeup.h"

#include <atomic>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

// What the handles of one actor system share with its replicator (io/), which exists only in a
// cluster.
namespace goakt::crdt::internal {

// A message that tells the replicator actor that keys of replicated data have been updated on this
// node.
struct LocalChanges {};

// One pending call of Replicated::sync, which exchanges a key with the other members and waits
// until enough of them have responded. The caller sends this object to the replicator actor in a
// shared_ptr. The replicator stores the result in the object and wakes the caller. Thread-safe.
class SyncCall {
 public:
  SyncCall(std::string synced, Level awaited, Duration limit, Waker caller)
      : key(std::move(synced)), level(awaited), timeout(limit), caller_(caller) {}

  void finish(Status outcome);
  // Error: request_timeout if the call has not been finished.
  Status take_outcome();

  const std::string key;
  const Level level;
  const Duration timeout;

 private:
  const Waker caller_;
  Mutex mutex_;
  std::optional<Status> outcome_ GOAKT_GUARDED_BY(mutex_);
};

// The subscriptions of actors to changes of replicated data. Each pair of a subscriber and a key
// has a helper actor that sends the notifications, and this class owns those actors. Thread-safe.
class Subscriptions {
 public:
  using Job = goakt::internal::StreamJob;

  bool contains(const Pid& subscriber, const std::string& key);
  void add(const Pid& subscriber, const std::string& key, const Job* job,
           goakt::internal::StreamActor actor);
  // Stops the actor. With `job`, only if it runs that one.
  void remove(const Pid& subscriber, const std::string& key, const Job* job = nullptr);

 private:
  struct Running {
    const Job* job = nullptr;
    goakt::internal::StreamActor actor = {};
  };

  Mutex mutex_;
  std::unordered_map<Pid, std::map<std::string, Running>> running_ GOAKT_GUARDED_BY(mutex_);
};

// All replicated data (CRDTs) of one actor system, together with the subscriptions to it. The actor
// system owns this object. Thread-safe.
class Replica {
 public:
  // The first call creates it, and only its options count.
  static Replica& of(ActorSystem& system, const core::StoreOptions& options);

  static Replica& of(ActorSystem& system) { return of(system, {}); }

  Replica(ActorSystem& system, const core::StoreOptions& options);

  // Has no effect without a replicator.
  void send_to_replicator(Message message) const;

  // Records what keeps data from being replicated or saved, as a finding for so long. It is logged,
  // unless an earlier problem still lasts.
  void report(const std::string& problem, Duration lasting);
  // Returns the last problem if it still lasts, or an empty text.
  std::string problem() const;

  const RemoteAccess runtime;
  core::Store store;
  Subscriptions subscriptions;
  Guarded<Pid> replicator{Pid()};
  // The node is a member of a cluster, but has no replicator.
  std::atomic<bool> is_disabled{false};
  // The replicator has fetched the data of the members that it found at the join, or given up.
  Completion<> caught_up;
  std::atomic<std::uint64_t> peers{0};
  // These count messages.
  std::atomic<std::uint64_t> sent{0};
  std::atomic<std::uint64_t> received{0};
  std::atomic<std::uint64_t> refused{0};

 private:
  core::StoreOptions complete(core::StoreOptions options);

  mutable Mutex mutex_;
  std::string problem_ GOAKT_GUARDED_BY(mutex_);
  TimePoint problem_ends_ GOAKT_GUARDED_BY(mutex_) = TimePoint::min();
};

}  // namespace goakt::crdt::internal
