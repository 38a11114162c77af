#include "goakt/actor/inspection/inspect.h"

#include "goakt/actor/extension.h"
#include "goakt/actor/grains/grains.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/message/borrowed_message.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/system.h"
#include "goakt/base/address.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/thread_role.h"

#include <algorithm>
#include <utility>

namespace goakt {

namespace {

using internal::Cell;
using internal::PidAccess;

Cell* cell_of(const Pid& pid) {
  Cell* cell = PidAccess::cell(pid);
  return cell != nullptr && cell->is(PidAccess::generation(pid)) ? cell : nullptr;
}

void read(const Cell& cell, ActorInfo& info) {
  info.state_since = cell.system->clock.wall() -
                     std::chrono::milliseconds(cell.system->now_ms() -
                                               cell.started_ms.load(std::memory_order_relaxed));
  const auto timeout = cell.system->options.passivation_timeout;
  info.passivation = cell.has(internal::kLongLived) || timeout.count() == 0
                         ? Passivation::long_lived()
                         : Passivation::time_based(timeout);
  info.passivation_paused = cell.has(internal::kPassivationPaused | internal::kPassivationParked);
  info.singleton = cell.has(internal::kSingleton);
  internal::CellExtension* x = internal::extension_or_null(cell);
  if (x == nullptr) return;
  {
    MutexLock lock(x->shared_mutex);
    if (x->state_since != WallTime{}) info.state_since = x->state_since;
    info.state_reason = x->state_reason;
  }
  if (x->passivation) info.passivation = *x->passivation;
  info.stashing = x->stashing;
  info.stash_size = x->stash_size.load(std::memory_order_relaxed);
  info.supervisor = x->supervisor;
  info.role = x->role;
  if (x->mailbox) info.mailbox = x->mailbox->name();
  info.reentrancy = x->reentrancy;
  for (const auto& dependency : x->dependencies) info.dependencies.push_back(dependency->id());
}

}  // namespace

Result<ActorInfo> inspect(const Pid& pid) {
  Cell* const cell = cell_of(pid);
  if (cell == nullptr) return fail(ErrorCode::dead);
  ActorInfo info;
  bool found = false;
  // Under the lock of the name table, because an actor leaves the table before it is destroyed.
  cell->system->names.visit(pid.name(), [&](const Cell& named) {
    if (&named != cell || !cell->is(PidAccess::generation(pid))) return;
    read(named, info);
    found = true;
  });
  if (!found) return fail(ErrorCode::dead);
  return info;
}

std::int64_t last_activity_ms(const Pid& pid) {
  const Cell* cell = cell_of(pid);
  return cell == nullptr ? 0 : cell->last_activity_ms.load(std::memory_order_relaxed);
}

std::int64_t activity_clock_ms(const ActorSystem& system) {
  return internal::System::of(system).now_ms();
}

std::vector<Pid> some_children(const Pid& parent, std::size_t limit, std::size_t& total) {
  std::vector<Pid> children;
  total = 0;
  Cell* const cell = cell_of(parent);
  if (cell == nullptr) return children;
  internal::SpinLockGuard lock(cell->system->children_lock(*cell));
  for (Cell* child = cell->first_child; child != nullptr; child = child->next_sibling) {
    if (child->has(internal::kStopping)) continue;
    if (total++ < limit) children.push_back(internal::pid_of(*child));
  }
  return children;
}

SubtreeLoad load_below(const Pid& actor) {
  SubtreeLoad load;
  std::vector<Pid> unvisited = actor.children();
  while (!unvisited.empty()) {
    const Pid next = unvisited.back();
    unvisited.pop_back();
    ++load.descendants;
    load.waiting += next.mailbox_depth();
    for (const Pid& child : next.children()) unvisited.push_back(child);
  }
  return load;
}

Message copy_or_nothing(const Envelope& envelope) {
  auto copy = internal::BorrowedMessage(envelope).get().copy();
  return copy ? *std::move(copy) : Message();
}

Status tell_in_order(const Pid& pid, Message message) {
  GOAKT_CHECK(pid.tell(std::move(message)));
  if (Cell* const cell = cell_of(pid); cell != nullptr && internal::this_thread.worker == nullptr)
    cell->system->dispatcher.normal().flush_lane();
  return {};
}

Status passivate_blocking(const Pid& pid, std::chrono::nanoseconds timeout) {
  Cell* const cell = cell_of(pid);
  if (cell == nullptr) return fail(ErrorCode::dead);
  if (cell->has(internal::kSystemActor)) return fail(ErrorCode::shutdown_forbidden);
  if (internal::this_thread.worker == nullptr) cell->system->dispatcher.normal().flush_lane();
  auto completion = std::make_shared<Completion<>>();
  internal::request_stop(pid, internal::StopMode::passivate, completion);
  return internal::await_completion(*cell->system, *completion, timeout);
}

void await_stop(const Pid& pid, Duration timeout) {
  const auto completion = std::make_shared<Completion<>>();
  internal::post(pid, [waiter = internal::Waiter(completion)](Cell& cell) mutable {
    internal::extension_of(cell).completions.push_back(waiter.release());
  });
  static_cast<void>(
      internal::await_completion(internal::System::of(*pid.system()), *completion, timeout));
}

RingPage<DeadLetter> dead_letters_after(ActorSystem& system, std::uint64_t id, std::size_t most) {
  return internal::System::of(system).dead_letters.after(id, most);
}

void replay_dead_letters_if(ActorSystem& system,
                            const std::function<bool(const DeadLetter&)>& chosen,
                            const std::function<bool(const DeadLetter&)>& replay) {
  for (auto& letter : internal::System::of(system).dead_letters.take_if(chosen))
    if (!replay(letter.value))
      internal::System::of(system).dead_letters.put_back(std::move(letter));
}

Status check_replayable(const DeadLetter& letter) {
  const auto refusal = [](const char* why) { return fail(ErrorCode::invalid_message, why); };
  const Message* const message = letter.message.get();
  if (message == nullptr || !*message || message->is<NoMessage>())
    return refusal("the message itself is not kept");
  if (message->type().copy_construct == nullptr) return refusal("the message cannot be copied");
  if (internal::was_reported(letter))
    return refusal("its sender has got the error and may have retried, so it is not replayed");
  if (letter.code == ErrorCode::state_outcome_unknown && message->idempotency_key().empty())
    return refusal("it may have been committed and has no idempotency key, so it is not replayed");
  return {};
}

Result<Pid> current_receiver_of(const ActorSystem& system, const DeadLetter& letter) {
  const internal::System& runtime = internal::System::of(system);
  const auto address = Address::parse(letter.receiver);
  Result<Pid> actor =
      runtime.hooks.names && address && address->system() == system.name()
          ? internal::find_by_name(runtime, address->qualified_name(), internal::NameUse::tell)
          : find_actor(system, letter.receiver, NameMatch::whole, ActorScope::user);
  if (actor || !(actor.error().is(ErrorCode::actor_not_found) ||
                 actor.error().is(ErrorCode::ambiguous_name)))
    return actor;
  return fail(ErrorCode::actor_not_found, "no actor " + letter.receiver + " now");
}

Status tell_again(const ActorSystem& system, const DeadLetter& letter) {
  const auto named = [&](std::string_view address) {
    return find_actor(system, address, NameMatch::exact, ActorScope::user).value_or(Pid());
  };
  GOAKT_CHECK(check_replayable(letter));
  const auto grain = GrainId::from_path(exact_name(letter.receiver));
  GOAKT_TRY(Message copy, letter.message->copy());
  if (!grain) {
    GOAKT_TRY(const Pid to, current_receiver_of(system, letter));
    return internal::send(to, copy.release(), named(letter.sender));
  }

  internal::System& runtime = internal::System::of(system);
  if (!runtime.ports.grains &&
      grains_of(runtime).find_kind(internal::GrainIdParts(*grain).kind) == nullptr)
    return fail(ErrorCode::grain_not_registered);
  copy.get()->origin = internal::origin_of_actor(named(letter.sender));
  // A message that does not reach the grain becomes a new letter, so this one must not be kept.
  static_cast<void>(
      grains_of(runtime).send(*grain, std::move(copy), internal::Refused::dead_letter));
  return {};
}

Status await_turn(const Pid& pid, Duration timeout) {
  if (!pid) return fail(ErrorCode::dead);
  const auto completion = std::make_shared<Completion<>>();
  internal::post(pid, [waiter = internal::Waiter(completion, ErrorCode::dead)](Cell&) mutable {
    waiter.release()->finish({});
  });
  return internal::await_completion(internal::System::of(*pid.system()), *completion, timeout);
}

Result<std::chrono::nanoseconds> ping(ActorSystem& system, std::chrono::nanoseconds timeout) {
  const auto begin = std::chrono::steady_clock::now();
  GOAKT_CHECK(await_turn(internal::pid_of(*internal::System::of(system).user), timeout));
  return std::chrono::steady_clock::now() - begin;
}

DispatcherStats inspect_dispatcher(const ActorSystem& system) {
  internal::System& runtime = internal::System::of(system);
  const internal::WorkerPool& pool = runtime.dispatcher.normal();
  DispatcherStats stats;
  stats.workers = pool.size();
  for (std::size_t i = 0; i < pool.size(); ++i) {
    const internal::Worker& worker = pool.worker(i);
    stats.turns += worker.turns.load(std::memory_order_relaxed);
    stats.steals += worker.steals.load(std::memory_order_relaxed);
    if (worker.busy.load(std::memory_order_relaxed)) ++stats.busy;
    if (worker.lifo.load(std::memory_order_relaxed) != nullptr) ++stats.ready;
  }
  stats.ready += pool.queued();
  stats.stalled = runtime.watchdog.stalled_handlers().size();
  const auto timeout = runtime.options.stall_timeout;
  for (const BlockingPool& threads : runtime.dispatcher.pools()) {
    stats.pools.push_back({internal::Dispatcher::name_of(threads), threads.threads(),
                           threads.queued(),
                           timeout.count() != 0 && threads.saturated_for() >= timeout});
  }
  return stats;
}

Status check_dispatcher(const ActorSystem& system, std::string_view name) {
  return internal::System::of(system).dispatcher.find_pool(name).map([](ThreadPool) {});
}

bool are_all_workers_stalled(const ActorSystem& system) {
  return internal::System::of(system).watchdog.are_all_stalled();
}

std::vector<SlowHandler> slow_handlers(const ActorSystem& system) {
  const internal::System& runtime = internal::System::of(system);
  std::vector<SlowHandler> handlers;
  const auto add = [&](const Pid& actor, const MessageType* message, bool is_waiting) {
    if (const std::string path = actor.path(); !path.empty())
      handlers.push_back({text_form(path), message != nullptr ? message->name : "", is_waiting});
  };
  for (const auto& stall : runtime.watchdog.stalled_handlers())
    add(PidAccess::make(stall.cell, stall.generation), stall.message, false);
  for (const auto& wait : runtime.long_waits.list()) add(wait.actor, wait.message, true);
  return handlers;
}

MemoryStatus inspect_memory(const ActorSystem& system) {
  const internal::Evictor& evictor = internal::System::of(system).evictor;
  return {evictor.memory_limit(), evictor.memory_in_use(), evictor.is_memory_exhausted()};
}

std::vector<DeadLetterCount> dead_letters_by_cause(const ActorSystem& system) {
  std::vector<DeadLetterCount> counts;
  for (const auto& [cause, count] : internal::System::of(system).dead_letters.by_cause())
    counts.push_back({cause, count});
  return counts;
}

RefusedCalls refused_calls(const ActorSystem& system) {
  RefusedCalls refused;
  for (const Pid& actor : internal::System::of(system).calls.recent_refusals()) {
    if (!actor)
      refused.lack_threads = true;
    else if (const std::string path = actor.path(); !path.empty())
      refused.actors.emplace_back(text_form(path));
  }
  std::ranges::sort(refused.actors);
  return refused;
}

std::uint64_t expired_asks(const ActorSystem& system) {
  return internal::System::of(system).expired_asks.load(std::memory_order_relaxed);
}

void set_stall_warning(ActorSystem& system, std::chrono::milliseconds limit) {
  internal::System::of(system).watchdog.set_limit(limit);
}

void set_mailbox_soft_limit(ActorSystem& system, std::uint64_t limit) {
  internal::System::of(system).mailbox_soft_limit.store(static_cast<std::int64_t>(limit),
                                                        std::memory_order_relaxed);
}

Result<std::size_t> ActorSystem::replay_dead_letters(const DeadLetterQuery& query) {
  if (!system_->running()) return fail(ErrorCode::actor_system_not_started);
  std::size_t sent = 0;
  for (auto& letter : system_->dead_letters.take(query)) {
    if (tell_again(*this, letter.value))
      ++sent;
    else
      system_->dead_letters.put_back(std::move(letter));
  }
  return sent;
}

}  // namespace goakt
