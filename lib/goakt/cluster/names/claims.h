#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/members/heartbeat.h"
#include "goakt/cluster/names/record_checksums.h"
#include "goakt/cluster/names/registry_session.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/store.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

namespace goakt::cluster {

// The registry record of an actor that is moving to another node. The node that first replaces this
// version of the record becomes the owner of the actor's name.
struct MovingName {
  ActorRecord record;
  // The identity of the store to which the version belongs.
  std::string store = {};
  Version version = 0;
  // The record as it is stored. Another release of goaktd may encode it differently.
  std::string encoded = {};
};

// Manages the actor names that this node owns in the registry
// (docs/internals/membership.md#names). Each name is in one of these states:
//
//   acquiring ──> held ──> releasing
//                 ↑  ↓
//             registering ──> (lost)
//
// A name is `registering` while its record is written again, for example because the node has a new
// session or the registry has lost the record. The name is lost if another node has taken it
// meanwhile.
//
// In every state except `held`, exactly one coroutine works on the name, and only that coroutine
// may change its state or erase it. A name in the state `held` has no coroutine, and causes no
// requests to the registry.
class GOAKT_INTERNAL_API Claims {
 public:
  // Why a name is released. It determines what becomes of the record.
  enum class Reason : std::uint8_t {
    // The record is removed.
    stopped,
    // The record that the claim has replaced is restored, so a move or relocation loses no actor.
    start_failed,
    // The record of what must run remains without an owner, and any node may claim it at once.
    offered,
    // The record of what must run remains, and any node may claim it when the session has ended.
    node_stopping,
  };

  struct Options {
    // See RegistryOptions::admit.
    std::function<void(const std::string& name, Version, bool asks_all, Callback<void>)> admit;
    std::function<bool()> admits_at_once;
    std::function<bool(const NodeSession&)> is_of_peer;
    // This node has acquired or given up the name, or is about to.
    std::function<void(const std::string& name)> on_change;
    // See RegistryOptions. These two are called outside the strand.
    std::function<void(const std::string& name)> on_lost;
    std::function<void(const StoreEntry& record)> on_singleton;
    // See RegistryOptions.
    RestartCheck check_restart = always_restart;
    std::function<void(const ActorRecord& former, Callback<Takeovers>)> take_over = {};
  };

  Claims(coro::Strand& strand, Store& store, Session& session, Options options);

  // Claims the name in the record's address, and sets its `owner`. Errors: actor_already_exists,
  // quarantined, held_off, invalid_argument (the name is too long), cluster_quorum (this node is
  // suspended, or the store has lost its data), or an error of the store; the name is then released
  // as soon as possible.
  coro::Task<Status> claim(ActorRecord record);
  // Like claim(), but never replaces a record, even one of an ended session. If the name has a
  // record, returns it and claims nothing.
  coro::Task<Result<std::optional<StoreEntry>>> claim_if_free(ActorRecord record);
  // Like claim(), for an actor that is being relocated: it only replaces a record. Without one, the
  // actor has been stopped since its relocation began, and the error is actor_not_found.
  coro::Task<Status> adopt(ActorRecord record);
  // Returns the result of the first attempt. A failed one is repeated until it succeeds.
  coro::Task<Status> release(std::string name, Reason reason);
  // The same for a grain whose unhandled tells this node passes on. A record without an owner
  // remains in any case, so that the next claim gets a predecessor_of().
  coro::Task<Status> release_with_leftovers(std::string name, Reason reason);
  // Refuses further claims and releases all names. The records of what must run remain.
  coro::Task<> release_all();

  // Announces offer() for an actor that is about to stop. From now on, lookups ask the store, and
  // do not return this node if the actor is relocatable. Returns the record that will be offered.
  std::optional<std::string> prepare_offer(const std::string& name);
  // Releases the name of an actor that has stopped because another node should run it. Returns the
  // record with which any node can start it now, or nothing if the actor is not relocatable.
  coro::Task<Result<std::optional<std::string>>> offer(std::string name);

  // Checks that the name could move now. Errors: actor_not_found, invalid_argument (the actor is
  // not relocatable), cluster_quorum.
  [[nodiscard]] Result<MovingName> find_movable(const std::string& name) const;
  // Gives up the claim of an actor that handles no more messages here, but leaves its record and
  // uses the name until end_move() or a successful take_back(). Errors: as above.
  [[nodiscard]] Result<MovingName> begin_move(const std::string& name);
  // As claim(), on the target of a move, with the new record. Fails if the old one has changed.
  coro::Task<Status> take_over(ActorRecord record, MovingName name);
  // As claim(), on the source of a move. If it succeeds, take_over() fails.
  coro::Task<Status> take_back(MovingName name);
  // On the source of a move: the actor runs on another node.
  void end_move(const std::string& name);

  // Tells a member whether this node has an actor of that name. `version` is that of the last
  // record of the member's actor, or 0 for a new one. The source of a move uses the name until the
  // outcome is known, unless the member continues the moving actor: its version is then no older.
  // It may be called outside the strand, so that heartbeats do not wait for it.
  NameUse use_of(const std::string& name, Version version) const;
  // Returns the address in the record with leftovers that the claim of a grain has replaced. It may
  // be called outside the strand, too.
  std::optional<Address> predecessor_of(const std::string& name) const;

  // Returns the names of the singletons that start or run on this node, or are moving from it.
  std::vector<std::string> singletons() const { return {singletons_.begin(), singletons_.end()}; }

  // Returns the address of the actor if it runs here and is not stopping for an offer.
  std::optional<Address> address_of(const std::string& name) const;

  // These return an encoded record, or an empty text: that of an actor which holds its name now,
  // and that of an actor that must run, which the claim of the name has replaced.
  std::string held_record(const std::string& name) const;
  std::string replaced_record(const std::string& name) const;
  // Makes the claim behave as if it had replaced that record, which a failed start then leaves.
  void continue_record(const std::string& name, const ActorRecord& record);

  Status check_restart(const ActorRecord& record) const { return options_.check_restart(record); }

  bool contains(const std::string& name) const { return names_.contains(name); }

  // Returns true if the outcome of a recent write is unknown.
  bool has_doubts() const { return !in_doubt_.empty(); }

  bool is_leaving(const std::string& name) const;
  // Returns the record that belongs in place of `stored`, which differs if a late or failed write
  // has left it.
  const std::string& corrected(const std::string& name, const std::string& stored) const;

  // -- Keeping the store in line with the running actors (claims_repair.cc)

  // Runs until the strand is closed.
  coro::Task<> audit();
  // The record of the name may have been removed, or any record may have changed.
  void suspect(const std::string& name);

  void suspect_all() { is_all_suspect_ = true; }

  // The map may lose records now.
  void on_members_changed();
  // See Session::Hooks.
  void forget_versions();
  void register_all(bool is_disputed);

 private:
  enum class Mode : std::uint8_t { spawn, adopt, take_over, take_back };

  enum class State : std::uint8_t { acquiring, held, registering, releasing };

  struct Name {
    State state = State::acquiring;
    // Set by release(). It takes effect as soon as the name is held.
    std::optional<Reason> release = {};
    // What use_of() reports.
    NameUse use = NameUse::claiming;
    bool is_leaving = false;
    bool has_leftovers = false;
    // The session has expired since the record was written, so another node may own the name.
    bool is_disputed = false;
    // The encoded record, and its version in the current store; 0 if that is another store.
    std::string value = {};
    Version version = 0;
    // The version of the actor's last record in any store, also on the source of its move.
    Version last_version = 0;
    // The record to restore if the actor does not start; empty if there is none.
    std::string fallback = {};
    // What predecessor_of() reports. Few claims have one.
    std::shared_ptr<const Address> predecessor = {};
    coro::Waiters<void> released = {};
    // That of the record with which the name was last held.
    RecordChecksums::Share share = {};
  };

  // Tracks a name for which the outcome of a registry write is unknown, for example after a
  // timeout. Such a write may leave a record that places the actor on this node, although the actor
  // does not run here. The write may also take effect late, so Claims reads the name's record
  // several times, and corrects it if necessary.
  struct InDoubt {
    // The number of reads that have found no such record.
    int reads = 0;
    // The fallbacks of the records that may have been written. The empty key has the record that a
    // claim may have removed without writing its own.
    std::unordered_map<std::string, std::string> fallbacks = {};
    // What the last release of the name has left in place of its record, or was to. It replaces
    // other records of this node, too; they are removed if it is empty.
    std::string successor = {};
  };

  // `former` is empty except in a move. With `obstacle`, a record in the way is stored there
  // instead of being displaced.
  coro::Task<Status> acquire(ActorRecord record, Mode mode, MovingName former,
                             StoreEntry* obstacle = nullptr);
  coro::Task<Status> write_claim(const std::string& name, Name& claim, Mode mode, Expected expected,
                                 StoreEntry* obstacle);
  // Decides whether a claim may overwrite `other`, and returns the condition of that write.
  coro::Task<Result<Expected>> displace(const std::string& name, Name& claim, Mode mode,
                                        const StoreEntry& other);
  // Notes in the claim, if it matters, that it continues the actor of a node that has failed.
  coro::Task<> note_takeover(Name& claim, ActorRecord former);
  // Returns the condition for overwriting a record that other nodes may have cached.
  coro::Task<Result<Expected>> invalidate(const StoreEntry& entry);
  coro::Task<Status> admit(const std::string& name, Version version, bool asks_all);
  void hold(const std::string& name, Name& claim);
  coro::Task<> give_up(std::string name, Name& claim);
  void erase(const std::string& name);
  // The same without Options::on_change, which would keep the record that has refused a claim from
  // being cached.
  void erase_silently(const std::string& name);
  void report_singleton(StoreEntry record);
  void forget_singleton(const std::string& name);
  // Returns the version of the record if the actor is moving from this node, else 0.
  Version moving_version(const std::string& name) const;

  // Returns true if the store may lose records or return outdated ones.
  bool is_store_lossy() const { return options_.admit != nullptr; }

  // Returns true if the record names a session of this process.
  bool is_own(const std::optional<ActorRecord>& record) const;

  // Returns true if another node has written the record of a grain so that this one activates it.
  bool is_reserved_here(const std::optional<ActorRecord>& record) const;

  // claims_repair.cc
  // Writes a record that names this node. The name is in doubt if the write may be applied later.
  // `guard` is empty, or the key of a session without which the write is an error.
  coro::Task<Result<StoreWrite>> write_own(const std::string& name, const std::string& value,
                                           Expected expected, std::string fallback,
                                           std::string guard = {});
  void doubt(const std::string& name, const std::string& written, const std::string& fallback);
  coro::Task<> withdraw(std::string name, InDoubt& state);
  // Removes a record of this node that has no actor, or replaces it with the corrected one.
  coro::Task<> correct(const std::string& name, const StoreEntry& left);
  coro::Task<> compare_all();
  // Puts the name in doubt if the record is one of this process and has no actor.
  void doubt_if_stray(const std::string& name, const StoreEntry& entry);
  // Compares the checksums, and begins a round of reads unless one is still in progress.
  coro::Task<> plan_round();
  void suspect_next_records();
  coro::Task<> verify(std::string name, Version version);
  coro::Task<> register_again(std::string name, Name& claim, std::optional<StoreEntry> conflict);
  // Returns false if the name is lost. After an error, the attempt must be repeated.
  coro::Task<Result<bool>> try_register(const std::string& name, Name& claim,
                                        std::optional<StoreEntry> conflict,
                                        std::optional<TimePoint>& rival_since);
  // Decides between a running actor and the entry `other`. Returns the condition for overwriting
  // the entry, or nothing if the name is lost.
  coro::Task<Result<std::optional<Expected>>> contest(const std::string& name, const Name& claim,
                                                      const StoreEntry& other,
                                                      std::optional<TimePoint>& rival_since);

  coro::Strand& strand_;
  Store& store_;
  Session& session_;
  const Options options_;

  // Is held by use_of() and predecessor_of(), and for each change of what they read: the keys of
  // `names_`, their `use` and `predecessor`, and `kept_`.
  mutable Mutex uses_mutex_;
  std::unordered_map<std::string, Name> names_;
  // Names whose records remain without a claim: with their version if the actor is moving, or with
  // 0 if the node is stopping. A move outlasts the claims with which it tries to take the name
  // back.
  std::unordered_map<std::string, Version> kept_;
  // Those of the claimed and the moving names that belong to singletons.
  std::set<std::string> singletons_;
  std::unordered_map<std::string, InDoubt> in_doubt_;
  bool is_stopping_ = false;
  // Otherwise no record of a grain names this process, and compare_all() need not read them.
  bool has_had_grains_ = false;

  // The names whose records the next step of the audit reads.
  std::unordered_set<std::string> suspects_;
  bool is_all_suspect_ = false;
  RecordChecksums checksums_{store_};
  // Without a watch, the names that remain in this round of reads, with their partitions.
  std::vector<std::pair<std::string, std::size_t>> round_;
  // Lets the partitions that have records without an actor take turns.
  std::size_t stray_searches_ = 0;
  // When all records may be compared again.
  TimePoint next_round_{};
  TimePoint unsettled_until_{};
  // The other members at the last step, sorted.
  std::vector<NodeAddress> members_;
};

}  // namespace goakt::cluster
