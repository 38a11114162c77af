#include "goakt/cluster/lease/renewal_watch.h"

#include <utility>

namespace goakt::cluster {

void RenewalWatch::observe(const storage::LeaseView& view, Duration elapsed) {
  const auto previous = std::exchange(sightings_, {});
  for (const storage::LeaseMember& member : view.record.members) sightings_[member.process] = {};
  if (view.record.arbiter != 0) sightings_[view.record.arbiter] = {};
  for (const storage::LeaseRow& row : view.rows)
    if (sightings_.contains(row.node.process)) sightings_[row.node.process].renewals = row.renewals;
  for (auto& [process, sighting] : sightings_) {
    const auto before = previous.find(process);
    if (before != previous.end() && before->second.renewals == sighting.renewals)
      sighting.silence = before->second.silence + elapsed;
  }
}

void RenewalWatch::restart(Duration grace) {
  for (auto& [process, sighting] : sightings_) sighting.silence = -grace;
}

}  // namespace goakt::cluster
