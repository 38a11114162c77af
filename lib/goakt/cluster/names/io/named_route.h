#pragma once

#include "goakt/actor/remote.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/cluster/names/io/other_clusters.h"
#include "goakt/cluster/names/ordered_route.h"
#include "goakt/cluster/names/registry.h"

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::remoting {
class Client;
}

namespace goakt::cluster {

// Returns an error of the store of names for those who use a name: it says that the store does not
// respond, which is not clear from a timeout alone.
Error explain_store_error(Error error);

// An actor on any node, or none. Unlike a Pid, a remote one occupies no entry of a HandleTable.
struct Receiver {
  Pid local = {};
  std::shared_ptr<const RemoteActor> remote = {};

  explicit operator bool() const { return local || remote; }

  bool is_local() const { return remote == nullptr; }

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

  // Count the messages that the routes of forwarders hold.
  void on_held(std::int64_t change) { held_ += change; }

  std::uint64_t held() const { return static_cast<std::uint64_t>(held_.load()); }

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
  std::atomic<std::int64_t> held_{0};
};

// The OrderedRoute of a name, connected to the actors of this node and to remoting. An ask that
// finds no actor at a cached address is sent once more, to the current one.
class NamedRoute final : public RemoteRoute, public OrderedRoute<Message, Receiver> {
 public:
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
      : OrderedRoute(resolver->runtime().clock(), std::move(locator)),
        resolver_(std::move(resolver)),
        name_(std::move(name)),
        path_(std::move(path)) {}

  Status deliver(const Address& to, Envelope* message) override;
  Status deliver_held(const Address& to, Envelope* message) override;
  void reject_waiting(const Error& why) override;
  void watch(const Address& actor, const Pid& watcher, std::function<void(Status)> done) override;
  void unwatch(const Address& actor, const Pid& watcher) override;
  void command(const Address& actor, RemoteCommand command, Duration timeout,
               std::function<void(Status)> done) override;

 private:
  // An actor that has moved is in this cluster, so the route of its forwarder searches no others.
  Receiver cached(const Receiver& likely) const override;
  void find(Callback<Receiver> done) const override;
  Result<Receiver> receiver_at(const Address& address) const override;
  bool is_starting_here() const override;
  bool has_stopped(const Receiver& actor) const override;
  void forward(const Receiver& actor, Message message, bool was_held) override;
  void reject(Message message, const Error& why) override;
  void send_flush(const Receiver& actor, Duration timeout, Callback<void> done) override;
  bool can_forward(const Receiver& former) const override;
  void after(Duration delay, std::function<void()> task) override;

  void post(std::function<void()> task) override { resolver_->runtime().post(std::move(task)); }

  void on_held(std::int64_t change) override { resolver_->on_held(change); }

  void ask_again(Message ask);

  const std::shared_ptr<NameResolver> resolver_;
  const std::string name_;
  // The receiver in dead letters.
  const std::string path_;
};

}  // namespace goakt::cluster
