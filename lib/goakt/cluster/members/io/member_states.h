#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/members/member_status.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace goakt::remote {
class Client;
}

namespace goakt::cluster {

// Keeps the status that this node reports about itself (MemberStatus), such as whether it is
// draining and which kinds of grains it can run, and exchanges statuses with the other members. The
// statuses of all members are published in the ClusterView, where other code reads them.
//
// Two members exchange their statuses when they first meet and after each change, so a cluster in
// which nothing changes sends nothing. Thread-safe.
class GOAKT_INTERNAL_API MemberStates : public std::enable_shared_from_this<MemberStates> {
 public:
  explicit MemberStates(std::shared_ptr<CurrentView> view);

  MemberStatus own() const;
  // The same with only the state, the weight and the flags for placement. It allocates nothing.
  MemberStatus own_condition() const;
  // `change` must not call this object. Other members learn the result by announce(), if it
  // differs.
  void change_own(const std::function<void(MemberStatus&)>& change);

  // Sets the source of MemberStatus::marks.
  void share_marks(std::function<storage::Marks()> source);

  // Takes the encoded status of another member, and returns that of this node. Ignores an invalid
  // one.
  std::string exchange(const std::string& encoded);
  // Exchanges statuses with the members that have not acknowledged the current one of this node,
  // and forgets those that are absent. Blocks for a second at most. Returns the members that have
  // not responded.
  std::vector<MemberId> announce(remote::Client& client);
  // The same without waiting. Call it periodically. For both, a shared_ptr must own this object.
  // Calls `done`, on any thread, when all requests have ended.
  void begin_announcing(
      remote::Client& client, const std::function<void()>& done = [] {});

 private:
  // Records which versions of their statuses this node and one other member have received from each
  // other. The record is valid only until that member restarts; `birthdate`, the member's start
  // time, identifies the run to which it applies.
  struct Exchange {
    std::int64_t birthdate = 0;
    // The sequence numbers of its status that this node has, and of this node's that it has.
    std::uint64_t received = 0;
    std::uint64_t acknowledged = 0;
    // The status of a new member can arrive before gossip lists it, and is kept for so many further
    // announcements. Zero once it has been listed.
    int grace = 0;
  };

  // Returns the members that have not acknowledged that sequence number.
  std::vector<const Member*> find_uninformed(const ClusterView& view, std::uint64_t sequence) const;
  void forget_absent(const ClusterView& view);
  void remember(MemberStatus status, std::uint64_t acknowledged, int grace = 0);

  const std::shared_ptr<CurrentView> view_;
  mutable Mutex mutex_;
  MemberStatus own_ GOAKT_GUARDED_BY(mutex_);
  std::function<storage::Marks()> marks_ GOAKT_GUARDED_BY(mutex_);
  std::map<MemberId, Exchange> exchanges_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::cluster
