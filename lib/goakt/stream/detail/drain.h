#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/stream/runtime/wakeup.h"

#include <atomic>
#include <cstdint>
#include <memory>
#include <vector>

namespace goakt {
class StreamBase;
}

namespace goakt::internal {

// An interface that lets a stream source deliver its buffered elements when its pipeline is shut
// down gracefully (see Drain). For example, each output of a broadcast has such elements.
//
// A graceful shutdown normally destroys the coroutine of a source. If that coroutine has a
// shared_ptr to a Drainable among its parameters, the shutdown calls drain() instead. The coroutine
// then yields its remaining elements, and ends.
class GOAKT_API Drainable {
 public:
  virtual ~Drainable() = default;
  // Called on any thread, possibly before the stream has started and more than once.
  virtual void drain() = 0;

  // Called when the stream is passed to another actor, before it starts.
  virtual void on_transfer() {}
};

// Shuts stream pipelines down gracefully: it ends their sources, but lets the elements that are
// already in flight pass through. A source is a stream at the start of a pipeline, that is, one
// whose coroutine takes no other stream as a parameter. A drain ends a source only when its reader
// asks for the next element, so an element that was already yielded is never lost. Thread-safe.
//
// Some operators, such as flat_map, create further streams while they run. Such an operator has its
// own Drain for those streams, which is triggered by the Drain of the outer pipeline.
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
  void notify(Waker waker);

 private:
  void forward_to(const std::shared_ptr<Drainable>& follower);

  Mutex mutex_;
  std::atomic<bool> has_begun_{false};  // changes while the mutex is held
  std::atomic<bool> is_transferred_{false};
  WaitList sources_ GOAKT_GUARDED_BY(mutex_);
  std::vector<std::weak_ptr<Drainable>> followers_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::internal
