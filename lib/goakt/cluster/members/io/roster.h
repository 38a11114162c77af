#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/members/failed_members.h"
#include "goakt/cluster/records/saver.h"

#include <vector>

namespace goakt::cluster {

// The list of members that is shown to operators. Unlike a ClusterView, it keeps a failed member
// until that member returns, is replaced or is dismissed (see FailedMembers). Placement, the quorum
// and routing do not use this list. Thread-safe.
class GOAKT_INTERNAL_API Roster {
 public:
  // `view`, `records` and `clock` must outlive the tasks of the executor.
  Roster(const CurrentView& view, records::Records& records, Clock& clock, Executor executor);

  // Brings the failed members up to date, and returns all members, the oldest first. Call it after
  // each change of the membership or of the records, too.
  std::vector<Member> members();

  // Removes a failed member. Blocks until that is stored, for two seconds at most.
  // Returns false if no member with that id has failed.
  bool forget(const MemberId& id);

 private:
  const CurrentView& view_;
  records::Records& records_;
  Clock& clock_;
  // It also keeps the views in their order.
  Mutex mutex_;
  FailedMembers failed_ GOAKT_GUARDED_BY(mutex_);
  records::Saver saver_;
};

}  // namespace goakt::cluster
