#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/store.h"
#include "goakt/cluster/timing.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace goakt::cluster {

// Maintains this node's lease: an entry in the registry's store that proves that the node's session
// is alive. The entry expires unless it is renewed. Other nodes may take over this node's actor
// names only when the entry is gone.
//
//   starting ──> held ──> confirmed        (any state) ──> ended
//                ↑  ↓        │
//               lapsed <─────┘
//
// The lease lapses when the entry is about to expire because no renewal has succeeded, or when the
// entry is found to be missing. After the next successful request to the store, the lease is held
// again: by the same session if the entry still exists, and otherwise by a new session. In either
// case, a new term (Lease::Term) begins. Actors run only after the class Session has confirmed the
// current term, which it does once this node's actor names are registered.
//
// The lease has its own strand on the executor `control`. Names are registered and looked up on
// another executor, so that work never delays a renewal. Thread-safe.
class Lease {
 public:
  // The period from acquiring or regaining the lease until the lease next lapses. A session can
  // span several terms, because the session continues after a lapse if the lease's entry has not
  // expired.
  struct Term {
    std::uint64_t number = 0;
    NodeSession session = {};
    // That of the entry.
    Version version = 0;
  };

  // The callbacks through which a Lease reports changes of its state. These callbacks, and the
  // completion callbacks of the Lease's functions, are called in order and must not block.
  struct Events {
    std::function<void(Term)> on_held = {};
    // No other node can have taken over a name before `safe_until`.
    std::function<void(TimePoint safe_until)> on_lapsed = {};
    // See RegistryOptions.
    std::function<void(TimePoint)> on_deadline;
    std::function<void()> on_suspended;
    std::function<void()> on_resumed;
  };

  Lease(Store& store, Clock& clock, Executor control, NodeSession first, SessionTimes times,
        Events events);

  // Acquires the lease, and renews it from then on. Waits until earlier sessions at the same
  // address have expired. Errors: address_in_use if one of them does not, and those of the store.
  void acquire(Callback<void> done);
  // Renews the lease now, and returns the session that holds it afterwards. Concurrent calls share
  // a request.
  void renew(Callback<NodeSession> done);
  // Lets the actors run until that term ends, which it may have done already.
  void confirm(std::uint64_t term);
  // Removes the entry, so that other nodes need not wait for its expiry.
  void end(Callback<void> done);

  // Lets open and later calls fail. Call it before the destructor.
  void close() { strand_->close(); }

  // Returns why the last request has failed, or an empty string.
  std::string last_error() const;

 private:
  enum class State : std::uint8_t { starting, held, confirmed, lapsed, ended };

  bool is_held() const { return state_ == State::held || state_ == State::confirmed; }

  // When the lease lapses unless it is renewed.
  TimePoint deadline() const { return renewed_at_ + times_.pause_after(); }

  coro::Task<Status> begin();
  coro::Task<> keep();
  coro::Task<Result<NodeSession>> next_renewal();
  // Renews the entry, or creates that of a new session.
  coro::Task<Status> refresh();
  coro::Task<Status> check_address();
  // The request that was sent at that time has succeeded.
  Status extend(TimePoint sent);
  // Runs until that term ends, also while a request hangs.
  coro::Task<> watch_deadline(std::uint64_t term);
  void lapse_if_due();
  void lapse();
  coro::Task<Status> remove();

  const std::shared_ptr<coro::Strand> strand_;
  Store& store_;
  const SessionTimes times_;
  const Events events_;

  State state_ = State::starting;
  std::uint64_t term_ = 0;
  NodeSession session_;
  // That of the entry; 0 if there is none.
  Version version_ = 0;
  // When the last successful request was sent.
  TimePoint renewed_at_{};
  // Events::on_suspended has been called, and on_resumed has not.
  bool is_suspended_ = false;
  // The calls of renew() that wait for the next request.
  coro::Waiters<NodeSession> renewals_;
  coro::Notification wakeup_{*strand_};
  std::string last_error_;
};

}  // namespace goakt::cluster
