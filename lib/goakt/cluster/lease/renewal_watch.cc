#include "goakt/cluster/lease/renewal_watch.h"

#include <utility>

namespace goakt::cluster {

void RenewalWatch::observe(const storage::LeaseView& view, Duration elapsed) {
  const auto previous = std::exchange(states_, {});
  for (const storage::LeaseMember& member : view.record.members) states_[member.process] = {};
  if (view.record.arbiter != 0) states_[view.record.arbiter] = {};
  for (const storage::LeaseRow& row : view.rows)
    if (states_.contains(row.node.process))
      states_[row.node.process] = {.renewals = row.renewals, .is_stale = row.is_stale};
  for (auto& [process, state] : states_) {
    const auto before = previous.find(process);
    if (before != previous.end() && before->second.renewals == state.renewals)
      state.silence = before->second.silence + (state.is_stale ? Duration::zero() : elapsed);
  }
}

void RenewalWatch::restart(Duration grace) {
  for (auto& [process, state] : states_) state.silence = -grace;
}

}  // namespace goakt::cluster
