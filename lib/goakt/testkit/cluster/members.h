#pragma once

#include "goakt/cluster/members/io/membership.h"
#include "goakt/testkit/cluster/world.h"

#include <cstddef>
#include <map>
#include <string>
#include <vector>

namespace goakt::testkit {

// The members as one process sees them. It replaces gossip: a member is present while the process
// can reach it, and is declared dead some seconds later.
class Members final : public cluster::MemberList {
 public:
  // The processes that have joined and still run.
  using Running = std::map<Machine, cluster::MemberInfo>;

  // `world` and `running` must outlive it.
  Members(const World& world, const Running& running, Machine self, std::size_t quorum)
      : world_(world), running_(running), self_(self), quorum_(quorum) {}

  // Returns what has changed since the last call.
  std::vector<cluster::MembershipEvent> update();

  // Returns the other members that are present.
  std::vector<cluster::NodeMeta> peers() const;
  std::vector<cluster::NodeAddress> peer_addresses() const;

  std::vector<cluster::MemberInfo> members() const override;

  bool has_quorum() const override { return peers().size() + 1 >= quorum_; }

 private:
  struct Member {
    cluster::MemberInfo info;
    TimePoint seen_at;
  };

  const World& world_;
  const Running& running_;
  const Machine self_;
  const std::size_t quorum_;
  std::map<Machine, Member> known_;
  std::string leader_;
};

}  // namespace goakt::testkit
