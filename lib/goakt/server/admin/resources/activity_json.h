#pragma once

#include "goakt/base/formats/json.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/server/common/auth/role.h"

namespace goakt::admin {

// If the content of a stored message is an activity without an outcome, adds `activity` to its
// StoredMessage, and the attempts and the error of the activity. It does not add the request.
void describe_activity(const storage::Value& content, server::Role role, Json& message);

// Returns true if the row or, if it is an activity without an outcome, an attempt of it has failed.
bool has_failed(const storage::MessageRow& row);

}  // namespace goakt::admin
