#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

// What an operator needs for an actor or grain that is stuck: to see its waiting messages, to stop
// it from handling them, and to remove them.
//
// These functions block until the actor is between two handlers, and are thread-safe. Errors: dead;
// request_timeout if a handler does not return in time; invalid_instance for a MailboxQueue of the
// application, which cannot be read without changing it.
namespace goakt {

// A description of one message in a mailbox.
struct WaitingMessage {
  std::string type;
  std::string sender;  // its path; empty if there is none
  bool is_ask = false;
  // It has waited at least this long. Unknown in a mailbox with a queue (mailbox.h).
  std::optional<std::chrono::milliseconds> age = {};
  Message body = {};  // a copy, if bodies were requested and the type can be copied
};

// The result of view_mailbox().
struct MailboxView {
  std::vector<WaitingMessage> first;           // in the order in which they will be handled
  std::map<std::string, std::uint64_t> types;  // the number of all messages, by their type
};

// Describes the messages that wait for an actor, and the first `most` of them in detail.
[[nodiscard]] GOAKT_INTERNAL_API Result<MailboxView> view_mailbox(const Pid& actor,
                                                                  std::size_t most, bool bodies,
                                                                  Duration timeout);

// Says which messages purge_mailbox() removes, and on which condition.
struct PurgeOptions {
  enum class Mode : std::uint8_t { count, lossless, accept_losses };

  std::string type = {};  // empty for all types
  // `count` removes nothing. `lossless` removes nothing either if a message would be lost.
  Mode mode = Mode::lossless;
};

// The numbers of messages that a purge concerns. Each message is in one of them.
struct Purge {
  std::uint64_t replayable = 0;  // tells that become dead letters with their contents
  std::uint64_t asks = 0;        // their callers get the error `unhandled`
  // Tells that are too large or cannot be copied, or for which the dead letters have no room.
  std::uint64_t lost = 0;
  bool is_done = false;
};

// Turns waiting messages into dead letters. The stash, the messages of timers and the runtime's
// notices stay. After a timeout, nothing is removed.
[[nodiscard]] GOAKT_INTERNAL_API Result<Purge> purge_mailbox(const Pid& actor, PurgeOptions options,
                                                             Duration timeout);

// Suspends an actor until it is reinstated or restarted. Unlike one that has failed, it accepts
// messages, which wait. This takes effect even after a timeout.
[[nodiscard]] GOAKT_INTERNAL_API Status hold_messages(const Pid& actor, std::string reason,
                                                      Duration timeout);

}  // namespace goakt
