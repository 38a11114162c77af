#pragma once

#include "goakt/cluster/members/io/membership.h"
#include "goakt/testkit/cluster/world.h"

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace goakt::testkit {

// The members as one process sees them. It replaces gossip: a member is present while the process
// can reach it, and is declared dead some seconds later.
class Members final : public cluster::MemberList {
 public:
  // The processes that have joined and still run.
  using Running = std::map<Machine, cluster::MemberInfo>;

  // `world` and `running` must outlive it.
  Members(const World& world, Running& running, Machine self, std::size_t quorum)
      : world_(world), running_(running), self_(self), quorum_(quorum) {}

  // Returns what has changed since the last call.
  std::vector<cluster::MembershipEvent> update();

  std::vector<cluster::NodeMeta> peers() const override;
  std::vector<cluster::MemberInfo> members() const override;

  bool has_quorum() const override { return peers().size() + 1 >= quorum_; }

  void on_change(std::function<void()> listener) override {
    listeners_.push_back(std::move(listener));
  }

  void announce_store(std::string store) override;

 private:
  struct Member {
    cluster::MemberInfo info;
    TimePoint seen_at;
  };

  const World& world_;
  Running& running_;
  const Machine self_;
  const std::size_t quorum_;
  std::map<Machine, Member> known_;
  std::string leader_;
  std::vector<std::function<void()>> listeners_;
};

}  // namespace goakt::testkit
