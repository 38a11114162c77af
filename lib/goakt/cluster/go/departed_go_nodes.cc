#include "goakt/cluster/go/departed_go_nodes.h"

#include "goakt/base/limits.h"
#include "goakt/cluster/go/grain_record.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"

#include <utility>

namespace goakt::cluster {

namespace {

// No process has started so early.
constexpr std::int64_t kEndedSession = 1;

// A node that never leaves must not fill the memory.
constexpr std::size_t kMaxLeaving = 100;
// After this time, a node that has left counts as one that was never seen.
constexpr Duration kAbsenceMemory = std::chrono::hours(1);

// Returns the node that the record of an actor or grain names.
NodeAddress node_in(std::string_view key, const std::string& value) {
  if (!key.starts_with(kGrainPrefix)) {
    const auto record = ActorRecord::decode(value);
    return record ? record->owner.node : NodeAddress();
  }
  const auto grain = GrainRecord::decode(value);
  return grain ? grain->node : NodeAddress();
}

}  // namespace

std::vector<StoreEntry> DepartedGoNodes::entries_of(const std::vector<std::string>& actors,
                                                    const std::vector<std::string>& grains) {
  std::vector<StoreEntry> entries;
  for (const std::string& actor : actors)
    if (const auto record = ActorRecord::decode(actor); record && record->relocatable)
      entries.push_back({actor_key(std::string(record->address.name())), actor, 0});
  for (const std::string& grain : grains)
    if (const auto record = GrainRecord::decode(grain))
      entries.push_back({std::string(kGrainPrefix) + record->id, grain, 0});
  return entries;
}

std::optional<NodeAddress> DepartedGoNodes::owner_of(const StoreEntry& entry) {
  if (entry.key.starts_with(kGrainPrefix)) {
    const auto grain = GrainRecord::decode(entry.value);
    if (!grain || grain->is_released) return std::nullopt;
    return grain->node;
  }
  const auto record = ActorRecord::decode(entry.value);
  if (!record || record->owner.birthdate != 0) return std::nullopt;
  return record->owner.node;
}

DepartedGoNodes::Change DepartedGoNodes::release(const StoreEntry& entry) {
  // GoAkt would keep the names of actors that are not relocatable for ever.
  Change change{.key = entry.key, .version = entry.version};
  if (entry.key.starts_with(kGrainPrefix)) {
    if (const auto grain = GrainRecord::decode(entry.value); grain && grain->is_eager)
      change.value = GrainRecord::released(entry.value);
  } else if (auto record = ActorRecord::decode(entry.value); record && record->relocatable) {
    record->owner.birthdate = kEndedSession;
    change.value = record->encode();
  }
  return change;
}

void DepartedGoNodes::add(const NodeAddress& node, const std::vector<std::string>& actors,
                          const std::vector<std::string>& grains) {
  std::vector<Change> changes;
  for (const StoreEntry& entry : entries_of(actors, grains))
    if (Change change = release(entry); !change.value.empty()) changes.push_back(std::move(change));
  MutexLock lock(mutex_);
  if (at_limit(Limit::leaving_go_nodes, leaving_.size() >= kMaxLeaving)) leaving_.clear();
  leaving_[node] = std::move(changes);
}

std::vector<DepartedGoNodes::Change> DepartedGoNodes::update(
    const std::vector<StoreEntry>& records, const std::vector<NodeAddress>& present, TimePoint now,
    Duration delay) {
  MutexLock lock(mutex_);
  std::unordered_set<NodeAddress> members(present.begin(), present.end());
  for (const NodeAddress& node : present_)
    if (!members.contains(node)) absent_[node] = now - kUnknownGoNodeGrace;
  for (const NodeAddress& node : members) absent_.erase(node);
  present_ = std::move(members);

  is_waiting_ = false;
  std::vector<Change> changes;
  std::unordered_map<std::string_view, const std::string*> values;
  for (const StoreEntry& entry : records) {
    values.emplace(entry.key, &entry.value);
    const auto owner = owner_of(entry);
    if (!owner || present_.contains(*owner)) continue;
    if (now - absent_.try_emplace(*owner, now).first->second < kUnknownGoNodeGrace + delay)
      is_waiting_ = true;
    else
      changes.push_back(release(entry));
  }
  for (auto& [node, sent] : leaving_) {
    if (present_.contains(node)) continue;
    if (now - absent_.try_emplace(node, now).first->second >
        kUnknownGoNodeGrace + kGoRecordRewriteTime)
      sent.clear();
    std::erase_if(sent, [&, &departed = node](const Change& change) {
      if (const auto stored = values.find(change.key); stored != values.end())
        return node_in(change.key, *stored->second) != departed;
      changes.push_back(change);
      return false;
    });
    is_waiting_ = is_waiting_ || !sent.empty();
  }
  std::erase_if(leaving_, [](const auto& item) { return item.second.empty(); });
  std::erase_if(absent_,
                [&](const auto& item) { return now - item.second > kAbsenceMemory + delay; });
  return changes;
}

bool DepartedGoNodes::is_waiting() {
  MutexLock lock(mutex_);
  return is_waiting_;
}

bool DepartedGoNodes::has_sent_records() {
  MutexLock lock(mutex_);
  return !leaving_.empty();
}

void DepartedGoNodes::forget_departed(const std::vector<NodeAddress>& present) {
  MutexLock lock(mutex_);
  const std::unordered_set<NodeAddress> members(present.begin(), present.end());
  std::erase_if(leaving_, [&](const auto& item) { return !members.contains(item.first); });
}

}  // namespace goakt::cluster
