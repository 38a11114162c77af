#include "goakt/durable/transactions/durable_grains.h"

#include "goakt/actor/grains/grain_lifecycle.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/system.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/text.h"
#include "goakt/durable/projections/projection.h"
#include "goakt/durable/query/index_set.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/durability.h"
#include "goakt/durable/transactions/isolated_retries.h"
#include "goakt/durable/transactions/pruning.h"

#include <functional>
#include <string>
#include <utility>

namespace goakt::internal {

namespace {

// A storage::Pool for deterministic tests. It runs each database request and its completion
// callback as messages to two different system actors, so that the test's seed determines what else
// runs before, between and after these two steps.
class SeededPool final : public storage::Pool {
 public:
  SeededPool(System& system, storage::Engine& engine)
      : requests_(pid_of(*system.root)),
        responses_(pid_of(*system.system_guardian)),
        connection_(engine.connect(system.facade->name())) {}

  void run(std::function<void(storage::Connection&)> request, std::function<void()> done) override {
    post(requests_, [this, request = std::move(request), done = std::move(done)](Cell&) {
      request(*connection_);
      post(responses_, [done](Cell&) { done(); });
    });
  }

 private:
  const Pid requests_;
  const Pid responses_;
  const std::unique_ptr<storage::Connection> connection_;
};

// Rounds long delays up to a grid, so that the periodic tasks of a client share their wake-ups.
TimePoint due_after(const System& system, Duration delay) {
  constexpr std::chrono::milliseconds kGrid(16);
  const TimePoint due = time_after(system.clock.now(), delay);
  if (!system.has_real_clock || delay < 10 * kGrid) return due;
  return time_after(due, kGrid - due.time_since_epoch() % kGrid);
}

void post_to_guardian(const Pid& guardian, const std::function<void()>& task) {
  post(guardian, [task](Cell&) { task(); });
}

// Takes the turn of the guardian for the task, if that has nothing to do and its workers sleep.
void run_as_guardian(Dispatcher& dispatcher, const Pid& guardian,
                     const std::function<void()>& task) {
  Cell& cell = *PidAccess::cell(guardian);
  if (dispatcher.seeded() || !dispatcher.system().is_idle() ||
      !cell.inbox.try_activate(PidAccess::generation(guardian)))
    return post_to_guardian(guardian, task);
  task();
  release_turn(cell);
}

std::shared_ptr<storage::Client> make_state_client(System& system) {
  storage::Options options = system.options.state;
  if (!options.pool) {
    if (!options.engine) return nullptr;
    if (system.dispatcher.seeded()) {
      options.pool = std::make_shared<SeededPool>(system, *options.engine);
    } else {
      const std::string name(system.facade->name());
      options.pool = storage::make_thread_pool(*options.engine, name, options.connections);
      options.index_pool =
          storage::make_thread_pool(*options.engine, name, storage::IndexRequests::kConnections);
    }
  }
  const auto timers = [&system](Duration delay, std::function<void()> task) {
    system.timers.at(due_after(system, delay), std::move(task));
  };
  const auto in_turns = [timers, guardian = pid_of(*system.system_guardian)](auto run) {
    return [timers, guardian, run](Duration delay, std::function<void()> task) {
      if (delay == Duration::zero()) return run(guardian, task);
      timers(delay, std::bind_front(run, guardian, std::move(task)));
    };
  };
  const auto workers = in_turns(&post_to_guardian);
  const auto briefly = in_turns(std::bind_front(&run_as_guardian, std::ref(system.dispatcher)));
  const auto can_run = [&system] { return system.running() && !system.pause.has_begun(); };
  const auto attempts = std::make_shared<IsolatedRetries>(system, workers);
  return std::make_shared<storage::Client>(
      std::move(options),
      storage::Client::Host{system.clock, system.options.logger, timers,
                            !system.dispatcher.seeded()},
      storage::DueMessagePoller::Host{system.clock, system.options.logger, workers,
                                      std::bind_front(&IsolatedRetries::wake, attempts), can_run,
                                      briefly});
}

}  // namespace

void DurableGrains::on_start() {
  client_ = make_state_client(system_);
}

void DurableGrains::on_stopped() {
  if (client_) client_->close();
}

Result<std::shared_ptr<const IndexSet>> DurableGrains::admit(std::string_view name,
                                                             const DurableKind& kind,
                                                             const SpawnOptions& options) {
  const auto invalid = [&](const std::string& why) {
    return fail(ErrorCode::invalid_argument,
                "the kind of grain \"" + std::string(name) + "\" " + why);
  };
  Result<IndexSet> resolved = IndexSet::resolve(*kind.state, kind.indexes);
  if (!resolved) return invalid(resolved.error().message());
  if (!equal_ignoring_case(kind.name, name))
    return invalid("must be the `kind` of its durable class");
  if (equal_ignoring_case(name, kOutboxKind)) return invalid("is reserved");
  if (!client_) return invalid("is durable, and needs an engine in SystemOptions::state");
  // A rollback needs one message at a time, in the order of the mailbox.
  if (options.stashing || (options.reentrancy && options.reentrancy->mode != ReentrancyMode::off))
    return invalid("is durable, and cannot have a stash or reentrancy");
  if (kind.followed_types != nullptr && kind.followed_types->empty())
    return invalid("is a projection, and needs a handler of a goakt::Recorded");
  client_->poller().add_kind(std::string(GrainId(name, "0").kind()));
  if (kind.followed_types != nullptr)
    client_->add_projection(std::string(kind.name).append("/").append(kProjectionName));
  if (!is_pruning_.exchange(true)) prune_regularly(*system_.facade);
  // Polling delivers stored reminders to grains that are not active. It starts after a delay, so
  // that the program can register its other kinds first. A cluster member starts it after its join.
  if (!system_.ports.grains)
    system_.timers.after(storage::Client::kPollInterval, [this] { client_->start_polling(); });
  return std::make_shared<const IndexSet>(*std::move(resolved));
}

Status DurableGrains::check_name(const DurableKind& kind, const GrainId& id) const {
  if (kind.followed_types == nullptr || id.name() == kProjectionName) return {};
  return fail(ErrorCode::invalid_argument, "the kind is a projection, whose only grain is " +
                                               GrainId(id.kind(), kProjectionName).to_string());
}

std::unique_ptr<Transactions> DurableGrains::attach(Cell& cell) {
  return std::make_unique<Durability>(cell, *grain_kind_of(cell).durable, client_);
}

}  // namespace goakt::internal
