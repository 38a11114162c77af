#include "goakt/stream/stream_base.h"

#include "goakt/base/errors.h"
#include "goakt/base/log.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace goakt {

using internal::StreamFrame;
using StreamState = StreamFrame::State;

struct StreamBase::Failure {
  ~Failure() {
    if (!unread) return;
    unread->warn("stream failed, and its status was not read", {{"error", error.message()}});
    reject_reader(std::move(error));
  }

  Error error;
  std::optional<Logger> unread;  // the log of the reader, until it has read the status
  std::function<void(Error)> reject_reader = {};  // set together with `unread`
};

StreamBase::StreamBase() noexcept = default;

StreamBase::StreamBase(StreamFrame& frame) noexcept : frame_(&frame) {}

StreamBase::StreamBase(StreamBase&& other) noexcept
    : frame_(std::exchange(other.frame_, nullptr)), failure_(std::move(other.failure_)) {}

StreamBase& StreamBase::operator=(StreamBase&& other) noexcept {
  StreamBase former(std::move(other));
  std::swap(frame_, former.frame_);
  std::swap(failure_, former.failure_);
  return *this;
}

StreamBase::~StreamBase() {
  if (frame_ != nullptr) frame_->coroutine.destroy();
}

Status StreamBase::status() const {
  if (!failure_) return {};
  failure_->unread.reset();
  return unexpected(failure_->error.clone());
}

bool StreamBase::poll_with_checks(ReceiveContext& ctx) {
  StreamFrame& frame = *frame_;
  frame.pacer.bind(ctx);
  frame.context = &ctx;
  if (frame.state == StreamState::ended) return true;
  if (frame.is_drained()) {
    *this = StreamBase();
    return true;
  }
  if (frame.state == StreamState::running) return false;
  switch (frame.pacer.check_step(ctx, frame.coroutine)) {
    case internal::Pacer::Step::now:
      frame.state = StreamState::running;
      frame.coroutine.resume();
      break;
    case internal::Pacer::Step::postponed:
      frame.state = StreamState::running;
      break;
    case internal::Pacer::Step::canceled:
      frame.state = StreamState::ended;
      frame.status = fail(ErrorCode::request_canceled);
      break;
  }
  return frame.state != StreamState::running;
}

void StreamBase::notify(Waker waker) {
  if (frame_ == nullptr || frame_->state != StreamState::running) return waker.wake();
  frame_->waker = waker;
  frame_->is_awaited = true;
  if (frame_->drain) frame_->drain->notify(waker);
}

void StreamBase::await(std::coroutine_handle<> reader) {
  if (frame_->reader)
    throw Error(ErrorCode::invalid_argument, "two coroutines wait for the same stream");
  if (frame_->drain) {
    Wakeup& wait = frame_->drain_wait.emplace(*frame_->context);
    if (wait.waker()) Wakeup::Awaiter{&wait}.await_suspend(reader);
    frame_->drain->notify(wait.waker());
  }
  frame_->reader = reader;
  frame_->is_awaited = true;
}

// Destroys the frame at once, which cancels the inputs.
void StreamBase::end() {
  if (frame_ == nullptr) return;
  const StreamBase ended(*std::exchange(frame_, nullptr));
  StreamFrame& frame = *ended.frame_;
  if (frame.exception) {
    failure_.reset(new Failure{internal::error_of(frame.exception), std::nullopt});
    std::rethrow_exception(frame.exception);
  }
  // A stop of the actor ends the wait for the drain, too.
  if (frame.state == StreamState::running && internal::is_canceled(*frame.context))
    frame.status = fail(ErrorCode::request_canceled);
  if (frame.status) return;
  failure_.reset(new Failure{std::move(frame.status).error(), std::nullopt});
  if (internal::is_canceled(*frame.context)) return;
  failure_->reject_reader = internal::rejection_at_end(*frame.context);
  failure_->unread = frame.context->log();
}

Status StreamBase::check_transferable() const {
  if (frame_ == nullptr) return {};
  if (frame_->pacer.is_bound())
    return fail(ErrorCode::invalid_argument,
                "a stream that has been started cannot run in another actor");
  if (frame_->uses_actor)
    return fail(ErrorCode::invalid_argument,
                "a stream that uses an actor or its context cannot run in another actor; make its "
                "coroutine a free or static function that takes its data by value");
  for (const StreamBase* input = frame_->inputs; input != nullptr; input = input->next_input_)
    GOAKT_CHECK(input->check_transferable());
  return {};
}

namespace internal {

namespace {

void announce_transfer(const StreamBase& stream) {
  const StreamFrame* const frame = frame_of(stream);
  if (frame == nullptr) return;
  if (const auto feeder = frame->drainable.lock()) feeder->on_transfer();
  frame->visit_inputs(announce_transfer);
}

}  // namespace

StreamFrame::StreamFrame() = default;

StreamFrame::~StreamFrame() = default;

void StreamFrame::continue_reader() noexcept {
  is_awaited = false;
  drain_wait.reset();
  std::exchange(waker, {}).wake();
  if (reader) std::exchange(reader, {}).resume();
}

void StreamFrame::add_input(StreamBase& input) {
  input.next_input_ = std::exchange(inputs, &input);
  if (input.frame_ != nullptr) groups += std::min(input.frame_->groups, SIZE_MAX - groups);
}

void start_stream(StreamBase& stream, ReceiveContext& ctx) {
  StreamFrame& frame = *frame_of(stream);
  frame.is_finite = true;
  frame.pacer.bind(ctx);
  frame.context = &ctx;
  frame.state = StreamState::running;
  frame.coroutine.resume();
}

Status prepare_transfer(const StreamBase& stream) {
  GOAKT_CHECK(stream.check_transferable());
  announce_transfer(stream);
  return {};
}

Status check_count(std::string_view what, std::size_t count) {
  if (count > 0) return {};
  return fail(ErrorCode::invalid_argument, std::string(what) + " must be at least 1");
}

Error error_of(std::exception_ptr exception) {
  return guarded([&]() -> Status { std::rethrow_exception(exception); }).error();
}

}  // namespace internal

}  // namespace goakt
