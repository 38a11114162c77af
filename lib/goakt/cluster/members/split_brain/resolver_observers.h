#pragma once

#include "goakt/cluster/members/split_brain/arbitration.h"

#include <optional>
#include <utility>

namespace goakt::cluster {

// Holds the callbacks that observe the SplitBrainResolver, and calls them when one of the
// resolver's decisions has changed.
class ResolverObservers {
 public:
  using OnVerdict = std::function<void(const std::vector<std::string>& inactive, bool is_settled)>;

  ResolverObservers(const ResolverNode& node, const Arbitration& arbitration, coro::Strand& strand)
      : node_(node), arbitration_(arbitration), strand_(strand) {}

  void observe_verdict(OnVerdict observer) {
    on_verdict_ = std::move(observer);
    verdict_.reset();
    notify_verdict();
  }

  void observe_report(std::function<void()> observer) { on_report_ = std::move(observer); }

  void notify_verdict() {
    if (!on_verdict_) return;
    std::pair verdict(node_.inactive_members(), node_.is_settled.load());
    if (verdict == verdict_) return;
    verdict_ = std::move(verdict);
    on_verdict_(verdict_->first, verdict_->second);
  }

  void notify_deadline(const std::function<void(TimePoint)>& observer) {
    if (!observer || node_.state == ResolverState::joining) return;
    const TimePoint deadline =
        node_.is_active() ? node_.end_of_support(arbitration_.end_of_lease()) : TimePoint::min();
    if (std::exchange(deadline_, deadline) != deadline)
      strand_.output(std::bind_front(observer, deadline));
  }

  void notify_report() {
    if (!on_report_) return;
    ClusterReport report = arbitration_.report();
    if (report == report_) return;
    report_ = std::move(report);
    strand_.output(on_report_);
  }

 private:
  const ResolverNode& node_;
  const Arbitration& arbitration_;
  coro::Strand& strand_;
  OnVerdict on_verdict_;
  std::function<void()> on_report_;
  // What the observers have last been told.
  std::optional<std::pair<std::vector<std::string>, bool>> verdict_;
  TimePoint deadline_ = TimePoint::max();
  ClusterReport report_;
};

}  // namespace goakt::cluster
