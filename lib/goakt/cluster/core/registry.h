#pragma once

#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/core/actor_record.h"
#include "goakt/cluster/core/closable_store.h"
#include "goakt/cluster/core/heartbeat.h"
#include "goakt/cluster/core/name_cache.h"
#include "goakt/cluster/core/node_lease.h"
#include "goakt/cluster/core/serial_calls.h"
#include "goakt/cluster/core/store.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace goakt::cluster {

// The keys of actors in the store are this prefix and the name, as in GoAkt.
inline constexpr std::string_view kActorPrefix = "actors::";

struct RegistryOptions {
  // HOST:PORT of remoting, as in the addresses of this node's actors.
  std::string node;
  WallTime birthdate = {};
  // When the names of a node that has failed become free. Shorter times cost more renewals.
  Duration ttl = std::chrono::seconds(10);
  // Maximum number of resolved names that are cached.
  std::size_t cache_size = 100'000;
  // Returns the remoting addresses of the other members that are present. Must not block.
  std::function<std::vector<std::string>()> members = [] { return std::vector<std::string>(); };
  // SplitBrainResolver::admit, if the store can lose records or return outdated ones. A name is
  // then claimed only when it is admitted, and lost only if another member uses it.
  std::function<void(const std::string& name, bool asks_all, Store::Callback<void>)> admit = {};

  // These are called one at a time, in order, on any thread, and must not block.

  // The store did not respond in time, so other nodes may soon take over the names of this node.
  // Its actors with claimed names must not handle messages until `on_resumed`.
  std::function<void()> on_suspended = [] {};
  // All claimed names, except those reported by `on_lost` before, belong to this node again.
  std::function<void()> on_resumed = [] {};
  // Another node has taken over the name. Stop the actor.
  std::function<void(const std::string& name)> on_lost = [](const std::string&) {};
};

// The name of an actor that moves to another node. The first node that replaces this version of its
// record has the name.
struct MovingName {
  ActorRecord record;
  // The identity of the store to which the version belongs.
  std::string store = {};
  Version version = 0;
};

// The names of the actors of a cluster. Each name belongs to at most one actor, wherever it runs.
//
// The node that runs an actor claims its name before the actor starts and releases it after the
// actor has stopped. A claim is an entry of the store that names the node's session (NodeLease).
// Other nodes replace the entry only if that session has ended, or if the actor moves to them.
//
// Resolved names are cached. An entry of the cache is dropped when the store reports a change of
// the name or the end of the owner's session; if the store cannot report changes, after 5 seconds.
//
// The same stores are asked again and again whether they still have the records of this node. Of
// two actors with one name, the one without a record is stopped (`on_lost`).
//
// If the store has lost its data, the nodes claim their names again. Until each of them has had the
// time for that, no new names can be claimed, and lookups wait for names that are missing. That
// time ends when a node writes the entry that identifies the store (open_store()).
//
// Every call returns at once, and `done` is called exactly once, on any thread, possibly before the
// call returns. `done` must not block. Apart from its mutexes, the class is a state machine without
// threads and timers: call tick() every tick_interval(). Call close() before the store is
// destroyed. Thread-safe.
class GOAKT_API Registry : public std::enable_shared_from_this<Registry> {
 public:
  template <class T>
  using Callback = Store::Callback<T>;

  // The longest name of an actor in a cluster: keys have at most 255 bytes, as in GoAkt.
  static constexpr std::size_t kMaxName = 247;

  static std::shared_ptr<Registry> create(Store& store, Clock& clock, RegistryOptions options);
  ~Registry();

  // Makes this node known to the store, and waits until it can claim names. Takes up to three times
  // the ttl after a crash of this node, until the previous session at its address has expired.
  // Error: address_in_use if another node has the same address; or an error of the store.
  void start(Callback<void> done);
  // Returns what start() waits for, for people.
  std::string obstacle();
  void tick();

  Duration tick_interval() const noexcept { return lease_->tick_interval(); }

  // Returns a text that identifies the store in which this node can claim names: another store has
  // another one, and so has this one when it has lost its data. Empty while there is no such store.
  std::string store_identity();

  // Releases all names and ends the session. Stop the actors first. If no other node has a session,
  // nobody can start the actors that were handed over, and their names are released, too.
  void stop(Callback<void> done);

  // Lets later calls fail without using the store, which may be destroyed then. Names that are
  // still claimed become free when the session has expired.
  void close();

  // Claims the name in the record's address. `owner` is set by the registry. Errors:
  // actor_already_exists, invalid_argument (the name is too long), cluster_quorum (this node is
  // suspended, or the store has lost its data), or an error of the store; the name is then released
  // as soon as possible.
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

  // Returns true if RegistryOptions::members has that node.
  bool is_member(std::string_view host_port) const;

  // Checks that the name could move now. Errors: actor_not_found, invalid_argument (the actor is
  // not relocatable), cluster_quorum.
  [[nodiscard]] Status check_move(const std::string& name);
  // Gives up the name of an actor that handles no more messages here. Its record remains until
  // take_over() or take_back() succeeds. Errors: as above.
  [[nodiscard]] Result<MovingName> begin_move(const std::string& name);
  // As claim(), on the target of a move, with the new record. Fails if the old one has changed.
  void take_over(ActorRecord record, const MovingName& name, Callback<void> done);
  // Releases the name of an actor that could not start. After take_over(), restores the old record.
  void give_back(const std::string& name);
  // As claim(), on the source of a move. If it succeeds, take_over() fails.
  void take_back(const MovingName& name, Callback<void> done);

  // On the source of a move: the actor runs on another node, although take_back() was tried.
  void end_move(const std::string& name);

  // Returns whether this node has an actor of that name.
  NameUse use_of(const std::string& name);

  // Returns the address of the actor with that name, on whichever node it runs. Errors:
  // actor_not_found, relocation_in_progress (its node has left or failed, and another one may start
  // it), or an error of the store.
  void resolve(const std::string& name, Callback<Address> done);
  // Returns the address if it is known without asking the store.
  std::optional<Address> cached(const std::string& name);
  // Drops a resolved address, because its node says that it has no such actor.
  void forget(const Address& address);
  // Drops the resolved address of an actor that has moved.
  void forget_name(const std::string& name);
  // Drops the resolved addresses of a node that has left the cluster.
  void forget_node(std::string_view host_port);

 private:
  enum class Phase : std::uint8_t {
    claiming,
    held,
    // The claim is being transferred to a new session of this node, or to another store.
    confirming,
    releasing,
  };

  // A name that belongs to this node.
  struct Name {
    Phase phase = Phase::claiming;
    // release() was called while another request was in flight.
    bool is_released = false;
    // The record remains when the name has been released.
    bool is_offered = false;
    // prepare_offer() was called.
    bool is_leaving = false;
    // The claim replaces the record of an actor that waits for its relocation.
    bool is_relocated = false;
    Version version = 0;
    // The encoded record.
    std::string value = {};
    // The one that take_over() has replaced, and the one that give_back() restores.
    std::string previous = {};
    std::string restored = {};
    // Called when the name has been released.
    std::vector<Callback<void>> waiting = {};
  };

  using Names = std::unordered_map<std::string, Name>;

  enum class ClaimMode : std::uint8_t { claim, take_over, take_back };

  // A call of claim().
  struct Claim {
    std::string name;
    std::string value;
    NodeSession session;
    ClaimMode mode;
    Callback<void> done;
  };

  using ClaimPtr = std::shared_ptr<const Claim>;

  // When to look for the record of a claim whose outcome is unknown.
  struct Search {
    TimePoint next;
    // The number of times that there was no such record.
    int reads = 0;
    // The record is offered instead of removed, so that a failed relocation loses no actor.
    bool is_offered = false;
    // For each record that a move has tried to write, the one that belongs in its place. A moving
    // actor always has a record, so that it is relocated if its source fails.
    std::unordered_map<std::string, std::string> restored = {};
  };

  // A record of another node that keeps take_back() from succeeding.
  struct Obstacle {
    Version version = 0;
    TimePoint since{};
  };

  // A request for a name, and the calls of resolve() that wait for it.
  struct Lookup {
    std::vector<Callback<Address>> waiting;
    // The number of those that were made before the request was sent.
    std::size_t asked = 0;
    // The session that was held when the request was sent, if the store was open.
    std::optional<NodeSession> session = {};
    // The last change of the name that was reported since the request was sent.
    Version changed = 0;
    // A session has ended or the actor has moved since the request was sent.
    bool is_outdated = false;
  };

  Registry(Store& store, Clock& clock, RegistryOptions options);

  void finish_start(Status result) GOAKT_REQUIRES(mutex_);

  void on_lease_suspended(TimePoint until);
  void on_lease_held(const NodeSession& session);

  Result<MovingName> find_movable(const std::string& name) const GOAKT_REQUIRES(mutex_);
  // Begins with the version of `former`, which is 0 for a new name.
  void begin_claim(ActorRecord record, const MovingName& former, ClaimMode mode,
                   Callback<void> done);
  // Writes the record as soon as the name is admitted.
  void admit(const ClaimPtr& claim, Version replaced, bool asks_all) GOAKT_REQUIRES(mutex_);
  // Creates the record, or replaces the one of that version.
  void write(const ClaimPtr& claim, Version replaced) GOAKT_REQUIRES(mutex_);
  void on_written(const ClaimPtr& claim, Result<StoreWrite> written);
  // The record was written before `session` was confirmed. If that is the session of the claim, the
  // record is in the right store.
  void on_claim_checked(const ClaimPtr& claim, Version version, const Result<NodeSession>& session);
  // Removes a record whose owner's session may last: one that a claim of this session has left
  // whose outcome was unknown, or one that was offered. Other nodes may have cached it, and would
  // not notice that it is replaced.
  void remove_left(const ClaimPtr& claim, Version version) GOAKT_REQUIRES(mutex_);
  // `owner` is the entry of `session`, which is that of the record with that version, which is in
  // the way of the claim.
  void on_owner_read(const ClaimPtr& claim, Version version, const NodeSession& session,
                     Result<std::optional<StoreEntry>> owner);
  // The record with that version names a session that lasts. After a split, it may be outdated, and
  // would block a moving actor for ever. Replaces it if it remains and no member uses the name.
  void take_back_if_unused(const ClaimPtr& claim, Version version) GOAKT_REQUIRES(mutex_);
  void reject(const ClaimPtr& claim, Error error) GOAKT_REQUIRES(mutex_);
  // Undo a write whose outcome is unknown, if its record exists or appears later.
  void withdraw(const std::string& name) GOAKT_REQUIRES(mutex_);
  void withdraw(const Claim& claim) GOAKT_REQUIRES(mutex_);
  // Returns null unless that record is left of a move that has failed (Search::restored).
  const std::string* find_restored(const std::string& name, const std::string& left) const
      GOAKT_REQUIRES(mutex_);
  void on_search_result(const std::string& name, Result<std::optional<StoreEntry>> entry);

  // Looks for the identity of the store, which shows that names can be claimed. If there is none,
  // the store is new or has lost its data.
  void find_identity() GOAKT_REQUIRES(mutex_);
  void on_identity_read(const NodeSession& session, Result<std::optional<StoreEntry>> identity);
  // Writes the identity if every present member has registered with the store, and none of them
  // knows another store.
  void found_store(const NodeSession& session, const Result<std::vector<StoreEntry>>& sessions);
  void create_identity() GOAKT_REQUIRES(mutex_);
  void open_store(const std::string& identity) GOAKT_REQUIRES(mutex_);
  // What is known of the store does not apply to the current one.
  void forget_store() GOAKT_REQUIRES(mutex_);

  // Transfers all names to the current session and store.
  void transfer_names() GOAKT_REQUIRES(mutex_);
  void confirm(const std::string& name) GOAKT_REQUIRES(mutex_);
  void on_confirmed(const std::string& name, int transfer, std::string value,
                    Result<StoreWrite> written);
  // The name has another record, of an actor of `owner`. Replaces it if that session has ended.
  void find_rival(const std::string& name, Version version, const NodeSession& owner)
      GOAKT_REQUIRES(mutex_);
  // `session` is that of the record with the version `other`, which has the name now.
  void on_rival_read(const std::string& name, int transfer, Version other,
                     const Result<std::optional<StoreEntry>>& session);
  // Replaces the record with the version `other` unless another member uses the name.
  void ask_for_rival(const std::string& name, Version other) GOAKT_REQUIRES(mutex_);
  // Another node seems to have taken over the name. If the store has lost its data and this node
  // has not noticed it yet, that is wrong: the record is left of a claim that will fail.
  void check_loss(const std::string& name) GOAKT_REQUIRES(mutex_);
  // Another node has taken over the name.
  void lose(const std::string& name) GOAKT_REQUIRES(mutex_);
  // Returns true if all names belong to this node, as far as it knows.
  bool is_ready() const GOAKT_REQUIRES(mutex_);
  void resume_if_ready() GOAKT_REQUIRES(mutex_);
  Error not_ready() const GOAKT_REQUIRES(mutex_);

  // A store that cannot report changes may have lost a record or replaced it, for example when the
  // halves of a distributed map merge. Reads the records of some of the names.
  void check_records() GOAKT_REQUIRES(mutex_);
  void on_record_read(const std::string& name, Version version,
                      Result<std::optional<StoreEntry>> entry);

  void end_session(const Callback<void>& done);
  // Removes the records of all nodes, which have ended.
  void remove_all_records(const Callback<void>& done);

  void remove(const std::string& name) GOAKT_REQUIRES(mutex_);
  void on_removed(const std::string& name, Result<StoreWrite> written);
  void erase(const std::string& name) GOAKT_REQUIRES(mutex_);

  void repeat_failed_requests() GOAKT_REQUIRES(mutex_);

  // Returns true if something that was read at that time is still known to be correct.
  bool is_current(TimePoint read_at) const GOAKT_REQUIRES(mutex_);
  const NameCache::Entry* find_cached(const std::string& name) GOAKT_REQUIRES(mutex_);
  void look_up(const std::string& name) GOAKT_REQUIRES(mutex_);
  void on_found(const std::string& name, Result<std::optional<StoreEntry>> entry);
  void on_session_read(const std::string& name, const NameCache::Entry& found, bool is_relocatable,
                       Result<std::optional<StoreEntry>> session);
  // There is no such actor, if the store is the right one and open. Otherwise its node may still
  // register it.
  void on_missing(const std::string& name) GOAKT_REQUIRES(mutex_);
  void finish_lookup(const std::string& name, Result<NameCache::Entry> found)
      GOAKT_REQUIRES(mutex_);
  void forget_resolved(const std::string& name) GOAKT_REQUIRES(mutex_);
  // All resolved names may be outdated.
  void forget_resolved() GOAKT_REQUIRES(mutex_);
  void on_change(const StoreChange& change);

  const std::shared_ptr<ClosableStore> store_;
  Clock& clock_;
  const RegistryOptions options_;
  std::shared_ptr<NodeLease> lease_;
  SerialCalls calls_;

  Mutex mutex_;
  // Null if the store cannot report changes.
  std::unique_ptr<StoreWatch> watch_ GOAKT_GUARDED_BY(mutex_);
  NodeSession session_ GOAKT_GUARDED_BY(mutex_);
  bool has_lease_ GOAKT_GUARDED_BY(mutex_) = false;
  // The lease is held and all names belong to the current session.
  bool is_active_ GOAKT_GUARDED_BY(mutex_) = false;
  bool was_suspended_ GOAKT_GUARDED_BY(mutex_) = false;
  bool is_stopping_ GOAKT_GUARDED_BY(mutex_) = false;
  bool has_handed_over_ GOAKT_GUARDED_BY(mutex_) = false;
  Callback<void> started_ GOAKT_GUARDED_BY(mutex_);
  // Until then, no other node can have taken over the names of a suspended node.
  TimePoint safe_until_ GOAKT_GUARDED_BY(mutex_){};

  // The store of the current session has an identity.
  bool is_open_ GOAKT_GUARDED_BY(mutex_) = false;
  // When this node has noticed that it has none.
  std::optional<TimePoint> new_since_ GOAKT_GUARDED_BY(mutex_);
  // Of the last store that was open.
  std::string store_identity_ GOAKT_GUARDED_BY(mutex_);
  // The store may have lost its data.
  bool is_doubtful_ GOAKT_GUARDED_BY(mutex_) = false;

  Names names_ GOAKT_GUARDED_BY(mutex_);
  // The number of names in the phase `confirming`.
  std::size_t unconfirmed_ GOAKT_GUARDED_BY(mutex_) = 0;
  // Counts the calls of transfer_names() and the sessions. Results of earlier ones are ignored.
  int transfer_ GOAKT_GUARDED_BY(mutex_) = 0;
  // The names whose records are still to be read in this round, and when the next one begins.
  std::vector<std::string> unchecked_ GOAKT_GUARDED_BY(mutex_);
  TimePoint next_check_ GOAKT_GUARDED_BY(mutex_){};
  // Names whose last request has failed.
  std::vector<std::string> failed_ GOAKT_GUARDED_BY(mutex_);
  std::unordered_map<std::string, Search> searches_ GOAKT_GUARDED_BY(mutex_);
  std::unordered_map<std::string, Obstacle> obstacles_ GOAKT_GUARDED_BY(mutex_);
  NameCache cache_ GOAKT_GUARDED_BY(mutex_);
  std::unordered_map<std::string, Lookup> lookups_ GOAKT_GUARDED_BY(mutex_);
  // Names to look up again, because their nodes may register them.
  std::vector<std::string> missing_ GOAKT_GUARDED_BY(mutex_);
  // The sessions of other nodes that had not ended when they were last read, as text, and when that
  // was.
  std::unordered_map<std::string, TimePoint> live_ GOAKT_GUARDED_BY(mutex_);
  // Sessions of other nodes that have ended, as text. They never come back, except when the sides
  // of a distributed map merge. With a store that cannot report changes, this is therefore kept for
  // one tick only.
  std::unordered_set<std::string> ended_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::cluster
