#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/members/io/authority.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace goakt::cluster {

// The Authority of a cluster whose actor registry is etcd. A node may run actors for as long as it
// has a session in etcd, so the members need not agree on anything among themselves. Each member
// announces its session through gossip, but only so that the others know where they can place
// actors.
class GOAKT_INTERNAL_API EtcdAuthority final : public Authority {
 public:
  // See Membership::announce_store.
  using Announce = std::function<void(std::string store)>;

  EtcdAuthority(std::shared_ptr<CurrentView> view, std::size_t quorum, Announce announce);

  void on_session(const std::string& registry) override;
  void start_lease(StoreLease& lease, std::function<bool()> has_joined) override;

  bool trusts_gossip() const override { return false; }

 private:
  bool judge(std::vector<Member>& members) const override;

  const Announce announce_;
};

}  // namespace goakt::cluster
