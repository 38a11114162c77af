#include "goakt/actor/internal/dispatch/signal_stack.h"

#include <csignal>
#include <cstddef>
#include <sys/mman.h>

namespace goakt::internal {

namespace {

// Installs an alternate signal stack for the current thread, unless the thread already has one, so
// that a signal handler can run after a stack overflow. The alternate stack takes no physical
// memory until a handler uses it.
class SignalStack {
 public:
  SignalStack() {
    stack_t stack{};
    // Sanitizers and the runtimes of other languages bring their own.
    if (::sigaltstack(nullptr, &stack) != 0 || (stack.ss_flags & SS_DISABLE) == 0) return;
    memory_ = ::mmap(nullptr, kSize, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (memory_ == MAP_FAILED) return;
    stack = {.ss_sp = memory_, .ss_flags = 0, .ss_size = kSize};
    ::sigaltstack(&stack, nullptr);
  }

  SignalStack(const SignalStack&) = delete;
  SignalStack& operator=(const SignalStack&) = delete;

  ~SignalStack() {
    if (memory_ == MAP_FAILED) return;
    const stack_t none{.ss_sp = nullptr, .ss_flags = SS_DISABLE, .ss_size = 0};
    if (::sigaltstack(&none, nullptr) == 0) ::munmap(memory_, kSize);
  }

 private:
  static constexpr std::size_t kSize = std::size_t{128} * 1024;

  void* memory_ = MAP_FAILED;
};

}  // namespace

void add_signal_stack() {
  static thread_local const SignalStack stack;
  this_thread.has_signal_stack = true;
}

}  // namespace goakt::internal
