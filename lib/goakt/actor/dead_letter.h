#pragma once

#include <cstddef>
#include <string>

namespace goakt {

// Selects dead letters. All conditions must hold; an empty text matches everything.
struct DeadletterQuery {
  std::string receiver = {};  // path or exact name: "a", "parent/a"
  std::string sender = {};    // path or exact name
  std::string type = {};      // the exact name of the message type
  std::string reason = {};    // matches a part of the reason
  std::size_t limit = 1'000;  // maximum number; the newest are selected
};

}  // namespace goakt
