#include "tests/simulation/goaktd/os/scheduler.h"

#include "goakt/base/assert.h"
#include "goakt/base/checked_time.h"
#include "tests/simulation/goaktd/os/files.h"
#include "tests/simulation/goaktd/os/real.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <linux/futex.h>
#include <sched.h>
#include <string_view>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <unordered_map>
#include <utility>

namespace sim::os {

// The second member orders the timers of one moment.
using TimerKey = std::pair<TimePoint, std::uint64_t>;

struct Thread {
  Process* process;
  const std::uint64_t number;
  std::function<void()> body = {};
  std::atomic<std::uint32_t> may_run = 0;  // a futex
  std::optional<TimerKey> timeout = {};
  bool was_woken = false;
  bool has_ended = false;
};

namespace {

constexpr Duration kClockReadTime = std::chrono::microseconds(2);

struct Scheduler {
  goakt::Rng random;
  TimePoint now{std::chrono::hours(24)};
  std::uint64_t digest = 0;
  std::uint64_t last_timer = 0;
  std::map<TimerKey, std::function<void()>> timers = {};
  std::vector<Thread*> runnable = {};
  // These are never iterated, because addresses differ from run to run.
  std::unordered_map<const void*, std::vector<Thread*>> waiting = {};
  std::unordered_map<pthread_t, Thread*> threads = {};
  pthread_key_t thread_end = {};
};

// Neither it nor its threads and processes are ever destroyed.
constinit Scheduler* scheduler = nullptr;
constinit thread_local Thread* this_thread = nullptr;

TimerKey add_timer(TimePoint time, std::function<void()> action) {
  const TimerKey key{time, ++scheduler->last_timer};
  scheduler->timers.emplace(key, std::move(action));
  return key;
}

Thread& choose_thread() {
  auto& timers = scheduler->timers;
  auto& runnable = scheduler->runnable;
  for (;;) {
    if (runnable.empty() || (!timers.empty() && timers.begin()->first.first <= now())) {
      GOAKT_ASSERT(!timers.empty());
      const auto timer = timers.extract(timers.begin());
      scheduler->now = std::max(now(), timer.key().first);
      timer.mapped()();
      continue;
    }
    std::swap(runnable[random().below(runnable.size())], runnable.back());
    Thread& thread = *runnable.back();
    runnable.pop_back();
    if (thread.process->state == Process::State::running) return thread;
    if (thread.process->state == Process::State::frozen) thread.process->held.push_back(&thread);
  }
}

void await_turn(Thread& thread) {
  while (thread.may_run.exchange(0) == 0)
    REAL(syscall)(SYS_futex, &thread.may_run, FUTEX_WAIT_PRIVATE, 0, nullptr);
}

// Returns when the calling thread has become runnable, and has been chosen.
void switch_thread() {
  Thread& next = choose_thread();
  const auto time = static_cast<std::uint64_t>(now().time_since_epoch().count());
  scheduler->digest = (scheduler->digest ^ next.number ^ time) * 0x100000001b3;
  if (&next == this_thread) return;
  next.may_run = 1;
  REAL(syscall)(SYS_futex, &next.may_run, FUTEX_WAKE_PRIVATE, 1);
  await_turn(*this_thread);
}

[[noreturn]] void stop_thread() {
  for (;;) switch_thread();
}

// Runs after the destructors of the thread's variables. The real thread never ends, because it
// would do so beside the next one.
void end_thread(void*) {
  this_thread->has_ended = true;
  wake(&this_thread->has_ended);
  stop_thread();
}

void* run_thread(void* argument) {
  this_thread = static_cast<Thread*>(argument);
  await_turn(*this_thread);
  ::pthread_setspecific(scheduler->thread_end, this_thread);
  std::exchange(this_thread->body, nullptr)();
  return nullptr;
}

// A switch between threads is several times faster on one processor than between two.
void stay_on_this_processor() {
  cpu_set_t processors;
  CPU_ZERO(&processors);
  CPU_SET(static_cast<std::size_t>(::sched_getcpu()), &processors);
  ::sched_setaffinity(0, sizeof processors, &processors);
}

// protobuf seeds its hash tables with the processor's cycle counter. The kernel can turn each read
// of that into a signal, whose handler lets it return zero.
void stop_cycle_counter() {
  struct sigaction action {};

  action.sa_flags = SA_SIGINFO;
  action.sa_sigaction = [](int, siginfo_t* info, void* context) {
    greg_t* const registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
    const char* const code = reinterpret_cast<const char*>(registers[REG_RIP]);
    for (const std::string_view read : {"\x0f\x31", "\x0f\x01\xf9"}) {  // rdtsc and rdtscp
      if (info->si_code != SI_KERNEL || read != std::string_view(code, read.size())) continue;
      registers[REG_RAX] = registers[REG_RDX] = 0;
      registers[REG_RIP] += std::ssize(read);
      return;
    }
    std::signal(SIGSEGV, SIG_DFL);
  };
  REAL(sigaction)(SIGSEGV, &action, nullptr);
  ::prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
}

}  // namespace

void boot(std::uint64_t seed, Host& host) {
  stay_on_this_processor();
  stop_cycle_counter();
  scheduler = new Scheduler{goakt::Rng(seed)};
  ::pthread_key_create(&scheduler->thread_end, &end_thread);
  this_thread = new Thread{new Process{host}, 0};
}

bool is_simulated() {
  return this_thread != nullptr;
}

goakt::Rng& random() {
  return scheduler->random;
}

std::uint64_t digest() {
  return scheduler->digest;
}

// -- Time

TimePoint now() {
  return scheduler->now;
}

TimePoint read_clock() {
  return scheduler->now += kClockReadTime;
}

Duration duration_of(const timespec& time) {
  return goakt::saturated_sum(std::chrono::seconds(time.tv_sec), Duration(time.tv_nsec));
}

void after(Duration delay, std::function<void()> action) {
  add_timer(goakt::time_after(now(), delay), std::move(action));
}

// -- Threads

bool wait(const void* channel, TimePoint deadline) {
  Thread& thread = *this_thread;
  thread.was_woken = false;
  scheduler->waiting[channel].push_back(&thread);
  if (deadline != TimePoint::max())
    thread.timeout = add_timer(deadline, [&thread, channel] {
      const auto waiters = scheduler->waiting.find(channel);
      std::erase(waiters->second, &thread);
      if (waiters->second.empty()) scheduler->waiting.erase(waiters);
      thread.timeout.reset();
      scheduler->runnable.push_back(&thread);
    });
  switch_thread();
  return thread.was_woken;
}

void wake(const void* channel, std::size_t count) {
  const auto found = scheduler->waiting.find(channel);
  if (found == scheduler->waiting.end()) return;
  std::vector<Thread*>& waiters = found->second;
  while (count > 0 && !waiters.empty()) {
    Thread& thread = *waiters.front();
    waiters.erase(waiters.begin());
    if (const auto timeout = std::exchange(thread.timeout, {})) scheduler->timers.erase(*timeout);
    thread.was_woken = true;
    // A killed thread may have waited for a file whose memory now belongs to something else.
    if (thread.process->state != Process::State::ended) --count;
    scheduler->runnable.push_back(&thread);
  }
  if (waiters.empty()) scheduler->waiting.erase(found);
}

void sleep(Duration duration) {
  wait(&duration, goakt::time_after(now(), duration));
}

void sleep_up_to(Duration limit) {
  sleep(Duration(random().below(static_cast<std::uint64_t>(limit.count()))));
}

pthread_t start_thread(Process& process, std::function<void()> body) {
  auto* const thread = new Thread{&process, scheduler->threads.size() + 1, std::move(body)};
  pthread_t id{};
  const int error = REAL(pthread_create)(&id, nullptr, &run_thread, thread);
  GOAKT_ASSERT(error == 0);
  scheduler->threads[id] = thread;
  scheduler->runnable.push_back(thread);
  return id;
}

void join(pthread_t thread) {
  const bool& has_ended = scheduler->threads.at(thread)->has_ended;
  while (!has_ended) wait(&has_ended);
}

// -- Processes

Process& this_process() {
  return *this_thread->process;
}

Process& start_process(Host& host, std::function<int()> main) {
  Process& process = *new Process{host};
  start_thread(process, [main = std::move(main)] { exit(main()); });
  return process;
}

void run_on(Host& host, const std::function<void()>& function) {
  Process process{host};
  Process* const own = std::exchange(this_thread->process, &process);
  function();
  this_thread->process = own;
  kill(process);
}

void exit(int code) {
  this_process().exit_code = code;
  kill(this_process());
  stop_thread();
}

void send_signal(Process& process, int signal) {
  process.signals.insert(signal);
  wake(&process.signals);
}

void kill(Process& process) {
  process.state = Process::State::ended;
  close_all(process);
  for (const int descriptor : std::exchange(process.locked_files, {})) REAL(close)(descriptor);
  wake(&process.state);
}

void freeze(Process& process) {
  if (process.state == Process::State::running) process.state = Process::State::frozen;
}

void resume(Process& process) {
  if (process.state != Process::State::frozen) return;
  process.state = Process::State::running;
  for (Thread* const thread : std::exchange(process.held, {}))
    scheduler->runnable.push_back(thread);
}

}  // namespace sim::os
