#pragma once

#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/ref.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <functional>
#include <utility>
#include <variant>

// Everything that the code of an actor sends, starts or stops passes emit(). The output of most
// actors leaves at once. That of a durable actor waits behind a gate until the state that it may
// reveal is committed, and is discarded if the commit fails. An actor's own timers, subscriptions
// and watches of handles are no output: they only make it receive messages. A watch of a name or a
// grain is, because its lookup may activate the grain.
namespace goakt::internal {

// The reply that a handler has produced for an ask. A tell with an idempotency key also produces a
// Reply. That reply is not sent, but is stored in case the message is retried with the same key.
struct Reply {
  std::uint64_t origin;
  Result<Message> result;
};

// A message that a handler has sent, together with its receiver. A durable grain keeps the message
// in this form until its transaction commits, and discards it if the commit fails. If a discarded
// message is an ask, the ask fails.
struct Outgoing {
  Ref to;
  Message message;
};

// A message that a handler sends without a single receiver, for example by publishing it to a
// topic. It is kept together with the function that sends it, so that a durable grain can postpone
// the sending until it has committed.
struct Dispatch {
  Message message;
  std::function<void(Message)> send;
};

// Output that is no message, such as the start of a task.
using Action = std::function<void()>;

// A marker which records that a handler of a durable grain has caused an immediate side effect,
// such as spawning an actor. The Gate (see below) holds the handler's other output back until the
// commit, but it cannot hold back such an effect. If the transaction then fails, the sender of the
// handled message must not be told that the message had no effect.
struct Immediate {
  void operator()() const {}
};

using Output = std::variant<Reply, Outgoing, Dispatch, Action, Immediate>;

// An interface that intercepts the messages and replies that a handler sends, so that a durable
// grain can hold them back until its transaction has committed. A gate receives the output of a
// thread while that thread's ThreadState::gate points to it.
class Gate {
 public:
  virtual void hold(Output output) = 0;

 protected:
  ~Gate() = default;
};

// Returns true if output would wait. Only for refusing what cannot, such as an ask that blocks.
inline bool is_gated() {
  return this_thread.gate != nullptr;
}

// Not inline, so that it takes no registers from the path of a plain message.
template <class Describe>
[[gnu::noinline]] void hold_output(Describe describe) {
  this_thread.gate->hold(describe());
}

// Returns the result of send(). Behind a gate, it holds the Output that describe() returns instead,
// and reports success. The functions may borrow their data, but the Output must own it.
template <class Send, class Describe>
[[gnu::always_inline]] inline auto emit(Send&& send, Describe&& describe) -> decltype(send()) {
  if (GOAKT_LIKELY(!is_gated())) return send();
  hold_output(describe);
  return decltype(send())();
}

// The same for Immediate, and for a function that owns its data.
template <class Effect>
void emit(Effect effect) {
  emit(effect, [&] { return Output(std::move(effect)); });
}

// Installs a Gate for the calling thread, and restores the previous one at the end of the scope.
// With a null gate, messages are sent at once.
class GateScope {
 public:
  explicit GateScope(Gate* gate) : outer_(std::exchange(this_thread.gate, gate)) {}

  GateScope(const GateScope&) = delete;
  GateScope& operator=(const GateScope&) = delete;

  ~GateScope() { this_thread.gate = outer_; }

 private:
  Gate* const outer_;
};

}  // namespace goakt::internal
