#pragma once

#include "goakt/cluster/members/io/etcd_authority.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/testkit/cluster/world.h"

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace goakt::testkit {

// A simulated membership service, which replaces gossip for one node of a TestCluster. The node
// considers another member alive while it can reach that member. If the member stays unreachable
// for some seconds, the node declares it dead.
class Members {
 public:
  // The processes that have joined and still run.
  using Running = std::map<Machine, cluster::Member>;

  // `world` and `running` must outlive it.
  Members(const World& world, Running& running, Machine self,
          std::shared_ptr<cluster::CurrentView> view, std::size_t quorum);

  // It gets the members.
  const std::shared_ptr<cluster::Authority>& authority() const { return authority_; }

  // Returns what has changed since the last call.
  std::vector<cluster::MembershipEvent> update();

 private:
  struct Entry {
    cluster::Member member;
    TimePoint seen_at;
  };

  void announce_store(std::string store);
  void report();

  const World& world_;
  Running& running_;
  const Machine self_;
  const std::shared_ptr<cluster::Authority> authority_;
  std::map<Machine, Entry> known_;
  cluster::MemberId leader_;
};

}  // namespace goakt::testkit
