#pragma once

#include "goakt/actor/receive_context.h"
#include "goakt/base/export.h"

#include <coroutine>
#include <cstdint>
#include <memory>

namespace goakt::internal {

// Keeps streams from monopolizing a worker thread. All streams of one handler share a time slice of
// a millisecond. When the slice is used up, the computation of further elements is postponed until
// the actor is scheduled again, so that other actors can run and this actor can be stopped.
class GOAKT_API Pacer {
 public:
  enum class Step : std::uint8_t { now, postponed, canceled };

  Pacer();
  ~Pacer();

  // Returns true if the step may be taken without check_step(), which reads the clock.
  bool take_free_step(const ReceiveContext& ctx) {
    return ctx.reader_id_ == reader_id_ && --free_steps_ >= 0;
  }

  // Ties the stream to the handler of the first call, because its coroutines keep that context.
  // Throws an Error for any other handler, and for one that is no coroutine.
  void bind(ReceiveContext& ctx);

  bool is_bound() const { return reader_id_ != kUnbound; }

  // If the step is postponed, the runtime resumes `coroutine`. Requires bind(). In a durable grain,
  // each step counts as a wait, so it throws after a change whether or not the slice is used up.
  Step check_step(ReceiveContext& ctx, std::coroutine_handle<> coroutine);

 private:
  class Postponement;

  static constexpr std::uint32_t kUnbound = ~std::uint32_t{0};

  std::int64_t measure_steps();

  std::uint32_t reader_id_ = kUnbound;
  std::int16_t free_steps_ = 0;
  std::int16_t stride_ = 1;  // the steps from one check to the next
  std::int64_t checked_at_ = 0;
  std::unique_ptr<Postponement> postponement_;
};

}  // namespace goakt::internal
