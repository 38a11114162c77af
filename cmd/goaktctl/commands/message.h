#pragma once

#include "command.h"
#include "requests/message_flags.h"

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

// What the commands that send messages to actors and to grains have in common. The flags refer to
// their object, which must outlive them.
namespace goaktctl {

class Session;

struct SendOptions {
  std::int64_t count = 1;
  std::int64_t rate = 0;
  std::string key;
  MessageFlags body;

  // Appends the flags to those of a command.
  std::vector<Flag> flags_after(std::vector<Flag> flags);
  // Posts the messages to the target, prints the result and returns the exit code.
  int send(Session& session, const std::string& target) const;
};

// As SendOptions.
struct AskOptions {
  std::chrono::milliseconds timeout{5'000};
  std::string decode = "json";
  std::string key;
  MessageFlags body;

  std::vector<Flag> flags_after(std::vector<Flag> flags);
  int ask(Session& session, const std::string& target) const;
};

}  // namespace goaktctl
