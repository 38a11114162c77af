#pragma once

#include "goakt/base/result.h"
#include "goakt/base/uuid.h"
#include "goakt/durable/storage/sqlite/internal/database.h"

#include <cstdint>
#include <string>
#include <string_view>

// The tables of a store, their migrations, and the row that says whose store it is.
namespace goakt::storage::sqlite {

// The row of the table `meta`.
struct Meta {
  Uuid store;
  std::int64_t schema_version = 0;
  std::string system = {};  // empty until an actor system has claimed the store

  // Returns false if bring_up_to_date() has work to do for that system.
  bool is_up_to_date(std::string_view caller) const;
};

// Creates the tables unless they exist, and commits. Leaves an older schema version as it is.
// Returns the id of the store. Error: state_unavailable.
Result<Uuid> set_up(Database& db);

// Fails the transaction if the store has a newer schema version, another id, or belongs to another
// system. A `store` that is none and an empty `system` match any.
Meta read_meta(Database& db, Uuid store, std::string_view system);

// Migrates the store, and claims it for the system unless it has one. Requires the write lock.
void bring_up_to_date(Database& db, const Meta& meta, std::string_view system);

}  // namespace goakt::storage::sqlite
