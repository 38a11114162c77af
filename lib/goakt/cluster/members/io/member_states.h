#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/members/failed_members.h"
#include "goakt/cluster/members/member_status.h"

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::remote {
class Client;
}

namespace goakt::cluster {

struct MemberInfo;

// The status of this node, and what the other goaktd have reported about theirs. Two members
// exchange their statuses when they meet and after each change, so a cluster at rest sends nothing.
// The list of failed members travels with the statuses. Thread-safe.
class GOAKT_INTERNAL_API MemberStates : public std::enable_shared_from_this<MemberStates> {
 public:
  MemberStatus own() const;
  // The same with only the state, the weight and the impairments, which need no allocation.
  MemberStatus own_condition() const;
  // `change` must not call this object. Other members learn the result by announce(), if it
  // differs.
  void change_own(const std::function<void(MemberStatus&)>& change);
  // The same for the list of failed members.
  void change_failed(const std::function<void(FailedMembers&)>& change);
  // Returns the defaults for a member whose current process has not reported.
  MemberStatus of(const MemberInfo& member) const;
  // Returns true if the last report of another node matches. That node may have left meanwhile.
  // `matches` must not call this object.
  bool any_other(const std::function<bool(const MemberStatus&)>& matches) const;
  // Returns the last reports of the nodes with a newer version of the application than this one's.
  std::vector<MemberStatus> newer() const;
  // Returns true if one of those is active or cordoned, and handles the type; see
  // MemberStatus::handles. Outside an update, it takes no lock.
  bool newer_handles(std::string_view kind, std::string_view type) const;

  // Takes the encoded status of another member, and returns that of this node. Ignores an invalid
  // one.
  std::string exchange(const std::string& encoded);
  // Exchanges statuses with the members that have not acknowledged the current one of this node,
  // and forgets those that are absent. Blocks for a second at most.
  // Returns the ids of the members that have not responded.
  std::vector<std::string> announce(const std::vector<MemberInfo>& members, remote::Client& client);
  // The same without waiting. Call it periodically. For both, a shared_ptr must own this object.
  // Calls `done`, on any thread, when all requests have ended.
  void begin_announcing(
      const std::vector<MemberInfo>& members, remote::Client& client,
      const std::function<void()>& done = [] {});

 private:
  struct Other {
    MemberStatus status;
    // The sequence number of this node's status that the member has.
    std::uint64_t acknowledged = 0;
    // The status of a new member can arrive before gossip lists it, and is kept for so many further
    // announcements. Zero once it has been listed.
    int grace = 0;
  };

  // Returns own() with the failed members.
  MemberStatus outgoing() const;
  const Other* find(const MemberInfo& member) const GOAKT_REQUIRES(mutex_);
  // Forgets the absent members, and returns those that have not acknowledged that sequence number.
  std::vector<const MemberInfo*> find_uninformed(const std::vector<MemberInfo>& members,
                                                 std::uint64_t sequence);
  void remember(MemberStatus status, std::uint64_t acknowledged, int grace = 0);
  void compare_with_others() GOAKT_REQUIRES(mutex_);

  mutable Mutex mutex_;
  MemberStatus own_ GOAKT_GUARDED_BY(mutex_);
  // Apart from `own_`, which is copied for each placement.
  FailedMembers failed_ GOAKT_GUARDED_BY(mutex_);
  std::map<std::string, Other> others_ GOAKT_GUARDED_BY(mutex_);  // by id
  std::atomic<bool> is_outdated_{false};                          // by one of them
};

}  // namespace goakt::cluster
