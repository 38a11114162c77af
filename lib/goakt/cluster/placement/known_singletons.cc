#include "goakt/cluster/placement/known_singletons.h"

#include "goakt/base/limits.h"
#include "goakt/cluster/store/keys.h"

#include <algorithm>
#include <cstddef>
#include <internal/placement.pb.h>

namespace goakt::cluster {

namespace {

// These limit the memory that peers can occupy.
constexpr std::size_t kMaxReportingProcesses = 4'096;
constexpr std::size_t kMaxKnownSingletons = 100'000;

}  // namespace

void KnownSingletons::set_own(const StoreEntry& record) {
  MutexLock lock(mutex_);
  if (const auto actor = ActorRecord::decode(record.value); actor && actor->relocatable) {
    self_ = actor->owner;
    own_[record.key] = record;
    others_.erase(record.key);
  } else if (own_.erase(record.key) == 0) {
    return;
  }
  ++sequence_;
  if (on_change_) on_change_();
}

void KnownSingletons::set_listener(std::function<void()> on_change) {
  MutexLock lock(mutex_);
  on_change_ = std::move(on_change);
}

std::uint64_t KnownSingletons::sequence() const {
  MutexLock lock(mutex_);
  return sequence_;
}

KnownSingletons::Report KnownSingletons::report() const {
  MutexLock lock(mutex_);
  goaktd::v1::SingletonReport report;
  report.set_session(self_.to_string());
  report.set_sequence(sequence_);
  for (const auto& [key, record] : own_) {
    auto& singleton = *report.add_singletons();
    singleton.set_record(record.value);
    singleton.set_version(record.version);
  }
  return {sequence_, report.SerializeAsString()};
}

void KnownSingletons::receive(const std::string& encoded) {
  goaktd::v1::SingletonReport report;
  if (!report.ParseFromString(encoded)) return;
  const auto sender = NodeSession::parse(report.session());
  if (!sender) return;
  MutexLock lock(mutex_);
  const std::pair<NodeAddress, std::int64_t> process(sender->node, sender->birthdate);
  // Every restart of a member adds an entry. The oldest process has most likely ended.
  if (at_limit(Limit::singleton_reporters,
               received_.size() == kMaxReportingProcesses && !received_.contains(process)))
    received_.erase(
        std::ranges::min_element(received_, {}, [](const auto& one) { return one.first.second; }));
  std::uint64_t& last = received_[process];
  if (report.sequence() <= last) return;
  last = report.sequence();
  std::erase_if(others_,
                [&](const auto& known) { return known.second.second.is_same_process(*sender); });
  for (const auto& singleton : report.singletons()) {
    const auto record = ActorRecord::decode(singleton.record());
    if (!record || !record->owner.is_same_process(*sender)) continue;
    const std::string key = actor_key(std::string(record->address.name()));
    if (at_limit(Limit::known_singletons,
                 others_.size() == kMaxKnownSingletons && !others_.contains(key)))
      continue;
    // A member that was cut off reports a singleton until it notices that another one runs it.
    auto& known = others_[key];
    if (singleton.version() >= known.first.version)
      known = {{key, singleton.record(), singleton.version()}, record->owner};
  }
}

std::vector<std::pair<StoreEntry, NodeSession>> KnownSingletons::of_others() const {
  MutexLock lock(mutex_);
  std::vector<std::pair<StoreEntry, NodeSession>> records;
  for (const auto& [key, known] : others_) records.push_back(known);
  return records;
}

}  // namespace goakt::cluster
