#include "goakt/actor/pid.h"

#include "goakt/actor/extension.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/metric.h"
#include "goakt/base/errors.h"

#include <algorithm>

namespace goakt {

using internal::Cell;

namespace {

// Returns the cell, or null if the handle is empty or its actor has stopped.
Cell* alive(internal::Cell* cell, std::uint32_t generation) {
  return cell != nullptr && cell->is(generation) ? cell : nullptr;
}

}  // namespace

std::string_view internal::name_view(const Pid& pid) {
  const Cell* const cell = PidAccess::cell(pid);
  if (cell == nullptr) return {};
  // The cell of a stopped actor has the next generation and keeps the name until it is reused.
  const std::uint32_t now = cell->generation.load(std::memory_order_acquire);
  return now - PidAccess::generation(pid) <= 1 ? cell->name() : std::string_view();
}

std::string Pid::name() const {
  return std::string(internal::name_view(*this));
}

std::string Pid::path() const {
  if (cell_ == nullptr) return {};
  if (!is_local()) return cell_->system->hooks.remote->address_of(*this);
  if (cell_->is(generation_)) return internal::path_of(*cell_);
  const std::string_view kept = internal::name_view(*this);
  return kept.empty() ? std::string() : internal::path_of(*cell_);
}

std::string Pid::kind() const {
  Cell* cell = alive(cell_, generation_);
  return cell == nullptr || cell->kind == nullptr ? std::string() : cell->kind->name;
}

std::string Pid::incarnation_id() const {
  Cell* cell = alive(cell_, generation_);
  internal::CellExtension* x = cell == nullptr ? nullptr : internal::extension_or_null(*cell);
  if (cell == nullptr) return {};
  // Derived from the number of the spawn and the start of the system, so that most actors need not
  // store it.
  if (x == nullptr) {
    Rng rng(cell->spawn_sequence ^
            static_cast<std::uint64_t>(cell->system->started_at.time_since_epoch().count()));
    return Uuid::random(rng).to_string();
  }
  MutexLock lock(x->shared_mutex);
  if (x->incarnation.is_none()) {
    Rng rng(cell->spawn_sequence ^
            static_cast<std::uint64_t>(cell->system->started_at.time_since_epoch().count()));
    x->incarnation = Uuid::random(rng);
  }
  return x->incarnation.to_string();
}

ActorSystem* Pid::system() const {
  return cell_ == nullptr ? nullptr : cell_->system->facade;
}

bool Pid::is_running() const {
  Cell* cell = alive(cell_, generation_);
  if (cell == nullptr) return false;
  // A remote actor counts as running, because only a request to its node could tell.
  if (cell->has(internal::kRemote)) return true;
  return cell->accepts(generation_) && !cell->has(internal::kRestarting | internal::kAwaitsRestart);
}

bool Pid::is_suspended() const {
  Cell* cell = alive(cell_, generation_);
  return cell != nullptr &&
         cell->has(internal::kSuspended | internal::kRestarting | internal::kAwaitsRestart);
}

bool Pid::is_stopping() const {
  Cell* cell = alive(cell_, generation_);
  return cell != nullptr && cell->has(internal::kStopping | internal::kPassivating);
}

bool Pid::is_local() const {
  return cell_ != nullptr && !cell_->has(internal::kRemote);
}

bool Pid::is_system() const {
  return cell_ != nullptr && cell_->has(internal::kSystemActor);
}

bool Pid::is_relocatable() const {
  Cell* cell = alive(cell_, generation_);
  return cell != nullptr && cell->has(internal::kRelocatable);
}

bool Pid::is_singleton() const {
  Cell* cell = alive(cell_, generation_);
  return cell != nullptr && cell->has(internal::kSingleton);
}

std::uint64_t Pid::mailbox_depth() const {
  Cell* cell = alive(cell_, generation_);
  if (cell == nullptr) return 0;
  // A bounded mailbox also counts messages that are still in a lane.
  if (const internal::CellExtension* x = internal::extension_or_null(*cell);
      x != nullptr && x->admission != nullptr)
    return x->admission->taken();
  return static_cast<std::uint64_t>(cell->depth());
}

std::uint64_t Pid::processed_count() const {
  Cell* cell = alive(cell_, generation_);
  return cell == nullptr ? 0 : cell->processed.load(std::memory_order_relaxed);
}

std::uint64_t Pid::restart_count() const {
  Cell* cell = alive(cell_, generation_);
  const auto* x = cell == nullptr ? nullptr : internal::extension_or_null(*cell);
  return x == nullptr ? 0 : x->restarts.load(std::memory_order_relaxed);
}

std::uint64_t Pid::failure_count() const {
  Cell* cell = alive(cell_, generation_);
  const auto* x = cell == nullptr ? nullptr : internal::extension_or_null(*cell);
  return x == nullptr ? 0 : x->failures.load(std::memory_order_relaxed);
}

std::chrono::milliseconds Pid::uptime() const {
  Cell* cell = alive(cell_, generation_);
  if (cell == nullptr) return {};
  return std::chrono::milliseconds(cell->system->now_ms() -
                                   cell->started_ms.load(std::memory_order_relaxed));
}

Result<ActorMetric> Pid::metric() const {
  Cell* cell = alive(cell_, generation_);
  if (cell == nullptr || !cell->has(internal::kRunning)) return fail(ErrorCode::dead);
  ActorMetric metric;
  metric.dead_letters = cell->system->dead_letters.count_for(path());
  metric.children = children_count();
  metric.uptime = std::chrono::duration_cast<std::chrono::seconds>(uptime());
  metric.since_last_message = std::chrono::milliseconds(
      cell->system->now_ms() - cell->last_activity_ms.load(std::memory_order_relaxed));
  metric.restarts = restart_count();
  metric.processed = processed_count();
  metric.failures = failure_count();
  metric.mailbox = mailbox_depth();
  metric.last_processing = std::chrono::nanoseconds(
      static_cast<std::int64_t>(cell->last_processing_ns.load(std::memory_order_relaxed)));
  if (const auto* x = internal::extension_or_null(*cell)) {
    metric.reinstated = x->reinstated.load(std::memory_order_relaxed);
    metric.stash_size = x->stash_size.load(std::memory_order_relaxed);
  }
  return metric;
}

std::vector<std::shared_ptr<Dependency>> Pid::dependencies() const {
  Cell* cell = alive(cell_, generation_);
  internal::CellExtension* x = cell == nullptr ? nullptr : internal::extension_or_null(*cell);
  if (x == nullptr) return {};
  MutexLock lock(x->shared_mutex);
  return x->dependencies;
}

std::shared_ptr<Dependency> Pid::dependency(std::string_view id) const {
  const auto all = dependencies();
  const auto found = std::find_if(all.rbegin(), all.rend(),
                                  [id](const auto& dependency) { return dependency->id() == id; });
  return found == all.rend() ? nullptr : *found;
}

Pid Pid::parent() const {
  Cell* cell = alive(cell_, generation_);
  if (cell == nullptr || cell->parent == nullptr || cell->parent == cell) return {};
  return internal::pid_of(*cell->parent);
}

std::vector<Pid> Pid::children() const {
  Cell* cell = alive(cell_, generation_);
  std::vector<Pid> children;
  if (cell == nullptr) return children;
  internal::SpinLockGuard lock(cell->system->children_lock(*cell));
  for (Cell* child = cell->first_child; child != nullptr; child = child->next_sibling)
    if (!child->has(internal::kStopping)) children.push_back(internal::pid_of(*child));
  return children;
}

std::size_t Pid::children_count() const {
  Cell* cell = alive(cell_, generation_);
  if (cell == nullptr) return 0;
  std::size_t count = 0;
  internal::SpinLockGuard lock(cell->system->children_lock(*cell));
  for (Cell* child = cell->first_child; child != nullptr; child = child->next_sibling) ++count;
  return count;
}

Result<Pid> Pid::child(std::string_view name) const {
  Cell* cell = alive(cell_, generation_);
  if (cell == nullptr) return fail(ErrorCode::dead);
  const auto found = cell->system->names.find_child(*cell, name);
  if (!found || !found.cell->has(internal::kRunning))
    return unexpected(errors::actor_not_found(name));
  return internal::PidAccess::make(found.cell, found.generation);
}

Status Pid::batch_tell(std::vector<Message> messages) const {
  for (Message& message : messages) GOAKT_CHECK(internal::send(*this, message.release(), Pid()));
  return {};
}

Result<std::vector<Message>> Pid::batch_ask(std::vector<Message> messages, Timespan timeout) const {
  std::vector<Message> replies;
  for (Message& message : messages) {
    GOAKT_TRY(Message reply, internal::ask(*this, message.release(), timeout));
    replies.push_back(std::move(reply));
  }
  return replies;
}

namespace {

Status request(const Pid& pid, internal::StopMode mode, std::chrono::nanoseconds timeout,
               const internal::CompletionPtr& completion) {
  Cell* cell = internal::PidAccess::cell(pid);
  if (cell == nullptr || cell == cell->system->no_sender) return fail(ErrorCode::undefined_actor);
  internal::emit(internal::Immediate());
  if (const auto pinned = internal::pin(pid)) {
    const auto command = mode == internal::StopMode::restart
                             ? internal::RemoteHooks::Command::restart
                             : internal::RemoteHooks::Command::stop;
    cell->system->hooks.remote->command(pid, command, timeout, completion);
    return {};
  }
  if (cell->has(internal::kSystemActor) && cell->is(internal::PidAccess::generation(pid)))
    return fail(ErrorCode::shutdown_forbidden);
  // Earlier messages of this thread must arrive before the stop.
  if (internal::this_thread.worker == nullptr) cell->system->dispatcher.normal().flush_lane();
  internal::request_stop(pid, mode, completion);
  return {};
}

Status request_and_wait(const Pid& pid, internal::StopMode mode, std::chrono::nanoseconds timeout) {
  Cell* cell = internal::PidAccess::cell(pid);
  if (cell != nullptr && cell == internal::this_thread.running)
    return fail(ErrorCode::invalid_argument, "an actor cannot wait for itself to stop");
  auto completion = std::make_shared<Completion<>>();
  GOAKT_CHECK(request(pid, mode, timeout, completion));
  return internal::await_completion(*cell->system, *completion, timeout);
}

// The timeout of commands to other nodes whose result nothing waits for.
constexpr std::chrono::minutes kCommandTimeout{1};

}  // namespace

Status Pid::stop() const {
  return request(*this, internal::StopMode::stop, kCommandTimeout, nullptr);
}

Status Pid::stop_blocking(Timespan timeout) const {
  return request_and_wait(*this, internal::StopMode::stop, timeout);
}

Status Pid::restart() const {
  if (alive(cell_, generation_) == nullptr) return fail(ErrorCode::dead);
  return request(*this, internal::StopMode::restart, kCommandTimeout, nullptr);
}

Status Pid::restart_blocking(Timespan timeout) const {
  if (alive(cell_, generation_) == nullptr) return fail(ErrorCode::dead);
  return request_and_wait(*this, internal::StopMode::restart, timeout);
}

Status Pid::reinstate() const {
  if (cell_ == nullptr) return fail(ErrorCode::undefined_actor);
  internal::emit(internal::Immediate());
  if (const auto pinned = internal::pin(*this)) {
    cell_->system->hooks.remote->command(*this, internal::RemoteHooks::Command::reinstate,
                                         kCommandTimeout, nullptr);
    return {};
  }
  if (!internal::post(*this, [](Cell& cell) { internal::reinstate(cell); }))
    return fail(ErrorCode::dead);
  return {};
}

}  // namespace goakt
