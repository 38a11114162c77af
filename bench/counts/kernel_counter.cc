#include "bench/counts/kernel_counter.h"

#include <fstream>
#include <linux/perf_event.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace goakt::bench {

namespace {

constexpr int kSocketCalls[] = {
    SYS_sendto,     SYS_sendmsg,     SYS_recvfrom, SYS_recvmsg,
    SYS_epoll_ctl,  SYS_epoll_pwait, SYS_ppoll,    SYS_timerfd_settime,
#ifdef SYS_epoll_wait
    SYS_epoll_wait, SYS_poll,
#endif
};

// Returns an id that no tracepoint has if the file cannot be read.
std::uint64_t system_call_tracepoint() {
  std::ifstream file("/sys/kernel/tracing/events/raw_syscalls/sys_enter/id");
  std::uint64_t id = 0;
  file >> id;
  return id;
}

}  // namespace

KernelCounter KernelCounter::system_calls() {
  return {PERF_TYPE_TRACEPOINT, system_call_tracepoint(), ""};
}

KernelCounter KernelCounter::socket_calls() {
  std::string filter;
  for (const int call : kSocketCalls)
    filter += (filter.empty() ? "id == " : " || id == ") + std::to_string(call);
  return {PERF_TYPE_TRACEPOINT, system_call_tracepoint(), filter};
}

KernelCounter KernelCounter::context_switches() {
  return {PERF_TYPE_SOFTWARE, PERF_COUNT_SW_CONTEXT_SWITCHES, ""};
}

KernelCounter::KernelCounter(std::uint32_t type, std::uint64_t event, const std::string& filter) {
  perf_event_attr attributes{};
  attributes.size = sizeof attributes;
  attributes.type = type;
  attributes.config = event;
  attributes.inherit = 1;
  descriptor_ = static_cast<int>(
      ::syscall(SYS_perf_event_open, &attributes, 0, -1, -1, PERF_FLAG_FD_CLOEXEC));
  if (!is_open() || filter.empty()) return;
  if (::ioctl(descriptor_, PERF_EVENT_IOC_SET_FILTER, filter.c_str()) == 0) return;
  ::close(descriptor_);
  descriptor_ = -1;
}

KernelCounter::~KernelCounter() {
  if (is_open()) ::close(descriptor_);
}

std::uint64_t KernelCounter::value() const {
  std::uint64_t value = 0;
  return is_open() && ::read(descriptor_, &value, sizeof value) == sizeof value ? value : 0;
}

}  // namespace goakt::bench
