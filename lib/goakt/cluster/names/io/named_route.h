#pragma once

#include "goakt/actor/remote.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/names/io/other_clusters.h"
#include "goakt/cluster/names/registry.h"

#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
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

// An actor on any node, or none. Unlike a Pid, a remote one occupies no entry of a HandleTable.
struct Receiver {
  Pid local = {};
  std::shared_ptr<const RemoteActor> remote = {};

  explicit operator bool() const { return local || remote; }

  friend bool operator==(const Receiver& a, const Receiver& b) {
    if (a.remote == b.remote) return a.local == b.local;
    return a.remote && b.remote && a.remote->address == b.remote->address;
  }
};

// Finds actors by name: first on this node, then in the registry. Waits for a while if an actor is
// being started on another node because its own has left. Thread-safe.
class NameResolver : public std::enable_shared_from_this<NameResolver> {
 public:
  using Found = std::function<void(Result<Receiver>)>;

  // `system` must outlive it. `others` is null if there are no other datacenters.
  NameResolver(ActorSystem& system, std::shared_ptr<remoting::Client> client,
               std::shared_ptr<Registry> registry, std::shared_ptr<OtherClusters> others = {});

  const RemoteAccess& runtime() const { return runtime_; }

  Registry& registry() const { return *registry_; }

  const std::shared_ptr<Registry>& shared_registry() const { return registry_; }

  // Returns the address that stands for a name in dead letters. Error: invalid_argument if no actor
  // can have that name.
  [[nodiscard]] Result<Address> address_of(std::string_view name) const;
  // Error: actor_not_found if the address is one of this node, which does not have the actor.
  [[nodiscard]] Result<Receiver> receiver_at(const Address& address) const;
  [[nodiscard]] Result<Pid> pid_of(const Receiver& actor) const;

  // Nothing reports the end of an actor to the nodes that have cached its address, so a cached
  // address is returned only if its node does not deny having the actor.
  // Calls `done` once, on any thread, possibly before it returns. Errors: actor_not_found,
  // relocation_in_progress, cluster_quorum (the store does not respond), and those of the store.
  void resolve(const std::string& name, Found done) const;
  // The same, including other datacenters: see Directory::discover.
  void discover(const std::string& name, Found done) const;
  // Returns the actor if it is known without asking the store, else none. `likely` saves work if it
  // is the result.
  Receiver cached(const std::string& name, const Receiver& likely = {}) const;
  // The same, including other datacenters.
  Receiver cached_anywhere(const std::string& name, const Receiver& likely = {}) const;
  // Returns the handle of the address that the registry has cached, or an empty one.
  Pid cached_pid(const std::string& name) const;
  // Returns false if the node of that actor has left, or runs GoAkt (Go), whose actors do not move.
  bool can_forward(const Receiver& former) const;

  // The route of a forwarder begins or ceases to hold messages.
  void on_holding(bool is_holding) { holding_ += is_holding ? 1 : -1; }

  bool is_any_holding() const { return holding_ != 0; }

 private:
  // Returns the actor for an address that the registry has. Error: relocation_in_progress if it is
  // one of this node, but the actor is still starting or has moved.
  Result<Receiver> actor_at(const Address& address) const;
  Receiver cached_at(const std::optional<Address>& address, const Receiver& likely) const;
  void find_elsewhere(const std::string& name, Found done) const;
  void resolve_until(TimePoint limit, const std::string& name, Found done) const;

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
// An ask that finds no actor at a cached address is sent once more, to the current one.
// Those of a forwarder have been accepted already, so they wait for an ActorLocator instead.
class NamedRoute final : public RemoteRoute, public std::enable_shared_from_this<NamedRoute> {
 public:
  // A full queue rejects further messages with mailbox_full.
  static constexpr std::size_t kMaxWaiting = 10'000;

  // Error: invalid_argument if no actor can have that name.
  [[nodiscard]] static Result<std::shared_ptr<NamedRoute>> create(
      std::shared_ptr<NameResolver> resolver, std::string_view name);

  // Returns the route for the messages of `actor`, which has moved from this node, or has failed to
  // move here.
  static std::shared_ptr<NamedRoute> of_forwarder(std::shared_ptr<NameResolver> resolver,
                                                  const Pid& actor,
                                                  std::shared_ptr<ActorLocator> locator);

  NamedRoute(std::shared_ptr<NameResolver> resolver, std::string name, std::string path,
             std::shared_ptr<ActorLocator> locator)
      : resolver_(std::move(resolver)),
        name_(std::move(name)),
        path_(std::move(path)),
        locator_(std::move(locator)) {}

  // `was_held`: see deliver_held(). Error: mailbox_full; `message` is then unchanged.
  Status send(Message& message, bool was_held);

  // Returns true if no message waits or travels, so that a new route would behave like this one.
  bool is_idle();

  // Senders have used this local actor instead of the route. Later messages must follow theirs.
  void follow(const Pid& actor);

  Status deliver(const Address& to, Envelope* message) override;
  Status deliver_held(const Address& to, Envelope* message) override;
  void reject_waiting(const Error& why) override;
  void watch(const Address& actor, const Pid& watcher, std::function<void(Status)> done) override;
  void unwatch(const Address& actor, const Pid& watcher) override;
  void command(const Address& actor, RemoteCommand command, Duration timeout,
               std::function<void(Status)> done) override;

 private:
  // Returns true if messages to the last receiver may not have arrived yet.
  bool has_messages_in_transit() const GOAKT_REQUIRES(mutex_);
  // Returns true if messages to `actor` could overtake those that went to its former node.
  bool could_overtake(const Receiver& actor) const GOAKT_REQUIRES(mutex_);
  void note_receiver(const Receiver& actor) GOAKT_REQUIRES(mutex_);
  // Find the actor. One that has moved is in this cluster, so its route searches no others.
  void find(NameResolver::Found done) const;
  Receiver cached(const Receiver& likely) const;
  // Returns the actor if a message can go to it at once, else none.
  Receiver ready_receiver() const GOAKT_REQUIRES(mutex_);
  void set_resolving(bool is_resolving) GOAKT_REQUIRES(mutex_);
  void forward(const Receiver& actor, Message message, bool was_held);
  void ask_again(Message ask);
  void resolve();
  void locate();
  void resolve_later(Duration delay);
  void on_resolved(const Result<Receiver>& actor);
  void flush(Duration timeout, std::function<void(Status)> done);
  // Sends the messages that wait, or makes dead letters of them if the name was not resolved.
  void send_waiting(const Result<Receiver>& actor);

  const std::shared_ptr<NameResolver> resolver_;
  const std::string name_;
  // The receiver in dead letters.
  const std::string path_;
  const std::shared_ptr<ActorLocator> locator_;  // of a forwarder
  // The number of threads that have chosen a receiver and not sent their message yet.
  std::atomic<int> sending_{0};
  Mutex mutex_;
  // Messages that wait until the name is resolved.
  std::vector<Message> waiting_ GOAKT_GUARDED_BY(mutex_);
  bool is_resolving_ GOAKT_GUARDED_BY(mutex_) = false;
  // Flushes that follow the messages that wait.
  std::vector<std::function<void()>> flushes_ GOAKT_GUARDED_BY(mutex_);
  // Where the last message went, and when (Clock::coarse_ms).
  Receiver last_receiver_ GOAKT_GUARDED_BY(mutex_);
  std::int64_t last_sent_ms_ GOAKT_GUARDED_BY(mutex_) = 0;
};

}  // namespace goakt::cluster
