#include "goakt/actor/internal/spawn.h"

#include "goakt/actor/extension.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dispatch/job_scope.h"
#include "goakt/actor/internal/dispatch/signal_stack.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/start.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/supervisor.h"
#include "goakt/base/assert.h"
#include "goakt/base/async/thread.h"
#include "goakt/base/backoff.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/base/names.h"
#include "goakt/base/thread_role.h"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <system_error>
#include <thread>
#include <unordered_set>
#include <utility>

// How actors start. Everything here, including pre_start, runs on the thread that spawns, or on
// threads that it waits for. Until the end of the spawn, the new actor counts as active in a turn
// of that thread.

namespace goakt::internal {

namespace {

// An actor that this thread is starting. pre_start may spawn further ones, so they form a list.
struct Starting {
  explicit Starting(const Cell& started) : cell(started), outer(innermost) { innermost = this; }

  Starting(const Starting&) = delete;
  Starting& operator=(const Starting&) = delete;

  ~Starting() { innermost = outer; }

  static bool contains(const Cell& cell) {
    for (const Starting* s = innermost; s != nullptr; s = s->outer)
      if (&s->cell == &cell) return true;
    return false;
  }

  const Cell& cell;
  Starting* const outer;
  // The actor in whose turn the start has begun.
  const Cell* const spawner = this_thread.running;
  // With this model, a signal handler can read it.
  static thread_local Starting* innermost __attribute__((tls_model("initial-exec")));
};

thread_local Starting* Starting::innermost __attribute__((tls_model("initial-exec"))) = nullptr;

// Returns false if the parent is stopping.
bool link_child(System& system, Cell& parent, Cell& child) {
  SpinLockGuard lock(system.children_lock(parent));
  if ((parent.flags.load(std::memory_order_relaxed) &
       (kRunning | kStopping | kRestarting | kStoppedForMove)) != kRunning)
    return false;
  child.next_sibling = parent.first_child;
  child.previous_sibling = nullptr;
  if (parent.first_child != nullptr) parent.first_child->previous_sibling = &child;
  parent.first_child = &child;
  return true;
}

// Calls pre_start with GoAkt's retries.
Status start_blocking(Cell& cell) {
  System& system = *cell.system;
  const Duration timeout = init_timeout_of(cell);
  const Backoff backoff{.max = timeout};
  ensure_signal_stack();
  const Starting scope(cell);
  const GateScope ungated(nullptr);
  if (Status restored = call_restore_snapshot(cell); !restored)
    return unexpected(std::move(restored).error().while_doing("restore_snapshot"));
  std::optional<TimePoint> deadline;
  for (unsigned tries = 1;; ++tries) {
    Status status = attempt_first_start(cell);
    if (status) return status;
    if (!deadline) deadline = time_after(system.clock.now(), timeout);
    if (tries >= static_cast<unsigned>(system.options.actor_init_max_retries) ||
        system.clock.now() >= *deadline) {
      count_failed_start(cell, status.error());
      return unexpected(errors::init_failure(std::move(status).error())
                            .with_hint("see pre_start of " + std::string(cell.name()) +
                                       ", an actor of kind " + cell.kind->name));
    }
    system.clock.sleep_for(backoff.jittered(tries, Rng::local()));
  }
}

bool needs_extension(const SpawnRequest& request, const Cell& parent) {
  const SpawnOptions& o = request.options;
  const CellExtension* inherited = extension_or_null(parent);
  return o.passivation || o.supervisor || o.mailbox || o.stashing || o.reentrancy ||
         !o.dependencies.empty() || o.init_timeout || !o.role.empty() || request.spec.singleton ||
         request.spec.arrival ||
         (inherited != nullptr && (inherited->reentrancy || !inherited->role.empty()));
}

// The default directive would stop the actor, so that one bad message could end all workers of a
// flow, or lose the unconfirmed messages of a producer. The limit ends a loop of failing starts.
std::shared_ptr<const Supervisor> supervisor_of_endpoints() {
  auto restarts = std::make_shared<Supervisor>();
  restarts->any_error(Directive::restart).retry(1'000, std::chrono::seconds(1));
  return restarts;
}

void apply_options(Cell& cell, SpawnRequest& request) {
  SpawnOptions& o = request.options;
  std::uint32_t flags = request.flags;
  if (o.relocatable && (request.flags & kSystemActor) == 0 && cell.parent == cell.system->user)
    flags |= kRelocatable;
  cell.pool = *cell.system->dispatcher.find_pool(o.dispatcher);
  if (!o.dispatcher.empty()) flags |= kBlockingPool;
  if (o.long_lived || (o.passivation && o.passivation->kind() == Passivation::Kind::long_lived))
    flags |= kLongLived;
  if (o.passivation && o.passivation->kind() == Passivation::Kind::messages_count_based)
    flags |= kCountPassivation;
  if (request.spec.singleton) flags |= kSingleton;
  if (request.spec.starts_async) flags |= kStartsAsync;
  if (request.spec.durable) {
    flags |= kDurable | kStartsAsync;
    extension_of(cell).transactions = cell.system->hooks.durability->attach(cell);
  }
  if (o.delivery) {
    flags |= kLongLived;
    if (!o.supervisor) o.supervisor = supervisor_of_endpoints();
    if (o.delivery->role != Delivery::Role::consumer &&
        cell.behaviour->find(&message_type<Confirmed>()) != nullptr)
      o.delivery->options.confirmations = true;
    extension_of(cell).flow = cell.system->hooks.flows->open(request.name, *std::move(o.delivery));
  }
  if (needs_extension(request, *cell.parent)) {
    CellExtension& x = extension_of(cell);
    const CellExtension* inherited = extension_or_null(*cell.parent);
    const bool user_child = inherited != nullptr && !cell.parent->has(kSystemActor);
    x.supervisor = std::move(o.supervisor);
    x.passivation = o.passivation;
    x.reentrancy = o.reentrancy ? o.reentrancy : user_child ? inherited->reentrancy : std::nullopt;
    x.role = o.role.empty() && user_child ? inherited->role : std::move(o.role);
    x.dependencies = std::move(o.dependencies);
    x.init_timeout = o.init_timeout;
    x.stashing = o.stashing;
    x.singleton = request.spec.singleton;
    x.arrival = std::move(request.spec.arrival);
    if (o.mailbox) {
      x.mailbox = std::move(o.mailbox);
      x.queue = x.mailbox->make_queue();
      x.has_own_order = x.queue != nullptr;
      if (x.mailbox->capacity() != 0) {
        x.admission = std::make_shared<Admission>(x.mailbox->capacity(), x.mailbox->overflow());
        flags |= kAdmission;
        if (x.admission->shares_queue()) flags |= kSharedQueue | kDirectTell;
      }
    }
  }
  if ((flags & (kSystemPool | kBlockingPool)) != 0)
    flags |= kDirectTell;
  else if (cell.system->options.inline_ask && !cell.system->dispatcher.seeded())
    flags |= kInlineAsk;
  if (cell.system->dispatcher.seeded()) flags |= kDirectTell;
  cell.flags.store(flags | kStarting, std::memory_order_release);
}

// Releases the cell of an actor that has never run.
void discard_cell(Cell& cell) {
  detach(cell, &CellExtension::subscriptions);
  if (CellExtension* x = extension_or_null(cell)) {
    x->transactions.reset();
    x->flow.reset();
  }
  std::int64_t count;
  close_admission(cell);
  drain_to_dead_letters(cell, cell.inbox.close(count), Error(ErrorCode::dead));
  close_control(cell);
  delete_object(cell);
  cell.flags.store(0, std::memory_order_release);
  cell.system->cells.release(cell);
}

// Waits for the end of a start, stop or restart of that actor.
Status wait_for_change(System& system, const NameTable::Found& found, std::string_view name) {
  if (Starting::contains(*found.cell))
    return fail(ErrorCode::invalid_argument,
                "actor=(" + std::string(name) + ") is being started by this very call");
  auto completion = std::make_shared<Completion<>>();
  // The task runs after a start. If it is dropped because the actor has stopped, that ends the
  // wait, too.
  post(PidAccess::make(found.cell, found.generation),
       [waiter = Waiter(completion)](Cell& cell) mutable {
         if (cell.has(kStopping)) extension_of(cell).completions.push_back(waiter.release());
       });
  const bool in_turn = this_thread.running != nullptr;
  static_cast<void>(await_completion(
      system, *completion, in_turn ? system.options.ask_timeout : system.options.shutdown_timeout));
  if (!completion->is_done())
    return fail(ErrorCode::request_timeout,
                "actor=(" + std::string(name) + ") has not ended its start or stop yet");
  return {};
}

Cell& make_cell(System& system, SpawnRequest& request) {
  // This thread has run the constructor, and may run pre_start.
  GOAKT_ASSERT(thread_role != ThreadRole::control);
  Cell& cell = system.cells.allocate(request.name);
  cell.system = &system;
  cell.parent = request.parent;
  cell.behaviour = request.spec.behaviour;
  cell.actor = request.spec.object.release();
  cell.factory = request.spec.factory.release();
  const ActorSpec& spec = request.spec;
  cell.kind = &system.kind(*spec.type, spec.class_name, spec.kind, spec.exposure, spec.state);
  if ((request.flags & (kSystemActor | kInternal)) != 0 && !cell.kind->is_of_runtime)
    cell.kind->is_of_runtime = true;
  cell.spawn_sequence = system.spawn_sequence.fetch_add(1, std::memory_order_relaxed);
  apply_options(cell, request);
  cell.control.store(nullptr, std::memory_order_relaxed);
  cell.inbox.open(cell.generation.load(std::memory_order_relaxed));
  return cell;
}

// Reserves the name for `cell`, which is created if necessary, or returns the running actor of that
// name in `existing`. Waits for an actor of that name that is starting or stopping.
Status claim_name(System& system, SpawnRequest& request, Cell*& cell, Pid& existing) {
  for (;;) {
    if (const auto found = system.names.find_child(*request.parent, request.name)) {
      const std::uint32_t flags = found.cell->flags.load(std::memory_order_acquire);
      if ((flags & (kRunning | kStopping | kStarting)) == kRunning &&
          found.cell->is(found.generation)) {
        const KindInfo* const kind = found.cell->kind;
        if (request.options.unique) return unexpected(errors::actor_already_exists(request.name));
        if (*kind->type != *request.spec.type)
          return unexpected(
              errors::actor_already_exists(request.name).with_hint("it is of kind " + kind->name));
        existing = PidAccess::make(found.cell, found.generation);
        return {};
      }
      GOAKT_CHECK(wait_for_change(system, found, request.name));
      continue;
    }
    if (cell == nullptr) cell = &make_cell(system, request);
    if (system.names.insert(*cell)) return {};
  }
}

// An actor whose name is reserved on this node.
struct Reserved {
  Cell* cell = nullptr;
  Pid existing = {};                         // the running actor of that name; then `cell` is null
  std::shared_ptr<Completion<>> claim = {};  // of the name in the cluster; null: it needs none
  std::shared_ptr<StoredStart> stored = {};  // null if it is not stored
};

enum class Spawns : std::uint8_t { one, many };

// Returns what finishes the claim. The rows of many spawns are thus read at the same time.
CompletionPtr on_claim_of(const Reserved& reserved) {
  if (!reserved.stored) return reserved.claim;
  const Callback<void> pass_on = [claim = reserved.claim,
                                  stored = reserved.stored](Status claimed) {
    if (claimed) stored->on_claimed();
    claim->finish(std::move(claimed));
  };
  return std::make_shared<Completion<>>(pass_on);
}

// Checks the request, reserves the name and begins to claim it in the cluster.
Result<Reserved> reserve(System& system, SpawnRequest& request, Spawns spawns) {
  if (request.name.empty() || request.name.size() > names::kMaxLength)
    GOAKT_CHECK(names::check_actor(request.name));
  if (!request.spec.object) return fail(ErrorCode::undefined_actor);
  GOAKT_CHECK(check_spawn_options(request.options));
  GOAKT_CHECK(system.dispatcher.find_pool(request.options.dispatcher));
  if (!request.spec.factory && !request.options.keep_on_restart)
    return fail(ErrorCode::invalid_argument,
                std::string(request.spec.class_name) +
                    ": a restart cannot copy these constructor arguments; pass references as "
                    "std::ref(object), or set SpawnOptions::keep_on_restart");

  if (request.options.delivery) {
    if (request.parent != system.user || request.spec.singleton)
      return fail(ErrorCode::invalid_argument,
                  "the option delivery does not apply to children and singletons");
    GOAKT_CHECK(system.hooks.flows->admit(*request.options.delivery));
  }
  if (request.parent == system.user)
    GOAKT_CHECK(system.hooks.quarantine->admit_actor(request.name));

  emit(Immediate());
  Reserved reserved;
  Status claimed = claim_name(system, request, reserved.cell, reserved.existing);
  if (!claimed || reserved.existing) {
    if (reserved.cell != nullptr) discard_cell(*std::exchange(reserved.cell, nullptr));
    if (!claimed) return unexpected(std::move(claimed).error());
    return reserved;
  }
  if (request.parent == system.user && system.hooks.stored != nullptr)
    reserved.stored = system.hooks.stored->prepare(pid_of(*reserved.cell));
  if (has_cluster_name(*reserved.cell)) {
    reserved.claim = std::make_shared<Completion<>>();
    // The claims of many spawns are left to another thread, which sends them together.
    std::optional<StoreSendingScope> sending;
    if (spawns == Spawns::one) sending.emplace();
    system.hooks.names->claim(*reserved.cell, on_claim_of(reserved));
  } else if (reserved.stored) {
    reserved.stored->on_claimed();
  }
  return reserved;
}

// Waits for the end of the claim. If its outcome is unknown, the name is released again.
Status await_claim(System& system, const Reserved& reserved) {
  if (!reserved.claim) return {};
  Status claimed = await_completion(system, *reserved.claim, system.options.ask_timeout);
  // The claim may have succeeded since the wait has ended, so done() does not tell.
  if (!claimed && claimed.error().is(ErrorCode::request_timeout))
    system.hooks.names->release(*reserved.cell);
  return claimed;
}

// Frees the name of an actor that has not started. If it was to move here, its messages go back.
void abandon_cell(Cell& cell, const Arrival* arrival) {
  System& system = *cell.system;
  if (cell.has(kStartsAsync)) end_life(cell);
  if (arrival != nullptr && has_cluster_name(cell) &&
      system.hooks.names->on_arrival_failed(cell, *arrival))
    return;
  system.names.erase(cell);
  discard_cell(cell);
}

// Starts an actor whose name is reserved, or releases the name.
Result<Pid> start_reserved(System& system, Cell& parent, const Reserved& reserved) {
  if (reserved.existing) return reserved.existing;
  Cell* const cell = reserved.cell;
  if (!parent.has(kSystemActor))
    if (auto brought = system.hooks.moves->arrival_for(*cell))
      extension_of(*cell).arrival = std::move(brought);
  const CellExtension* const extension = extension_or_null(*cell);
  const auto arrival = extension != nullptr ? extension->arrival : nullptr;
  if (Status in_cluster = await_claim(system, reserved); !in_cluster) {
    abandon_cell(*cell, arrival.get());
    return unexpected(std::move(in_cluster).error());
  }
  const auto discard = [&](Error error) {
    if (has_cluster_name(*cell)) system.hooks.names->release(*cell);
    abandon_cell(*cell, arrival.get());
    return unexpected(std::move(error));
  };
  StoredStart* const stored = reserved.stored.get();
  std::shared_ptr<const Arrival> recalled;
  if (stored != nullptr) {
    auto found = stored->recall();
    if (!found) return discard(std::move(found).error());
    recalled = *std::move(found);
    if (recalled) extension_of(*cell).arrival = recalled;
  }
  Status started = start_blocking(*cell);
  if (started && !link_child(system, parent, *cell)) {
    static_cast<void>(call_post_stop(*cell));
    started =
        fail(parent.has(kSystemActor) ? ErrorCode::actor_system_not_started : ErrorCode::dead);
  }
  if (!started)
    return discard(
        (stored != nullptr ? stored->finish(std::move(started)) : std::move(started)).error());

  const Pid pid = pid_of(*cell);
  const std::int64_t now = system.now_ms();
  cell->started_ms.store(now, std::memory_order_relaxed);
  cell->last_activity_ms.store(now, std::memory_order_relaxed);
  cell->kind->actors.fetch_add(1, std::memory_order_relaxed);
  if (!cell->has(kSystemActor | kInternal))
    system.user_actors.fetch_add(1, std::memory_order_relaxed);
  announce_start(*cell);
  if (!parent.has(kSystemActor))
    system.publish([&] {
      return ActorChildCreated{path_of(*cell), path_of(parent), system.clock.wall()};
    });
  send_post_start(*cell);
  cell->flags.fetch_or(has_cluster_name(*cell) ? kRunning | kArrived : std::uint32_t{kRunning},
                       std::memory_order_relaxed);
  cell->flags.fetch_and(~std::uint32_t{kStarting}, std::memory_order_release);
  system.actor_started(*cell);
  if (has_cluster_name(*cell)) system.hooks.names->on_started(*cell, arrival != nullptr);
  enter_flow_phase(*cell, FlowEndpoint::Phase::running);
  if (stored != nullptr) stored->on_started();
  if (cell->has(kFromOutside) && system.hooks.stored != nullptr)
    system.hooks.stored->on_child_started(pid);
  if (arrival || recalled) system.hooks.moves->on_arrived(*cell, arrival ? *arrival : *recalled);
  release_turn(*cell);
  if (stored != nullptr) GOAKT_CHECK(stored->finish({}));
  return pid;
}

// Calls `start` for each number below `count`, and returns when all calls have. One thread is the
// fastest for starts that do not block, so the number of threads doubles only while starts remain
// after `await_claims` has returned. The blocking pool is not used, because starts that hang would
// exhaust it.
void start_independently(std::size_t count, const std::function<void(std::size_t)>& start,
                         const std::function<void()>& await_claims) {
  constexpr auto kMaxWait = std::chrono::milliseconds(20);
  // At least the actors in one request of a goaktd (cluster::StartJob::kMaxBatch).
  constexpr std::size_t kMaxThreads = 500;
  const std::size_t limit = std::min(count, kMaxThreads);
  std::atomic<std::size_t> next{0};
  Completion<> all_begun;
  const auto work = [&] {
    for (std::size_t i = next++; i < count; i = next++) {
      if (i + 1 == count) all_begun.finish({});
      start(i);
    }
  };
  std::vector<std::thread> threads;
  const auto grow_to = [&](std::size_t wanted) {
    while (threads.size() < wanted) {
      auto thread = start_thread("goakt-placement", ThreadRole::application, work);
      if (!thread) return work();
      threads.push_back(*std::move(thread));
    }
  };
  grow_to(1);
  await_claims();
  while (!all_begun.wait(kMaxWait)) grow_to(std::min(2 * threads.size(), limit));
  for (std::thread& thread : threads) thread.join();
}

}  // namespace

Result<Pid> create_unstarted(System& system, SpawnRequest request) {
  Cell& cell = make_cell(system, request);
  cell.flags.fetch_or(kRestarting, std::memory_order_relaxed);
  cell.masked = kMaskStopping;
  cell.last_activity_ms.store(system.now_ms(), std::memory_order_relaxed);
  // Before anybody can find the cell, so that it precedes all other tasks.
  post(pid_of(cell), [](Cell& in_turn) { begin_activation(in_turn); });
  if (!link_child(system, *request.parent, cell)) {
    discard_cell(cell);
    return fail(ErrorCode::system_shutting_down);
  }
  const bool is_inserted = system.names.insert(cell);
  GOAKT_ASSERT(is_inserted);
  cell.kind->actors.fetch_add(1, std::memory_order_relaxed);
  return pid_of(cell);
}

const Cell* starting_actor() noexcept {
  const Starting* const start = Starting::innermost;
  return start != nullptr && start->spawner == this_thread.running ? &start->cell : nullptr;
}

Result<Pid> spawn_actor(System& system, SpawnRequest request) {
  GOAKT_TRY(const Reserved reserved, reserve(system, request, Spawns::one));
  return start_reserved(system, *request.parent, reserved);
}

std::vector<Result<Pid>> spawn_actors(System& system, std::vector<SpawnRequest> requests,
                                      Starts starts) {
  std::vector<Result<Reserved>> reserved;
  CompletionPtr last_claim;
  for (SpawnRequest& request : requests) {
    reserved.push_back(reserve(system, request, Spawns::many));
    if (reserved.back() && reserved.back()->claim) last_claim = reserved.back()->claim;
  }
  std::vector<Result<Pid>> spawned(requests.size());
  const auto start = [&](std::size_t i) {
    spawned[i] = reserved[i] ? start_reserved(system, *requests[i].parent, *reserved[i])
                             : unexpected(std::move(reserved[i]).error());
  };
  if (starts == Starts::in_order || requests.size() <= 1 || system.dispatcher.seeded()) {
    for (std::size_t i = 0; i < requests.size(); ++i) start(i);
  } else {
    start_independently(requests.size(), start, [&] {
      if (last_claim) static_cast<void>(last_claim->wait(system.options.ask_timeout));
    });
  }
  return spawned;
}

Result<Pid> spawn_from_spec(ActorSystem& system, std::string_view name, ActorSpec spec,
                            SpawnOptions options) {
  System& runtime = System::of(system);
  if (!runtime.running()) return fail(ErrorCode::actor_system_not_started);
  GOAKT_CHECK(names::check_user_actor(name));
  return spawn_actor(runtime, {runtime.user, name, std::move(spec), std::move(options), 0});
}

std::vector<Result<Pid>> spawn_from_specs(
    ActorSystem& system, const std::vector<std::string>& names,
    const std::function<ActorSpec(std::size_t number, SpawnOptions& options)>& make,
    Starts starts) {
  // So many names are claimed at the same time, so that the last one does not wait for too long.
  constexpr std::size_t kMaxClaims = 1000;
  System& runtime = System::of(system);
  std::vector<Result<Pid>> results;
  results.reserve(names.size());
  std::unordered_set<std::string_view> seen;
  std::vector<SpawnRequest> requests;
  std::vector<std::size_t> places;  // in `results`, of the requests
  const auto spawn = [&] {
    std::vector<Result<Pid>> spawned = spawn_actors(runtime, std::exchange(requests, {}), starts);
    for (std::size_t i = 0; i < spawned.size(); ++i) results[places[i]] = std::move(spawned[i]);
    places.clear();
  };
  for (const std::string& name : names) {
    Status valid = names::check_user_actor(name);
    if (!runtime.running()) valid = fail(ErrorCode::actor_system_not_started);
    if (valid && !seen.insert(name).second)
      valid = fail(ErrorCode::invalid_argument, "the name " + name + " occurs twice");
    if (!valid) {
      results.emplace_back(unexpected(std::move(valid).error()));
      continue;
    }
    SpawnOptions options;
    ActorSpec spec = make(results.size(), options);
    places.push_back(results.size());
    results.emplace_back(Pid());
    requests.push_back({runtime.user, name, std::move(spec), std::move(options), 0});
    if (requests.size() == kMaxClaims) spawn();
  }
  spawn();
  return results;
}

FlowHooks& flow_hooks_of(const ActorSystem& system) {
  return *System::of(system).hooks.flows;
}

FlowEndpoint* flow_endpoint_of(const Pid& actor) {
  const CellExtension* const x = extension_or_null(*PidAccess::cell(actor));
  return x == nullptr ? nullptr : x->flow.get();
}

Result<Pid> spawn_controller(ActorSystem& system, std::string_view name, ActorSpec spec) {
  System& runtime = System::of(system);
  const auto supervisor = std::make_shared<Supervisor>();
  supervisor->any_error(Directive::resume);
  SpawnOptions options{.long_lived = true,
                       .supervisor = supervisor,
                       .reentrancy = Reentrancy{.mode = ReentrancyMode::allow_all},
                       .keep_on_restart = true};
  return spawn_actor(runtime,
                     {runtime.user, name, std::move(spec), std::move(options), kSystemActor});
}

void stop_controller(const Pid& controller) {
  request_stop(controller, StopMode::stop, nullptr);
}

Result<Pid> spawn_child(const Pid& parent, std::string_view name, ActorSpec spec,
                        SpawnOptions options) {
  return spawn_child(parent, name, std::move(spec), std::move(options), 0);
}

Result<Pid> spawn_child(const Pid& parent, std::string_view name, ActorSpec spec,
                        SpawnOptions options, std::uint32_t flags) {
  Cell* cell = PidAccess::cell(parent);
  if (cell == nullptr || !parent.is_running()) return fail(ErrorCode::dead);
  GOAKT_CHECK(names::check_user_actor(name));
  if (name == cell->name())
    return fail(ErrorCode::invalid_argument, "child name and parent name must be different");
  return spawn_actor(*cell->system, {cell, name, std::move(spec), std::move(options), flags});
}

}  // namespace goakt::internal
