#include "goakt/node/operations/operations.h"

#include "goakt/base/assert.h"
#include "goakt/base/hash.h"
#include "goakt/base/limits.h"
#include "goakt/base/uuid.h"

#include <algorithm>
#include <array>
#include <exception>

namespace goakt::operations {

namespace {

constexpr std::array<std::string_view, 8> kStates{"pending", "running", "cancelling", "succeeded",
                                                  "failed",  "partial", "cancelled",  "unknown"};

WallTime now() {
  return SystemClock::instance().wall();
}

}  // namespace

std::string_view to_string(OperationState state) {
  return kStates[static_cast<std::size_t>(state)];
}

bool is_finished(OperationState state) {
  return state >= OperationState::succeeded;
}

OperationStatus::OperationStatus(const OperationStatus& other)
    : id(other.id),
      type(other.type),
      target(other.target),
      by(other.by),
      request_id(other.request_id),
      node(other.node),
      state(other.state),
      phase(other.phase),
      created(other.created),
      started(other.started),
      finished(other.finished),
      deadline(other.deadline),
      total(other.total),
      done(other.done),
      failed(other.failed),
      skipped(other.skipped),
      failures(other.failures),
      failure_count(other.failure_count),
      result(other.result),
      version(other.version) {
  if (other.problem) problem = other.problem->clone();
}

template <class Change>
void Operation::update(Change change) {
  MutexLock lock(mutex_);
  change(state_);
  ++state_.status.version;
}

OperationPtr Operation::restore(OperationStatus status) {
  GOAKT_ASSERT(is_finished(status.state));
  auto operation = std::make_shared<Operation>();
  operation->id_ = status.id;
  operation->update([&](State& state) {
    state.failures = status.failures;
    state.status = std::move(status);
  });
  return operation;
}

bool Operation::commit() {
  MutexLock lock(mutex_);
  state_.is_committed = !is_cancelled();
  return state_.is_committed;
}

void Operation::set_phase(std::string_view name) {
  update([&](State& state) { state.status.phase = name; });
}

void Operation::set_total(std::uint64_t total) {
  update([&](State& state) { state.status.total = total; });
}

void Operation::item_done(std::uint64_t count) {
  update([&](State& state) { state.status.done += count; });
}

void Operation::item_skipped(std::uint64_t count) {
  update([&](State& state) { state.status.skipped += count; });
}

void Operation::item_failed(OperationFailure failure) {
  update([&](State& state) {
    ++state.status.failed;
    ++state.status.failure_count;
    if (state.status.failures.size() < Operations::kFailuresShown)
      state.status.failures.push_back(failure);
    if (state.failures.size() < Operations::kFailuresKept)
      state.failures.push_back(std::move(failure));
  });
}

void Operation::add_result(Json members) {
  update([&](State& state) {
    // Copies of the status share the previous result.
    Json result = state.status.result ? *state.status.result : Json::object();
    for (Json::Member& member : members.members()) result.set(member.key, std::move(member.value));
    state.status.result = std::make_shared<const Json>(std::move(result));
  });
}

void Operation::attach(std::string content_type, std::string bytes) {
  update([&](State& state) {
    state.attachment =
        std::make_shared<const Attachment>(Attachment{std::move(content_type), std::move(bytes)});
  });
}

OperationStatus Operation::status() const {
  MutexLock lock(mutex_);
  return state_.status;
}

bool Operation::has_finished() const {
  MutexLock lock(mutex_);
  return is_finished(state_.status.state);
}

std::vector<OperationFailure> Operation::failures(std::size_t from, std::size_t most) const {
  MutexLock lock(mutex_);
  const auto begin = std::min(from, state_.failures.size());
  const auto end = begin + std::min(most, state_.failures.size() - begin);
  return {state_.failures.begin() + static_cast<std::ptrdiff_t>(begin),
          state_.failures.begin() + static_cast<std::ptrdiff_t>(end)};
}

std::shared_ptr<const Operation::Attachment> Operation::attachment() const {
  MutexLock lock(mutex_);
  return state_.attachment;
}

void Operations::drain() {
  MutexLock lock(mutex_);
  stopping_ = true;
  for (const OperationPtr& operation : kept_) operation->cancelled_.request_stop();
  lock.unlock();
  pool_.finish();
}

OperationPtr Operations::make_operation(OperationRequest request) const {
  auto operation = std::make_shared<Operation>();
  operation->id_ = request.id.empty() ? "op-" + owner_tag_ + "-" + make_ulid() : request.id;
  operation->update([&](Operation::State& state) {
    OperationStatus& status = state.status;
    status.id = operation->id_;
    status.type = std::move(request.type);
    status.target = std::move(request.target);
    status.by = std::move(request.by);
    status.request_id = std::move(request.request_id);
    status.created = request.began.value_or(now());
    status.started = request.began;
    if (request.deadline) status.deadline = status.created + *request.deadline;
  });
  return operation;
}

OperationPtr Operations::add(OperationRequest request) {
  OperationPtr operation = make_operation(std::move(request));
  MutexLock lock(mutex_);
  forget_old();
  return kept_.emplace_back(std::move(operation));
}

OperationPtr Operations::begin(OperationRequest request) {
  const OperationPtr operation = add(std::move(request));
  mark_running(*operation);
  return operation;
}

Result<OperationPtr> Operations::start(OperationRequest request, Work work) {
  OperationPtr operation = make_operation(std::move(request));
  MutexLock lock(mutex_);
  if (stopping_) return fail(ErrorCode::system_shutting_down);
  if (at_limit(Limit::operations, pool_.queued() >= kMaxQueued))
    return fail(ErrorCode::mailbox_full, "too many operations are queued");
  forget_old();
  kept_.push_back(operation);
  pool_.submit([this, operation, work = std::move(work)] { execute(*operation, work); });
  lock.unlock();
  if (listener_) listener_(operation->status());
  return operation;
}

void Operations::forget_old() {
  const WallTime oldest = now() - kKeptFor;
  std::size_t too_many = kept_.size() >= kKept ? kept_.size() - kKept + 1 : 0;
  std::erase_if(kept_, [&](const OperationPtr& operation) {
    const OperationStatus status = operation->status();
    if (!is_finished(status.state)) return false;
    if (too_many > 0) {
      --too_many;
      return true;
    }
    return status.finished && *status.finished < oldest;
  });
}

void Operations::mark_running(Operation& operation) {
  operation.update([](Operation::State& state) {
    state.status.state = OperationState::running;
    if (!state.status.started) state.status.started = now();
  });
  if (listener_) listener_(operation.status());
}

void Operations::execute(Operation& operation, const Work& work) {
  if (operation.is_cancelled()) return finish(operation, {});
  mark_running(operation);
  Status outcome;
  try {
    outcome = work(operation);
  } catch (const std::exception& error) {
    outcome = fail(ErrorCode::internal, error.what());
  }
  finish(operation, outcome);
}

void Operations::finish(Operation& operation, const Status& outcome) {
  operation.update([&](Operation::State& state) {
    OperationStatus& status = state.status;
    status.finished = now();
    if (operation.is_cancelled()) {
      status.state = OperationState::cancelled;
    } else if (!outcome) {
      status.state = OperationState::failed;
      status.problem = outcome.error().clone();
    } else if (status.failed == 0) {
      status.state = OperationState::succeeded;
    } else {
      status.state = status.done > 0 ? OperationState::partial : OperationState::failed;
    }
  });
  const OperationStatus status = operation.status();
  {
    MutexLock lock(mutex_);
    const std::string_view result = to_string(status.state);
    const auto it = std::find_if(counts_.begin(), counts_.end(), [&](const Count& count) {
      return count.type == status.type && count.result == result;
    });
    if (it != counts_.end())
      ++it->count;
    else
      counts_.push_back({status.type, std::string(result), 1});
  }
  if (listener_) listener_(status);
}

OperationPtr Operations::find(std::string_view id) const {
  MutexLock lock(mutex_);
  for (const OperationPtr& operation : kept_)
    if (operation->id() == id) return operation;
  return nullptr;
}

std::vector<OperationPtr> Operations::all() const {
  MutexLock lock(mutex_);
  return {kept_.rbegin(), kept_.rend()};
}

bool Operations::cancel(Operation& operation) {
  bool is_cancelled = false;
  operation.update([&](Operation::State& state) {
    if (is_finished(state.status.state) || state.is_committed) return;
    operation.cancelled_.request_stop();
    if (state.status.state == OperationState::running)
      state.status.state = OperationState::cancelling;
    is_cancelled = true;
  });
  if (is_cancelled && listener_) listener_(operation.status());
  return is_cancelled;
}

std::string Operations::member_tag(std::string_view remoting_address) {
  return stable_hash_text(remoting_address, 8);
}

std::size_t Operations::running() const {
  std::size_t running = 0;
  for (const OperationPtr& operation : all())
    if (!is_finished(operation->status().state)) ++running;
  return running;
}

std::vector<Operations::Count> Operations::counts() const {
  MutexLock lock(mutex_);
  return counts_;
}

}  // namespace goakt::operations
