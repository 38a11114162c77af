#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

// The store keeps the recent failures of each durable grain, so that an operator can find out why
// it is stuck. They are written beside its transactions and not in them, and nothing depends on
// them: under overload, or when a node crashes, some are missing.
namespace goakt::storage {

// Beyond this number, the failures of a grain that have not occurred for the longest time are
// removed.
inline constexpr std::size_t kMaxFailuresOfGrain = 32;
// A failure is removed when it has not occurred for this long.
inline constexpr std::chrono::seconds kFailureRetention = std::chrono::hours(7 * 24);
// The maximum number of failures that one call of Connection::expire_failures removes.
inline constexpr std::int64_t kMaxExpiredFailures = 1'000;

// Describes one failure of a grain, such as an exception in a handler or a failed attempt of an
// activity. Fields that do not apply are empty or 0.
struct GOAKT_INTERNAL_API Failure {
  // What has failed. The numbers are stored.
  enum class Kind : std::uint8_t {
    handler = 0,      // a handler of an ask or a tell, or the start of the grain
    activity = 1,     // an attempt of an activity, or to handle its outcome
    message = 2,      // an attempt to handle a durable message, which will be retried
    reminder = 3,     // likewise for a reminder
    dead_letter = 4,  // the last attempt to handle one of those
  };

  // The `error_type` of an attempt of an activity that has succeeded without a result.
  static constexpr std::string_view kAcceptedErrorType = "goakt.ActivityAccepted";

  static constexpr std::size_t kMaxText = 1'024;   // in bytes, of each member but the stack
  static constexpr std::size_t kMaxStack = 4'096;  // in bytes

  Kind kind = Kind::handler;
  std::string name = {};          // of the activity or the reminder
  std::string message_type = {};  // of the message, or of the request of the activity
  int attempt = 0;                // from 1
  std::string error = {};         // its message
  std::string error_type = {};    // Error::type_name()
  std::string place = {};         // the frame of the stack that has thrown
  std::string stack = {};         // of the throw; one frame in each line, the innermost first
  std::string http_request = {};  // "POST https://host:443/path", without secrets
  int http_status = 0;            // 0 if there was no response
  std::string http_body = {};     // the beginning of the response; only for the role operator
  std::string request_id = {};    // of the HTTP request that has led to it
  std::string trace_id = {};      // 32 hexadecimal digits
  std::string node = {};          // HOST:PORT of the node on which it has occurred

  // Makes all texts valid UTF-8, and cuts them to about their limits.
  void sanitize();
  // Returns what the repetitions of a failure have in common. They may differ in the numbers within
  // their texts, such as ids and durations. It is stored.
  std::int64_t digest() const;
};

// A stored failure of a grain, with the number of times that it has occurred and the times of its
// first and last occurrence.
struct FailureRow {
  std::string id;          // KIND/NAME
  Failure failure;         // the last occurrence
  WallTime first_at{};     // by the database's clock, as the grain's node has estimated it
  WallTime last_at{};      // likewise
  std::int64_t count = 1;  // of the occurrences
};

// Returns "handler", "activity", "message", "reminder" or "dead-letter".
GOAKT_INTERNAL_API std::string_view name_of(Failure::Kind kind);

// Returns the stored form: a MessagePack array, to which later releases may append.
GOAKT_INTERNAL_API std::string encode(const Failure& failure);
// Returns as much as can be read, because a part of a failure is still of use.
GOAKT_INTERNAL_API Failure decode_failure(std::string_view bytes);

}  // namespace goakt::storage
