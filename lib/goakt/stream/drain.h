#pragma once

#include "goakt/actor/streaming/wakeup.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/stream/stream.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

namespace goakt::internal {

// A stream of any type, for code that only counts elements or passes their addresses on.
using OpaqueStream = Stream<std::byte>;

inline OpaqueStream opaque(StreamBase stream) {
  OpaqueStream result;
  static_cast<StreamBase&>(result) = std::move(stream);
  return result;
}

// Ends the sources of pipelines, so that the elements on their way still pass. A source is a stream
// that has no other stream as a parameter. Thread-safe.
//
// An operator that makes streams while it runs has a Drain for them as a parameter, to which that
// of its pipeline is passed on.
class GOAKT_API Drain final : public Drainable, public std::enable_shared_from_this<Drain> {
 public:
  // The finite sources of an operator's inner streams, such as ranges and groups, hold elements
  // that are on their way.
  enum class Ends : std::uint8_t { all_sources, endless_sources };

  // A pipeline that has been started counts as one source.
  void attach(StreamBase& pipeline, Ends ends);

  // Only the first call has an effect.
  void drain() override;

  // Passes the call on to whatever feeds the pipelines.
  void on_transfer() override;

  bool is_transferred() const { return is_transferred_.load(); }

  bool has_begun() const { return has_begun_.load(std::memory_order_acquire); }

  // Wakes a Wakeup as soon as the drain has begun.
  void notify(Waker waker) const;

 private:
  void forward_to(const std::shared_ptr<Drainable>& follower);

  mutable Mutex mutex_;
  std::atomic<bool> has_begun_{false};  // changes while the mutex is held
  std::atomic<bool> is_transferred_{false};
  mutable WaitList sources_ GOAKT_GUARDED_BY(mutex_);
  std::vector<std::weak_ptr<Drainable>> followers_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::internal
