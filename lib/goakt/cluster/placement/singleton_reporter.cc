#include "goakt/cluster/placement/singleton_reporter.h"

#include "goakt/cluster/timing.h"

#include <utility>

namespace goakt::cluster {

void SingletonReporter::update(const ClusterView& view) {
  for (auto& [process, receiver] : receivers_) receiver.is_present = false;
  for (const Member& member : view.peers()) {
    if (!member.abilities.takes_notices) continue;
    Receiver& receiver = receivers_[{member.address(), member.birthdate}];
    receiver.is_present = true;
    if (receiver.sequence < singletons_.sequence() &&
        !std::exchange(receiver.is_being_informed, true))
      strand_.start(inform(member.address(), receiver));
  }
  std::erase_if(receivers_, [](const auto& item) {
    return !item.second.is_present && !item.second.is_being_informed;
  });
}

coro::Task<> SingletonReporter::inform(NodeAddress node, Receiver& receiver) {
  for (int failures = 0; receiver.is_present && receiver.sequence < singletons_.sequence();) {
    const KnownSingletons::Report report = singletons_.report();
    const wire::ReportSingletons request{report.encoded};
    auto response = peers_.call(node, request, kSingletonReportTimeout).on(strand_);
    const Status sent = co_await response;
    if (sent) {
      receiver.sequence = report.sequence;
      continue;
    }
    if (++failures == kQuietSingletonReports)
      log_.warn("a member does not get the records of this node's singletons",
                {{"member", node.text()}, {"reason", sent.error().message()}});
    co_await strand_.sleep(kSingletonReportInterval);
  }
  receiver.is_being_informed = false;
}

}  // namespace goakt::cluster
