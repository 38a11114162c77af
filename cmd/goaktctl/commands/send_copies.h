#pragma once

#include "session.h"

#include <cstdint>
#include <string>

namespace goaktctl {

// The request that sends or asks one message. `key` may be empty.
goakt::admin::Call message_call(std::string target, const Json& body, std::string key);

// One message that `goaktctl send` sends once or several times.
struct Copies {
  std::string receiver;  // as the user has named it
  Json body;
  std::string key;  // that of the first; the others have KEY-1, KEY-2 and so on
  std::int64_t count = 1;
  std::int64_t rate = 0;  // the most per second, unless it is 0
};

// Sends the messages in order, prints the result and returns the exit code. The first is sent
// alone, because its errors are those of the command. The others go in batches.
int send_copies(Session& session, const Copies& copies);

}  // namespace goaktctl
