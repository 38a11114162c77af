#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/store.h"

#include <string_view>
#include <vector>

namespace goakt::cluster {

GOAKT_INTERNAL_API OwnerLabel label_of(const NodeSession& session);

// Returns the label of ActorRecord::owner for an entry with the prefix of actors or of grains.
// Accepts any bytes, and allocates nothing.
GOAKT_INTERNAL_API OwnerLabel label_of_record(std::string_view key, std::string_view record);

// Returns the sessions that these entries with kSessionPrefix stand for.
GOAKT_INTERNAL_API std::vector<NodeSession> sessions_in(const std::vector<StoreEntry>& entries);

// Returns their labels, sorted.
GOAKT_INTERNAL_API std::vector<OwnerLabel> labels_of(const std::vector<NodeSession>& sessions);

}  // namespace goakt::cluster
