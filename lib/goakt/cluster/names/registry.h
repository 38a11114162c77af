#pragma once

#include "goakt/base/address.h"
#include "goakt/base/async/executor.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/heartbeat.h"
#include "goakt/cluster/names/address_cache.h"
#include "goakt/cluster/names/claims.h"
#include "goakt/cluster/names/lookup.h"
#include "goakt/cluster/names/registry_session.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/store/store.h"

#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace goakt::cluster {

struct RegistryOptions {
  NodeAddress node;
  WallTime birthdate = {};
  // When the names of a node that has failed become free. Shorter times cost more renewals.
  Duration ttl = std::chrono::seconds(10);
  // Maximum number of resolved names that are cached.
  std::size_t cache_size = 100'000;
  // Returns the route that is cached with an address, or null if that is one of this node. Must
  // neither block nor call the registry.
  std::function<std::shared_ptr<RemoteRoute>(const Address&)> route_to = [](const Address&) {
    return std::shared_ptr<RemoteRoute>();
  };
  // Asks the goaktd of a cached address whether it still has the actor. Must not block. If it is
  // empty, the store is read instead.
  std::function<void(const Address&, Callback<bool>)> has_actor = {};
  // Maximum number of lookups that wait for the store. Further ones fail with mailbox_full.
  std::size_t max_lookups = 1'000'000;
  // Returns the other goaktd that are present. Must not block.
  std::function<std::vector<NodeAddress>()> members = [] { return std::vector<NodeAddress>(); };
  // Returns true if only members run actors (Authority::govern). Must not take a
  // lock.
  std::function<bool()> are_members_complete = [] { return false; };
  // Returns true if the process of that session is another member that is present. Must not block.
  std::function<bool(const NodeSession&)> is_of_peer = [](const NodeSession&) { return false; };
  // The session of a node that is not among the members is about to end
  // (Authority::trusts_gossip).
  bool trusts_gossip = false;
  // Asks the other members, if the store can lose records or return outdated ones. A name is
  // then claimed only when it is admitted, and lost only if another member uses it.
  std::function<void(const std::string& name, Version, bool asks_all, Callback<void>)> admit = {};
  // Returns true if `admit` need not be asked, unless for all members. Must not take a lock.
  std::function<bool()> admits_at_once = [] { return false; };

  RestartCheck check_restart = always_restart;
  // Is awaited before a claim continues an actor that restarts by itself after the failure of its
  // node. The result becomes part of the new record. May be empty, and must not block.
  std::function<void(const ActorRecord& former, Callback<Takeovers>)> take_over = {};

  // The lease calls the next three in order. They must not wait, not even for the registry.

  // The actors with claimed names may handle messages until that time, which each renewal of the
  // lease advances. It is TimePoint::min() while the node is suspended.
  std::function<void(TimePoint)> on_deadline = [](TimePoint) {};
  // The store did not respond in time, so other nodes may soon take over the names of this node.
  std::function<void()> on_suspended = [] {};
  // All claimed names, except those reported by `on_lost` before, belong to this node again.
  std::function<void()> on_resumed = [] {};

  // These are called in order, on any thread, and must not block.

  // Another node has taken over the name. Stop the actor.
  std::function<void(const std::string& name)> on_lost = [](const std::string&) {};
  // This node has written the record of a singleton or, if the value is empty, no longer has it.
  // It has a moving one until Claims::end_move().
  std::function<void(const StoreEntry& record)> on_singleton = [](const StoreEntry&) {};
};

// This node's interface to the actor registry, which ensures that each name belongs to at most one
// actor in the cluster. The name of a grain is its GrainId::path(). The work is done by Session,
// Claims and Lookup, which run on one Strand; this class connects them and makes them callable from
// any thread.
//
// A node claims a name before it starts the actor, and releases the name after the actor has
// stopped. A claim is an entry in the cluster's key-value store (Store), and identifies the node's
// session. Another node replaces the entry only if that session has ended, or if the actor moves to
// that node.
//
// Every call returns at once. Its callback `done` is called exactly once, on any thread, possibly
// before the call returns. A slow callback would delay all claims and lookups, so `done` must obey
// ThreadRole::control: it may only wake a thread or post the result. Call close() before the Store
// is destroyed.
class GOAKT_INTERNAL_API Registry {
 public:
  // The lease runs on `control`. Everything else runs on `bulk`, or on the thread that brings a
  // request or a response if its step is short. Both must run until stop() has ended.
  static std::shared_ptr<Registry> create(Store& store, Clock& clock, Executor control,
                                          const Executor& bulk, RegistryOptions options);
  ~Registry();

  // Makes this node known to the store, and waits until it can claim names. Takes up to three times
  // the ttl after a crash of this node, until the previous session at its address has expired.
  // Error: address_in_use if another node has the same address; or an error of the store.
  void start(Callback<void> done);
  // Releases all names and ends the session. Stop the actors first. The records of relocatable
  // actors remain, also if this is the last node, so that any later node starts them again.
  void stop(Callback<void> done);

  // Lets open and later calls fail without using the store, which may be destroyed then. Names that
  // are still claimed become free when the session has expired.
  void close();

  // Returns the result of a function of a part: `registry.run(&Claims::begin_move, name)`.
  template <class Part, class Function, class... Arguments>
  auto run(Function Part::*function, Arguments&&... arguments) {
    const auto inside = strand_->enter();
    return (part<Part>().*function)(std::forward<Arguments>(arguments)...);
  }

  // Starts a coroutine of a part: `registry.serve(done, &Claims::claim, record)`. `done` may be
  // null. Further error: system_shutting_down.
  template <class Part, class T, class... Parameters>
  void serve(std::type_identity_t<Callback<T>> done,
             coro::Task<Result<T>> (Part::*coroutine)(Parameters...),
             std::type_identity_t<Parameters>... arguments) {
    if (!done) done = [](const Result<T>&) {};
    strand_->serve<T>(std::move(done),
                      [&] { return (part<Part>().*coroutine)(std::move(arguments)...); });
  }

  // The same for a coroutine of another strand: `co_await registry.call(&Claims::claim, record)`.
  template <class Part, class T, class... Parameters>
  coro::Pending<Result<T>> call(coro::Task<Result<T>> (Part::*coroutine)(Parameters...),
                                std::type_identity_t<Parameters>... arguments) {
    return coro::Strand::current().call<T>(
        [this, coroutine, ... arguments = std::move(arguments)](Callback<T> done) mutable {
          serve(std::move(done), coroutine, std::move(arguments)...);
        });
  }

  // As Lookup::resolve(), but a cached name does not need the strand.
  void resolve(const std::string& name, Callback<Address> done);

  // -- These never wait for the strand.

  std::optional<Address> cached(const std::string& name) { return lookup_.cached(name); }

  // Only Lookup changes it. It is empty after close(), and may outlive the registry.
  const std::shared_ptr<AddressCache>& cache() const { return cache_; }

  NameUse use_of(const std::string& name, Version version) const {
    return claims_.use_of(name, version);
  }

  std::optional<Address> predecessor_of(const std::string& name) const {
    return claims_.predecessor_of(name);
  }

  // Returns true if RegistryOptions::members has that node.
  bool is_member(const NodeAddress& node) const;
  // Drops the resolved addresses of a node that has left the cluster.
  void forget_node(const NodeAddress& node);

 private:
  Registry(Store& store, Clock& clock, Executor control, const Executor& bulk,
           RegistryOptions options);

  template <class Part>
  Part& part() {
    return std::get<Part&>(std::tie(session_, claims_, lookup_));
  }

  Session::Hooks session_hooks();
  Lease::Events lease_events();
  Claims::Options claims_options();
  void on_store_change(const StoreChange& change);
  coro::Task<Status> release_and_end();

  const RegistryOptions options_;
  std::atomic<bool> is_stopping_{false};
  const std::shared_ptr<coro::Strand> strand_;
  Session session_;
  Claims claims_;
  const std::shared_ptr<AddressCache> cache_;
  Lookup lookup_;
  std::unique_ptr<StoreWatch> watch_;
};

}  // namespace goakt::cluster
