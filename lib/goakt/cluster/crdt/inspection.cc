#include "goakt/cluster/crdt/inspection.h"

#include "goakt/base/formats/json.h"
#include "goakt/cluster/crdt/replica.h"

#include <utility>

namespace goakt::crdt {

namespace {

std::optional<KeyInfo> key_info_of(core::Entry& entry) {
  core::Content content = entry.read();
  if (content.tombstone) return KeyInfo{entry.id(), std::nullopt, content.tombstone->deleted_at};
  if (content.value) return KeyInfo{entry.id(), std::move(content.value)};
  return std::nullopt;
}

}  // namespace

std::vector<KeyInfo> list_keys(ActorSystem& system) {
  std::vector<KeyInfo> keys;
  for (const auto& entry : internal::Replica::of(system).store.entries())
    if (auto info = key_info_of(*entry)) keys.push_back(*std::move(info));
  return keys;
}

std::optional<KeyInfo> find_key(ActorSystem& system, std::string_view key) {
  return key_info_of(*internal::Replica::of(system).store.open(key));
}

Status erase_key(ActorSystem& system, std::string_view key) {
  return internal::Replica::of(system).store.open(key)->erase();
}

KeyCounts count_keys(ActorSystem& system) {
  KeyCounts counts;
  for (const auto& entry : internal::Replica::of(system).store.entries()) {
    const core::Content content = entry->read();
    if (content.tombstone)
      ++counts.tombstones;
    else if (content.value)
      ++counts.values;
  }
  return counts;
}

ReplicationStatus replication_status(ActorSystem& system) {
  const internal::Replica& replica = internal::Replica::of(system);
  return {replica.peers, replica.sent, replica.received, replica.refused, replica.problem()};
}

}  // namespace goakt::crdt
