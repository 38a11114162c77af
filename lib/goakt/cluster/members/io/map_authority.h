#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/members/io/authority.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::cluster {

class SplitBrainResolver;

// The Authority of a cluster whose actor registry is the distributed map. During a network
// partition, the map keeps working on each side, so the members must agree on which side continues.
// This class leaves that decision to a SplitBrainResolver, which bases it either on a majority of
// the members or on the database.
class GOAKT_INTERNAL_API MapAuthority final : public Authority {
 public:
  MapAuthority(std::shared_ptr<CurrentView> view, std::size_t quorum,
               std::shared_ptr<SplitBrainResolver> resolver);
  ~MapAuthority() override;

  std::vector<MemberId> on_deleted(const std::vector<std::string>& addresses,
                                   std::size_t remaining) override;

  // An isolated node relies on the resolver to stop its actors.
  bool judges_links() const override { return !is_off(); }

  BrokenLinks judge_links(const LinkEvidence& evidence) const override;
  void start(ControlledActors actors) override;
  Status check() override;
  void start_lease(StoreLease& lease, std::function<bool()> has_joined) override;
  void govern(RegistryOptions& options) override;

  bool trusts_gossip() const override { return true; }

  bool admits_at_once() const override;
  std::optional<SplitBrainStatus> split_brain() override;
  std::vector<MemberId> down_unreachable() override;

 private:
  // The latest decision of the split-brain resolver: which members may not run actors, and whether
  // it is certain that no lost member still runs any.
  struct Verdict {
    std::vector<std::string> split_off;
    bool is_settled;
  };

  bool judge(std::vector<Member>& members) const override;
  bool can_continue(std::size_t members, std::size_t total) const override;
  // Returns true for the strategy "off", with which all sides continue.
  bool is_off() const;

  const std::shared_ptr<SplitBrainResolver> resolver_;
  Guarded<Verdict> verdict_{Verdict{{}, false}};
};

}  // namespace goakt::cluster
