#pragma once

#include "goakt/base/error.h"
#include "goakt/durable/storage/engine.h"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::storage {

// Returns the beginning of the text of an error as valid UTF-8, which protobuf and databases need.
std::string short_utf8(std::string_view text, std::size_t size = Failure::kMaxText);
// The same for the message of an error, in which credentials are masked.
std::string stored_error(std::string_view message);

// Returns the effects of a failed attempt of the actor `id` to handle a message. The first one is
// `fail`, or `give_up` if the message has no attempts left or this one `is_last`. When that happens
// for the first time, a second one sends DeliveryFailed to the sender. Both are part of one
// transaction, so the sender gets it exactly once. A dead letter that an operator retries has one
// more attempt.
std::vector<Effect> effects_of_failure(std::string_view id, const DueMessage& message,
                                       const Error& error, bool is_last = false);

}  // namespace goakt::storage
