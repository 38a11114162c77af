#include "goakt/actor/pipe.h"

#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/base/circuit_breaker.h"
#include "goakt/base/thread_role.h"

#include <atomic>
#include <optional>

namespace goakt::internal {

namespace {

// A running task. Shared by the thread that runs it and the timer of its timeout.
struct Pipe {
  Pipe(System& owner, const Pid& sender, RefView target, PipeTask work, PipeOptions limits)
      : system(owner),
        from(sender),
        to(target),
        task(std::move(work)),
        options(std::move(limits)) {}

  System& system;
  const Pid from;
  const Ref to;
  const std::shared_ptr<const void> pinned_to =
      to.handle() != nullptr ? pin(*to.handle()) : nullptr;
  PipeTask task;
  const PipeOptions options;
  std::optional<CircuitBreaker::Permit> permit;  // for the thread that has set `ended`
  std::atomic<bool> ended{false};
  Timers::Id timer = 0;

  // Returns true for the first caller: either the result or the timeout counts.
  bool end() { return !ended.exchange(true, std::memory_order_acq_rel); }

  void failed(const Error& error) {
    if (permit) permit->failed();
    const std::string path = from ? from.path() : path_of(*system.no_sender);
    dead_letter(system, path, path, message_type<NoMessage>().name, error);
  }

  void succeeded(Message result) {
    if (permit) permit->succeeded();
    Envelope* message = result.release();
    message->origin = origin_of_actor(from);
    deliver_or_dead_letter(system, to, message);
  }

  void run() {
    if (ended.load(std::memory_order_acquire)) return;
    Result<Message> result = attempt();
    if (!end()) return;
    if (timer != 0) system.timers.cancel(timer);
    if (!result)
      failed(result.error());
    else if (!*result)
      failed(Error(ErrorCode::invalid_message));
    else
      succeeded(std::move(*result));
  }

  Result<Message> attempt() {
    try {
      return task();
    } catch (...) {
      return unexpected(current_exception_error());
    }
  }
};

// Spares the work of a task whose result cannot be delivered.
Status check_pipe_target(System& system, RefView to) {
  if (to.grain() != nullptr) return to.grain()->validate();
  if (to.is_name()) return current_receiver(system, to).map([](const Pid&) {});
  if (!*to.handle()) return fail(ErrorCode::undefined_actor);
  const Cell& target = *PidAccess::cell(*to.handle());
  const std::uint32_t generation = PidAccess::generation(*to.handle());
  if (target.accepts(generation) || (target.has(kRemote) && target.is(generation))) return {};
  return fail(refusal_of(target, generation));
}

}  // namespace

Status pipe(ActorSystem& facade, const Pid& from, RefView to, PipeTask task, PipeOptions options) {
  if (!task) return fail(ErrorCode::undefined_task);
  System& system = System::of(facade);
  GOAKT_CHECK(check_pipe_target(system, to));
  auto pipe = std::make_shared<Pipe>(system, from, to, std::move(task), std::move(options));
  if (pipe->options.breaker) {
    auto permit = pipe->options.breaker->acquire();
    if (!permit) {
      pipe->failed(permit.error());
      return {};
    }
    pipe->permit.emplace(std::move(*permit));
  }
  if (pipe->options.timeout.count() > 0)
    pipe->timer = system.timers.after(pipe->options.timeout, [pipe] {
      if (pipe->end()) pipe->failed(Error(ErrorCode::request_timeout, "context deadline exceeded"));
    });
  const ThreadPool pool = from ? PidAccess::cell(from)->pool : ThreadPool::blocking;
  auto run = system.hooks.quarantine->blame_on_caller([pipe] { pipe->run(); });
  emit([&system, pool, run = std::move(run)]() mutable {
    system.dispatcher.submit(pool, std::move(run));
  });
  return {};
}

}  // namespace goakt::internal
