#pragma once

#include "goakt/base/strand.h"
#include "goakt/cluster/names/lease.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/store_client.h"
#include "goakt/cluster/timing.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <unordered_set>
#include <vector>

namespace goakt::cluster {

// Decides whether this node may run actors, and whether the session of another node has ended
// (docs/design/017-sessions-claims-and-lookups.md).
//
//   starting ──> active <──> paused
//
// The node is active while it holds its lease and all of its names are registered for the current
// session. Each new session also finds out which store it is in:
//
//   unknown ──> open
//      └──> founding ──> open
//
// A store without an identity is new or has lost its data. It is founded when every node has had
// the time to register its names. Until then, no name can be claimed or declared missing.
class Session {
 public:
  struct Hooks {
    // See RegistryOptions::members. It is called outside the strand.
    std::function<std::vector<NodeAddress>()> members;
    // The store is another one, so what was read from the former one does not apply.
    std::function<void()> on_other_store;
    // All names must be registered again. If `is_disputed`, other nodes may have taken them over.
    std::function<void(bool is_disputed)> on_registration_due;
    // See RegistryOptions::on_deadline.
    std::function<void(TimePoint)> on_deadline;
    std::function<void()> on_paused;
    std::function<void()> on_resumed;
  };

  Session(coro::Strand& strand, StoreClient& store, NodeSession first, SessionTimes times,
          Hooks hooks);

  // Waits until the node is active. Errors: those of Lease::acquire(), request_canceled.
  coro::Task<Status> start();
  // Ends the session, so that other nodes need not wait for its expiry.
  coro::Task<Status> end();
  void tick();
  // The store may have lost the session. The next tick checks that.
  void suspect();

  // The session that the records of this node name.
  const NodeSession& id() const { return id_; }

  const SessionTimes& times() const { return times_; }

  // Changes with the session and with each on_registration_due. Earlier results are void then.
  std::uint64_t epoch() const { return epoch_; }

  bool has_started() const { return state_ != State::starting; }

  bool is_active() const { return state_ == State::active; }

  bool is_store_open() const { return store_state_ == StoreState::open; }

  bool can_claim() const { return is_active() && is_store_open(); }

  // Returns true while no other node can have taken over a name since the last pause began.
  bool is_safe() const { return strand_.now() < safe_until_; }

  // The identity of the last store that was open.
  const std::string& store_identity() const { return store_identity_; }

  // Returns the error for a claim while can_claim() is false.
  Error not_ready() const;
  // Returns what start() is waiting for.
  std::string startup_blocker() const;

  // See Lease::check().
  coro::Task<Result<NodeSession>> check() { return lease_.check(); }

  // Waits for the next tick at which a failed write may be repeated.
  coro::Task<> until_retry();
  coro::Task<Result<bool>> has_ended(NodeSession other);
  // Calls RegistryOptions::members outside the strand.
  coro::Pending<Result<std::vector<NodeAddress>>> members();

  // The node does not resume while a registration is in progress.
  void begin_registration() { ++registrations_; }

  void end_registration();
  // The store has given this version to a record of this node.
  void note_version(Version version);

 private:
  enum class State : std::uint8_t { starting, active, paused };
  enum class StoreState : std::uint8_t { unknown, founding, open };

  void on_lease_held();
  void on_lease_extended();
  void on_lease_lapsed(TimePoint safe_until);

  // Runs until the store is open or `session` is no longer the current one.
  coro::Task<> identify_store(NodeSession session);
  // Returns the identity of the store, which it writes if it is time.
  coro::Task<std::optional<std::string>> find_identity(NodeSession session);
  // Returns true if all members have a session, and none of them has known another store.
  coro::Task<std::optional<std::string>> write_identity(NodeSession session);
  coro::Task<bool> is_new_cluster();
  void open_store(std::string identity);
  void register_names(bool is_disputed);

  bool may_resume() const;
  void resume_if_possible();
  coro::Task<> resume();
  coro::Task<> check_lease();

  coro::Strand& strand_;
  StoreClient& store_;
  const SessionTimes times_;
  const Hooks hooks_;
  Lease lease_;

  State state_ = State::starting;
  coro::Waiters<void> starting_;
  NodeSession id_;
  std::uint64_t epoch_ = 0;
  std::size_t registrations_ = 0;
  TimePoint safe_until_{};
  bool is_suspect_ = false;

  StoreState store_state_ = StoreState::unknown;
  TimePoint founding_since_{};
  std::string store_identity_;
  // The highest version that this node has written to the store that was last open.
  Version last_version_ = 0;

  // Sessions of other nodes, as text. They come back only when the sides of a distributed map
  // merge, so without a watch they are remembered for one tick.
  std::unordered_set<std::string> ended_;
};

}  // namespace goakt::cluster
