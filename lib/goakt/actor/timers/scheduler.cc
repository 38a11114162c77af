#include "goakt/actor/timers/scheduler.h"

#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/dispatch/turn.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/spawn.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/ports/belongings.h"
#include "goakt/actor/ports/local_actors.h"
#include "goakt/actor/ports/remote_cell.h"
#include "goakt/actor/system.h"
#include "goakt/actor/timers/scheduled_send.h"
#include "goakt/base/address.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/uuid.h"

#include <algorithm>

namespace goakt::internal {

namespace {

// Messages that a suspended machine has missed are sent later, but not those older than this. Same
// as GoAkt's outdated threshold of go-quartz.
constexpr Duration kCatchUp = std::chrono::hours(24);

// A name or a grain outlives its actors.
bool is_alive(const Ref& target) {
  if (target.handle() == nullptr) return true;
  const Cell* cell = PidAccess::cell(*target.handle());
  return cell->is(PidAccess::generation(*target.handle())) && cell->has(kRunning);
}

Status check_target(const System& system, const Ref& target) {
  if (target.grain() != nullptr) return target.grain()->validate();
  if (target.name() != nullptr)
    return target.name()->empty() ? fail(ErrorCode::undefined_actor) : Status();
  const Cell* const cell = PidAccess::cell(*target.handle());
  if (cell == nullptr || cell == system.no_sender) return fail(ErrorCode::undefined_actor);
  if (cell->has(kRemote) && system.options.port == 0) return fail(ErrorCode::remoting_disabled);
  return {};
}

// Returns the actor with which a new schedule moves, or an empty handle.
Pid owner_of_schedule(const System& system, const Ref& target) {
  const Cell* creator = starting_actor();
  if (creator == nullptr) creator = this_thread.running;
  if (creator != nullptr && creator->system == &system &&
      !creator->has(kSystemActor | kInternal | kGrain))
    return pid_of(const_cast<Cell&>(*creator));
  return target.handle() != nullptr && target.handle()->is_local() ? *target.handle() : Pid();
}

}  // namespace

void Scheduler::on_start() {
  MutexLock lock(mutex_);
  running_ = true;
}

void Scheduler::on_stopping() {
  MutexLock lock(mutex_);
  running_ = false;
  for (const auto& [reference, job] : by_reference_) {
    disarm(*job);
    job->ended = true;
  }
  by_reference_.clear();
  by_target_.clear();
  by_owner_.clear();
  count_.store(0, std::memory_order_relaxed);
}

Result<std::string> Scheduler::once(RefView to, Message message, Duration delay,
                                    ScheduleOptions options) {
  auto job = std::make_shared<Job>();
  job->target = Ref(to);
  job->message = std::move(message);
  job->due = clock_.now() + std::clamp(delay, Duration::zero(), Duration::max() / 2);
  return add(std::move(job), std::move(options));
}

Result<std::string> Scheduler::every(RefView to, Message message, Duration interval,
                                     ScheduleOptions options) {
  if (interval <= Duration::zero()) return fail(ErrorCode::invalid_timer_interval);
  auto job = std::make_shared<Job>();
  job->target = Ref(to);
  job->message = std::move(message);
  job->kind = Kind::interval;
  job->interval = std::min(interval, Duration::max() / 2);
  job->due = clock_.now() + job->interval;
  return add(std::move(job), std::move(options));
}

Result<std::string> Scheduler::cron(RefView to, Message message, std::string_view expression,
                                    ScheduleOptions options) {
  auto job = std::make_shared<Job>();
  GOAKT_TRY(CronExpression parsed, CronExpression::parse(expression));
  job->is_shared = directory_ != nullptr && options.reference.has_value();
  const Zone zone = options.zone.value_or(job->is_shared ? Zone::utc : Zone::local);
  GOAKT_TRY(job->times, CronSchedule::start(std::move(parsed), zone, clock_));
  job->target = Ref(to);
  job->message = std::move(message);
  job->kind = Kind::cron;
  return add(std::move(job), std::move(options));
}

Result<std::string> Scheduler::add(JobPtr job, ScheduleOptions options) {
  GOAKT_CHECK(check_target(system_, job->target));
  if (!job->message) return fail(ErrorCode::invalid_message);
  const Pid* const actor = job->target.handle();
  if (options.reference && options.reference->empty())
    return fail(ErrorCode::schedule_reference_empty);
  if (job->kind != Kind::once)
    if (auto copy = job->message.copy(); !copy) return unexpected(std::move(copy).error());
  emit(Immediate());
  job->sender = options.sender;
  if (!job->owner && !job->is_shared) job->owner = owner_of_schedule(system_, job->target);
  if (actor != nullptr) job->pinned_target = remote_actor(*actor);
  job->pinned_sender = remote_actor(job->sender);
  job->reference = options.reference ? *std::move(options.reference) : Uuid::random().to_string();
  {
    MutexLock lock(mutex_);
    if (!running_) return fail(ErrorCode::scheduler_not_started);
    if (!by_reference_.emplace(job->reference, job).second)
      return unexpected(Error(ErrorCode::schedule_already_exists)
                            .with_hint("there is a schedule with the reference \"" +
                                       job->reference + "\": cancel it first"));
    if (actor != nullptr) by_target_[*actor].insert(job);
    if (job->owner) by_owner_[job->owner].emplace(job->reference, job);
    count_.store(by_reference_.size(), std::memory_order_seq_cst);
    // The schedule can be found now. Either a target that is stopping removes it, or this check
    // does.
    if (!is_alive(job->target)) {
      erase(job);
      return fail(ErrorCode::dead);
    }
    arm(job);
  }
  if (directory_ != nullptr && job->pinned_target)
    directory_->resolve(actor->name(), [job](const Result<Pid>& named) {
      job->is_by_name = named && *named == job->target;
    });
  return job->reference;
}

void Scheduler::arm(const JobPtr& job) {
  if (job->paused || job->is_held) return;
  const std::uint64_t epoch = ++job->epoch;
  const TimePoint due = job->times ? job->times->next_check(clock_) : job->due;
  job->timer = timers_.at(due, [this, job, epoch] { fire(job, epoch); });
}

void Scheduler::disarm(Job& job) {
  ++job.epoch;
  timers_.cancel(std::exchange(job.timer, 0));
}

void Scheduler::erase(const JobPtr& job) {
  disarm(*job);
  job->ended = true;
  by_reference_.erase(job->reference);
  const Pid* const actor = job->target.handle();
  if (const auto it = by_target_.find(actor != nullptr ? *actor : Pid()); it != by_target_.end()) {
    it->second.erase(job);
    if (it->second.empty()) by_target_.erase(it);
  }
  if (const auto it = by_owner_.find(job->owner); it != by_owner_.end()) {
    it->second.erase(job->reference);
    if (it->second.empty()) by_owner_.erase(it);
  }
  count_.store(by_reference_.size(), std::memory_order_relaxed);
}

// -- Moves

std::vector<Scheduler::JobPtr> Scheduler::owned_by(const Pid& owner) const {
  std::vector<JobPtr> jobs;
  if (const auto found = by_owner_.find(owner); found != by_owner_.end())
    for (const auto& [reference, job] : found->second) jobs.push_back(job);
  return jobs;
}

std::vector<MovingTimer> Scheduler::hold_owned(Cell& owner) {
  std::vector<MovingTimer> packed;
  MutexLock lock(mutex_);
  for (const JobPtr& job : owned_by(pid_of(owner))) {
    MovingTimer moving{job->reference};
    if (const Pid* const actor = job->target.handle())
      moving.receiver = pack_handle(owner, *actor);
    else
      moving.receiver_name = job->target.to_string();
    const std::string& receiver = moving.receiver.empty() ? moving.receiver_name : moving.receiver;
    const std::string path = tree_path_of(owner);
    const bool is_for_tree =
        receiver.substr(0, receiver.find('/')) == path.substr(0, path.find('/'));
    // It can go on here.
    if (!pack_message(system_, job->message, moving) && !is_for_tree) continue;
    if (job->sender) moving.sender = pack_handle(owner, job->sender);
    moving.is_paused = job->paused;
    moving.interval = job->interval;
    if (job->times)
      job->times->pack(moving);
    else
      moving.remaining = job->paused ? job->left : job->due - clock_.now();
    job->is_held = true;
    disarm(*job);
    packed.push_back(std::move(moving));
  }
  return packed;
}

std::set<std::string> Scheduler::movable() const {
  std::set<std::string> references;
  const LocalActors actors(system_);
  MutexLock lock(mutex_);
  for (const auto& [owner, jobs] : by_owner_) {
    if (!owner.is_running()) continue;
    const std::string path = text_form(owner.path());
    if (!actors.find(top_level_path(path)).is_relocatable()) continue;
    for (const auto& [reference, job] : jobs)
      if (MovingTimer moving; pack_message(system_, job->message, moving))
        references.emplace(reference);
  }
  return references;
}

void Scheduler::release_owned(const Pid& owner) {
  MutexLock lock(mutex_);
  for (const JobPtr& job : owned_by(owner))
    if (std::exchange(job->is_held, false)) arm(job);
}

void Scheduler::erase_owned(const Pid& owner) {
  MutexLock lock(mutex_);
  for (const JobPtr& job : owned_by(owner))
    if (job->is_held || job->is_adopted || job->target == Ref(owner)) erase(job);
}

Status Scheduler::adopt(Cell& owner, const MovingTimer& moved, TimePoint arrived_at) {
  const auto job = std::make_shared<Job>();
  job->owner = pid_of(owner);
  job->target = moved.receiver.empty() ? Ref::parse(moved.receiver_name)
                                       : Ref(unpack_handle(system_, moved.receiver));
  // A schedule ends with the actor of its handle.
  if (!job->target) return {};
  job->kind = !moved.cron.empty()           ? Kind::cron
              : moved.interval.count() != 0 ? Kind::interval
                                            : Kind::once;
  {
    MutexLock lock(mutex_);
    // A reference that the application has not chosen differs each time.
    for (const JobPtr& other : owned_by(job->owner))
      if (other->reference == moved.reference ||
          (!other->is_adopted && other->kind == job->kind && other->target == job->target &&
           other->message.type().name == moved.type))
        return {};
  }
  GOAKT_TRY(job->message, unpack_message(system_, moved));
  if (job->kind == Kind::cron) {
    GOAKT_TRY(job->times, CronSchedule::unpack(moved, clock_));
  }
  job->is_adopted = true;
  job->interval = moved.interval;
  job->paused = moved.is_paused;
  job->left = std::max(moved.remaining, Duration::zero());
  job->due = time_after(arrived_at, job->left);
  const Pid sender = moved.sender.empty() ? Pid() : unpack_handle(system_, moved.sender);
  GOAKT_CHECK(add(job, {.sender = sender, .reference = moved.reference}));
  return {};
}

bool Scheduler::advance(Job& job) {
  if (job.kind == Kind::once) return false;
  if (job.kind == Kind::interval) {
    job.due += job.interval;
    if (const Duration late = clock_.now() - job.due; late > kCatchUp)
      job.due += (late - kCatchUp) / job.interval * job.interval;
    return true;
  }
  return job.times->advance(clock_);
}

void Scheduler::fire(const JobPtr& job, std::uint64_t epoch) {
  Message message;
  Directory::Run run;
  {
    MutexLock lock(mutex_);
    if (job->epoch != epoch || job->ended) return;
    if (!is_alive(job->target)) return erase(job);
    if (job->times && !job->times->is_due(clock_)) return arm(job);
    if (job->kind == Kind::once) {
      message = std::move(job->message);
    } else {
      auto copy = job->message.copy();
      if (!copy) return erase(job);
      message = *std::move(copy);
    }
    if (job->is_shared) run = {job->reference, job->times->due(), job->times->interval()};
    if (advance(*job))
      arm(job);
    else
      erase(job);
  }
  if (!job->is_shared) return send(*job, std::move(message));
  directory_->claim_run(
      std::move(run),
      [this, job, held = std::make_shared<Message>(std::move(message))](bool is_claimed) {
        if (is_claimed) send(*job, std::move(*held));
      });
}

void Scheduler::send(const Job& job, Message message) const {
  Envelope* const envelope = message.release();
  envelope->origin = origin_of_actor(job.sender);
  if (job.is_by_name)
    if (const auto named = directory_->handle_of(job.target.handle()->name()))
      return deliver_or_dead_letter(system_, *named, envelope);
  deliver_or_dead_letter(system_, job.target, envelope);
}

Result<Scheduler::JobPtr> Scheduler::find(std::string_view reference) const {
  if (!running_) return fail(ErrorCode::scheduler_not_started);
  const auto it = by_reference_.find(reference);
  if (it == by_reference_.end()) return fail(ErrorCode::schedule_reference_not_found);
  return it->second;
}

Status Scheduler::cancel(std::string_view reference) {
  emit(Immediate());
  MutexLock lock(mutex_);
  GOAKT_TRY(const JobPtr job, find(reference));
  erase(job);
  return {};
}

Status Scheduler::pause(std::string_view reference) {
  emit(Immediate());
  MutexLock lock(mutex_);
  GOAKT_TRY(const JobPtr job, find(reference));
  if (job->paused) return fail(ErrorCode::schedule_suspended);
  disarm(*job);
  job->paused = true;
  job->left = std::max(job->due - clock_.now(), Duration::zero());
  return {};
}

Status Scheduler::resume(std::string_view reference) {
  emit(Immediate());
  MutexLock lock(mutex_);
  GOAKT_TRY(const JobPtr job, find(reference));
  if (!job->paused) return fail(ErrorCode::schedule_active);
  if (job->kind == Kind::cron) {
    if (!job->times->resume(clock_)) {
      erase(job);
      return fail(ErrorCode::trigger_expired);
    }
  } else {
    job->due = clock_.now() + (job->kind == Kind::once ? job->left : job->interval);
  }
  job->paused = false;
  arm(job);
  return {};
}

ScheduleInfo Scheduler::describe(const Job& job) const {
  ScheduleInfo info;
  info.reference = job.reference;
  info.target =
      job.target.handle() != nullptr ? job.target.handle()->path() : job.target.to_string();
  info.kind = job.kind;
  info.paused = job.paused;
  if (job.times)
    info.due_in = job.times->due() - clock_.wall();
  else
    info.due_in = job.paused ? job.left : job.due - clock_.now();
  info.interval = job.interval;
  if (job.times) {
    info.cron = job.times->text();
    info.zone = job.times->zone().name();
  }
  return info;
}

Result<ScheduleInfo> Scheduler::info(std::string_view reference) const {
  MutexLock lock(mutex_);
  GOAKT_TRY(const JobPtr job, find(reference));
  return describe(*job);
}

std::vector<ScheduleInfo> Scheduler::list() const {
  MutexLock lock(mutex_);
  std::vector<ScheduleInfo> schedules;
  schedules.reserve(by_reference_.size());
  for (const auto& [reference, job] : by_reference_) schedules.push_back(describe(*job));
  return schedules;
}

void Scheduler::forget_target(const Pid& target) {
  MutexLock lock(mutex_);
  const auto jobs = by_target_.extract(target);
  if (!jobs.empty())
    for (const JobPtr& job : jobs.mapped()) erase(job);
}

Scheduler& scheduler_of(const System& system) {
  return static_cast<Scheduler&>(*system.hooks.schedules);
}

}  // namespace goakt::internal

namespace goakt {

std::set<std::string> movable_schedules(const ActorSystem& system) {
  return scheduler_of(internal::System::of(system)).movable();
}

void send_scheduled(const ActorSystem& system, Ref to, Message message) {
  internal::System& runtime = internal::System::of(system);
  const auto held = std::make_shared<Message>(std::move(message));
  runtime.timers.after(Duration::zero(), [&runtime, to = std::move(to), held] {
    auto* const envelope = held->release();
    envelope->origin = internal::origin_of_actor(Pid());
    internal::deliver_or_dead_letter(runtime, to, envelope);
  });
}

Result<std::string> ActorSystem::add_once(RefView to, Message message,
                                          std::chrono::nanoseconds delay, ScheduleOptions options) {
  return scheduler_of(*system_).once(to, std::move(message), delay, std::move(options));
}

Result<std::string> ActorSystem::add_interval(RefView to, Message message,
                                              std::chrono::nanoseconds interval,
                                              ScheduleOptions options) {
  return scheduler_of(*system_).every(to, std::move(message), interval, std::move(options));
}

Result<std::string> ActorSystem::add_cron(RefView to, Message message, std::string_view expression,
                                          ScheduleOptions options) {
  return scheduler_of(*system_).cron(to, std::move(message), expression, std::move(options));
}

Status ActorSystem::cancel_schedule(std::string_view reference) {
  return scheduler_of(*system_).cancel(reference);
}

Status ActorSystem::pause_schedule(std::string_view reference) {
  return scheduler_of(*system_).pause(reference);
}

Status ActorSystem::resume_schedule(std::string_view reference) {
  return scheduler_of(*system_).resume(reference);
}

Result<ScheduleInfo> ActorSystem::find_schedule(std::string_view reference) const {
  return scheduler_of(*system_).info(reference);
}

std::vector<ScheduleInfo> ActorSystem::list_schedules() const {
  return scheduler_of(*system_).list();
}

}  // namespace goakt
