#pragma once

#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/quarantine/quarantine.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace goakt::internal {

class System;

// Lets the actor runtime ask the node's Quarantine whether an actor or a message is banned because
// it has crashed a process.
class QuarantineFilter final : public QuarantineHooks {
 public:
  explicit QuarantineFilter(System& system);

  Status admit_actor(std::string_view name) const override { return quarantine.admit(name); }

  Status admit_message(const Cell& cell, const Envelope& message) const override;
  std::function<void()> blame_on_caller(std::function<void()> task) const override;

  Quarantine quarantine;
};

Quarantine& quarantine_of(const System& system);

// Returns false if the actor is like a new one of its kind: it has no stored state or, if it is not
// durable, has handled no messages besides the last `current` ones. Async-signal-safe.
bool has_history(const Cell& cell, std::uint64_t current) noexcept;

// Returns a hash of the content, or an empty text if it is no protobuf message.
std::string digest_of_message(const Envelope& message);

}  // namespace goakt::internal
