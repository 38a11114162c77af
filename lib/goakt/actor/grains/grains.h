#pragma once

#include "goakt/actor/grains/grain_directory.h"
#include "goakt/actor/grains/grain_kind.h"
#include "goakt/actor/grains/grain_trails.h"
#include "goakt/actor/grains/lookup_backlog.h"
#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/flush_grain.h"
#include "goakt/actor/messages.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <array>
#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace goakt::internal {

// Routes messages to grains, and activates grains on demand (docs/internals/runtime.md#grains).
//
// An active grain is an ordinary actor, and senders deliver to its mailbox directly. If a grain is
// not active on this node, this class keeps its messages in a waiting queue, one per grain id. They
// stay there until the GrainDirectory has found the grain in the cluster or has activated it. When
// a grain is deactivated, the messages left in its mailbox also move to its waiting queue.
//
// If a grain is found on another node than the one to which this node has sent its last tells, new
// messages are held in the queue until a FlushGrain has followed those tells. A new activation does
// the same for the tells that its predecessor has left over on another node.
//
// Invariant: while a grain's mailbox accepts messages, its waiting queue is empty, or its cell has
// the flag kArrived. So a new message cannot overtake an older one. Thread-safe.
class Grains final : public GrainHooks {
 public:
  explicit Grains(System& system) : system_(system) {}

  System& system() const { return system_; }

  // -- Kinds

  // Errors: those of ActorSystem::register_grain.
  Status add_kind(GrainFactory factory);

  // Returns the first of a list, or null.
  const GrainKind* kinds() const { return first_kind_.load(std::memory_order_acquire); }

  const GrainKind* find_kind(std::string_view kind) const;

  // -- Messages

  // Returns the actor of a grain of this node in any state, or an empty handle.
  Pid find(const GrainId& id) const;
  Pid find_active(const GrainId& id) const override;
  Status send(const GrainId& id, Message message, Refused then) override;
  Status route(const GrainId& id, Message message, GrainSource source) override;
  void follow_tells(const Address& grain, const std::set<std::string_view>& senders) override;
  Duration activation_timeout(const GrainId& id) const override;
  bool is_known_elsewhere(const GrainId& id) const override;

  std::size_t waiting_messages() const override { return waiting_; }

  // Also counts those that follow_tells() is following on other nodes.
  bool has_waiting_messages() const;

  // -- Activations

  // See GrainAccess::activate.
  Result<Pid> activate(const GrainId& id, const ActivationCause& cause,
                       const std::optional<Address>& predecessor = {});
  void evict_idle() override;
  void deactivate(Cell& cell) override;
  bool pass_to_newer_member(Cell& cell, Envelope* message) override;
  // Sets the cause with which a grain that is ending here is located next, in place of that of its
  // first message.
  void set_next_cause(const GrainId& id, ActivationCause cause);
  bool awaits_tells(Cell& cell) override;
  void take_mailbox(Cell& cell, Envelope* closed_inbox) override;
  void release(Cell& cell) override;

  // Gets each activation of a grain on this node before its first turn. It is called with a lock
  // held, and may only post to the actor.
  using Observer = std::function<void(const Pid&)>;
  // Calls it at once if the grain is active. Returns false if the grain has an observer already.
  bool observe(const GrainId& id, Observer observer);
  // No call of the observer runs or begins after this.
  void stop_observing(const GrainId& id);

  // Returns the system actor in whose turns a queue is served. The callers of this class may be
  // handlers or the threads of the cluster's protocols, which must not be held up. An id always
  // has the same activator of its kind, so two activations of a grain never begin at once.
  Pid activator_of(const GrainId& id) const;

  // Makes dead letters of the messages that wait.
  void on_actors_stopped(TimePoint deadline) override;

 private:
  // Further messages are refused with mailbox_full.
  static constexpr std::size_t kMaxWaiting = 1'000'000;
  // Only for short queues of kinds without a backlog of lookups, so that a flood to one grain or
  // one kind leaves room for the others.
  static constexpr std::size_t kReservedWaiting = 100'000;
  static constexpr std::size_t kShortQueue = 100;

  struct Waiting {
    Message message;
    GrainSource source;
    std::shared_ptr<const void> hold = {};  // see SentTells::hold
  };

  struct Queue {
    std::vector<Waiting> messages;
    // For each flush of a former route, the source of the tells that it is following.
    std::multiset<GrainSource> flushed = {};
    // The number of former activations whose leftovers a flush is following.
    int predecessors = 0;
    bool is_locating = false;  // or waits for its turn to be
    Pid opening = {};          // the grain, if open_mailbox() has been posted to it
    std::optional<ActivationCause> next_cause = {};

    bool is_flushing() const { return !flushed.empty() || predecessors != 0; }
  };

  struct Flush {
    GrainId id;
    std::optional<Address> former;
    FlushGrain message;
    std::function<void()> on_end;
    // Expires when no other thread is sending a tell that the flush must follow.
    std::weak_ptr<const void> sending = {};
  };

  // See SentTells::hold. Null stands for all senders that cannot move.
  using Holds = std::set<std::shared_ptr<const void>>;

  struct alignas(64) Shard {
    Mutex mutex;
    std::unordered_map<GrainId, Queue> queues GOAKT_GUARDED_BY(mutex);
    GrainTrails trails GOAKT_GUARDED_BY(mutex);
    std::unordered_map<GrainId, Observer> observers GOAKT_GUARDED_BY(mutex);
  };

  Result<Pid> spawn_activator(const std::string& name);
  // Returns true if the calling thread would otherwise wake a worker, only to wait for it.
  bool may_locate_here() const;

  Shard& shard_of(const GrainId& id) { return shards_[id.hash() % shards_.size()]; }

  Status route(const GrainId& id, Message message, GrainSource source, Refused then,
               bool uses_cache);
  // Sends an ask to a node that may no longer have the grain, and then returns it.
  Status ask_unconfirmed(const RemoteActor& owner, Message ask);
  // Returns the waiting messages of the grain, without the asks that are over. Those that are held,
  // or have another cause than a given one, stay in the queue in their order.
  std::vector<Waiting> take_waiting(Shard& shard, const GrainId& id,
                                    const ActivationCause* cause = nullptr)
      GOAKT_REQUIRES(shard.mutex);
  // Moves the waiting messages into the mailbox, and lets later ones go there directly unless some
  // are held. Requires the turn of the grain, which is running afterwards.
  void open_mailbox(const GrainId& id, Cell& cell);
  // The end of an activation calls these before and after its cell leaves the table of names.
  void take_back(const GrainId& id, std::vector<Message> mailbox);
  // If `locates_here`, a lookup that is due may begin on the calling thread.
  void resume(const GrainId& id, bool locates_here = false);
  LookupBacklog& backlog_of(const GrainId& id);
  bool has_room_to_wait(Shard& shard, const GrainId& id, const Message& message)
      GOAKT_REQUIRES(shard.mutex);
  // Requires a place in the backlog, which it passes on when the lookup has ended. A kind may be
  // registered meanwhile, so backlog_of() could return another one.
  void begin_to_locate(const GrainId& id, LookupBacklog& backlog);
  void locate(const GrainId& id, LookupBacklog& backlog);
  void on_located(const GrainId& id, LookupBacklog& backlog, const ActivationCause& cause,
                  const Result<GrainDirectory::Owner>& owner);
  void pass_on(const RemoteActor& owner, Waiting waiting);
  // Has open_mailbox() called in the turn of a grain that is arriving.
  void open_mailbox_soon(const GrainId& id, const Pid& actor);
  Status reject(const GrainId& id, Message message, Error error,
                Refused then = Refused::dead_letter);

  // -- The order of tells (grain_order.cc)

  // Returns true if the message has to wait for the end of a flush.
  bool is_held(const GrainId& id, const Queue& queue, const Message& message,
               GrainSource source) const;
  // Returns true if later messages of the same sender must not overtake this one.
  static bool leaves_trail(const Message& message);
  // For a message that is about to go to another node. Keep the result until it has been sent.
  std::shared_ptr<const void> note_departure(Shard& shard, const GrainId& id, const Address& to,
                                             Message& message, GrainSource source)
      GOAKT_REQUIRES(shard.mutex);
  // See GrainDirectory::mark_tells. A tell that follow_tells() is following has not arrived.
  GrainTrails::Mark mark_tells() const;
  // Returns false for a flush that only goes where earlier tells have gone.
  static bool needs_activation(const Message& message);
  // Sends such a flush along the trail of a grain that is not active here, or ends it.
  void follow_trail(Shard& shard, const GrainId& id, const Message& flush)
      GOAKT_REQUIRES(shard.mutex);
  // Returns true if the next activation of a grain that has ended here has to wait for this node.
  bool has_leftovers(const GrainId& id);
  void await_leftovers(const GrainId& id, const Address& predecessor);
  bool awaits_leftovers(const GrainId& id);
  // For a grain that has stopped and is not released yet. Lets the senders of its waiting messages
  // leave. These become leftovers, unless they are held.
  void let_senders_go(const GrainId& id);
  // For a message that has reached the grain. Returns true if it is a flush that ends here.
  bool answer_flush(const Message& message) const;
  // Begins a flush if the last tells went to another node than that of `owner`, which is null for
  // this node.
  void flush_if_moved(Shard& shard, const GrainId& id, const RemoteActor* owner)
      GOAKT_REQUIRES(shard.mutex);
  void begin_arrival_flush(const GrainId& id, const Address& grain, Holds holds);
  void end_arrival_flush(const GrainId& id, const Address& grain);
  void begin_flush(Flush flush);
  void send_flush_after(Duration delay, std::shared_ptr<const Flush> flush, Duration timeout);
  // `end` removes the flush from the queue.
  void end_flush(const GrainId& id, const std::function<void(Queue&)>& end);

  System& system_;
  Mutex kinds_mutex_;
  std::unique_ptr<GrainKind> owned_kinds_ GOAKT_GUARDED_BY(kinds_mutex_);
  std::size_t further_activators_ GOAKT_GUARDED_BY(kinds_mutex_) = 0;
  std::atomic<const GrainKind*> first_kind_{nullptr};

  std::array<Shard, 64> shards_;
  std::atomic<std::size_t> waiting_{0};
  LookupBacklog foreign_backlog_;  // for all kinds that this node lacks

  mutable Mutex arrivals_mutex_;  // may be locked while a shard is
  // For each address with an open flush of follow_tells(), the senders of later tells. They share
  // the next flush, because each flush takes a place in a waiting queue of that node.
  std::unordered_map<std::string, Holds> next_arrivals_ GOAKT_GUARDED_BY(arrivals_mutex_);
};

inline Grains& grains_of(const System& system) {
  return static_cast<Grains&>(*system.hooks.grains);
}

}  // namespace goakt::internal
