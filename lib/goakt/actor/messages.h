#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/ref.h"
#include "goakt/base/clock.h"

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace goakt {

// The public messages of the runtime (GoAkt's actor/messages.go). Those with kControl overtake all
// user messages in a mailbox.

// A message that the runtime sends to an actor after each successful start. It is the first message
// that the actor then gets.
struct PostStart {};

// A message that stops the actor that receives it. It overtakes the messages that are already in
// the mailbox.
struct PoisonPill {
  static constexpr bool kControl = true;  // Overtakes user messages.
};

// A message that notifies an actor that one of its children, or an actor that it watches, has
// stopped. It is not sent for children that stop because their parent stops.
struct Terminated {
  static constexpr bool kControl = true;  // Overtakes user messages.
  // The address that the actor had, as in Pid::path().
  std::string path;
  // The time of the stop, by the wall clock.
  WallTime terminated_at;
  // Empty if the actor has ended. A watch follows an actor that moves, except from a node outside
  // of a cluster, which gets the new address here.
  std::string moved_to = {};
  // The address as it was passed to ReceiveContext::watch; otherwise, the handle of the child.
  Ref actor = {};
};

// A message that notifies a parent that a child has failed, and that the child's supervisor has
// escalated the failure. The child stays suspended until it is reinstated, restarted or stopped.
struct PanicSignal {
  static constexpr bool kControl = true;  // Overtakes user messages.
  Message message;  // what the child was handling; empty if it cannot be copied
  // The text of the error.
  std::string reason;
  // The time of the failure, by the wall clock.
  WallTime timestamp;
};

// A message that turns passivation off for the receiving actor, until the actor receives
// ResumePassivation.
struct PausePassivation {
  static constexpr bool kControl = true;  // Overtakes user messages.
};

// A message that turns passivation on again after PausePassivation.
struct ResumePassivation {
  static constexpr bool kControl = true;  // Overtakes user messages.
};

// A message that tells a producer in reliable delivery which of its messages the consumers have
// confirmed. It is sent only if DeliveryOptions::confirmations is set.
struct Confirmed {
  static constexpr bool kControl = true;  // Overtakes user messages.
  std::vector<std::string> ids;           // as passed to ReceiveContext::produce
};

// A message that tells a producer or a consumer in reliable delivery that its flow has failed,
// because the other side has violated the protocol. The actor receives this message once, and it is
// also published as an Event. To repair the flow, restart the actor.
struct FlowFailed {
  static constexpr bool kControl = true;  // Overtakes user messages.
  std::string actor_path;                 // The endpoint's address, as in Pid::path().
  WallTime at;                            // The system's wall clock at the failure.
  std::string reason;                     // The text of the error.
};

// An empty message that a DeadLetter contains in place of the undelivered message, if the content
// of that message was not kept.
struct NoMessage {};

// An empty reply that confirms success. The sender of an ask receives it if the handler returns a
// Status without an error.
struct Ack {};

namespace internal {

// An internal message, sent as an ask, that makes a durable grain fetch from the database the
// durable messages and reminders that are due. The runtime handles it on behalf of the grain, so
// the application's handlers do not see it; only the built-in actor goakt::Outbox has its own
// handler for it. A WakeUp never becomes a dead letter.
//
// By replying with Ack, the grain promises to handle the due messages. If it is deactivated before
// it has done so, it arranges another WakeUp for its next activation.
struct WakeUp {
  static constexpr bool kControl = true;

  std::string prefetch = {};  // may spare the fetch; see durable/storage/wake_ups/prefetch.h
};

// An internal message with which an actor begins a death watch on a grain. A watch needs a handle,
// but the watcher has only the grain's id. It therefore sends this message to the id, which
// activates the grain if necessary. The runtime replies on behalf of the grain, and the sender of
// that reply is the handle to watch.
struct WatchGrain {
  static constexpr bool kControl = true;
};

struct WatchGrainReply {
  static constexpr bool kControl = true;

  std::string activation = {};  // see activation_of() in internal/watch.h
};

}  // namespace internal

}  // namespace goakt
