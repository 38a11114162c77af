#include "goakt/stream/channel.h"

#include <algorithm>
#include <string>

namespace goakt {

namespace internal {

namespace {

tl::unexpected<Error> channel_is_full(const ChannelState& state) {
  return fail(ErrorCode::mailbox_full,
              "channel is full; its capacity is " + std::to_string(state.capacity));
}

void close_channel(ChannelState& state, Status status, std::exception_ptr exception) {
  MutexLock lock(state.mutex);
  if (std::exchange(state.is_closed, true)) return;
  if (!status) state.error = std::move(status).error();
  state.exception = std::move(exception);
  state.wake(state.readers);
  state.wake(state.writers);
  state.idle_writers.wake_all();
}

void notify_writable(ChannelState& state, Waker waker) {
  MutexLock lock(state.mutex);
  if (state.is_writable()) return waker.wake();
  state.writers.add(waker);
}

}  // namespace

ChannelState::ChannelState(std::size_t most, Overflow policy)
    : capacity(std::max<std::size_t>(most, 1)), overflow(policy) {}

ChannelState::~ChannelState() = default;

Result<ChannelState::Admission> ChannelState::admit() {
  if (is_closed) return fail(ErrorCode::channel_closed);
  if (size() < capacity) {
    wake(readers);
    return Admission::append;
  }
  if (overflow == Overflow::block) return Admission::wait;
  if (overflow == Overflow::fail) return channel_is_full(*this);
  ++dropped;
  return overflow == Overflow::drop_new ? Admission::drop_new : Admission::drop_old;
}

void ChannelState::wake(WaitList& coroutines) {
  coroutines.wake_all();
  changed.notify_all();
}

Inlets::~Inlets() {
  close(fail(ErrorCode::request_canceled));
}

void Inlets::close(const Status& status) const {
  for (const ChannelBase& channel : channels)
    channel.close(status ? Status() : unexpected(status.error().clone()));
}

std::shared_ptr<Inlets> inlets_of(ChannelBase channel) {
  auto inlets = std::make_shared<Inlets>();
  inlets->channels.push_back(std::move(channel));
  return inlets;
}

Task<Status> close_after(std::shared_ptr<Inlets> inlets, Task<Status> writing, ThrowTo to) {
  Status status;
  std::exception_ptr exception;
  try {
    // Its end cancels the input, before any reader learns of that.
    const Task<Status> running = std::move(writing);
    status = co_await running;
  } catch (...) {
    exception = std::current_exception();
    status = unexpected(error_of(exception));
  }
  if (exception && to == ThrowTo::readers)
    for (const ChannelBase& channel : inlets->channels) channel.close(exception);
  inlets->close(status);
  if (exception && to == ThrowTo::caller) std::rethrow_exception(exception);
  co_return status;
}

}  // namespace internal

using internal::ChannelState;

void ChannelBase::close(Status status) const {
  internal::close_channel(*state_, std::move(status), nullptr);
}

void ChannelBase::close(std::exception_ptr exception) const {
  internal::close_channel(*state_, unexpected(internal::error_of(exception)), exception);
}

bool ChannelBase::is_closed() const {
  ChannelState& state = *state_;
  MutexLock lock(state.mutex);
  return state.is_closed;
}

bool ChannelBase::has_ended() const {
  ChannelState& state = *state_;
  MutexLock lock(state.mutex);
  return state.is_closed && state.size() == 0;
}

Status ChannelBase::status() const {
  ChannelState& state = *state_;
  MutexLock lock(state.mutex);
  if (state.error) return unexpected(state.error->clone());
  return {};
}

Status ChannelBase::outcome() const {
  ChannelState& state = *state_;
  MutexLock lock(state.mutex);
  const std::exception_ptr exception = state.exception;
  lock.unlock();
  if (exception) std::rethrow_exception(exception);
  return status();
}

std::size_t ChannelBase::size() const {
  ChannelState& state = *state_;
  MutexLock lock(state.mutex);
  return state.size();
}

std::uint64_t ChannelBase::dropped() const {
  ChannelState& state = *state_;
  MutexLock lock(state.mutex);
  return state.dropped;
}

void ChannelBase::notify_readable(Waker waker) const {
  ChannelState& state = *state_;
  MutexLock lock(state.mutex);
  if (state.is_readable()) return waker.wake();
  state.readers.add(waker);
}

Task<Status> ChannelBase::wait_for_room(ReceiveContext& ctx) const {
  Wakeup room(ctx);
  internal::notify_writable(*state_, room.waker());
  co_return co_await room;
}

void ChannelBase::notify_closed(Waker waker) const {
  ChannelState& state = *state_;
  MutexLock lock(state.mutex);
  if (state.is_closed) return waker.wake();
  state.idle_writers.add(waker);
}

bool ChannelBase::block_until_readable() const {
  ChannelState& state = *state_;
  MutexLock lock(state.mutex);
  while (!state.is_readable()) state.changed.wait(lock);
  return state.size() > 0;
}

Status ChannelBase::block_until_writable() const {
  ChannelState& state = *state_;
  if (!internal::may_wait_for_room()) return internal::channel_is_full(state);
  MutexLock lock(state.mutex);
  while (!state.is_writable()) state.changed.wait(lock);
  return {};
}

}  // namespace goakt
