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

// The name by which an actor is sought, such as "site", "site/d0" or "site/d0@east". Plain value.
struct ActorName {
  explicit ActorName(std::string_view text);

  // The name of the top-level actor, with the datacenter: "site@east".
  std::string top;
  // The whole path of a descendant: "site/d0". It is empty for a top-level actor.
  std::string path;
};

// Finds an actor by its name, first on this node and then in the cluster's registry. A descendant
// is on the node of its top-level actor. If no such actor exists, the path may be the end of that
// of a local actor. If the actor's node has left and the actor is being restarted on another node,
// the search waits for a limited time. Thread-safe.
class NameResolver {
 public:
  // Runs on any strand. The resolver must outlive it.
  using Search = coro::Task<Result<Receiver>>;
  using Found = std::function<void(Result<Receiver>)>;
  // What must exist on another node for the search of a descendant to succeed.
  enum class Proof : std::uint8_t { top_level, actor };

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
  // Returns the actor of that name in the tree of `top`, without asking another node. Errors: those
  // of LocalActors::find_descendant.
  [[nodiscard]] Result<Receiver> descendant_of(const Receiver& top, const ActorName& name,
                                               const Receiver& likely = {}) const;
  [[nodiscard]] Result<Pid> pid_of(const Receiver& actor) const;

  // Nothing reports the end of an actor to the nodes that have cached its address, so a cached
  // address is returned only if its node does not deny having the actor.
  // Errors: actor_not_found, relocation_in_progress, cluster_quorum (the store does not respond),
  // and those of the store.
  Search resolve(ActorName name, Proof proof = Proof::actor) const;
  // The same, including other datacenters: see Directory::discover.
  Search discover(ActorName name, Proof proof = Proof::actor) const;
  // Runs a search for a caller that is not a coroutine. Calls `done` once, on any thread, possibly
  // before it returns.
  void start(Search search, Found done) const;

  // Returns the actor if it is known without asking the store, else none. `likely` saves work if it
  // is the result.
  Receiver cached(const ActorName& name, const Receiver& likely = {}) const;
  // The same, including other datacenters.
  Receiver cached_anywhere(const ActorName& name, const Receiver& likely = {}) const;
  // Returns the handle of the address that the registry has cached, or an empty one.
  Pid cached_pid(const ActorName& name) const;

  // The number of messages that the routes of forwarders hold, or the other routes.
  std::atomic<std::int64_t>& held(bool by_forwarders) { return held_[by_forwarders ? 1 : 0]; }

 private:
  using TopLevelSearch = Search (NameResolver::*)(std::string name) const;

  Search resolve_top_level(std::string name) const;
  Search discover_top_level(std::string name) const;
  Search find_in_tree(TopLevelSearch find_top, ActorName name, Proof proof) const;
  // Returns false only if the node of the actor denies having it.
  coro::Task<bool> may_have(Address actor) const;
  Receiver cached_top_level(const std::string& name, const Receiver& likely) const;
  // `top` is the cached top-level actor, or none.
  Receiver cached_in_tree(Receiver top, const ActorName& name, const Receiver& likely) const;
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
