#pragma once

#include "goakt/base/result.h"
#include "goakt/cluster/gossip/member.h"

#include <string>
#include <string_view>

namespace goakt::gossip {

// Lets an application decide who may be a member, like the alive and merge delegates of HashiCorp's
// memberlist library. Our Memberlist class, the state machine of the protocol, invokes it while it
// handles an event. It must therefore neither block nor call the Memberlist.
class Delegate {
 public:
  Delegate() = default;
  Delegate(const Delegate&) = delete;
  Delegate& operator=(const Delegate&) = delete;
  virtual ~Delegate() = default;

  // Fails if the member with this name and metadata must stay out. Its alive messages are then
  // ignored, and no join succeeds while it is present on either side.
  virtual Status check_member(const std::string& /*name*/, std::string_view /*meta*/) { return {}; }
};

}  // namespace goakt::gossip
