#include "goakt/cluster/crdt/replicated.h"

#include "goakt/base/checked_time.h"
#include "goakt/cluster/crdt/replica.h"
#include "goakt/stream/runtime/stream_actor.h"

#include <chrono>

namespace goakt::crdt::internal {

namespace {

using goakt::internal::StreamActor;
using goakt::internal::StreamJob;

// A notification may never be handled, for example as a dead letter.
constexpr std::chrono::seconds kReceiptTimeout{1};
constexpr std::chrono::milliseconds kNotifyRetryDelay{100};
// The replicator ends a sync in time, unless it stops.
constexpr std::chrono::seconds kSyncGrace{1};

// Wakes a waiting reader the next time that a key of the replicated data changes.
class ChangeSignal {
 public:
  void wake_next(Waker reader) {
    MutexLock lock(mutex_);
    reader_ = reader;
  }

  void raise() {
    Waker reader;
    {
      MutexLock lock(mutex_);
      reader = std::exchange(reader_, Waker());
    }
    reader.wake();
  }

 private:
  Mutex mutex_;
  Waker reader_ GOAKT_GUARDED_BY(mutex_);
};

// Sends a subscribing actor a message when a key of the replicated data changes. The job runs in a
// child of the subscriber, so it ends when the subscriber stops. It waits for the subscriber to
// make progress after each message, so notifications do not pile up in the subscriber's mailbox.
class Notifier final : public StreamJob {
 public:
  Notifier(Subscriptions& all, Pid subscriber, Handle handle, Handle::MakeMessage make)
      : all_(all), subscriber_(subscriber), handle_(std::move(handle)), make_(make) {}

  ~Notifier() override { all_.remove(subscriber_, handle_.key(), this); }

  Task<Status> run(ReceiveContext& ctx) override {
    Stream<std::optional<Value>> changes = Handle::changes(handle_);
    while (std::optional<Value>* value = co_await changes.next(ctx))
      GOAKT_CO_CHECK(co_await notify(*value, ctx));
    co_return changes.status();
  }

 private:
  Task<Status> notify(const std::optional<Value>& value, ReceiveContext& ctx) {
    for (;;) {
      const TimePoint deadline = ctx.clock().now() + kReceiptTimeout;
      Wakeup handled(ctx, deadline);
      if (ctx.try_tell(subscriber_, make_(handle_.key(), value, handled.waker()))) {
        GOAKT_CO_CHECK(co_await handled);
        if (ctx.clock().now() < deadline) co_return Status();
        co_return co_await await_progress(ctx);
      }
      GOAKT_CO_CHECK(co_await ctx.sleep(kNotifyRetryDelay));
    }
  }

  // Without a receipt, the subscriber must take a message for each further one that it gets.
  Task<Status> await_progress(ReceiveContext& ctx) {
    const std::uint64_t processed = subscriber_.processed_count();
    while (subscriber_.mailbox_depth() != 0 && subscriber_.processed_count() == processed)
      GOAKT_CO_CHECK(co_await ctx.sleep(kNotifyRetryDelay));
    co_return Status();
  }

  Subscriptions& all_;
  const Pid subscriber_;
  const Handle handle_;
  const Handle::MakeMessage make_;
};

}  // namespace

Handle::Handle(ActorSystem& system, std::string_view key, Type type)
    : replica_(&Replica::of(system)), entry_(replica_->store.open(key)), type_(type) {}

const std::string& Handle::key() const {
  return entry_->id();
}

std::optional<Value> Handle::read() const {
  core::Content content = entry_->read();
  if (!content.value || content.value->type() != type_) return std::nullopt;
  return std::move(content.value);
}

Status Handle::update(const std::function<void(Value&, Writer&)>& change) const {
  return entry_->update(type_, change);
}

Status Handle::erase() const {
  return entry_->erase();
}

Task<Status> Handle::sync(Handle handle, ReceiveContext& ctx, Level level, Duration timeout) {
  Replica& replica = *handle.replica_;
  if (replica.is_disabled)
    co_return fail(ErrorCode::cluster_disabled,
                   "this member does not replicate data, because replication.enabled is false");
  if (!replica.replicator.get()) co_return Status();  // the only copy
  Wakeup ended(ctx, time_after(ctx.clock().now() + kSyncGrace, timeout));
  const auto call = std::make_shared<SyncCall>(handle.key(), level, timeout, ended.waker());
  replica.send_to_replicator(Message::of(call));
  GOAKT_CO_CHECK(co_await ended);
  co_return call->take_outcome();
}

Stream<std::optional<Value>> Handle::changes(Handle handle) {
  ReceiveContext& ctx = co_await current_context;
  const auto signal = std::make_shared<ChangeSignal>();
  const auto watcher = std::make_shared<const core::Entry::Watcher>([signal] { signal->raise(); });
  handle.entry_->watch(watcher);
  // Only the hash is kept, because a snapshot would make the next update copy the value.
  for (std::uint64_t yielded = 0;;) {
    Wakeup changed(ctx);
    signal->wake_next(changed.waker());
    std::optional<Value> value = handle.read();
    const std::uint64_t hash = value ? value->hash() : 0;
    if (std::exchange(yielded, hash) != hash) co_yield stream::lend(value);
    value.reset();
    GOAKT_CO_CHECK(co_await changed);
  }
}

Status Handle::subscribe(ReceiveContext& ctx, MakeMessage make) const {
  Subscriptions& all = replica_->subscriptions;
  if (all.contains(ctx.self(), key())) return {};
  auto notifier = std::make_unique<Notifier>(all, ctx.self(), *this, make);
  const StreamJob* const job = notifier.get();
  GOAKT_TRY(StreamActor actor, StreamActor::spawn_child(ctx, std::move(notifier)));
  all.add(ctx.self(), key(), job, std::move(actor));
  return {};
}

void Handle::unsubscribe(ReceiveContext& ctx) const {
  replica_->subscriptions.remove(ctx.self(), key());
}

}  // namespace goakt::crdt::internal
