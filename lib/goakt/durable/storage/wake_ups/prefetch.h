#pragma once

#include "goakt/base/export.h"
#include "goakt/durable/storage/engine.h"

#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

// What the engines share to read a Prefetch, and how it travels in a wake-up.
namespace goakt::storage {

// Returns the receivers that can expect a prefetch after this batch, each with the index of the
// save that sends to it. They get a single small message, and its sender wakes them.
GOAKT_INTERNAL_API std::map<std::string_view, std::size_t> receivers_of_prefetches(
    std::span<const Save* const> saves);

// Returns the lone message, if that is what a fetch with a limit of 2 has found.
GOAKT_INTERNAL_API std::optional<LoneMessage> lone_message_in(std::vector<DueMessage> fetched);

// Leaves out the receiver, to which the wake-up is addressed.
GOAKT_INTERNAL_API std::string encode(const Prefetch& prefetch);
// Returns no value if the bytes are empty or malformed.
GOAKT_INTERNAL_API std::optional<Prefetch> decode_prefetch(std::string_view bytes);

}  // namespace goakt::storage
