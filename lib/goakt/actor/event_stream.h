#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/messages.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace goakt {

// The event that is published when an actor has completed its pre_start and is ready for messages.
struct ActorStarted {
  std::string actor_path;  // The actor's address, as in Pid::path().
  WallTime started_at;     // The system's wall clock at the event.
};

// The event that is published when an actor has stopped.
struct ActorStopped {
  std::string actor_path;  // The actor's address, as in Pid::path().
  WallTime stopped_at;     // The system's wall clock at the event.
};

// The event that is published when an actor has been stopped by its passivation strategy
// (passivation.h).
struct ActorPassivated {
  std::string actor_path;  // The actor's address, as in Pid::path().
  WallTime passivated_at;  // The system's wall clock at the event.
};

// The event that is published when an actor has completed a restart and handles messages again.
struct ActorRestarted {
  std::string actor_path;  // The actor's address, as in Pid::path().
  WallTime restarted_at;   // The system's wall clock at the event.
};

// The event that is published when a suspended actor is reinstated. The actor then handles messages
// again, and keeps its state.
struct ActorReinstated {
  std::string actor_path;  // The actor's address, as in Pid::path().
  WallTime reinstated_at;  // The system's wall clock at the event.
};

// The event that is published when an actor has spawned a child.
struct ActorChildCreated {
  std::string actor_path;  // The child's address, as in Pid::path().
  std::string parent;      // The parent's address.
  WallTime created_at;     // The system's wall clock at the event.
};

// The event that is published when an actor has failed and is suspended. The actor handles no
// messages until its supervisor or an operator intervenes.
struct ActorSuspended {
  std::string actor_path;  // The actor's address, as in Pid::path().
  WallTime suspended_at;   // The system's wall clock at the event.
  std::string reason;      // The text of the failure.
};

// The event that is published when a message could not be delivered, or when its receiver had no
// handler for it. All subscribers to this event share one copy of the message.
struct DeadLetter {
  std::string sender;                      // The address of the actor that sent the message.
  std::string receiver;                    // The address that the message was sent to.
  std::shared_ptr<const Message> message;  // NoMessage if only its type is known
  std::string type;                        // The name of the message type.
  WallTime send_time;                      // The system's wall clock at the event.
  std::string reason;                      // Why the message was not handled, for people.
  ErrorCode code = ErrorCode::dead;        // The same for programs.
};

// A filter for listing dead letters. A dead letter must match all fields of the filter. An empty
// string matches everything.
struct DeadLetterQuery {
  std::string receiver = {};  // path or exact name: "a", "parent/a"
  std::string sender = {};    // path or exact name
  std::string type = {};      // the exact name of the message type
  std::string reason = {};    // matches a part of the reason
  std::size_t limit = 1'000;  // maximum number; the newest are selected
};

// The event that is published when an actor needs the attention of an operator. The causes are:
// - The mailbox holds more messages than SystemOptions::mailbox_soft_limit.
// - A handler occupies its thread, or waits in a co_await, for too long.
// - The runtime has logged a failure of the actor, for example in post_stop or during a restart.
// - The actor has replied to an ask that had already ended.
struct ActorWarning {
  std::string actor_path;  // The actor's address, as in Pid::path().
  WallTime at;             // The system's wall clock at the event.
  std::string reason;      // A description of the condition, for operators.
};

// The event that is published when a node has become a member of the cluster.
struct NodeJoined {
  std::string address;    // The id of the member, HOST:PEERS-PORT.
  WallTime timestamp;     // The system's wall clock at the event.
  std::string name = {};  // The member's node.name, or else its id.
};

// The event that is published when a node has left the cluster because it was shut down.
struct NodeLeft {
  std::string address;    // The id of the member, HOST:PEERS-PORT.
  WallTime timestamp;     // The system's wall clock at the event.
  std::string name = {};  // The member's node.name, or else its id.
};

// The event that is published when a node is removed from the cluster because it has not responded
// for too long. Either the node has crashed, or the network is interrupted. GoAkt (Go) has no such
// event, and publishes NodeLeft instead.
struct NodeFailed {
  std::string address;    // The id of the member, HOST:PEERS-PORT.
  WallTime timestamp;     // The system's wall clock at the event.
  std::string name = {};  // The member's node.name, or else its id.
};

// The event that is published when the leader of the cluster has changed. `address` is empty if the
// cluster now has no leader.
struct LeaderChanged {
  std::string address;    // The id of the new leader, HOST:PEERS-PORT.
  WallTime timestamp;     // The system's wall clock at the event.
  std::string name = {};  // The member's node.name, or else its id.
};

// The event that is published when the cluster begins to relocate the actors of a departed node to
// other nodes.
struct RelocationStarted {
  std::string address;       // The id of the member, HOST:PEERS-PORT.
  WallTime timestamp;        // The system's wall clock at the event.
  std::uint64_t actors = 0;  // The number of actors to relocate.
  std::uint64_t grains = 0;  // Always 0, because grains are not relocated.
  bool best_effort = false;  // Always false; the field mirrors GoAkt's event.
  std::string name = {};     // The member's node.name, or else its id.
};

// The event that is published when some actors of a departed node could not be started on other
// nodes.
struct RelocationFailed {
  std::string address;       // The id of the member, HOST:PEERS-PORT.
  WallTime timestamp;        // The system's wall clock at the event.
  std::uint64_t actors = 0;  // The number of actors that were not started.
  std::uint64_t grains = 0;  // Always 0, because grains are not relocated.
  std::string error;         // The names of the first of these actors, each with the reason.
  std::string name = {};     // The member's node.name, or else its id.
};

// Whether a member gets new actors: only an active one does. In all states, its actors handle
// messages.
enum class MemberState : std::uint8_t {
  active,    // also every GoAkt (Go) node
  cordoned,  // an operator has taken it out of placement
  draining,  // its actors are moving to other members
  drained,   // they have moved
  leaving,   // it is about to stop
};

// A node of the cluster.
struct ClusterMember {
  std::string id = {};                      // HOST:PEERS-PORT, as in NodeJoined::address
  std::string name = {};                    // its node.name, or else its id
  std::string address = {};                 // HOST:PORT of its remoting, as in addresses of actors
  std::vector<std::string> roles = {};      // its cluster.roles, sorted
  MemberState state = MemberState::active;  // as it has last reported

  // Compares all fields.
  bool operator==(const ClusterMember&) const = default;
};

// The cluster as one node sees it at one moment. Other nodes may see it differently. Without a
// cluster, the node is the only member and the leader.
struct ClusterState {
  ClusterMember self = {};                   // this node
  std::vector<ClusterMember> members = {};   // those that are present, the oldest first
  std::optional<ClusterMember> leader = {};  // not set before the node has joined, for example

  // Returns true if this node is the leader. In a partition, each side has one.
  bool is_leader() const { return leader && leader->id == self.id; }

  // Compares all fields.
  bool operator==(const ClusterState&) const = default;
};

// The subscribers of this topic get the ClusterState of their own node after it has changed.
inline constexpr std::string_view kClusterTopic = "goakt.cluster";

// Any event of an actor system (GoAkt's topic.events). Subscribe with ActorSystem::subscribe.
using Event =
    std::variant<ActorStarted, ActorStopped, ActorPassivated, ActorRestarted, ActorReinstated,
                 ActorChildCreated, ActorSuspended, DeadLetter, ActorWarning, NodeJoined, NodeLeft,
                 NodeFailed, LeaderChanged, RelocationStarted, RelocationFailed, FlowFailed>;

// Returns the name of the event's type, for example "ActorStarted".
GOAKT_API std::string_view event_name(const Event& event);

// Returns true for the events that a subscriber receives.
using EventFilter = std::function<bool(const Event&)>;

// Returns a filter for some types: only_events<DeadLetter, ActorSuspended>().
template <class... Types>
EventFilter only_events() {
  return [](const Event& event) { return (std::holds_alternative<Types>(event) || ...); };
}

class EventStream;

// The options of a subscription to the events of an actor system, such as the size of the
// subscriber's queue.
struct SubscribeOptions {
  // Maximum number of events that wait; then the oldest is dropped.
  std::size_t capacity = 8'192;
  // Called on the publishing thread with each event. Must be short and must not lock.
  EventFilter filter = {};
  // Called with each event, one at a time, on a thread that may block; never on the publishing one.
  // If it is set, next() and drain() return nothing.
  std::function<void(const Event&)> callback = {};
};

// The queue of events for one subscriber of an EventStream. When the queue is full, the oldest
// event is dropped and counted. Thread-safe.
class GOAKT_API Subscriber : public std::enable_shared_from_this<Subscriber> {
 public:
  // Creates a queue that no stream fills yet. Programs call ActorSystem::subscribe instead.
  explicit Subscriber(SubscribeOptions options);

  // Returns a random UUID that identifies this subscription.
  const std::string& id() const { return id_; }

  // Returns false once the subscription has ended.
  bool active() const { return active_.load(std::memory_order_acquire); }

  // Ends the subscription. Events that are already queued can still be taken.
  void shutdown();
  // Returns the next event. Waits at most `timeout` for it; returns no value then, or after
  // shutdown().
  std::optional<Event> next(Timespan timeout = {});
  // Removes and returns all queued events. `dropped_before`, if given, gets the value of dropped()
  // at the same moment, which tells exactly where events are missing.
  std::vector<Event> drain(std::uint64_t* dropped_before = nullptr);

  // Returns the number of events that were dropped because the queue was full.
  std::uint64_t dropped() const { return dropped_.load(std::memory_order_relaxed); }

 private:
  friend class EventStream;
  using Shared = std::shared_ptr<const Event>;

  // Returns true if the caller must arrange a call of call_back().
  bool push(const Shared& event);
  bool wants(const Event& event) const;
  void call_back();

  const std::string id_;
  const SubscribeOptions options_;
  std::atomic<bool> active_{true};
  std::atomic<std::uint64_t> dropped_{0};
  Mutex mutex_;
  CondVar arrived_;
  std::deque<Shared> queue_ GOAKT_GUARDED_BY(mutex_);
  bool calling_ GOAKT_GUARDED_BY(mutex_) = false;  // call_back() is running or about to run
};

// Distributes the events of an actor system to subscribers. Publishing never blocks, and without
// subscribers it costs only one atomic load. Thread-safe.
class GOAKT_API EventStream {
 public:
  // Runs a function on another thread, later.
  using Executor = std::function<void(std::function<void()>)>;

  EventStream() = default;

  // The executor runs the callbacks of subscribers.
  explicit EventStream(Executor executor) : executor_(std::move(executor)) {}

  // Adds a subscriber for later events. After close(), the result is already inactive.
  std::shared_ptr<Subscriber> subscribe(SubscribeOptions options = {});
  // No callback begins after this; one that is running continues.
  void unsubscribe(const Subscriber& subscriber);

  // Returns true if there is a subscriber, so that publishers can skip creating an event.
  bool has_subscribers() const { return count_.load(std::memory_order_relaxed) != 0; }

  // Returns the number of subscriptions that unsubscribe() has not removed.
  std::size_t subscribers_count() const { return count_.load(std::memory_order_relaxed); }

  // Queues the event for each subscriber whose filter accepts it.
  void publish(Event event);
  // Ends all subscriptions. Events that wait for callbacks are delivered on the calling thread. The
  // executor must be idle.
  void close();

 private:
  using Subscribers = std::vector<std::shared_ptr<Subscriber>>;

  void replace(Subscribers subscribers) GOAKT_REQUIRES(mutex_);

  const Executor executor_;
  std::atomic<std::size_t> count_{0};
  Mutex mutex_;
  std::shared_ptr<const Subscribers> subscribers_ GOAKT_GUARDED_BY(mutex_) =
      std::make_shared<const Subscribers>();
  bool closed_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt
