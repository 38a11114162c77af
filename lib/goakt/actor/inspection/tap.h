#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/result.h"
#include "goakt/base/sequence_ring.h"

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>

namespace goakt {

class ActorSystem;

namespace internal {
class Grains;
struct TappedTable;
}  // namespace internal

// The record of one message that an actor has handled. A Tap (see below) creates these records
// while it observes the actor.
struct TappedMessage {
  WallTime time;
  std::string type;
  std::string sender;                // path of the sender; empty if there is none
  std::chrono::nanoseconds took{0};  // for a coroutine, until it first waits
  // True if the handler has thrown, failed or rejected the message. Not set if the outcome is
  // decided elsewhere: in a coroutine, or after the message was stashed or held.
  std::optional<bool> failed;
  Message body;  // a copy, if Options::bodies is set and the type can be copied
};

// Records the messages that one actor handles, for as long as this object exists. It temporarily
// replaces the actor's table of handlers with one that records each message and then calls the
// original handler. Actors without a Tap therefore pay nothing for this feature.
//
// At most Options::kept messages are kept; older ones are dropped and counted. Messages are not
// recorded while the actor has switched to another behaviour with ctx.become. Thread-safe.
class GOAKT_INTERNAL_API Tap {
 public:
  struct Options {
    std::size_t kept = 1'024;
    bool bodies = false;
  };

  // Errors: dead; shutdown_forbidden for system actors; actor_already_exists if the actor is
  // already tapped.
  [[nodiscard]] static Result<std::unique_ptr<Tap>> open(const Pid& pid, Options options);
  // Taps the next activation of a grain on this node, from its first message on. Does not activate
  // the grain, and never blocks. The system must outlive the tap. Errors: grain_not_registered, and
  // the last one above.
  [[nodiscard]] static Result<std::unique_ptr<Tap>> open(ActorSystem& system, const GrainId& grain,
                                                         Options options);
  // The actor gets its own table back in its next turn.
  ~Tap();

  // Returns the messages recorded since the last call. Their numbers show which were dropped.
  RingPage<TappedMessage> take();

  // Returns true if the actor no longer runs on this node. It is false while the tap waits for a
  // grain.
  bool has_ended() const;

 private:
  explicit Tap(Options options);

  const std::shared_ptr<internal::TappedTable> table_;
  // These are set if the tap observes the activations of a grain.
  internal::Grains* grains_ = nullptr;
  GrainId grain_;
};

}  // namespace goakt
