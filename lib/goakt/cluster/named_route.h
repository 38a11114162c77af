#pragma once

#include "goakt/actor/remote.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/other_clusters.h"

#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::remoting {
class Client;
}

namespace goakt::cluster {

class ActorLocator;

// Returns an error of the store of names for those who use a name: it says that the store does not
// respond, which is not clear from a timeout alone.
Error explain_store_error(Error error);

// Finds actors by name: first on this node, then in the registry. Waits for a while if an actor is
// being started on another node because its own has left. Thread-safe.
class NameResolver : public std::enable_shared_from_this<NameResolver> {
 public:
  // How long it waits for an actor that is being relocated, as in GoAkt.
  static constexpr Duration kRelocationTimeout = std::chrono::seconds(3);

  // `system` must outlive it. `others` is null if there are no other datacenters.
  NameResolver(ActorSystem& system, std::shared_ptr<remoting::Client> client,
               std::shared_ptr<Registry> registry, std::shared_ptr<OtherClusters> others = {});

  const RemoteAccess& runtime() const { return runtime_; }

  Registry& registry() const { return *registry_; }

  const std::shared_ptr<Registry>& shared_registry() const { return registry_; }

  remoting::Client& client() const { return *client_; }

  // Calls `done` once, on any thread, possibly before it returns. Errors: actor_not_found,
  // relocation_in_progress, cluster_quorum (the store does not respond), and those of the store.
  void resolve(const std::string& name, std::function<void(Result<Pid>)> done) const;
  // The same, including other datacenters: see Directory::discover.
  void discover(const std::string& name, std::function<void(Result<Pid>)> done) const;
  // Returns the actor if it is known without asking the store, else an empty handle.
  Pid cached(const std::string& name) const;
  // The same, including other datacenters.
  Pid cached_anywhere(const std::string& name) const;
  // Returns false if the node of that actor has left, or runs GoAkt (Go), whose actors do not move.
  bool can_forward(const Pid& former) const;

  // The route of a forwarder begins or ceases to hold messages.
  void on_holding(bool is_holding) { holding_ += is_holding ? 1 : -1; }

  bool is_any_holding() const { return holding_ != 0; }

 private:
  // Returns the handle for an address that the registry has. Error: relocation_in_progress if it is
  // one of this node, but the actor is still starting or has moved.
  Result<Pid> actor_at(const Address& address) const;
  void find_elsewhere(const std::string& name, std::function<void(Result<Pid>)> done) const;
  void resolve_until(TimePoint limit, const std::string& name,
                     std::function<void(Result<Pid>)> done) const;

  const RemoteAccess runtime_;
  const std::shared_ptr<remoting::Client> client_;
  const std::shared_ptr<Registry> registry_;
  const std::shared_ptr<OtherClusters> others_;
  std::atomic<int> holding_{0};
};

// The messages to one name. They go to the actor that has the name when they are sent. While the
// name is being resolved, they wait; then they are sent in their order.
// When the actor has moved, they also wait until its former node has forwarded the earlier ones.
// For an actor that is starting on this node, they wait as long as that takes.
// Those of a forwarder have been accepted already, so they wait for an ActorLocator instead.
class NamedRoute final : public RemoteRoute, public std::enable_shared_from_this<NamedRoute> {
 public:
  // A full queue rejects further messages with mailbox_full.
  static constexpr std::size_t kMaxWaiting = 10'000;

  // Returns a new route with a handle whose messages take it. Error: invalid_argument if no actor
  // can have that name.
  [[nodiscard]] static Result<std::shared_ptr<NamedRoute>> create(
      std::shared_ptr<NameResolver> resolver, std::string_view name);

  // Returns the route for the messages of `actor`, which has moved from this node, or has failed to
  // move here.
  static std::shared_ptr<NamedRoute> of_forwarder(std::shared_ptr<NameResolver> resolver,
                                                  const Pid& actor,
                                                  std::shared_ptr<ActorLocator> locator);

  NamedRoute(std::shared_ptr<NameResolver> resolver, std::string name)
      : resolver_(std::move(resolver)), name_(std::move(name)) {}

  const Pid& handle() const { return handle_; }

  // Senders have used this local actor instead of the route. Later messages must follow theirs.
  void follow(const Pid& actor);

  Status deliver(const Address& to, Envelope* message) override;
  Status deliver_held(const Address& to, Envelope* message) override;
  void reject_waiting(const Error& why) override;
  void watch(const Address& actor, const Pid& watcher) override;
  void unwatch(const Address& actor, const Pid& watcher) override;
  void command(const Address& actor, RemoteCommand command, Duration timeout,
               std::function<void(Status)> done) override;

 private:
  // Returns true if messages to `actor` could overtake those that went to its former node.
  bool could_overtake(const Pid& actor) const GOAKT_REQUIRES(mutex_);
  void note_receiver(const Pid& actor) GOAKT_REQUIRES(mutex_);
  // Find the actor. One that has moved is in this cluster, so its route searches no others.
  void find(std::function<void(Result<Pid>)> done) const;
  Pid cached() const;
  // Returns the actor if a message can go to it at once, else an empty handle.
  Pid ready_receiver() const GOAKT_REQUIRES(mutex_);
  void set_resolving(bool is_resolving) GOAKT_REQUIRES(mutex_);
  Status send(Message message, bool was_held);
  void resolve();
  void locate();
  void resolve_later(Duration delay);
  void on_resolved(const Result<Pid>& actor);
  void flush(Duration timeout, std::function<void(Status)> done);
  // Sends the messages that wait, or makes dead letters of them if the name was not resolved.
  void send_waiting(const Result<Pid>& actor);

  const std::shared_ptr<NameResolver> resolver_;
  const std::string name_;
  // Constant after the creation.
  Pid handle_;
  std::shared_ptr<ActorLocator> locator_;  // of a forwarder
  // The number of threads that have chosen a receiver and not sent their message yet.
  std::atomic<int> sending_{0};
  Mutex mutex_;
  // Messages that wait until the name is resolved.
  std::vector<Message> waiting_ GOAKT_GUARDED_BY(mutex_);
  bool is_resolving_ GOAKT_GUARDED_BY(mutex_) = false;
  // Flushes that follow the messages that wait.
  std::vector<std::function<void()>> flushes_ GOAKT_GUARDED_BY(mutex_);
  // Where the last message went, and when (Clock::coarse_ms).
  Pid last_receiver_ GOAKT_GUARDED_BY(mutex_);
  std::int64_t last_sent_ms_ GOAKT_GUARDED_BY(mutex_) = 0;
};

}  // namespace goakt::cluster
