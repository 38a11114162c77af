#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/members/io/membership.h"

#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

namespace goakt::remote {
class Client;
}

namespace goakt::cluster {

class MemberStates;

// The members as operators see them: unlike in gossip, one that has failed remains until it is
// dealt with (FailedMembers). Placement, the quorum and routing do not use it. Thread-safe.
class GOAKT_INTERNAL_API Roster {
 public:
  // `membership` and `client` must outlive it.
  Roster(const Membership& membership, std::shared_ptr<MemberStates> states,
         remote::Client& client);

  // Brings the failed members up to date, and returns all members, the oldest first. Call it after
  // each change of the membership, too. Blocks until the gossip thread responds.
  std::vector<MemberInfo> members();

  // Removes a failed member. Blocks until the other members know that, for a second at most.
  // Returns false if no member with that id has failed.
  bool forget(std::string_view id);

  // Returns how many of the present members can fail at once, whichever they are, while the others
  // keep the quorum and win the split.
  std::size_t tolerated_failures() const;

 private:
  const Membership& membership_;
  const std::shared_ptr<MemberStates> states_;
  remote::Client& client_;
  // Keeps the views of gossip in their order.
  Mutex observing_;
};

}  // namespace goakt::cluster
