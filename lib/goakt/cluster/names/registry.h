#pragma once

#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/executor.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/heartbeat.h"
#include "goakt/cluster/names/moving_name.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/store/store.h"

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {

struct RegistryOptions {
  NodeAddress node;
  WallTime birthdate = {};
  // When the names of a node that has failed become free. Shorter times cost more renewals.
  Duration ttl = std::chrono::seconds(10);
  // Maximum number of resolved names that are cached.
  std::size_t cache_size = 100'000;
  // Returns the other goaktd that are present. Must not block.
  std::function<std::vector<NodeAddress>()> members = [] { return std::vector<NodeAddress>(); };
  // The session of a node that is not among them is about to end (RelocatorOptions::trusts_gossip).
  bool trusts_gossip = false;
  // SplitBrainResolver::admit, if the store can lose records or return outdated ones. A name is
  // then claimed only when it is admitted, and lost only if another member uses it.
  std::function<void(const std::string& name, Version, bool asks_all, Store::Callback<void>)>
      admit = {};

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
  // It has a moving one until end_move().
  std::function<void(const StoreEntry& record)> on_singleton = [](const StoreEntry&) {};
};

// The names of the actors of a cluster. Each name belongs to at most one actor, wherever it runs.
// The name of a grain is its GrainId::path().
// This is the thread-safe interface of Session, Claims and Lookup, which run on one Strand.
//
// The node that runs an actor claims its name before the actor starts and releases it after the
// actor has stopped. A claim is an entry of the store that names the node's session. Other nodes
// replace the entry only if that session has ended, or if the actor moves to them.
//
// Every call returns at once, and `done` is called exactly once, on any thread, possibly before the
// call returns. `done` shares a queue with all claims and lookups, so it has ThreadRole::control: it
// only wakes a thread or posts the result. Call close() before the store is destroyed.
class GOAKT_API Registry {
 public:
  template <class T>
  using Callback = Store::Callback<T>;

  // The longest name of an actor in a cluster: keys have at most 255 bytes, as in GoAkt.
  static constexpr std::size_t kMaxName = 247;

  // The lease runs on `control`. Everything else runs on `bulk`, or on the thread that brings a
  // request or a response if its step is short. Both must run until stop() has ended.
  static std::shared_ptr<Registry> create(Store& store, Clock& clock, Executor control, const Executor& bulk, RegistryOptions options);
  ~Registry();

  // Makes this node known to the store, and waits until it can claim names. Takes up to three times
  // the ttl after a crash of this node, until the previous session at its address has expired.
  // Error: address_in_use if another node has the same address; or an error of the store.
  void start(Callback<void> done);
  // Returns a description of what start() is waiting for.
  std::string startup_blocker();

  // Returns a text that identifies the store in which this node can claim names: another store has
  // another one, and so has this one when it has lost its data. Empty while there is no such store.
  std::string store_identity();

  // Releases all names and ends the session. Stop the actors first. The records of relocatable
  // actors remain, also if this is the last node, so that any later node starts them again.
  void stop(Callback<void> done);

  // Lets open and later calls fail without using the store, which may be destroyed then. Names that
  // are still claimed become free when the session has expired.
  void close();

  // Claims the name in the record's address. `owner` is set by the registry. Errors:
  // actor_already_exists, quarantined, invalid_argument (the name is too long), cluster_quorum
  // (this node is suspended, or the store has lost its data), or an error of the store; the name is
  // then released as soon as possible.
  void claim(ActorRecord record, Callback<void> done);
  // Releases a claimed name. If the store does not respond, `done` gets the error, and the registry
  // tries again until it succeeds.
  void release(
      const std::string& name, Callback<void> done = [](const Status&) {});

  // Releases the name of an actor that has stopped because this node stops. If the actor is
  // relocatable, its record remains, and another node can start it as soon as the session has
  // ended.
  void hand_over(const std::string& name);
  // Releases the name of an actor that has stopped because another node should run it. Its record
  // remains, and any node can start it as soon as `done` has got the record. If the actor is not
  // relocatable, its name is released, and `done` gets nothing. Error: that of the store.
  void offer(const std::string& name, Callback<std::optional<std::string>> done);
  // Announces offer() for an actor that is about to stop. From now on, resolve() asks the store,
  // and does not return this node for an actor that is relocatable.
  void prepare_offer(const std::string& name);

  // Notes in the record of a claimed name that its actor has crashed this process at `time`. Tries
  // until the store has the record. Error: actor_not_found.
  void count_crash(const std::string& name, WallTime time, std::string cause, Callback<void> done);

  // Returns true if RegistryOptions::members has that node.
  bool is_member(const NodeAddress& node) const;

  // Checks that the name could move now. Errors: actor_not_found, invalid_argument (the actor is
  // not relocatable), cluster_quorum.
  [[nodiscard]] Status check_move(const std::string& name);
  // Lets another node take over the name of an actor that handles no more messages here. Its record
  // remains until take_over() or take_back() succeeds. Errors: as above.
  [[nodiscard]] Result<MovingName> begin_move(const std::string& name);
  // As claim(), on the target of a move, with the new record. Fails if the old one has changed.
  void take_over(ActorRecord record, const MovingName& name, Callback<void> done);
  // Releases the name of an actor that could not start. Restores the record that the claim has
  // replaced, if the actor was moving or waiting for its relocation.
  void give_back(const std::string& name);
  // As claim(), on the source of a move. If it succeeds, take_over() fails.
  void take_back(const MovingName& name, Callback<void> done);

  // On the source of a move: the actor runs on another node.
  void end_move(const std::string& name);

  // Tells a member whether this node has an actor of that name. `version` is that of the last
  // record of the member's actor, or 0 for a new one. The source of a move uses the name until the
  // outcome is known, unless the member continues the moving actor: its version is then no older.
  NameUse use_of(const std::string& name, Version version);
  // Returns the names of the singletons that start or run on this node, or are moving from it.
  std::vector<std::string> singletons();

  // Returns the address of the actor with that name, on whichever node it runs. Errors:
  // actor_not_found, relocation_in_progress (its node has left or failed, and another one may start
  // it), quarantined, or an error of the store.
  void resolve(const std::string& name, Callback<Address> done);
  // Returns the address if it is known without asking the store.
  std::optional<Address> cached(const std::string& name);
  // Drops a resolved address, because its node says that it has no such actor.
  void forget(const Address& address);
  // Drops the resolved address of an actor that has moved.
  void forget_name(const std::string& name);
  // Drops the resolved addresses of a node that has left the cluster.
  void forget_node(const NodeAddress& node);

 private:
  struct Parts;

  Registry(Store& store, Clock& clock, Executor control, const Executor& bulk, RegistryOptions options);

  const RegistryOptions options_;
  const std::unique_ptr<Parts> parts_;
};

}  // namespace goakt::cluster
