#pragma once

#include "goakt/base/error.h"
#include "goakt/base/export.h"

#include <cstdint>

namespace goakt {

// What has become of the message of an ask that has failed.
enum class AskOutcome : std::uint8_t {
  answered,     // the error is the receiver's result
  refused,      // no handler has applied it, or ever will
  undelivered,  // the same, because the receiver's node has stopped or cannot be reached
  unknown,      // it may have been applied, or may still be
};

// Any error that is not known to be one of the others has an unknown outcome.
GOAKT_INTERNAL_API AskOutcome outcome_of(const Error& error);

// Returns true if the error says only that the handler has succeeded without a reply.
GOAKT_INTERNAL_API bool is_success_without_reply(const Error& error);

}  // namespace goakt
