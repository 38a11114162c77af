#pragma once

#include "goakt/base/export.h"
#include "goakt/durable/storage/engine.h"

#include <string>
#include <string_view>

// Ids that every node derives in the same way. Applications store them, so the formulas are fixed.
namespace goakt::storage {

// Returns 32 hexadecimal digits. Callers choose parts of an identity, such as their idempotency
// keys, but cannot find two with the same id.
std::string stable_id(std::string_view identity);

// Returns the id of an event, which does not depend on its position in the feed.
GOAKT_INTERNAL_API std::string event_id(const EventRow& row);

// Returns the id of a durable message or of one run of a reminder. `receiver` is KIND/NAME.
//
// It rests on MessageBody::nonce, which a backup contains. The message's number would not serve,
// because a restored database assigns the lost numbers again.
GOAKT_INTERNAL_API std::string message_id(std::string_view receiver, const DueMessage& message);

// Returns the id of an activity, which has the form of a UUID.
std::string activity_id(std::string_view nonce);

// Returns the nonce of a message whose cause does not recur after a restore, such as a call.
std::string random_nonce();

// Returns the nonce of a message that stored work has caused. If that work runs again after a
// restore, its message has the same id exactly if the name and the content are the same, too.
std::string derived_nonce(std::string_view cause, std::string_view name, const Value& content);

}  // namespace goakt::storage
