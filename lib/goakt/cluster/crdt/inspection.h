#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/crdt/values/value.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt {
class ActorSystem;
}

// This node's replicated data for operators, whatever its types. Thread-safe.
namespace goakt::crdt {

struct KeyInfo {
  std::string key;
  std::optional<Value> value;  // empty if the key is deleted
  WallTime deleted_at{};
};

// Returns the values and tombstones, ordered by key.
GOAKT_INTERNAL_API std::vector<KeyInfo> list_keys(ActorSystem& system);
GOAKT_INTERNAL_API std::optional<KeyInfo> find_key(ActorSystem& system, std::string_view key);
// As Replicated::erase.
GOAKT_INTERNAL_API Status erase_key(ActorSystem& system, std::string_view key);

// Statistics of a node's replicated data: how many keys have a value, and how many have been
// deleted.
struct KeyCounts {
  std::uint64_t values = 0;
  std::uint64_t tombstones = 0;
};

GOAKT_INTERNAL_API KeyCounts count_keys(ActorSystem& system);

struct ReplicationStatus {
  // The other members that have a replicator.
  std::uint64_t peers = 0;
  // These count messages.
  std::uint64_t sent = 0;
  std::uint64_t received = 0;
  std::uint64_t refused = 0;
  // What has lately kept data from being replicated or saved. Empty if nothing has.
  std::string problem;
};

GOAKT_INTERNAL_API ReplicationStatus replication_status(ActorSystem& system);

}  // namespace goakt::crdt
