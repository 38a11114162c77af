#include "goakt/cluster/crdt/core/snapshot.h"

#include "goakt/base/hash.h"
#include "goakt/cluster/crdt/core/messages.h"

#include <algorithm>
#include <cstddef>

namespace goakt::crdt::core {

namespace {

constexpr std::size_t kChecksumDigits = 16;

}  // namespace

std::string encode_snapshot(Store& store) {
  internalpb::CRDTSnapshot snapshot;
  snapshot.set_saved_at_nanos(store.clock().wall().time_since_epoch().count());
  internalpb::CRDTFullState& state = *snapshot.mutable_state();
  for (const auto& entry : store.entries()) {
    const Content content = entry->read();
    if (content.value) write_content(entry->id(), content, *state.add_entries());
    if (const auto deleted_at = content.lifetime.deleted_at)
      write_deletion(entry->id(), *deleted_at, state);
    if (content.tombstone)
      write_tombstone(entry->id(), *content.tombstone, {}, *state.add_tombstones());
  }
  const std::string body = snapshot.SerializeAsString();
  return stable_hash_text(body, kChecksumDigits) + body;
}

Status restore_snapshot(Store& store, std::string_view bytes) {
  const std::string_view body = bytes.substr(std::min(bytes.size(), kChecksumDigits));
  internalpb::CRDTSnapshot snapshot;
  if (!bytes.starts_with(stable_hash_text(body, kChecksumDigits)) ||
      !snapshot.ParseFromArray(body.data(), static_cast<int>(body.size())))
    return fail(ErrorCode::invalid_message, "the snapshot of the replicated data is damaged");
  // Only this node's own wall clock can tell how long it was down.
  const Duration downtime = time_since(store, snapshot.saved_at_nanos());
  for (auto& tombstone : *snapshot.mutable_state()->mutable_tombstones())
    tombstone.set_age_nanos(tombstone.age_nanos() + downtime.count());
  // Snapshots of release 3 have no lifetimes, but their values are at least as old as they are.
  for (auto& entry : *snapshot.mutable_state()->mutable_entries())
    if (!entry.key().has_created_at_nanos())
      entry.mutable_key()->set_created_at_nanos(snapshot.saved_at_nanos());
  return apply_state(store, snapshot.state());
}

}  // namespace goakt::crdt::core
