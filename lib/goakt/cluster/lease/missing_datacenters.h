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
// A datacenter that returns after an outage may find its former primary database, and a control
// plane that has lost the record of the datacenter that took over. So before it serves the store,
// it gives the other datacenters time to write their records again. Not thread-safe.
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
