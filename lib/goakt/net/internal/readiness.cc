#include "goakt/net/internal/readiness.h"

#include "goakt/net/internal/loop_core.h"
#include "goakt/net/internal/reactor_core.h"

#include <boost/asio/basic_waitable_timer.hpp>
#include <boost/asio/posix/basic_stream_descriptor.hpp>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <new>
#include <utility>

namespace goakt::net::internal {

namespace {

// Asio's predefined types use a type-erased executor, which makes each operation slower.
using AsioStream = boost::asio::posix::basic_stream_descriptor<ReactorCore::Executor>;
using AsioTimer =
    boost::asio::basic_waitable_timer<TimePoint::clock, boost::asio::wait_traits<TimePoint::clock>,
                                      ReactorCore::Executor>;

// What a loop shares with the operations of Asio that wait for one kind of event. An operation that
// is cancelled ends only when the reactor is polled, which may be never, so it does not own the
// loop, and cancelling takes the callback away. Each callback owns its descriptor or timer, which
// is therefore not destroyed while it is pending.
struct Wait {
  explicit Wait(LoopCore& owner) : loop(owner.weak_from_this()) {}

  const std::weak_ptr<LoopCore> loop;

  // Access these only on the loop.
  Function<void()> callback;
  std::uint32_t round = 0;  // identifies the operation to which the callback belongs

  // The memory of one operation, so that a wait allocates nothing.
  std::atomic<bool> is_storage_used{false};
  alignas(std::max_align_t) std::byte storage[128];
};

template <class T>
struct WaitAllocator {
  using value_type = T;

  explicit WaitAllocator(Wait& owner) noexcept : wait(&owner) {}

  template <class Other>
  WaitAllocator(const WaitAllocator<Other>& other) noexcept  // NOLINT: allocators convert
      : wait(other.wait) {}

  T* allocate(std::size_t count) {
    const std::size_t size = count * sizeof(T);
    const bool fits = size <= sizeof wait->storage &&
                      !wait->is_storage_used.exchange(true, std::memory_order_acquire);
    return static_cast<T*>(fits ? wait->storage : ::operator new(size));
  }

  void deallocate(T* memory, std::size_t) noexcept {
    if (static_cast<void*>(memory) == wait->storage)
      wait->is_storage_used.store(false, std::memory_order_release);
    else
      ::operator delete(memory);
  }

  bool operator==(const WaitAllocator&) const = default;

  Wait* wait;
};

// Runs on the thread that polls. Asio frees the operation before it destroys this handler.
struct WaitHandler {
  using allocator_type = WaitAllocator<std::byte>;

  allocator_type get_allocator() const noexcept { return allocator_type(*wait); }

  void operator()(const boost::system::error_code& error) const {
    const std::shared_ptr<LoopCore> loop = error ? nullptr : wait->loop.lock();
    if (!loop) return;
    loop->post([ended = wait, mine = round] {
      if (ended->round == mine) std::exchange(ended->callback, {})();
    });
  }

  std::shared_ptr<Wait> wait;
  std::uint32_t round;
};

// Holds the callback that a loop runs when an asynchronous wait completes, and lets the loop cancel
// or replace it. The state shared with Asio's handler (a Wait) is allocated on first use.
class PendingCallback {
 public:
  explicit PendingCallback(LoopCore& loop) : loop_(loop) {}

  WaitHandler set(Function<void()> callback) {
    if (!wait_) wait_ = std::make_shared<Wait>(loop_);
    cancel();
    wait_->callback = std::move(callback);
    return {wait_, wait_->round};
  }

  void cancel() {
    if (!wait_) return;
    ++wait_->round;
    if (wait_->callback) loop_.discard(std::exchange(wait_->callback, {}));
  }

 private:
  LoopCore& loop_;
  std::shared_ptr<Wait> wait_;
};

}  // namespace

struct PollableDescriptor::Impl {
  explicit Impl(LoopCore& loop)
      : stream(loop.table->reactor->context.get_executor()), readable(loop), writable(loop) {}

  void cancel() {
    readable.cancel();
    writable.cancel();
  }

  AsioStream stream;
  PendingCallback readable;
  PendingCallback writable;
};

PollableDescriptor::PollableDescriptor(LoopCore& loop) : impl_(std::make_unique<Impl>(loop)) {}

PollableDescriptor::~PollableDescriptor() = default;

bool PollableDescriptor::assign(Descriptor& descriptor) {
  boost::system::error_code error;
  impl_->stream.assign(descriptor.get(), error);
  if (error) return false;
  descriptor.release();
  return true;
}

Descriptor PollableDescriptor::release() {
  impl_->cancel();
  return Descriptor(impl_->stream.release());
}

void PollableDescriptor::close() {
  impl_->cancel();
  boost::system::error_code ignored;
  impl_->stream.close(ignored);
}

int PollableDescriptor::number() const noexcept {
  return impl_->stream.native_handle();
}

void PollableDescriptor::wait_readable(Function<void()> ready) {
  impl_->stream.async_wait(AsioStream::wait_read, impl_->readable.set(std::move(ready)));
}

void PollableDescriptor::wait_writable(Function<void()> ready) {
  impl_->stream.async_wait(AsioStream::wait_write, impl_->writable.set(std::move(ready)));
}

struct DeadlineTimer::Impl {
  explicit Impl(LoopCore& loop) : timer(loop.table->reactor->context.get_executor()), due(loop) {}

  AsioTimer timer;
  PendingCallback due;
};

DeadlineTimer::DeadlineTimer(LoopCore& loop) : impl_(std::make_unique<Impl>(loop)) {}

DeadlineTimer::~DeadlineTimer() = default;

void DeadlineTimer::set(TimePoint at, Function<void()> due) {
  impl_->timer.expires_at(at);
  impl_->timer.async_wait(impl_->due.set(std::move(due)));
}

void DeadlineTimer::cancel() {
  impl_->due.cancel();
  impl_->timer.cancel();
}

}  // namespace goakt::net::internal
