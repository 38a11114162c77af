#include "goakt/cluster/go/departed_go_nodes.h"

#include "goakt/base/host_port.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"

#include <internal/grain.pb.h>
#include <utility>

namespace goakt::cluster {

namespace {

// No process has started so early.
constexpr std::int64_t kEndedSession = 1;

// A node that never leaves must not fill the memory.
constexpr std::size_t kMaxLeaving = 100;

std::string with_ended_session(ActorRecord record) {
  record.owner.birthdate = kEndedSession;
  return record.encode();
}

}  // namespace

std::optional<NodeAddress> DepartedGoNodes::owner_of(const StoreEntry& entry) {
  if (entry.key.starts_with(kGrainPrefix)) {
    internalpb::Grain grain;
    if (!grain.ParseFromString(entry.value) || grain.host().empty()) return std::nullopt;
    return NodeAddress(join_host_port(grain.host(), grain.port()));
  }
  const auto record = ActorRecord::decode(entry.value);
  if (!record || record->owner.birthdate != 0) return std::nullopt;
  return record->owner.node;
}

DepartedGoNodes::Change DepartedGoNodes::release(const StoreEntry& entry) {
  auto record =
      entry.key.starts_with(kActorPrefix) ? ActorRecord::decode(entry.value) : std::nullopt;
  // GoAkt would keep the names of other actors for ever.
  const bool is_kept = record && record->relocatable;
  return {entry.key, is_kept ? with_ended_session(*std::move(record)) : "", entry.version};
}

void DepartedGoNodes::add(const NodeAddress& node, std::vector<std::string> records) {
  MutexLock lock(mutex_);
  if (leaving_.size() >= kMaxLeaving) leaving_.clear();
  leaving_[node] = std::move(records);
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
  std::unordered_map<std::string_view, std::string_view> values;
  for (const StoreEntry& entry : records) {
    values.emplace(entry.key, entry.value);
    const auto owner = owner_of(entry);
    if (!owner || present_.contains(*owner)) continue;
    if (now - absent_.try_emplace(*owner, now).first->second < kUnknownGoNodeGrace + delay)
      is_waiting_ = true;
    else
      changes.push_back(release(entry));
  }
  for (auto& [node, actors] : leaving_) {
    if (present_.contains(node)) continue;
    if (now - absent_.try_emplace(node, now).first->second >
        kUnknownGoNodeGrace + kGoRecordRewriteTime)
      actors.clear();
    std::erase_if(actors, [&, &departed = node](const std::string& actor) {
      auto record = ActorRecord::decode(actor);
      if (!record) return true;
      std::string key = std::string(kActorPrefix) + std::string(record->address.name());
      if (const auto value = values.find(key); value != values.end()) {
        const auto stored = ActorRecord::decode(value->second);
        return !stored || stored->owner.node != departed;
      }
      changes.push_back({std::move(key), with_ended_session(*std::move(record))});
      return false;
    });
    is_waiting_ = is_waiting_ || !actors.empty();
  }
  std::erase_if(leaving_, [](const auto& item) { return item.second.empty(); });
  return changes;
}

bool DepartedGoNodes::is_waiting() {
  MutexLock lock(mutex_);
  return is_waiting_;
}

void DepartedGoNodes::forget_departed(const std::vector<NodeAddress>& present) {
  MutexLock lock(mutex_);
  const std::unordered_set<NodeAddress> members(present.begin(), present.end());
  std::erase_if(leaving_, [&](const auto& item) { return !members.contains(item.first); });
}

}  // namespace goakt::cluster
