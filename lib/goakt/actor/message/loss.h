#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt {

// A record of something that was lost when an actor moved to another node: its state, one of its
// children, or queued messages. Plain value.
struct Loss {
  // The values are part of the protocol.
  enum class Kind : std::uint8_t {
    state,     // the actor has no snapshot on the new node
    child,     // the descendant is not started again
    messages,  // some that were waiting for the actor have become dead letters
    timer,     // a timer or a schedule of the actor has ended
    unknown,   // a node has failed, and cannot tell
  };

  // The path of the actor, such as "orders" or "orders/inventory".
  std::string what;
  Kind kind = Kind::state;
  std::string reason = {};
  // The number of actors for which it stands; see shorten().
  std::uint64_t count = 1;
  // The actor has failed on probation (actor/ports/probation.h), and gives up what it has changed
  // since its arrival. That needs no consent, because it would lose more by staying. Only the node
  // that it leaves knows this.
  bool is_way_back = false;

  // Returns true for the losses that need an operator's consent.
  bool concerns_state() const { return kind == Kind::state || kind == Kind::child; }

  bool operator==(const Loss&) const = default;
};

// The result of moving one top-level actor to another node: whether it has succeeded, and which
// state, children or messages were lost on the way.
struct MoveResult {
  MoveResult(Status moved, std::vector<Loss> lost)
      : status(std::move(moved)), losses(std::move(lost)) {}

  // Converts from a failure that has lost nothing, as a Result does.
  MoveResult(tl::unexpected<Error> failure) : status(std::move(failure)) {}

  Status status;
  // A move that has failed has none.
  std::vector<Loss> losses;
};

// Returns the name of the enumerator.
GOAKT_INTERNAL_API std::string_view to_string(Loss::Kind kind);

// Keeps the first 50 losses of one tree. Those of each kind that follow become one, which has the
// name of the top-level actor and their count.
GOAKT_INTERNAL_API std::vector<Loss> shorten(std::vector<Loss> losses);

// Names the first losses, for example "the state of orders (it saves no snapshot) and 3 more".
GOAKT_INTERNAL_API std::string describe_losses(const std::vector<Loss>& losses);

// Returns the outcomes without their losses.
GOAKT_INTERNAL_API std::vector<Status> statuses_of(const std::vector<MoveResult>& results);

}  // namespace goakt
