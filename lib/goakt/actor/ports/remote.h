#pragma once

#include "goakt/actor/event_stream.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/message/remote_actor.h"
#include "goakt/actor/passivation.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/ref.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/result.h"
#include "goakt/base/thread_role.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <typeinfo>
#include <utility>
#include <vector>

// The interface between the runtime and remoting.
namespace goakt {

namespace polling {
class Poller;
}

class Actor;
class ActorSystem;
class AskGroup;
class Directory;
class GrainDirectory;
class Placer;
class TopicRelay;
struct Behaviour;
struct SystemOptions;

namespace internal {
class System;
}

// For how long a node outside the cluster may be unreachable before its watches are given up.
inline constexpr std::chrono::hours kDeathWatchLifetime{1};

// Commands for an actor on another node.
enum class RemoteCommand : std::uint8_t {
  stop,
  restart,
  reinstate,
  // Ends when all earlier tells are in the actor's mailbox, wherever it has moved meanwhile.
  flush,
};

// The outbound side of remoting for one peer. Implemented by remoting/. Must be thread-safe.
class RemoteRoute {
 public:
  // Gets an ask that has found no actor at that address.
  using OnMissing = std::function<void(const Address& to, Message ask)>;

  RemoteRoute() = default;
  RemoteRoute(const RemoteRoute&) = delete;
  RemoteRoute& operator=(const RemoteRoute&) = delete;
  virtual ~RemoteRoute() = default;

  // Sends a message. Takes ownership. If the message is an ask (RemoteAccess::is_ask), the route
  // must complete it with RemoteAccess::answer, unless it returns an error.
  virtual Status deliver(const Address& to, Envelope* message) = 0;

  // As deliver(), for a message that this node has accepted earlier and held back. Its sender
  // cannot react to back-pressure any more, so limits of queues do not apply.
  virtual Status deliver_held(const Address& to, Envelope* message) { return deliver(to, message); }

  // As deliver(), for an ask that may have another receiver. If the node has no actor at `to`, the
  // ask stays open and goes to `on_missing`, on any thread. That node does not pass the ask on to
  // a grain, or activate one. After an error, `ask` is unchanged.
  virtual Status deliver_or_return(const Address&, Message& /*ask*/, OnMissing) {
    return fail(ErrorCode::remoting_disabled);
  }

  // Makes dead letters of the messages that wait for a receiver, and lets their asks fail.
  virtual void reject_waiting(const Error&) {}

  // Begin and end the death watch of a local actor for a remote one. watch() calls `done` once, on
  // any thread, possibly before it returns.
  virtual void watch(const Address& actor, const Pid& watcher,
                     std::function<void(Status)> done) = 0;
  virtual void unwatch(const Address& actor, const Pid& watcher) = 0;
  // Sends a command. Calls `done` once, on any thread, possibly before it returns. Without `done`,
  // errors are logged.
  virtual void command(const Address& actor, RemoteCommand command, Duration timeout,
                       std::function<void(Status)> done) = 0;
};

// Receives the reply to an ask that another node has sent. Handles one ask at a time.
class RemoteAskHandler {
 public:
  RemoteAskHandler() = default;

  // The asks of the handler belong to that group.
  explicit RemoteAskHandler(const AskGroup* group) : group_(group) {}

  RemoteAskHandler(const RemoteAskHandler&) = delete;
  RemoteAskHandler& operator=(const RemoteAskHandler&) = delete;
  virtual ~RemoteAskHandler() = default;

  // Called once per ask, on any thread, possibly before ask() returns. Must be short.
  virtual void on_reply(Result<Message> reply) = 0;

 private:
  friend class RemoteAccess;

  const AskGroup* const group_ = nullptr;
  internal::System* system_ = nullptr;
  std::uint64_t timer_ = 0;
};

// The interfaces through which an actor system takes part in a cluster. See
// RemoteAccess::create_system.
struct ClusterPorts {
  // The names of the actors of all nodes. If it is null, names belong to this system only.
  std::shared_ptr<Directory> directory = {};
  // The nodes of grains. If it is null, all grains are activated in this system.
  std::shared_ptr<GrainDirectory> grains = {};
  // Connects topics with those of other nodes. If it is null, topics belong to this system only.
  std::shared_ptr<TopicRelay> topic_relay = {};
  // The sockets and loops that the workers serve while the system runs (net/reactor.h). A system
  // with a seed has no workers, and ignores it.
  std::shared_ptr<polling::Poller> poller = {};
};

// What remoting needs of an actor system beyond its public interface. Thread-safe. Must not be used
// after the end of the system. As with ActorSystem, the members that concern topics or the cluster
// are defined in the folders of these.
class GOAKT_INTERNAL_API RemoteAccess {
 public:
  // As ActorSystem::create, for a member of a cluster.
  [[nodiscard]] static Result<std::unique_ptr<ActorSystem>> create_system(std::string_view name,
                                                                          SystemOptions options,
                                                                          ClusterPorts ports);

  explicit RemoteAccess(ActorSystem& system);

  // Sets what ActorSystem::spawn_on uses. Call it before the system starts.
  void set_placer(std::shared_ptr<Placer> placer) const;
  // The same for ActorSystem::cluster_state.
  void set_cluster_state(std::function<ClusterState()> read) const;

  ActorSystem& system() const noexcept { return facade_; }

  const SystemOptions& options() const;
  const ClusterPorts& ports() const;
  Clock& clock() const;
  // goakt://SYSTEM@HOST:PORT/
  std::string prefix() const;

  // Names the kind of a class of actors, for tools and metrics. By default, that is the name of the
  // C++ class. Call it before the system starts.
  void name_kind(const std::type_info& actor_class, std::string_view kind) const;

  // Return the root of the tree of actors and its two children: the parent of the top-level user
  // actors, and that of the runtime's own. The handles are empty before the start.
  Pid root_guardian() const;
  Pid user_guardian() const;
  Pid system_guardian() const;
  // Adds a child to the system guardian of a running system. It gets no PostStart, its failures are
  // ignored, and it stops after the user actors.
  Pid add_system_actor(std::string_view name, std::unique_ptr<Actor> object,
                       const Behaviour& behaviour) const;

  // Returns the system's replicated data (cluster/crdt/replica.h), which `make` creates at the
  // first call.
  void* replica(const std::function<std::shared_ptr<void>()>& make) const;

  // Returns the actor of that name under `parent`, or at the top level if `parent` is empty. Also
  // finds system actors and actors that are suspended or stopping. Returns an empty handle if there
  // is none.
  Pid find(std::string_view parent, std::string_view name) const;
  // Returns the top-level actor of that name if it is starting, or an empty handle. Other nodes can
  // find it as soon as it has claimed its name, so tell_if_room() and ask() accept messages for it.
  Pid find_starting(std::string_view name) const;
  // Returns all user actors at the top level, including those that are starting.
  std::vector<Pid> top_level_actors() const;
  // Returns the former handle of a top-level actor that has moved to another node (move.h), or an
  // empty one.
  Pid find_moved(std::string_view name) const;
  // Returns true if the top-level actor of that name, or the grain with that path, runs on this
  // node, or waits here for the end of its move. Error: relocation_in_progress while it is starting
  // or paused, because it may never handle a message here.
  [[nodiscard]] Result<bool> has_actor(std::string_view name) const;

  // Creates a handle to an actor on another node. Its messages go to `route`. Only a
  // HandleTable releases handles before the end of the system. Error: invalid_argument if no actor
  // can have that name.
  [[nodiscard]] Result<Pid> make_pid(Address address, std::shared_ptr<RemoteRoute> route) const;
  // Keeps a handle from being evicted while the result exists. Returns null for a local actor.
  static std::shared_ptr<const RemoteActor> pin(const Pid& pid);
  // For caches of handles. Returns true if the actor's address still leads to this handle: a local
  // actor accepts messages and is not moving, or a remote handle has not been evicted. For the
  // latter, this counts as a use.
  static bool renew(const Pid& pid);
  // Appends Pid::path(), without a temporary text.
  static void append_path(const Pid& pid, std::string& out);

  // As ReceiveContext::tell of the actor `from`, for threads that must not block. Returns false if
  // the target has a full mailbox that blocks its senders; the message is then unchanged.
  [[nodiscard]] bool tell_if_room(const Pid& to, Message& message, const Pid& from) const;
  // Puts the tells that threads outside the runtime have sent into their mailboxes, so that later
  // tells of another thread follow them.
  void flush_tells() const;
  // Makes a dead letter of a tell of the actor `from` to the address `to`.
  void reject_tell(std::string to, Message message, const Pid& from, const Error& error) const;

  // Sends an ask with `from` as the sender. The reply or the error goes to `handler`, which must
  // exist until then; at `limit` the error is request_timeout. An empty message only waits for the
  // limit. When the system stops, asks of that kind are not completed, except by an AskGroup. Never
  // blocks: a full mailbox refuses the message.
  void ask(RefView to, Message message, const Pid& from, TimePoint limit,
           RemoteAskHandler& handler) const;
  // As ActorSystem::ask_async, with `from` as the sender.
  void ask_async(RefView to, Message message, const Pid& from, Duration timeout,
                 std::function<void(Result<Message>)> on_reply) const;

  // As ReceiveContext::try_tell of the actor `from`. Never blocks, as ask(). A message that a grain
  // refuses also becomes a dead letter.
  Status tell(RefView to, Message message, const Pid& from) const;
  // As tell(), for a message that a full queue to another node must not refuse. The sender must
  // limit the number of these.
  void tell_urgently(const Pid& to, Message message, const Pid& from) const;

  // Sends on a message that a RemoteRoute got, with its sender; an ask is answered by `to`. If it
  // cannot be delivered, it becomes a dead letter, and the ask fails. `was_held`: see
  // RemoteRoute::deliver_held; such a message never waits for room in a mailbox.
  void forward(const Pid& to, Message message, bool was_held) const;
  // The same for a remote actor, which needs no handle.
  void forward(const RemoteActor& to, Message message, bool was_held) const;
  // Makes a dead letter of a message that a RemoteRoute got for the address `to`, and lets its ask
  // fail.
  void reject(std::string to, Message message, const Error& error) const;
  // Sends a command to an actor on any node. Calls `done` as RemoteRoute::command does.
  void command(const Pid& actor, RemoteCommand command, Duration timeout,
               std::function<void(Status)> done) const;

  // From that time on, the user actors of this node start no turn, until another call sets a later
  // time. TimePoint::max() is never. With TimePoint::min(), running turns also end after their
  // current message. Actors that start during a pause run pre_start, and are paused then.
  void pause_actors_at(TimePoint time) const;
  bool are_actors_paused() const;

  // Call it before a thread blocks for at most `timeout`. A seeded system has no other thread that
  // could end the wait, so it runs here until `is_ready` returns true. Returns false if the timeout
  // has passed on its clock instead. Does nothing in other systems.
  [[nodiscard]] bool prepare_wait(const std::function<bool()>& is_ready, Duration timeout) const;

  // Runs a short task at that time on the timer thread.
  void at(TimePoint time, std::function<void()> task) const;

  // The same after a delay, which makes it an Executor.
  void after(Duration delay, std::function<void()> task) const {
    at(clock().now() + delay, std::move(task));
  }

  // Runs a task on a thread of that pool, unless the system stops first.
  void run_in(ThreadPool pool, std::function<void()> task) const;
  // Runs a short task that passes on messages in ThreadPool::delivery. If the system stops first,
  // the task runs on the thread that notices this, because remoting may still take the messages.
  void post(std::function<void()> task) const;

  // Returns a callback that passes its result to `done` through post().
  template <class T>
  std::function<void(Result<T>)> posted(std::function<void(Result<T>)> done) const {
    return [runtime = *this, done = std::move(done)](Result<T> result) {
      runtime.post([done, kept = std::make_shared<Result<T>>(std::move(result))] {
        done(std::move(*kept));
      });
    };
  }

  // Publishes an event on the event stream. Has no effect after the system has stopped.
  void publish(Event event) const;

  // Records a dead letter for a message of that type that no longer exists.
  void record_dead_letter(std::string_view sender, std::string_view receiver, std::string_view type,
                          std::string_view reason) const;
  // Records the dead letter of an ask that has timed out, as the ask of a thread does, and returns
  // the error that describes its receiver.
  Error report_timeout(RefView to, std::string_view type, Duration timeout) const;

  // Returns the number of this node's actors that have subscribed to the topic.
  std::size_t subscribers(std::string_view topic) const;
  // Returns false for a message that was published before, on this node or another, within
  // SystemOptions::message_retention. The identity of a message with an id consists of its
  // publisher, topic and id.
  bool is_first_publication(std::initializer_list<std::string_view> identity) const;
  // Sends the subscribers a message that was published on another node. Error: invalid_message if
  // it cannot be copied.
  Status deliver_published(std::string_view topic, Message message) const;

  // Begin and end the death watch of `watcher` for an actor. One of them may be on another node.
  // Idempotent. If the watch cannot begin, the watcher gets Terminated.
  void watch(const Pid& actor, const Pid& watcher) const;
  void unwatch(const Pid& actor, const Pid& watcher) const;
  // Call it when a node has left the cluster, or has failed. Actors that watch an actor of that
  // node get Terminated, and its names are resolved again. `node` is HOST:PORT of its remoting.
  // Its own watches last until it has been unreachable for kDeathWatchLifetime.
  void node_left(const std::string& node) const;
  // Returns the number of watches that actors of other nodes have on actors of this one.
  std::size_t remote_watchers() const;

  // Properties of a message that a RemoteRoute gets: its sender, which may be empty, whether it is
  // an ask, and the deadline of the ask, if it has one.
  Pid sender_of(const Envelope& message) const;
  static bool is_ask(const Envelope& message);
  std::optional<TimePoint> ask_limit(const Envelope& message) const;
  // Completes the ask with that Envelope::origin. A reply to an ask that is over is dropped.
  static void answer(std::uint64_t origin, Result<Message> answer);

  static std::string role_of(const Pid& pid);
  // The actor's own passivation, else that of the system.
  static Passivation passivation_of(const Pid& pid);
  // The options with which an actor like this one can be spawned on another node. Call it while the
  // actor starts.
  static SpawnOnOptions options_of(const Pid& pid);

 private:
  ActorSystem& facade_;
  internal::System& system_;
};

}  // namespace goakt
