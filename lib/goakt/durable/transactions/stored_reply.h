#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

// What a durable actor stores under an idempotency key: a digest of the request, and its result.
namespace goakt::internal {

// A fingerprint of a message that has an idempotency key. A durable grain compares the fingerprint
// with the hash that is stored under the key, to detect that the key is reused for a different
// message. The fingerprint consists of two hashes, because the stored hash may have been written by
// release 2.0, which computed it differently. The message counts as the same if either hash
// matches.
struct RequestDigest {
  std::uint64_t canonical;  // the same for equal messages, on all nodes
  // With the content of each Any as it was sent. Release 2.0 has stored this one.
  std::uint64_t literal;
};

// Returns the digest of a message that has a key.
// Errors: invalid_argument for a key that is not allowed, invalid_message unless the message is of
// a protobuf type.
Result<RequestDigest> digest_of_keyed(const Message& request);

// Returns the text under which the result of a message is stored: its key, after the id of its
// caller if it has one. A key has no tab, so it cannot name that of another caller.
std::string stored_key_of(const Message& request);

// Returns true if a database accepts the text as such a key.
bool is_storable_key(std::string_view text);

// Returns false for a rejection that a repetition of the request may not get again.
bool uses_up_key(const Error& rejection);

// The type of a reply that refers to a stream, which can be read only once.
inline constexpr std::string_view kStreamRefType = "goaktd.v1.StreamRef";

// Returns the stored form. A stream, or a result that cannot be encoded in `max_size` bytes, is
// replaced by an error that says so.
std::string encode_reply(std::uint64_t digest, const Result<Message>& result, std::size_t max_size);

// Returns the stored result. Further errors: idempotency_mismatch if the digest differs, and
// invalid_response if the result is corrupt or erased.
Result<Message> decode_reply(RequestDigest digest, std::string_view stored);

// Returns the stored form of a reply that is deferred until `deadline`. Its result is the error
// that the call has if nothing overwrites it by then.
std::string encode_pending(std::uint64_t digest, WallTime deadline);
// Returns the deadline of such a reply, and nothing for any other.
GOAKT_INTERNAL_API std::optional<WallTime> deadline_of_pending(std::string_view stored);

// Returns the one of the two numbers that is stored. Errors: as for decode_reply().
Result<std::uint64_t> matching_digest(RequestDigest digest, std::string_view stored);

// An asker that sets MessageAttributes::reports_replay gets a stored result in its stored form, as
// a reply of a type of its own. That marks replies and errors alike, on any way between nodes.

// As decode_reply(), for such an asker.
Result<Message> wrap_replay(RequestDigest digest, std::string_view stored);
// Returns true for a reply from wrap_replay().
GOAKT_INTERNAL_API bool is_replay(const Result<Message>& result);
// Returns the result that such a reply contains, and any other result as it is.
GOAKT_INTERNAL_API Result<Message> unwrap_replay(Result<Message> result);

}  // namespace goakt::internal
