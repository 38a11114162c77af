#pragma once

#include "goakt/base/result.h"
#include "goakt/message/envelope.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

// What a durable actor stores under an idempotency key: a digest of the request, and its result.
namespace goakt::internal {

// Returns the digest of a message that has a key. Equal messages have the same one on all nodes.
// Errors: invalid_argument for a key that is not allowed, invalid_message unless the message is of
// a protobuf type.
Result<std::uint64_t> digest_of_keyed(const Message& request);

// Returns false for a rejection that a repetition of the request may not get again.
bool uses_up_key(const Error& rejection);

// Returns the stored form. A result that cannot be encoded in `max_size` bytes is replaced by an
// error that says so.
std::string encode_reply(std::uint64_t digest, const Result<Message>& result, std::size_t max_size);

// Returns the stored result. Further errors: idempotency_mismatch if the digest differs, and
// invalid_response if the result is corrupt.
Result<Message> decode_reply(std::uint64_t digest, std::string_view stored);

}  // namespace goakt::internal
