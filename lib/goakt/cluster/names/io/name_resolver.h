#pragma once

#include "goakt/actor/ports/remote.h"
#include "goakt/base/address.h"
#include "goakt/base/async/executor.h"
#include "goakt/base/async/task.h"
#include "goakt/base/result.h"
#include "goakt/cluster/names/other_clusters.h"
#include "goakt/cluster/names/registry.h"

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::remote {
class Client;
}

namespace goakt::cluster {

// Returns an error of the store of names for those who use a name: it says that the store does not
// respond, which is not clear from a timeout alone.
Error explain_store_error(Error error);

// A possibly empty reference to a local or remote actor. A Pid for a remote actor occupies an entry
// in a table of limited size (HandleTable), which a Receiver does not.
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

// Finds an actor by its name, first on this node and then in the cluster's registry. If the actor's
// node has left and the actor is being restarted on another node, the search waits for a limited
// time. Thread-safe.
class NameResolver {
 public:
  // Runs on any strand. The resolver must outlive it.
  using Search = coro::Task<Result<Receiver>>;
  using Found = std::function<void(Result<Receiver>)>;

  // `system` must outlive it. `others` is null if there are no other datacenters.
  NameResolver(ActorSystem& system, std::shared_ptr<remote::Client> client,
               std::shared_ptr<Registry> registry, std::shared_ptr<OtherClusters> others = {});

  const RemoteAccess& runtime() const { return runtime_; }

  // The timer thread of the runtime.
  const Executor& timers() const { return timers_; }

  Registry& registry() const { return *registry_; }

  const std::shared_ptr<Registry>& shared_registry() const { return registry_; }

  // Null if there are no other datacenters.
  const std::shared_ptr<OtherClusters>& others() const { return others_; }

  // Returns the address that stands for a name in dead letters. Error: invalid_argument if no actor
  // can have that name.
  [[nodiscard]] Result<Address> address_of(std::string_view name) const;
  // Error: actor_not_found if the address is one of this node, which does not have the actor.
  [[nodiscard]] Result<Receiver> receiver_at(const Address& address) const;
  [[nodiscard]] Result<Pid> pid_of(const Receiver& actor) const;

  // Nothing reports the end of an actor to the nodes that have cached its address, so a cached
  // address is returned only if its node does not deny having the actor.
  // Errors: actor_not_found, relocation_in_progress, cluster_quorum (the store does not respond),
  // and those of the store.
  Search resolve(std::string name) const;
  // The same, including other datacenters: see Directory::discover.
  Search discover(std::string name) const;
  // Runs a search for a caller that is not a coroutine. Calls `done` once, on any thread, possibly
  // before it returns.
  void start(Search search, Found done) const;

  // Returns the actor if it is known without asking the store, else none. `likely` saves work if it
  // is the result.
  Receiver cached(const std::string& name, const Receiver& likely = {}) const;
  // The same, including other datacenters.
  Receiver cached_anywhere(const std::string& name, const Receiver& likely = {}) const;
  // Returns the handle of the address that the registry has cached, or an empty one.
  Pid cached_pid(const std::string& name) const;

  // The number of messages that the routes of forwarders hold, or the other routes.
  std::atomic<std::int64_t>& held(bool by_forwarders) { return held_[by_forwarders ? 1 : 0]; }

 private:
  // Returns the actor for an address that the registry has. Error: relocation_in_progress if it is
  // one of this node, but the actor is still starting or has moved.
  Result<Receiver> actor_at(const Address& address) const;
  // Drops an address from the cache of the registry, before the next call of this search.
  void forget(const Address& address) const;
  Receiver cached_at(const std::optional<Address>& address, const Receiver& likely) const;
  Search find_elsewhere(std::string name) const;

  const RemoteAccess runtime_;
  const Executor timers_;
  const std::shared_ptr<remote::Client> client_;
  const std::shared_ptr<Registry> registry_;
  const std::shared_ptr<OtherClusters> others_;
  std::array<std::atomic<std::int64_t>, 2> held_{};
};

}  // namespace goakt::cluster
