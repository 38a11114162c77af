#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/members/current_view.h"

#include <memory>
#include <vector>

namespace goakt::remote {
class Client;
}

namespace goakt::cluster {

class MemberStates;

// The list of members that is shown to operators. Unlike a ClusterView, it keeps a failed member
// until that member returns, is replaced or is dismissed (see FailedMembers). Placement, the quorum
// and routing do not use this list. Thread-safe.
class GOAKT_INTERNAL_API Roster {
 public:
  // `view`, `client` and `clock` must outlive it.
  Roster(const CurrentView& view, std::shared_ptr<MemberStates> states, remote::Client& client,
         Clock& clock);

  // Brings the failed members up to date, and returns all members, the oldest first. Call it after
  // each change of the membership, too.
  std::vector<Member> members();

  // Removes a failed member. Blocks until the other members know that, for a second at most.
  // Returns false if no member with that id has failed.
  bool forget(const MemberId& id);

 private:
  const CurrentView& view_;
  const std::shared_ptr<MemberStates> states_;
  remote::Client& client_;
  Clock& clock_;
  // Keeps the views in their order.
  Mutex observing_;
};

}  // namespace goakt::cluster
