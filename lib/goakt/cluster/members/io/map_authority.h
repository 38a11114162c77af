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

// The Authority of a cluster whose registry is the distributed map. The map works on each side of a
// split, so the members must agree on the side that continues. The SplitBrainResolver does that,
// and its Arbiter is either a majority of the members or the database.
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
  // What the resolver has last concluded.
  struct Verdict {
    std::vector<std::string> split_off;
    bool is_settled;
  };

  std::shared_ptr<SplitBrainResolver> resolver() const override { return resolver_; }

  bool judge(std::vector<Member>& members) const override;
  bool can_continue(std::size_t members, std::size_t total) const override;
  // Returns true for the strategy "off", with which all sides continue.
  bool is_off() const;

  const std::shared_ptr<SplitBrainResolver> resolver_;
  Guarded<Verdict> verdict_{Verdict{{}, false}};
};

}  // namespace goakt::cluster
