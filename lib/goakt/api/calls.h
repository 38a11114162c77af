#pragma once

#include "goakt/actor/remote.h"
#include "goakt/api/exchange.h"
#include "goakt/base/grain_id.h"

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>

namespace goakt {
struct Kind;
}

namespace goakt::node {
class Node;
}

namespace goakt::api {

// What the path of a call says.
struct Target {
  std::optional<GrainId> grain = {};
  std::string actor = {};  // the name of a top-level actor, if it is no grain
  std::string type = {};   // of the message, if the path has it
  bool wants_reply = false;
};

// Turns requests into asks, and their results into responses. No thread waits for them.
// Thread-safe.
class Calls {
 public:
  static constexpr std::chrono::milliseconds kMaxTimeout{60'000};
  // For the bodies of all calls in flight.
  static constexpr std::size_t kMaxBytes = 256 << 20;

  Calls(node::Node& node, std::size_t max_calls);

  // Never blocks.
  void start(Exchange exchange, const Target& target) const;

 private:
  struct Ask;

  OrProblem<Ask> prepare(const httpd::Request& request, const Target& target) const;
  OrProblem<Pid> find_actor(const std::string& name) const;
  const Kind* kind_of(const Target& target) const;
  Duration key_retention(const Target& target) const;

  node::Node& node_;
  const RemoteAccess runtime_;
  const std::size_t max_calls_;
};

}  // namespace goakt::api
