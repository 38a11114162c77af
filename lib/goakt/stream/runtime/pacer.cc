#include "goakt/stream/runtime/pacer.h"

#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/base/clock.h"

#include <algorithm>
#include <atomic>
#include <chrono>

namespace goakt::internal {

namespace {

constexpr std::int64_t kSliceNanoseconds = 1'000'000;
// A seeded system counts steps in AsyncReceive::slice_end instead, so that its runs can be
// repeated.
constexpr std::int64_t kSliceSteps = 1024;
constexpr int kMaxStride = 64;
constexpr Duration kPauseCheckInterval = std::chrono::milliseconds(100);

std::atomic<std::uint32_t> next_reader_id{0};

// Another node may run the actor by now (pause.h). The runner sets the mask when a turn begins.
bool is_paused(const Cell& cell) {
  return (cell.masked & kMaskPaused) != 0;
}

// Completes the wait of that origin in the next turn of the actor, or after its pause. If the actor
// takes messages meanwhile, up to `messages` of them go first: the runner handles one between two
// control tasks.
void continue_in_next_turn(const Pid& actor, std::uint64_t origin, std::uint32_t messages) {
  post(actor, [actor, origin, messages](Cell& cell) {
    if (!is_waiting(origin)) return;
    if (is_paused(cell)) {
      cell.system->timers.after(kPauseCheckInterval,
                                [actor, origin] { continue_in_next_turn(actor, origin, 0); });
      return;
    }
    if (messages > 0 && cell.masked == 0 && cell.depth() > 0)
      return continue_in_next_turn(actor, origin, messages - 1);
    static_cast<PendingReply::State*>(slot_of(origin).waiter)->receive->slice_end = 0;
    this_thread.ends_turn = true;
    complete(origin, Message::make<Ack>().release());
    // Actors that the stream has woken may run in parallel, and this worker looks at its sockets
    // and at the actors that other threads have made ready.
    WorkerPool::hand_over();
    if (this_thread.worker != nullptr)
      this_thread.worker->until_global.store(1, std::memory_order_relaxed);
  });
}

}  // namespace

// Suspends a stream's coroutine until a later turn of its actor, so that other work can run. It
// uses the mechanism of a pending reply, but the runtime itself completes the wait.
class Pacer::Postponement : PendingReply {
 public:
  // Returns false if the process can open no further wait.
  bool begin(ReceiveContext& ctx, std::coroutine_handle<> coroutine) {
    const std::uint64_t origin = open(ctx, "a stream");
    if (origin == 0) return false;
    suspend(coroutine);
    continue_in_next_turn(ctx.self(), origin, System::of(ctx.system()).options.throughput_budget);
    return true;
  }
};

Pacer::Pacer() = default;

Pacer::~Pacer() = default;

void Pacer::bind(ReceiveContext& ctx) {
  if (ctx.reader_id_ == reader_id_) return;
  if (ctx.async_ == nullptr)
    throw Error(ErrorCode::invalid_argument, "reading a stream needs a coroutine handler");
  if (is_bound())
    throw Error(ErrorCode::invalid_argument,
                "another handler has begun to read this stream; share a Channel instead");
  while (ctx.reader_id_ == 0 || ctx.reader_id_ == kUnbound)
    ctx.reader_id_ = next_reader_id.fetch_add(1, std::memory_order_relaxed);
  reader_id_ = ctx.reader_id_;
}

// Returns the time. The clock is read less often for as long as the steps are short.
std::int64_t Pacer::measure_steps() {
  const std::int64_t now = SystemClock::instance().now().time_since_epoch().count();
  const bool are_short = now - std::exchange(checked_at_, now) < kSliceNanoseconds / 8;
  stride_ = static_cast<std::int16_t>(are_short ? std::min(2 * stride_, kMaxStride) : 1);
  return now;
}

Pacer::Step Pacer::check_step(ReceiveContext& ctx, std::coroutine_handle<> coroutine) {
  AsyncReceive& receive = *ctx.async_;
  const Cell& cell = *PidAccess::cell(ctx.self());
  free_steps_ = 0;
  postponement_.reset();
  if (receive.canceled) return Step::canceled;
  // The thread that spawns an actor runs its start, and has no turn to end.
  if (cell.has(kStarting)) return cell.system->running() ? Step::now : Step::canceled;
  Transactions* const transactions = transactions_of(cell);
  if (transactions != nullptr) transactions->before_wait();
  if (is_paused(cell)) {
    stride_ = 1;
  } else if (cell.system->dispatcher.seeded()) {
    if (++receive.slice_end < kSliceSteps) return Step::now;
  } else {
    const std::int64_t now = measure_steps();
    if (receive.slice_end == 0) receive.slice_end = now + kSliceNanoseconds;
    if (now < receive.slice_end) {
      if (transactions == nullptr) free_steps_ = static_cast<std::int16_t>(stride_ - 1);
      return Step::now;
    }
  }
  postponement_ = std::make_unique<Postponement>();
  return postponement_->begin(ctx, coroutine) ? Step::postponed : Step::now;
}

}  // namespace goakt::internal
