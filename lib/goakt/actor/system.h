#pragma once

#include "goakt/actor/actor.h"
#include "goakt/actor/detail/factories.h"
#include "goakt/actor/event_stream.h"
#include "goakt/actor/extension.h"
#include "goakt/actor/grain.h"
#include "goakt/actor/handlers.h"
#include "goakt/actor/metric.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/query.h"
#include "goakt/actor/receive_context.h"
#include "goakt/actor/ref.h"
#include "goakt/actor/scheduler.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/actor/system_options.h"
#include "goakt/actor/topic.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <typeinfo>
#include <utility>
#include <vector>

namespace goakt {

namespace internal {
class System;
}  // namespace internal

template <class T>
class Stream;
class StreamHandle;
struct ActivityOptions;

// Runs actors and grains, and owns their threads and timers. In a plugin, goaktd creates the
// system, and ReceiveContext::system returns it. Other programs create their own:
//
//   GOAKT_TRY(const auto system, goakt::ActorSystem::create("shop"));
//   GOAKT_CHECK(system->start());
//   GOAKT_TRY(const auto greeter, system->spawn<Greeter>("greeter"));
//   GOAKT_TRY(const Greeting greeting, greeter.ask(Hello{"Ada"}, 2s));
//
// Methods return their errors in a Result or a Status. Do not call a blocking method, such as ask()
// or query(), in a handler: use the method of ReceiveContext instead.
//
// Thread-safe, except where a method says otherwise. A process may have several systems, but a Pid
// must be used only with its own.
class GOAKT_API ActorSystem {
 public:
  // Creates a system that is not yet running. Errors: name_required, invalid_actor_system_name, and
  // those of the options.
  static Result<std::unique_ptr<ActorSystem>> create(std::string_view name,
                                                     SystemOptions options = {});
  // Stops the system if it is running.
  ~ActorSystem();
  ActorSystem(const ActorSystem&) = delete;
  ActorSystem& operator=(const ActorSystem&) = delete;

  // Starts the threads and the system actors. Errors: actor_system_already_started; a stopped
  // system cannot be started again (actor_system_not_started).
  Status start();
  // Runs the shutdown hooks and stops all actors, children before parents, and the threads. Blocks
  // for at most about SystemOptions::shutdown_timeout. After a timeout, the error names the hook or
  // the actors that have not ended. Errors: actor_system_not_started, request_timeout, and those of
  // hooks and post_stop.
  Status stop();
  // For main(): calls start_hook, and start() unless the hook has done so. Waits for SIGINT or
  // SIGTERM, calls stop_hook and stop(), and returns the exit code of the process. Logs errors.
  int run(const std::function<Status()>& start_hook = {},
          const std::function<Status()>& stop_hook = {});

  // Returns the name that was passed to create(). It is part of every actor's address.
  const std::string& name() const;
  // Returns true after start() has succeeded, until the system stops.
  bool is_running() const;
  // Returns the time since create(). The counter has 32 bits and wraps after 49 days.
  std::chrono::milliseconds uptime() const;
  // Number of user actors, without grains and system actors.
  std::size_t num_actors() const;
  // Returns the members, the leader and this node. Does not block. To follow changes, an actor
  // subscribes to kClusterTopic before it calls this.
  ClusterState cluster_state() const;

  // Creates a top-level actor and calls its pre_start on this thread. If an actor of that name is
  // running, it is returned, unless options.unique is set. Errors: actor_system_not_started,
  // reserved_name, init_failure, actor_already_exists (options.unique, an actor of another class
  // has the name, or another actor has the same address), and those of invalid names and options.
  template <class A, class... Args>
  Result<PidOf<A>> spawn(std::string_view name, SpawnOptions options = {}, Args&&... args) {
    auto spec = internal::spec_of<A>(options, std::forward<Args>(args)...);
    auto pid = internal::spawn_from_spec(*this, name, std::move(spec), std::move(options));
    if (!pid) return unexpected(std::move(pid).error());
    return PidOf<A>(*pid);
  }

  // Creates an actor from a function that handles all its messages. An error that it returns is a
  // failure of the actor. If `name` is empty, the name is a new UUID.
  Result<Pid> spawn_function(std::string_view name, std::function<Status(ReceiveContext&)> function,
                             SpawnOptions options = {});

  // Creates a top-level actor of a registered kind on a member of the cluster, by default chosen
  // round robin. Without a cluster, the actor runs on this node. Blocks: in handlers, use
  // ctx.spawn_on. Errors: actor_already_exists; type_not_registered (no suitable member has the
  // kind); peer_not_found (no member has the role or the address); no_eligible_node (the suitable
  // members are cordoned, or the policy excludes them); cluster_disabled (a singleton needs an
  // actor registry); those of spawn() and of connections.
  Result<Pid> spawn_on(std::string_view name, std::string_view kind,
                       const SpawnOnOptions& options = {}) const;

  // Reads a stream to its end in a new actor of this node, and discards the elements. The name
  // labels its metrics. Requires <goakt/streams.h>. Errors: actor_already_exists (a stream of that
  // name is running), invalid_argument (the name, or Stream::check_transferable),
  // actor_system_not_started.
  template <class T>
  Result<StreamHandle> run(std::string_view name, Stream<T> stream);

  // Makes the actor class A a kind of grain, under its member `kind`. Each activation constructs an
  // A from copies of `args`. Errors: actor_system_not_started, grain_kind_conflict (the kind is
  // registered already), and those of invalid kinds and options.
  template <class A, class... Args>
  Status register_grain(GrainOptions options = {}, const Args&... args) {
    return register_grain<A>(A::kind, std::move(options), args...);
  }

  // As above, under another kind.
  template <class A, class... Args>
  Status register_grain(std::string_view kind, GrainOptions options, const Args&... args) {
    return internal::register_grain_factory(
        *this, internal::grain_factory_of<A>(kind, std::move(options), args...));
  }

  // Makes the class A a kind of activity (<goakt/activities.h>), under its member `kind`. Each
  // attempt constructs an A from copies of `args`. Error: invalid_argument if the kind is
  // registered already, or its name or an option is not valid.
  template <class A, class... Args>
  Status register_activity(const ActivityOptions& options, const Args&... args);

  // Returns a page of the durable grains of class A that match, without activating them. The result
  // includes every change that was acknowledged before the call. Blocks. Errors:
  // grain_not_registered (on this node), invalid_argument, index_incomplete, state_unavailable,
  // state_unreadable, request_timeout.
  template <class A>
  Result<goakt::Page<typename A::DurableState>> query(const Query& selection) const {
    return internal::page_as<typename A::DurableState>(
        internal::query_kind(*this, A::kind, selection));
  }

  // As query(), but returns the number of all grains that match the conditions.
  template <class A>
  Result<std::int64_t> count(const Query& selection) const {
    return internal::count_kind(*this, A::kind, selection);
  }

  // Returns the running or suspended user actor of that name: NAME at the top level, or a path
  // such as TOP/PARENT/NAME. The end of a path is enough if no other local actor has it.
  // Errors: actor_not_found, ambiguous_name.
  //
  // In a cluster that has an actor registry, finds actors on all nodes by their whole paths.
  // The call may then block while the name is being resolved: in handlers,
  // use ctx.tell and ctx.ask with the name instead. If no actor of this cluster has the name, the
  // other datacenters are searched; NAME@DATACENTER searches only that one. Further errors: those
  // of the actor registry.
  Result<Pid> actor_of(std::string_view name) const;
  // Returns true if an actor of that name exists, system actors included. In a cluster, it also
  // finds the top-level actors of other nodes, and may block as actor_of does. The result is false
  // if the actor registry fails; use actor_of to tell that from a missing actor.
  bool actor_exists(std::string_view name) const;
  // Returns all user actors of this node. To read them in pages, use scan_actors.
  std::vector<Pid> actors() const;

  // One page of a paginated list of actors, with the cursor for the next page.
  struct Page {
    std::vector<Pid> actors;  // in the order of the hashes of their names
    std::uint64_t next = 0;   // cursor of the next page; 0 if there is none
  };

  // Returns about `limit` actors after `cursor`, in the order of the hashes of their names. Begin
  // with the cursor 0. Actors that exist during the whole iteration appear at least once.
  Page scan_actors(std::uint64_t cursor, std::size_t limit, bool with_system_actors = false) const;

  // Stops an actor and waits until it has ended. A top-level actor may run on any node of the
  // cluster. Unlike actor_of, kill and respawn need the exact name and search no other datacenter:
  // a retry must not reach another actor. Errors: those of actor_of, request_timeout.
  Status kill(std::string_view name);
  // Restarts an actor on its node, and waits until it has started. Errors: those of kill,
  // init_failure.
  Result<Pid> respawn(std::string_view name);

  // Sends a message to an address in any form (ref.h). With a typed one, only messages that its
  // class handles compile. Does not wait for the activation of a grain, and in a handler not for
  // the lookup of a name: if these fail, the message becomes a dead letter. Errors: those of
  // Pid::tell; for a name, those of actor_of; for a grain, invalid_grain_identity, and
  // grain_not_registered unless another node may have the kind.
  template <class M, Addressable To>
  Status tell(const To& to, M&& message) const {
    internal::check_receiver<To, M>();
    return tell_message(to, internal::to_message(std::forward<M>(message)));
  }

  // Sends a message and blocks until the reply. With a typed address, <R> can be omitted and is the
  // return type of the handler; with other addresses, it defaults to Message. Errors: those of
  // tell() and of Pid::ask; for a grain, grain_activation_failure, grain_activation_barrier_timeout
  // and no_eligible_node.
  template <class R = internal::AsListed, class M, Addressable To>
  Result<internal::ReplyFrom<To, M, R>> ask(const To& to, M&& message, Timespan timeout) const {
    internal::check_receiver<To, M>();
    return internal::reply_as<internal::ReplyFrom<To, M, R>>(
        ask_message(to, internal::to_message(std::forward<M>(message)), timeout));
  }

  // Asks without blocking, for threads of other event loops. Calls `callback(Result<R>)` exactly
  // once, on any thread, possibly before this function returns. The callback must not block.
  // Errors: those of ask(); mailbox_full instead of a wait for room; system_shutting_down.
  template <class R = internal::AsListed, class M, class Callback, Addressable To>
  void ask_async(const To& to, M&& message, Timespan timeout, Callback callback) const {
    internal::check_receiver<To, M>();
    ask_with_callback(
        to, internal::to_message(std::forward<M>(message)), timeout,
        [kept = std::make_shared<Callback>(std::move(callback))](Result<Message> reply) {
          (*kept)(internal::reply_as<internal::ReplyFrom<To, M, R>>(std::move(reply)));
        });
  }

  // Sends a message once after `delay`. Returns the reference of the schedule. A schedule ends with
  // its last message, with the system, and if `to` is a handle, with its actor. A name or a grain
  // is resolved for each message. Errors: scheduler_not_started, undefined_actor, dead,
  // invalid_grain_identity, invalid_message, remoting_disabled (remote handle),
  // schedule_already_exists, schedule_reference_empty.
  template <class M, Addressable To>
  Result<std::string> schedule_once(const To& to, M&& message, Timespan delay,
                                    ScheduleOptions options = {}) {
    internal::check_receiver<To, M>();
    return add_once(to, internal::to_message(std::forward<M>(message)), delay, std::move(options));
  }

  // Sends a message repeatedly at a fixed rate, first after one interval. If the system falls
  // behind, it catches up on the missed messages of at most 24 hours. Errors: as schedule_once,
  // invalid_timer_interval, invalid_message (the message cannot be copied).
  template <class M, Addressable To>
  Result<std::string> schedule(const To& to, M&& message, Timespan interval,
                               ScheduleOptions options = {}) {
    internal::check_receiver<To, M>();
    return add_interval(to, internal::to_message(std::forward<M>(message)), interval,
                        std::move(options));
  }

  // Sends a message at the times of a cron expression (base/formats/cron.h). In a cluster with an
  // actor registry, nodes that have a schedule with the same reference share it: each time, one of
  // them sends the message. Errors: as schedule_once, invalid_cron, trigger_expired,
  // invalid_message.
  template <class M, Addressable To>
  Result<std::string> schedule_cron(const To& to, M&& message, std::string_view expression,
                                    ScheduleOptions options = {}) {
    internal::check_receiver<To, M>();
    return add_cron(to, internal::to_message(std::forward<M>(message)), expression,
                    std::move(options));
  }

  // Ends a schedule. Errors: scheduler_not_started, schedule_reference_not_found.
  Status cancel_schedule(std::string_view reference);
  // Suspends a schedule until resume_schedule(). Errors: scheduler_not_started,
  // schedule_reference_not_found, schedule_suspended (already paused).
  Status pause_schedule(std::string_view reference);
  // Continues a paused schedule: a one-time schedule with its remaining delay, a repeated one with
  // a new interval. Errors: scheduler_not_started, schedule_reference_not_found, schedule_active
  // (not paused).
  Status resume_schedule(std::string_view reference);
  // Returns the state of a schedule. Errors: scheduler_not_started, schedule_reference_not_found.
  Result<ScheduleInfo> find_schedule(std::string_view reference) const;
  // Returns all active and paused schedules, without the timers that actors set for themselves.
  std::vector<ScheduleInfo> list_schedules() const;

  // Sends a message to all actors that have subscribed to the topic, on any node of the cluster.
  // Does not wait: if a mailbox or the queue to another node is full, the message becomes a dead
  // letter there. A message that is not serializable reaches only local subscribers, and becomes a
  // dead letter for other nodes. Errors: actor_system_not_started, invalid_message (it cannot be
  // copied).
  template <class M>
  Status publish(std::string_view topic, M&& message, const PublishOptions& options = {}) {
    return publish_message(topic, internal::to_message(std::forward<M>(message)), options);
  }

  // Returns the topics that actors of this node have subscribed to, ordered by name.
  std::vector<TopicInfo> topics() const;
  // Asks all nodes for their subscribers. Blocks, so do not call it in an actor. Errors:
  // actor_system_not_started, and that of the first node that does not respond within `timeout`.
  Result<TopicStats> topic_stats(std::string_view topic, Timespan timeout) const;

  // Subscribes to the events of event_stream.h, until unsubscribe() or the stop of the system. May
  // be called before start(). Error: actor_system_not_started if the system has stopped.
  Result<std::shared_ptr<Subscriber>> subscribe(SubscribeOptions options = {});
  // Ends a subscription to events. Error: actor_system_not_started.
  Status unsubscribe(const Subscriber& subscriber);

  // Returns the most recent dead letters, the newest last.
  std::vector<DeadLetter> dead_letters(const DeadLetterQuery& query = {}) const;
  // Returns the number of dead letters since the start.
  std::uint64_t dead_letters_count() const;
  // Returns the number of dead letters for one receiver, which is given as in Pid::path().
  std::uint64_t dead_letters_count(std::string_view receiver) const;
  // Sends dead letters again to their receivers, if these exist now, and removes them from the
  // list. Those that cannot be sent stay. Returns how many were sent. Error:
  // actor_system_not_started.
  Result<std::size_t> replay_dead_letters(const DeadLetterQuery& query);

  // Returns the counters of the system. Error: actor_system_not_started.
  Result<SystemMetric> metric() const;
  // Returns sums for each kind of actor, ordered by name. Reads all actors.
  std::vector<KindMetric> kind_metrics() const;

  // Returns the extension with that id, or null if there is none.
  std::shared_ptr<Extension> extension(std::string_view id) const;

  // Returns the extension of class E, or of a class derived from it. Throws an Error if there is
  // none, which in an actor is a failure.
  template <class E>
  E& extension() const {
    for (const auto& candidate : extensions())
      if (E* const found = dynamic_cast<E*>(candidate.get())) return *found;
    throw Error(
        ErrorCode::invalid_argument,
        "no extension of class " + std::string(internal::pretty_name<E>()) + " is registered");
  }

  // Returns all extensions of SystemOptions::extensions.
  const std::vector<std::shared_ptr<Extension>>& extensions() const;

  // Registers a type of dependency, so that other nodes can spawn actors with it on this one.
  template <class D>
  void inject() {
    const D example;
    inject(example.type_name(), [] { return std::make_shared<D>(); });
  }

  // As above, with a function that creates the object. Replaces an earlier one of that name.
  void inject(std::string_view type_name, std::function<std::shared_ptr<Dependency>()> factory);
  // Creates a dependency from its marshalled form. Errors: dependency_type_not_registered,
  // instance_not_dependency, and those of its unmarshal.
  Result<std::shared_ptr<Dependency>> make_dependency(std::string_view type_name,
                                                      std::string_view bytes) const;

  // Returns the system actor that stands for the sender of messages that no actor has sent.
  Pid no_sender() const;

  // For systems with SystemOptions::seed only: runs turns on this thread until there is nothing
  // left to do. Returns false if `max_turns` did not suffice.
  bool run_until_idle(std::size_t max_turns = 1'000'000);

 private:
  friend class RemoteAccess;
  friend class internal::System;

  explicit ActorSystem(std::unique_ptr<internal::System> system);

  Status publish_message(std::string_view topic, Message message, const PublishOptions& options);
  Status tell_message(RefView to, Message message) const;
  Result<Message> ask_message(RefView to, Message message, std::chrono::nanoseconds timeout) const;
  void ask_with_callback(RefView to, Message message, std::chrono::nanoseconds timeout,
                         std::function<void(Result<Message>)> callback) const;
  Result<std::string> add_once(RefView to, Message message, std::chrono::nanoseconds delay,
                               ScheduleOptions options);
  Result<std::string> add_interval(RefView to, Message message, std::chrono::nanoseconds interval,
                                   ScheduleOptions options);
  Result<std::string> add_cron(RefView to, Message message, std::string_view expression,
                               ScheduleOptions options);

  std::unique_ptr<internal::System> system_;
};

template <class E>
E& Context::extension() const {
  return system().extension<E>();
}

template <class A, class... Args>
Result<PidOf<A>> ReceiveContext::spawn(std::string_view name, SpawnOptions options,
                                       Args&&... args) {
  auto spec = internal::spec_of<A>(options, std::forward<Args>(args)...);
  auto pid = internal::spawn_child(self_, name, std::move(spec), std::move(options));
  if (!pid) return unexpected(std::move(pid).error());
  return PidOf<A>(*pid);
}

// Creates a top-level actor for each name. In a cluster, the names are registered in batches, which
// is many times faster than calling ActorSystem::spawn in a loop. All actors get the same options
// and copies of the same arguments. Returns the results in the order of the names. Errors: as
// ActorSystem::spawn; invalid_argument if the name occurs a second time.
template <class A, class... Args>
std::vector<Result<PidOf<A>>> spawn_all(ActorSystem& system, const std::vector<std::string>& names,
                                        const SpawnOptions& options = {}, const Args&... args) {
  std::vector<Result<PidOf<A>>> actors;
  for (Result<Pid>& pid :
       internal::spawn_from_specs(system, names, [&](std::size_t, SpawnOptions& chosen) {
         chosen = options;
         return internal::spec_of<A>(options, args...);
       })) {
    if (pid)
      actors.emplace_back(PidOf<A>(*pid));
    else
      actors.emplace_back(unexpected(std::move(pid).error()));
  }
  return actors;
}

}  // namespace goakt
