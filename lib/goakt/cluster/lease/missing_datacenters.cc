#include "goakt/cluster/lease/missing_datacenters.h"

namespace goakt::cluster {

void MissingDatacenters::observe(TimePoint now, const LeaseStatus& lease,
                                 const std::set<std::string>& listed) {
  const std::set<std::string>& silent = lease.silent_datacenters;
  if (state_ != State::settled) missing_ = silent;
  std::erase_if(missing_, [&](const std::string& name) {
    return !silent.contains(name) || forgotten_.contains(name) || listed.contains(name);
  });
  // A datacenter whose rows are gone may be used again, and must then be remembered.
  std::erase_if(forgotten_, [&](const std::string& name) { return !silent.contains(name); });

  if (lease.state == LeaseState::foreign && lease.error.empty()) state_ = State::settled;
  if (lease.role != StoreRole::serving) return;
  if (state_ == State::starting) {
    state_ = State::waiting;
    deadline_ = now + max_wait_;
  }
  if (missing_.empty() || now >= deadline_) state_ = State::settled;
}

void MissingDatacenters::forget(const std::string& name) {
  forgotten_.insert(name);
  missing_.erase(name);
}

}  // namespace goakt::cluster
