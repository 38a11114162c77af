#pragma once

#include "goakt/actor/streaming/wakeup.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/stream/stream_base.h"

#include <atomic>
#include <memory>
#include <vector>

namespace goakt::internal {

// Ends the sources of pipelines, so that the elements on their way still pass. A source is a stream
// that has no other stream as a parameter. Thread-safe.
class GOAKT_API Drain final : public Drainable {
 public:
  // Requires that check_transferable() succeeds for the pipeline.
  static void attach(const std::shared_ptr<Drain>& drain, StreamBase& pipeline);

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
