#pragma once

#include "goakt/actor/event_stream.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/message/grain_source.h"
#include "goakt/actor/message/remote_actor.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/ports/local_actors.h"
#include "goakt/actor/ports/remote_handles.h"
#include "goakt/actor/ports/task_scheduler.h"
#include "goakt/actor/ref.h"
#include "goakt/actor/reservation.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

// The interface between the runtime and remoting.
namespace goakt {

namespace crdt::internal {
class Replica;
}

namespace polling {
class Poller;
}

class ActorSystem;
class AskGroup;
class Directory;
class GrainDirectory;
class Placer;
class TopicRelay;
struct SystemOptions;

namespace internal {
class StoredHooks;
class System;
}  // namespace internal

// The interface through which an actor system sends messages to the actors of one other node. The
// folder remote/ implements it. Implementations must be thread-safe.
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
  // cannot react to back-pressure any more, so limits of queues do not apply. A tell arrives with
  // the next_hop() of its source.
  virtual Status pass_on(const Address& to, Envelope* message, GrainSource) {
    return deliver(to, message);
  }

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

  // As watch(), but fails with actor_not_found if a grain has another activation by now than the
  // one that has sent that WatchGrainReply::activation. An empty text matches all.
  virtual void watch_activation(const Address& actor, std::string_view /*activation*/,
                                const Pid& watcher, std::function<void(Status)> done) {
    watch(actor, watcher, std::move(done));
  }

  // Sends a command. Calls `done` once, on any thread, possibly before it returns. Without `done`,
  // errors are logged.
  virtual void command(const Address& actor, RemoteCommand command, Duration timeout,
                       std::function<void(Status)> done) = 0;
};

// The callback interface that receives the reply to an ask that is made on behalf of another node
// or an HTTP client. It handles one ask at a time.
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

  // Makes its later asks belong to that group. Requires that none is open.
  void join(const AskGroup& group) { group_ = &group; }

 private:
  friend class RemoteAccess;

  const AskGroup* group_ = nullptr;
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
  // Keeps spawned actors in the database. If it is null, they end with the system.
  std::shared_ptr<internal::StoredHooks> stored = {};
};

// The interface through which remoting and the cluster use an actor system, mainly to send, forward
// and reject messages on behalf of other nodes. Thread-safe and cheap to copy. It must not be used
// after the system has been destroyed. The methods that concern publish-subscribe topics are
// implemented in the folder topics/.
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

  LocalActors actors() const { return LocalActors(system_); }

  RemoteHandles handles() const { return RemoteHandles(system_); }

  TaskScheduler tasks() const { return TaskScheduler(system_); }

  const SystemOptions& options() const;
  const ClusterPorts& ports() const;
  Clock& clock() const;
  // goakt://SYSTEM@HOST:PORT/
  std::string prefix() const;

  // Returns the system's replicated data (cluster/crdt/replica.h), which `make` creates at the
  // first call.
  crdt::internal::Replica& replica(
      const std::function<std::shared_ptr<crdt::internal::Replica>()>& make) const;

  // As ReceiveContext::tell of the actor `from`, for threads that must not block. Returns false if
  // the target has a full mailbox that blocks its senders; the message is then unchanged, and
  // `place` can wait for room.
  [[nodiscard]] bool tell_if_room(const Pid& to, Message& message, const Pid& from,
                                  Reservation& place) const;
  // Puts the tells that threads outside the runtime have sent into their mailboxes, so that later
  // tells of another thread follow them.
  void flush_tells() const;
  // Makes a dead letter of a tell of the actor `from` to the address `to`.
  void reject_tell(std::string to, Message message, const Pid& from, const Error& error) const;

  // Sends an ask with `from` as the sender. The reply or the error goes to `handler`, which must
  // exist until then; at `limit` the error is request_timeout. An empty message only waits for the
  // limit. When the system stops, asks of that kind are not completed, except by an AskGroup. Never
  // blocks: a full mailbox refuses the message, and so does a queue in which it would time out.
  void ask(RefView to, Message message, const Pid& from, TimePoint limit,
           RemoteAskHandler& handler) const;
  // As ActorSystem::ask_async, with `from` as the sender.
  void ask_async(RefView to, Message message, const Pid& from, Duration timeout,
                 std::function<void(Result<Message>)> on_reply) const;

  // As ReceiveContext::try_tell of the actor `from`. Never blocks, as ask(). A message that a grain
  // refuses also becomes a dead letter.
  Status tell(RefView to, Message message, const Pid& from) const;
  // The same for a tell that has come from another node.
  void accept_tell(const GrainId& to, Message message, const Pid& from, GrainSource source) const;
  // Returns the id of a local grain whose new messages wait for earlier ones from another node.
  // They must be sent to the id instead of the handle.
  static std::optional<GrainId> held_grain(const Pid& actor);
  // Returns true for a local grain that has ended, so that its messages go to its next activation.
  static bool is_ended_grain(const Pid& actor);
  // The node of `grain` has accepted tells from these addresses, but not into the grain's mailbox.
  // Until they are there, neither those senders nor this node leave.
  void follow_tells(const Address& grain, const std::set<std::string_view>& senders) const;
  // As tell(), for a message that a full queue to another node must not refuse. The sender must
  // limit the number of these.
  void tell_urgently(const Pid& to, Message message, const Pid& from) const;

  // Sends on a message that a RemoteRoute got, with its sender; an ask is answered by `to`. If it
  // cannot be delivered, it becomes a dead letter, and the ask fails. `was_held`: see
  // RemoteRoute::pass_on; such a message never waits for room in a mailbox.
  void forward(const Pid& to, Message message, bool was_held) const;
  // The same for a remote actor, which needs no handle.
  void forward(const RemoteActor& to, Message message, bool was_held) const;
  // As forward(), for a tell whose sender gets the error instead of a dead letter.
  Status try_forward(const Pid& to, Message message) const;
  // Makes a dead letter of a message that a RemoteRoute got for the address `to`, and lets its ask
  // fail.
  void reject(std::string to, Message message, const Error& error) const;

  // Publishes an event on the event stream. Has no effect after the system has stopped.
  void publish(Event event) const;

  // Records a dead letter for a message of that type that no longer exists.
  void record_dead_letter(std::string_view sender, std::string_view receiver, std::string_view type,
                          const Error& reason) const;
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

  // Properties of a message that a RemoteRoute gets: its sender, which may be empty, whether it is
  // an ask, and the deadline of the ask, if it has one.
  Pid sender_of(const Envelope& message) const;
  static bool is_ask(const Envelope& message);
  std::optional<TimePoint> ask_limit(const Envelope& message) const;
  // Completes the ask with that Envelope::origin. A reply to an ask that is over is dropped.
  static void answer(std::uint64_t origin, Result<Message> answer);

 private:
  ActorSystem& facade_;
  internal::System& system_;
};

}  // namespace goakt
