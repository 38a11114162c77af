#include "goakt/cluster/crdt/replica.h"

#include "goakt/actor/system_options.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/hash.h"
#include "goakt/base/uuid.h"

#include <memory>

namespace goakt::crdt::internal {

void SyncCall::finish(Status outcome) {
  {
    MutexLock lock(mutex_);
    outcome_ = std::move(outcome);
  }
  caller_.wake();
}

Status SyncCall::take_outcome() {
  MutexLock lock(mutex_);
  if (!outcome_) return fail(ErrorCode::request_timeout, "the replicator has not responded");
  return *std::move(outcome_);
}

bool Subscriptions::contains(const Pid& subscriber, const std::string& key) {
  MutexLock lock(mutex_);
  const auto keys = running_.find(subscriber);
  return keys != running_.end() && keys->second.contains(key);
}

void Subscriptions::add(const Pid& subscriber, const std::string& key, const Job* job,
                        goakt::internal::StreamActor actor) {
  MutexLock lock(mutex_);
  running_[subscriber][key] = {job, std::move(actor)};
}

void Subscriptions::remove(const Pid& subscriber, const std::string& key, const Job* job) {
  Running removed;  // stops its actor after the lock has been released
  MutexLock lock(mutex_);
  const auto keys = running_.find(subscriber);
  if (keys == running_.end()) return;
  const auto found = keys->second.find(key);
  if (found == keys->second.end() || (job != nullptr && found->second.job != job)) return;
  removed = std::move(found->second);
  if (job != nullptr) removed.actor.release();  // it is stopping already
  keys->second.erase(found);
  if (keys->second.empty()) running_.erase(keys);
}

Replica& Replica::of(ActorSystem& system, const core::StoreOptions& options) {
  return RemoteAccess(system).replica([&] { return std::make_shared<Replica>(system, options); });
}

Replica::Replica(ActorSystem& system, const core::StoreOptions& options)
    : runtime(system), store(runtime.clock(), complete(options)) {}

core::StoreOptions Replica::complete(core::StoreOptions options) {
  // Short, because values repeat it for each element.
  options.writer = stable_hash_text(Uuid::random().to_string(), 16);
  options.on_changed = [this] {
    if (replicator.get())
      send_to_replicator(Message::make<LocalChanges>());
    else
      store.take_changed();  // nothing is published
  };
  return options;
}

// From another thread, because the tells of a durable actor wait for its commit, and are dropped
// with a rollback.
void Replica::send_to_replicator(Message message) const {
  const Pid to = replicator.get();
  if (!to) return;
  runtime.tasks().post(
      [access = runtime, to, kept = std::make_shared<Message>(std::move(message))] {
        static_cast<void>(access.tell(to, std::move(*kept), to));
      });
}

void Replica::report(const std::string& problem, Duration lasting) {
  const TimePoint now = runtime.clock().now();
  {
    MutexLock lock(mutex_);
    problem_ = problem;
    if (std::exchange(problem_ends_, time_after(now, lasting)) > now) return;
  }
  runtime.options().logger.named("replication").warn(problem);
}

std::string Replica::problem() const {
  MutexLock lock(mutex_);
  return runtime.clock().now() < problem_ends_ ? problem_ : std::string();
}

}  // namespace goakt::crdt::internal
