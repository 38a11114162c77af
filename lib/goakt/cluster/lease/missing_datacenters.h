#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/lease/lease_status.h"

#include <cstdint>
#include <set>
#include <string>

namespace goakt::cluster {

// Tracks the datacenters that were recorded in the store lease when this node started, but have not
// appeared in the control plane since.
//
// This protects a datacenter that restarts after an outage, during which another datacenter may
// have taken over. The restarted datacenter may be connected to its former primary database, and
// the control plane may have lost the record of the other datacenter, so neither shows the
// takeover. The node therefore waits for a limited time before it runs durable grains, so that the
// missing datacenters can write their records again. Not thread-safe.
class GOAKT_INTERNAL_API MissingDatacenters {
 public:
  explicit MissingDatacenters(Duration max_wait) : max_wait_(max_wait) {}

  // `listed` are the names of the datacenters in the control plane.
  void observe(TimePoint now, const LeaseStatus& lease, const std::set<std::string>& listed);

  // Lets the node serve. The names remain, for a finding.
  void end_wait() { state_ = State::settled; }

  // Says that a datacenter will not return.
  void forget(const std::string& name);

  // Returns true while the node must not serve the store, even if it holds the lease.
  bool are_awaited() const { return state_ != State::settled; }

  const std::set<std::string>& names() const { return missing_; }

  // See DatacenterFacts::forgotten.
  const std::set<std::string>& forgotten() const { return forgotten_; }

 private:
  enum class State : std::uint8_t {
    // The node does not know its role yet.
    starting,
    // It could serve, and waits until `deadline_`.
    waiting,
    // It is a standby, or has served. Datacenters that fall silent later are not missing.
    settled
  };

  const Duration max_wait_;
  State state_ = State::starting;
  TimePoint deadline_{};
  std::set<std::string> missing_;
  std::set<std::string> forgotten_;
};

}  // namespace goakt::cluster
