#pragma once

#include "goakt/base/formats/json.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/common/gateway/state_store.h"

#include <span>
#include <vector>

// The documents of rows of the store, with what a role may read of them (visibility.h). Those with
// messages can block, because a newer member may have to print one.
namespace goakt::admin {

// Returns a StoredMessage for each row.
std::vector<Json> stored_messages_json(std::span<const storage::MessageRow> rows, Role role,
                                       const StateStore& store);
// Returns a RecordedEvent for each row of the history of one grain.
std::vector<Json> recorded_events_json(std::span<const storage::EventRow> rows, Role role,
                                       const StateStore& store);
// Returns a StoredFailure.
Json stored_failure_json(const storage::FailureRow& row, Role role, const StateStore& store);

}  // namespace goakt::admin
