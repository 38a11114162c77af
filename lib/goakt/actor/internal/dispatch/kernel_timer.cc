#include "goakt/actor/internal/dispatch/kernel_timer.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <sys/timerfd.h>
#include <system_error>
#include <unistd.h>

namespace goakt::internal {

namespace {

// A delay of zero disarms the timer.
void set_timerfd(int descriptor, Duration delay) {
  constexpr std::chrono::seconds kSecond(1);
  const itimerspec time{{}, {.tv_sec = delay / kSecond, .tv_nsec = (delay % kSecond).count()}};
  if (descriptor >= 0) ::timerfd_settime(descriptor, 0, &time, nullptr);
}

}  // namespace

KernelTimer::~KernelTimer() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

Status KernelTimer::open() {
  descriptor_ = ::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
  if (descriptor_ >= 0) return {};
  return fail(ErrorCode::overloaded,
              "cannot create a timer: " + std::generic_category().message(errno));
}

void KernelTimer::set(Duration delay) {
  set_timerfd(descriptor_, std::max(delay, Duration(1)));
}

void KernelTimer::clear() {
  set_timerfd(descriptor_, Duration::zero());
}

void KernelTimer::wait() {
  std::uint64_t expirations = 0;
  [[maybe_unused]] const auto size = ::read(descriptor_, &expirations, sizeof expirations);
}

}  // namespace goakt::internal
