#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/span.h"
#include "goakt/base/result.h"
#include "goakt/message/envelope.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace goakt {
struct RemoteActor;
}

namespace goakt::internal {

// Holds what a durable actor sends until the state that it may reveal is committed, and then lets
// it leave in order. While code of the actor runs, ThreadState::gate points to it, and everything
// that sends looks there. For the thread that runs the actor's turn.
class OutputGate {
 public:
  // The result of an ask. That of a tell with an idempotency key is only stored, not sent.
  struct Reply {
    std::uint64_t origin;
    Result<Message> result;
  };

  // A tell, an ask or a forwarded message.
  struct Delivery {
    Pid to;
    Message message;
    std::shared_ptr<const RemoteActor> pinned;  // keeps `to` valid if it is remote
    bool is_handled_tell = false;               // it was forwarded, and is discarded like `Handled`
  };

  // A tell that the actor has handled. It becomes a dead letter if it was rejected or is discarded.
  struct Handled {
    Message message;
    std::optional<std::string> rejection;
  };

  // Any other output, such as a publication.
  using Action = std::function<void()>;
  // A span ends when its step is confirmed or discarded.
  using Output = std::variant<Reply, Delivery, Handled, Action, Span>;

  explicit OutputGate(Cell& cell) : cell_(cell) {}

  // Adds an output of the running step.
  void hold(Output output) { staged_.push_back(std::move(output)); }

  // Takes ownership.
  void hold(const Pid& to, Envelope* message, bool is_handled_tell = false);

  bool has_staged() const { return !staged_.empty(); }

  // Returns the first result that the running step has for the message of that origin, or null.
  const Result<Message>* staged_reply(std::uint64_t origin) const;

  // Destroys the outputs of the running step.
  void drop_staged() { staged_.clear(); }

  // Ends the running step. Its outputs wait until it is confirmed.
  void seal(std::uint64_t step);
  // Sends the outputs of all steps up to this one.
  void release(std::uint64_t confirmed);
  // Fails the outputs of all steps that have ended.
  void discard(const std::function<Error(std::uint64_t step)>& error_of);

 private:
  struct Held {
    std::uint64_t step;
    Output output;
  };

  Cell& cell_;
  std::vector<Output> staged_;
  std::deque<Held> held_;
};

// Sets the gate of the calling thread; null lets all output pass.
class GateScope {
 public:
  explicit GateScope(OutputGate* gate) : outer_(std::exchange(this_thread.gate, gate)) {}

  GateScope(const GateScope&) = delete;
  GateScope& operator=(const GateScope&) = delete;

  ~GateScope() { this_thread.gate = outer_; }

 private:
  OutputGate* const outer_;
};

// Calls `action` now or, in a durable actor, when its gate opens.
inline void through_gate(OutputGate::Action action) {
  if (this_thread.gate == nullptr) return action();
  this_thread.gate->hold(std::move(action));
}

}  // namespace goakt::internal
