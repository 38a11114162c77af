#pragma once

#include "goakt/base/export.h"
#include "goakt/config/settings.h"

// What a cluster leaves to its PostgreSQL database (docs/design/063-the-store-lease.md).
namespace goakt::config {

// Returns true for each member of a cluster on PostgreSQL.
GOAKT_INTERNAL_API bool has_store_lease(const Settings& settings);

// Returns true if the members also find each other there.
GOAKT_INTERNAL_API bool does_database_list_members(const Settings& settings);

// Returns true if the strategy "lease" is in effect and uses the store lease instead of etcd.
GOAKT_INTERNAL_API bool does_database_decide_splits(const Settings& settings);

}  // namespace goakt::config
