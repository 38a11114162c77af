#pragma once

#include "goakt/base/strand.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/store_client.h"
#include "goakt/cluster/timing.h"

#include <cstdint>
#include <functional>
#include <string>

namespace goakt::cluster {

// The entry of the store that proves that a session of this node lasts. It expires unless it is
// renewed, and only its absence allows other nodes to take over names.
//
//   starting ──> held <──> lapsed        (any state) ──> ended
//
// The lease lapses shortly before the entry can expire, or when the entry is missing. It is held
// again after a successful request: by the same session if the entry exists, else by a new one.
class Lease {
 public:
  struct Events {
    std::function<void()> on_held;
    // Follows each successful request, which has changed deadline().
    std::function<void()> on_extended;
    // No other node can have taken over a name before `safe_until`.
    std::function<void(TimePoint safe_until)> on_lapsed;
  };

  Lease(coro::Strand& strand, StoreClient& store, NodeSession first, SessionTimes times,
        Events events);

  // Acquires the lease, and renews it from then on. Waits until earlier sessions at the same
  // address have expired. Errors: address_in_use if one of them does not, and those of the store.
  coro::Task<Status> acquire();
  // Renews the lease now, and returns the session that holds it afterwards. If that is unchanged,
  // the store has not lost its data since the session began. Concurrent calls share a request.
  coro::Task<Result<NodeSession>> check();
  // Removes the entry, so that other nodes need not wait for its expiry.
  coro::Task<Status> end();
  void tick();

  bool is_held() const { return state_ == State::held; }

  // When the lease lapses unless it is renewed.
  TimePoint deadline() const { return renewed_at_ + times_.pause_after(); }

  const NodeSession& session() const { return session_; }

  // The version of the entry; 0 if there is none.
  Version version() const { return version_; }

  // Returns why the last request has failed, or an empty string.
  const std::string& last_error() const { return last_error_; }

 private:
  enum class State : std::uint8_t { starting, held, lapsed, ended };

  coro::Task<> keep();
  // Renews the entry, or creates that of a new session.
  coro::Task<Status> refresh();
  coro::Task<Status> check_address();
  // The request that was sent at that time has succeeded.
  Status extend(TimePoint sent);
  void lapse();

  coro::Strand& strand_;
  StoreClient& store_;
  const SessionTimes times_;
  const Events events_;

  State state_ = State::starting;
  NodeSession session_;
  Version version_ = 0;
  // When the last successful request was sent.
  TimePoint renewed_at_{};
  // The calls of check() that wait for the next request.
  coro::Waiters<NodeSession> checks_;
  coro::Signal wake_;
  std::string last_error_;
};

}  // namespace goakt::cluster
