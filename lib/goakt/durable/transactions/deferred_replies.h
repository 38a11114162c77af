#pragma once

#include "goakt/durable/transactions/idempotency_keys.h"
#include "goakt/durable/transactions/output_gate.h"
#include "goakt/durable/transactions/turn_timer.h"

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::internal {

// Describes an ask whose reply a handler has deferred with Durable::defer_reply. It contains
// everything that is needed to store the reply later, so completing the ask requires no read from
// the database. A retry of the ask with the same idempotency key is described by an equal
// DeferredCall, so the retry can wait for the same reply.
struct DeferredCall {
  WallTime deadline;        // for the reply, by the database's clock
  std::uint64_t digest;     // of the message; random if the call has no key
  std::string key;          // see stored_key_of(); empty if the call has none
  bool is_lasting = false;  // see IdempotencyKeys

  // Returns the text that stands for the call in the state of a grain.
  std::string handle() const;
  // Error: invalid_argument.
  static Result<DeferredCall> of_handle(std::string_view handle);
  // Returns nothing unless the message is an ask whose stored reply is pending.
  static std::optional<DeferredCall> of_retry(const Message& retry, const KeyUse& use);

  // The earliest deadline comes first.
  auto operator<=>(const DeferredCall&) const = default;
};

// Manages the deferred replies of one durable grain (docs/internals/storage.md#the-commit). A
// handler can defer its reply to an ask, so that the handler of a later message supplies the reply.
//
// The transaction that defers a reply stores a placeholder under the idempotency key of the ask,
// and the transaction that supplies the reply overwrites the placeholder. The callers that wait for
// these replies are recorded only in memory. If that record is lost, for example in a crash, a
// caller that retries its ask finds the placeholder in the database, and waits again.
//
// Only the thread that is running the grain may use this object.
class DeferredReplies {
 public:
  // Of one call. The bound of open asks limits the number of calls.
  static constexpr std::size_t kMaxWaiters = 64;

  // The parts of a durable grain that DeferredReplies needs in order to store a reply and send it
  // to the waiting callers.
  struct Host {
    Cell& cell;
    IdempotencyKeys& keys;
    OutputGate& gate;
    Duration max_deferral;
    std::function<WallTime()> database_time;
    // Ends a step of no handler. Its output leaves only if the activation has not been fenced,
    // because a successor may have completed the call.
    std::function<void()> end_verified_step;
  };

  explicit DeferredReplies(Host host) : host_(std::move(host)) {}

  // -- The running handler

  // See Durable::defer_reply and Durable::complete_reply. The second requires a handle.
  void defer(std::string& handle);
  bool complete(std::string& handle, Result<Message> result);

  bool is_deferring() const { return deferral_.has_value(); }

  bool has_changes() const { return deferral_ || !completions_.empty(); }

  // Ends a handler: adds the keys to `changes`, lets the asker of `message` wait, and answers those
  // who wait for the completed calls.
  void commit(const Message& message, storage::Transaction& changes);
  // Discards what the running handler has deferred or completed.
  void roll_back();

  // -- The waiting asks

  // Lets a retry wait for its call, or answers it if it cannot wait.
  void resume(const Message& retry, const DeferredCall& call);
  // Tells all to retry, because no handler of this activation will complete their calls.
  void dismiss_waiters();

 private:
  struct Waiter {
    std::uint64_t origin;
    bool wants_replay;  // It takes the reply as wrap_replay() returns it.
  };

  void add_waiter(const DeferredCall& call, Waiter waiter);
  void answer(Waiter waiter, const DeferredCall& call, std::string_view stored);
  void watch_deadlines();

  const Host host_;
  std::optional<DeferredCall> deferral_;
  std::vector<std::pair<DeferredCall, std::string>> completions_;  // with their stored results
  std::map<DeferredCall, std::vector<Waiter>> waiters_;
  TurnTimer timer_;
};

}  // namespace goakt::internal
