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

// The first message of an actor after every successful start.
struct PostStart {};

// Stops its receiver before the messages that are already queued.
struct PoisonPill {
  static constexpr bool kControl = true;  // Overtakes user messages.
};

// Notifies an actor that a watched actor or one of its children has stopped. It is not sent for
// children that stop because their parent does.
struct Terminated {
  static constexpr bool kControl = true;  // Overtakes user messages.
  // The address that the actor had, as in Pid::path().
  std::string path;
  // The time of the stop, by the wall clock.
  WallTime terminated_at;
  // The new address of an actor that has moved to another node. Empty if it has ended.
  std::string moved_to = {};
  // The address as it was passed to ReceiveContext::watch; otherwise, the handle of the child.
  Ref actor = {};
};

// Notifies a parent that a child has failed and its supervisor escalates the failure. The child
// stays suspended until it is reinstated, restarted or stopped.
struct PanicSignal {
  static constexpr bool kControl = true;  // Overtakes user messages.
  Message message;  // what the child was handling; empty if it cannot be copied
  // The text of the error.
  std::string reason;
  // The time of the failure, by the wall clock.
  WallTime timestamp;
};

// Prevents the passivation of its receiver until ResumePassivation.
struct PausePassivation {
  static constexpr bool kControl = true;  // Overtakes user messages.
};

// Ends the effect of PausePassivation.
struct ResumePassivation {
  static constexpr bool kControl = true;  // Overtakes user messages.
};

// Tells a producer with DeliveryOptions::confirmations which messages consumers have confirmed.
struct Confirmed {
  static constexpr bool kControl = true;  // Overtakes user messages.
  std::vector<std::string> ids;           // as passed to ReceiveContext::produce
};

// A reliable flow has failed, because its other end has broken the protocol. Restarting the
// endpoint repairs it. The endpoint gets this message once, and it is also an Event.
struct FlowFailed {
  static constexpr bool kControl = true;  // Overtakes user messages.
  std::string actor_path;                 // The endpoint's address, as in Pid::path().
  WallTime at;                            // The system's wall clock at the failure.
  std::string reason;                     // The text of the error.
};

// Takes the place of the message in dead letters that have none.
struct NoMessage {};

// The reply of a handler that returns a successful Status.
struct Ack {};

namespace internal {

// An ask that makes a durable grain fetch its due messages from the database. It reaches no
// handler, except in an Outbox, and never becomes a dead letter. By replying with Ack, the
// activation becomes responsible for those messages: if it ends before it has handled them, it
// wakes the next activation.
struct WakeUp {
  static constexpr bool kControl = true;

  std::string prefetch = {};  // may spare the fetch; see durable/storage/wake_ups/prefetch.h
};

// An ask that locates the activation of a grain for a death watch. The sender of the reply is the
// actor to watch.
struct WatchGrain {
  static constexpr bool kControl = true;
};

struct WatchGrainReply {
  static constexpr bool kControl = true;
};

}  // namespace internal

}  // namespace goakt
