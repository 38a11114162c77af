#pragma once

#include <cstddef>

// The limits of the admin API by which goaktctl divides its work into requests. No setting changes
// them.
namespace goakt::config {

// The requests of one POST /v1/batch.
inline constexpr std::size_t kMaxBatchRequests = 1'000;
// The lines of one POST /v1/messages.
inline constexpr std::size_t kMaxMessageLines = 10'000;
// The bytes of a body with messages.
inline constexpr std::size_t kMaxMessageBody = 16 << 20;

}  // namespace goakt::config
