#pragma once

#include "goakt/base/sequence_ring.h"
#include "goakt/server/admin/resources/stream_pump.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

namespace goakt::admin {

// The pauses of a stream that has nothing to send. A ring of about a thousand elements, which a
// single actor can fill quickly, needs the short one.
inline constexpr std::chrono::milliseconds kLargeRingPause{20};
inline constexpr std::chrono::milliseconds kSmallRingPause{5};

// Describes a streaming response that sends each new element of a SequenceRing to the client. Such
// a ring holds the node's most recent log lines, for example. The fields say where the stream
// begins, how it reads new elements, and how it prints them.
template <class T>
struct FollowedRing {
  std::uint64_t after = 0;  // The stream begins after the element with this number.
  std::function<RingPage<T>(std::uint64_t after, std::size_t most)> read;
  // Adds the element to the batch, unless the client's filter excludes it.
  std::function<void(const Numbered<T>&, StreamBatch&)> print;
  // Is called before each read. If it returns a reason, the stream ends after that page.
  std::function<std::optional<std::string_view>()> reason_to_end = {};
  Duration pause = kLargeRingPause;
};

// Returns a source that accounts for each element of the ring exactly once and in order: it either
// prints the element or counts it in a gap.
template <class T>
StreamPump::Source ring_source(FollowedRing<T> ring) {
  constexpr std::size_t kPageSize = 1'024;

  // The page of elements that was last read from the ring, and how many of those elements have been
  // printed. A page may not fit into one batch, so the function that ring_source() returns keeps
  // this state between its calls.
  struct Progress {
    RingPage<T> page;
    std::size_t printed = 0;
    std::optional<std::string_view> end;
  };

  return [ring = std::move(ring),
          progress = std::make_shared<Progress>()](StreamBatch& batch) mutable {
    auto& [page, printed, end] = *progress;
    if (page.entries.empty()) {
      if (ring.reason_to_end) end = ring.reason_to_end();
      page = ring.read(ring.after, kPageSize);
    }
    const Duration pause = page.entries.empty() ? ring.pause : Duration::zero();
    while (printed < page.entries.size() && batch.has_room()) {
      const Numbered<T>& entry = page.entries[printed++];
      batch.put_gap(entry.id - 1 - std::exchange(ring.after, entry.id));
      ring.print(entry, batch);
    }
    if (printed == page.entries.size() && !batch.end) {
      batch.put_gap(page.last - std::exchange(ring.after, page.last));
      batch.end = end;
      *progress = {};
    }
    return pause;
  };
}

}  // namespace goakt::admin
