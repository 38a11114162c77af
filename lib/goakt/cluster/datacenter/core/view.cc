#include "goakt/cluster/datacenter/core/view.h"

#include <algorithm>
#include <set>
#include <utility>

namespace goakt::datacenter {

void View::apply(const controlplane::Event& event) {
  const auto known = entries_.find(event.record.id);
  if (known != entries_.end() && event.record.version <= known->second.record.version) return;
  entries_[event.record.id] = {.record = event.record,
                               .changed_at = clock_.now(),
                               .is_removed = event.kind == controlplane::Event::Kind::remove,
                               .is_recent = true};
}

void View::begin_refresh() {
  refresh_began_ = clock_.now();
  for (auto& [id, entry] : entries_) entry.is_recent = false;
}

void View::finish_refresh(std::vector<Record> records) {
  const TimePoint now = clock_.now();
  std::set<std::string> listed;
  for (Record& record : records) {
    listed.insert(record.id);
    Entry& entry = entries_[record.id];
    // In any other case, a lower version means that the server has lost its data.
    if (entry.is_recent && entry.record.version > record.version) continue;
    if (entry.is_removed || entry.record != record) entry = {std::move(record), now};
    // The writer's clock may be behind, and its lease may be longer than ours. Therefore neither
    // condition suffices.
    entry.is_expired =
        refresh_began_ - entry.changed_at >= ttl_ && entry.record.lease_expiry <= clock_.wall();
  }
  for (auto& [id, entry] : entries_) {
    if (listed.contains(id) || entry.is_recent || entry.is_removed) continue;
    entry.is_removed = true;
    entry.changed_at = now;
  }
  std::erase_if(entries_, [&](const auto& item) {
    return item.second.is_removed && now - item.second.changed_at >= ttl_;
  });
  refreshed_at_ = refresh_began_;
}

TimePoint View::next_expiry() const {
  TimePoint next = TimePoint::max();
  for (const auto& [id, entry] : entries_)
    if (const TimePoint end = entry.changed_at + ttl_; !entry.is_removed && end > refresh_began_)
      next = std::min(next, end);
  return next;
}

const View::Entry* View::find(const std::string& id) const {
  const auto found = entries_.find(id);
  return found == entries_.end() || found->second.is_removed ? nullptr : &found->second;
}

std::vector<Record> View::routable() const {
  std::vector<Record> records;
  for (const auto& [id, entry] : entries_)
    if (entry.is_routable()) records.push_back(entry.record);
  return records;
}

}  // namespace goakt::datacenter
