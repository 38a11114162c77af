#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/ref.h"
#include "goakt/actor/span.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace goakt::internal {

// Holds back the replies and outgoing messages of a durable grain until the changes that preceded
// them have been committed, and then releases them in order. No other actor can thus observe a
// state that might still be lost. Only the thread that is running the grain may use this object.
class OutputGate {
 public:
  // A tell that a durable grain has handled, but whose transaction has not committed yet. The
  // message is kept so that it can become a dead letter if the handler has rejected it, or if the
  // transaction fails.
  struct Handled {
    Message message;
    std::optional<Error> rejection;
  };

  // A message that a durable grain has sent or forwarded, and that is held back until the grain's
  // transaction has committed.
  struct Parcel {
    Ref to;
    Message message;
    std::shared_ptr<const void> pinned;  // keeps `to` valid if it is remote
    bool is_handled_tell;                // it was forwarded, and is discarded like `Handled`
  };

  // A span ends when its step is confirmed or discarded.
  using Entry = std::variant<Reply, Parcel, Dispatch, Action, Handled, Span>;

  explicit OutputGate(Cell& cell) : cell_(cell) {}

  // Adds an output of the running step.
  void hold(Entry entry) { staged_.push_back(std::move(entry)); }

  void hold(Ref to, Message message, bool is_handled_tell = false);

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
    Entry output;
  };

  Cell& cell_;
  std::vector<Entry> staged_;
  std::deque<Held> held_;
};

}  // namespace goakt::internal
