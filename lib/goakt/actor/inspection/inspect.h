#pragma once

#include "goakt/actor/event_stream.h"
#include "goakt/actor/passivation.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/base/sequence_ring.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt {

class Supervisor;

// A snapshot of an actor's run-time status and options, for diagnostic tools.
struct ActorInfo {
  Passivation passivation = Passivation::long_lived();
  bool passivation_paused = false;
  bool stashing = false;
  std::uint32_t stash_size = 0;
  std::shared_ptr<const Supervisor> supervisor;  // null if the system's default applies
  std::string role;
  std::string mailbox;  // Mailbox::name(); empty for the default
  std::optional<Reentrancy> reentrancy;
  std::vector<std::string> dependencies;  // ids
  bool singleton = false;
  WallTime state_since{};    // since when it is running or suspended
  std::string state_reason;  // why it is suspended; else empty
};

// Reads the information without interrupting the actor. Error: dead. Thread-safe, like all
// functions of this file.
[[nodiscard]] GOAKT_INTERNAL_API Result<ActorInfo> inspect(const Pid& pid);

// When the actor handled its last message, in milliseconds since the start of the system, coarse.
// Tools use it to skip actors that have done nothing since their last sample.
GOAKT_INTERNAL_API std::int64_t last_activity_ms(const Pid& pid);
// The current time of the same clock.
GOAKT_INTERNAL_API std::int64_t activity_clock_ms(const ActorSystem& system);

// Returns up to `limit` children in no particular order, and sets `total` to their number. Unlike
// Pid::children, it does not copy a million of them.
GOAKT_INTERNAL_API std::vector<Pid> some_children(const Pid& parent, std::size_t limit,
                                                  std::size_t& total);

// The numbers that a collapsed part of the actor tree stands for.
struct SubtreeLoad {
  std::uint64_t descendants = 0;
  std::uint64_t waiting = 0;  // messages in their mailboxes
};

// Visits all descendants of an actor.
GOAKT_INTERNAL_API SubtreeLoad load_below(const Pid& actor);

// Returns a copy of a message, or an empty one if its type cannot be copied.
Message copy_or_nothing(const Envelope& envelope);

// As Pid::tell, but a message that another thread sends afterwards cannot overtake this one. For
// servers that handle the requests of one client on different threads.
[[nodiscard]] GOAKT_INTERNAL_API Status tell_in_order(const Pid& pid, Message message);

// Passivates the actor and waits until it has stopped. Errors: dead, shutdown_forbidden,
// request_timeout.
[[nodiscard]] GOAKT_INTERNAL_API Status
passivate_blocking(const Pid& pid, std::chrono::nanoseconds timeout = std::chrono::minutes(1));

// Waits until a local actor has stopped, without asking it to. It also returns after the timeout or
// at the end of a start, and may return a moment before the name is free, so check afterwards.
GOAKT_INTERNAL_API void await_stop(const Pid& pid, Duration timeout);

// Returns up to `most` of the dead letters that followed the first `id`, as far as they are kept.
GOAKT_INTERNAL_API RingPage<DeadLetter> dead_letters_after(ActorSystem& system, std::uint64_t id,
                                                           std::size_t most);
// Takes the dead letters for which `chosen` returns true, and calls `replay` for each. Those for
// which that returns false are kept.
GOAKT_INTERNAL_API void replay_dead_letters_if(
    ActorSystem& system, const std::function<bool(const DeadLetter&)>& chosen,
    const std::function<bool(const DeadLetter&)>& replay);
// Fails with invalid_message if the message is not kept, or if a replay could apply it twice.
[[nodiscard]] GOAKT_INTERNAL_API Status check_replayable(const DeadLetter& letter);
// Returns the actor that now has the path of a dead letter's receiver, on any member. May block.
// Errors: actor_not_found, and those of the store of names.
[[nodiscard]] GOAKT_INTERNAL_API Result<Pid> current_receiver_of(const ActorSystem& system,
                                                                 const DeadLetter& letter);
// Sends a copy of a dead letter's message as a tell to that actor, or to its grain.
// After an error, the caller keeps the letter. Errors: invalid_message,
// actor_not_found, grain_not_registered, and those of a tell.
[[nodiscard]] GOAKT_INTERNAL_API Status tell_again(const ActorSystem& system,
                                                   const DeadLetter& letter);

// Blocks until a local actor has handled the control messages and commands that it has been sent.
// Errors: dead, request_timeout.
[[nodiscard]] GOAKT_INTERNAL_API Status await_turn(const Pid& pid, Duration timeout);

// Measures how long a control message to the user guardian takes. Errors: dead if the system is not
// running, request_timeout.
[[nodiscard]] GOAKT_INTERNAL_API Result<std::chrono::nanoseconds> ping(
    ActorSystem& system, std::chrono::nanoseconds timeout);

// Error: invalid_argument if the system has no dispatcher of that name.
[[nodiscard]] GOAKT_INTERNAL_API Status check_dispatcher(const ActorSystem& system,
                                                         std::string_view name);

// Statistics of one ThreadPool, such as the number of its threads and the length of its queue.
struct ThreadPoolStats {
  std::string name;
  std::size_t threads = 0;
  std::size_t queued = 0;     // tasks and actors that are waiting for a thread now
  bool is_saturated = false;  // some have done so for SystemOptions::stall_timeout
};

// Statistics of the worker threads that run actors, such as how many of them are busy.
struct DispatcherStats {
  std::size_t workers = 0;
  std::size_t busy = 0;     // workers that are running actors now
  std::size_t stalled = 0;  // those that one handler has occupied for SystemOptions::stall_timeout
  std::uint64_t turns = 0;
  std::uint64_t steals = 0;
  std::size_t ready = 0;  // actors that are waiting for a worker now
  std::vector<ThreadPoolStats> pools;
};

GOAKT_INTERNAL_API DispatcherStats inspect_dispatcher(const ActorSystem& system);

// Returns true if no worker can run an actor, because all are stalled.
GOAKT_INTERNAL_API bool are_all_workers_stalled(const ActorSystem& system);

// A report of a handler that takes too long. Either the handler has stalled its worker thread, or
// it is a coroutine that has been waiting for longer than SystemOptions::wait_warning.
struct SlowHandler {
  std::string actor;    // as Ref::to_string() writes it
  std::string message;  // the type; empty if the actor starts or stops
  bool is_waiting = false;
};

// Returns those of all stalled workers, and then at most 100 that wait. Needs no worker.
GOAKT_INTERNAL_API std::vector<SlowHandler> slow_handlers(const ActorSystem& system);

// The memory use of the process at the latest measurement, and the memory limit in effect (see
// SystemOptions::memory). Both are in bytes, and both are zero before the first measurement.
struct MemoryStatus {
  std::uint64_t limit = 0;
  std::uint64_t in_use = 0;
  bool is_exhausted = false;  // no grains are activated
};

GOAKT_INTERNAL_API MemoryStatus inspect_memory(const ActorSystem& system);

// The number of dead letters that have had one particular cause since the actor system started. The
// cause is a short label such as "dead" or "unhandled". The label "refused" covers all causes that
// have no label of their own, for example that a handler has rejected the message.
struct DeadLetterCount {
  std::string_view cause;
  std::uint64_t count = 0;
};

// Always returns the same causes in the same order.
GOAKT_INTERNAL_API std::vector<DeadLetterCount> dead_letters_by_cause(const ActorSystem& system);

// Returns the number of asks that were dropped before their handler, because their callers no
// longer waited.
GOAKT_INTERNAL_API std::uint64_t expired_asks(const ActorSystem& system);

// Where calls have been refused in the last seconds, because they would have waited too long.
struct RefusedCalls {
  bool lack_threads = false;             // in the queue of the workers or of another pool
  std::vector<std::string> actors = {};  // in the mailboxes of these, sorted
};

GOAKT_INTERNAL_API RefusedCalls refused_calls(const ActorSystem& system);

// -- Options that can be changed while the system runs

// Changes SystemOptions::stall_warning. Applies from the next check of the workers on.
GOAKT_INTERNAL_API void set_stall_warning(ActorSystem& system, std::chrono::milliseconds limit);
// Changes SystemOptions::mailbox_soft_limit. Applies from each actor's next turn on.
GOAKT_INTERNAL_API void set_mailbox_soft_limit(ActorSystem& system, std::uint64_t limit);

}  // namespace goakt
