#pragma once

#include "goakt/base/export.h"

#include <chrono>
#include <cstdint>
#include <string>

namespace goakt {

// When an actor is stopped to free its memory (GoAkt's passivation strategies).
class GOAKT_API Passivation {
 public:
  // The strategies, named after the functions that create them.
  enum class Kind : std::uint8_t { time_based, messages_count_based, long_lived };

  // Stops the actor when it has been idle for `timeout`.
  static Passivation time_based(std::chrono::milliseconds timeout) {
    return Passivation(Kind::time_based, timeout, 0);
  }

  // Stops the actor after that many user messages, without PostStart.
  static Passivation messages_count_based(std::uint64_t messages) {
    return Passivation(Kind::messages_count_based, {}, messages);
  }

  // Keeps the actor until it is stopped explicitly.
  static Passivation long_lived() { return Passivation(Kind::long_lived, {}, 0); }

  // Returns which of the three strategies this is.
  Kind kind() const { return kind_; }

  // Returns the idle time of a time-based strategy, and zero for the others.
  std::chrono::milliseconds timeout() const { return timeout_; }

  // Returns the limit of a count-based strategy, and zero for the others.
  std::uint64_t messages() const { return messages_; }

  // Same text as in GoAkt, for example "Timed-Based of Duration=[2m]".
  std::string describe() const;

  friend bool operator==(const Passivation&, const Passivation&) = default;

 private:
  Passivation(Kind kind, std::chrono::milliseconds timeout, std::uint64_t messages)
      : kind_(kind), timeout_(timeout), messages_(messages) {}

  Kind kind_;
  std::chrono::milliseconds timeout_;
  std::uint64_t messages_;
};

}  // namespace goakt
