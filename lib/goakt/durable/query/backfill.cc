#include "goakt/durable/query/backfill.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/system.h"
#include "goakt/durable/query/index_set.h"
#include "goakt/durable/query/state_upgrade.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/storage/transaction_size.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace goakt::internal {

namespace {

using StaleRows = std::vector<storage::StaleRow>;

constexpr std::size_t kListedFailures = 100;

Executor turns_of_actor(System& system, Pid actor) {
  return [&system, actor](Duration delay, std::function<void()> task) {
    const auto in_turn = [actor, task = std::move(task)] {
      post(actor, [task](Cell&) { task(); });
    };
    if (delay == Duration::zero())
      in_turn();
    else
      system.timers.after(delay, in_turn);
  };
}

}  // namespace

Backfill::Backfill(System& system, const GrainKind& kind, storage::Client& client,
                   std::shared_ptr<BackfillHost> host)
    : system_(system),
      kind_(kind),
      client_(client),
      host_(std::move(host)),
      strand_(std::make_shared<coro::Strand>(system.clock, turns_of_actor(system, kind.parent))),
      status_{.kind = kind.factory.kind},
      published_(status_) {
  strand_->run([this] {
    if (!kind_.indexes->empty()) strand_->start(watch());
    strand_->start(work());
  });
}

// Rows become stale whenever a node with other indexes, or an operator, saves a state.
coro::Task<> Backfill::watch() {
  for (;;) {
    co_await strand_->sleep(kCheckInterval);
    const Result<StaleRows> stale = co_await list_stale(Goal::fill, std::string(), 1);
    if (!stale) continue;
    status_.is_complete = stale->empty();
    if (!status_.is_complete && host_->is_responsible(status_.kind)) {
      note_first_stale(stale->front());
      has_work_.set();
    } else {
      standstill_.reset();
      status_.obstacle.clear();
    }
    publish();
  }
}

// A new state is no standstill: an older node has saved it, and an update must be able to go on.
void Backfill::note_first_stale(const storage::StaleRow& row) {
  if (standstill_ && standstill_->id == row.id && standstill_->version == row.version &&
      standstill_->backfilled == status_.backfilled)
    return;
  standstill_ = Standstill{row.id, row.version, status_.backfilled, strand_->now()};
}

void Backfill::publish() {
  IndexStatus status = status_;
  if (status.obstacle.empty() && standstill_ && standstill_->backfilled == status.backfilled &&
      strand_->now() - standstill_->since >= kLongestStall)
    status.obstacle = "the backfill has made no progress for 2 minutes; the row of " +
                      standstill_->id + " may be locked";
  published_.set(std::move(status));
}

coro::Task<> Backfill::work() {
  for (TimePoint next_cleanup = strand_->now() + kCleanupInterval;;) {
    co_await has_work_.wait_for(kCleanupInterval);
    const Goal goal = status_.is_complete ? Goal::clean : Goal::fill;
    if (goal == Goal::clean) {
      if (strand_->now() < next_cleanup) continue;
      next_cleanup = strand_->now() + kCleanupInterval;
    }
    if (!host_->is_responsible(status_.kind)) continue;
    const Duration rest = co_await pursue(goal);
    publish();
    co_await strand_->sleep(rest);
  }
}

coro::Task<Duration> Backfill::pursue(Goal goal) {
  const TimePoint began = strand_->now();
  Run run{goal};
  Status outcome;
  // A pass skips the rows that are locked or saved meanwhile, and older nodes write behind it.
  for (std::int64_t before = -1; outcome && !run.is_abandoned && run.written != before;) {
    before = run.written;
    outcome = co_await pass(run);
    // The next pass waits for such rows, so that a rolling update is one operation and not many.
    const bool goes_on = outcome && !run.is_abandoned && run.written != before;
    if (goes_on) co_await has_work_.wait_for(2 * kCheckInterval);
  }
  if (run.operation && run.operation->is_cancelled()) {
    status_.obstacle = "an operator has cancelled the backfill, which resumes after 10 minutes";
    co_return kPauseAfterCancel;
  }
  if (run.is_abandoned) co_return Duration::zero();
  report(run, outcome);
  if (status_.obstacle.empty()) co_return Duration::zero();
  // Rows that cannot be indexed are read again and again, which must stay a small load.
  co_return std::min<Duration>(10 * (strand_->now() - began), std::chrono::minutes(1));
}

void Backfill::report(Run& run, const Status& outcome) {
  std::string obstacle;
  if (!outcome)
    obstacle = "the backfill fails: " + outcome.error().message();
  else if (!run.failures.empty())
    obstacle = run.failures[0].first + " cannot be indexed: " + run.failures[0].second.message();
  // Attempts that only meet the same obstacle again would flood the list of operations.
  if (!run.failures.empty() && obstacle != status_.obstacle) operation_of(run);
  status_.obstacle = std::move(obstacle);
  if (!run.operation) return;
  for (const auto& [id, why] : run.failures) run.operation->on_failed(id, why);
  run.operation->finish(outcome);
}

coro::Task<Status> Backfill::pass(Run& run) {
  ++run.passes;
  run.failures.clear();
  run.after.clear();
  for (bool needs_estimate = run.passes == 1;; needs_estimate = false) {
    const TimePoint began = strand_->now();
    Result<StaleRows> rows = co_await list_stale(run.goal, run.after, kBatchSize);
    if (!rows) co_return unexpected(std::move(rows).error());
    if (rows->empty()) co_return Status();
    run.is_abandoned = !may_continue(run);
    if (run.is_abandoned) co_return Status();
    Status written = co_await write_batch(run, *rows);
    if (!written) co_return written;
    // The longer the database takes, the more time is left to others.
    const Duration rest = std::max<Duration>(kShortestRest, strand_->now() - began);
    if (run.operation && needs_estimate && rows->size() == kBatchSize) co_await estimate(run);
    co_await strand_->sleep(rest);
  }
}

bool Backfill::may_continue(const Run& run) const {
  if (run.operation && run.operation->is_cancelled()) return false;
  // A cleanup gives way to rows for which queries wait.
  return host_->is_responsible(status_.kind) && (run.goal == Goal::fill || status_.is_complete);
}

coro::Task<Status> Backfill::write_batch(Run& run, const StaleRows& rows) {
  std::vector<storage::Reindex> batch;
  std::int64_t left_stale = 0;  // Those rows get their other indexes.
  std::size_t entries = 0;
  for (const storage::StaleRow& row : rows) {
    if (entries >= storage::TransactionSize::kMaxEffects) break;
    run.after = row.id;
    Result<storage::Indexed> indexed = entries_of(row);
    Status complete = indexed ? kind_.indexes->check_complete(*indexed)
                              : Status(unexpected(indexed.error().clone()));
    if (indexed) {
      entries += indexed->entries.size();
      if (!complete) ++left_stale;
      batch.push_back({row.id, row.created, row.version, std::move(*indexed)});
    }
    if (complete) continue;
    if (run.failures.size() < kListedFailures)
      run.failures.emplace_back(row.id, std::move(complete).error());
  }
  if (batch.empty()) co_return Status();
  const std::function<void(Callback<std::int64_t>)> send = [this, batch](auto done) {
    client_.reindex(batch, std::move(done));
  };
  Result<std::int64_t> written = co_await strand_->call<std::int64_t>(send);
  if (!written) co_return unexpected(std::move(written).error());
  if (const std::int64_t completed = *written - left_stale; completed > 0) {
    operation_of(run).on_written(completed);
    run.written += completed;
    status_.backfilled += static_cast<std::uint64_t>(completed);
    status_.obstacle.clear();
  }
  co_return Status();
}

// Without a count, the operation has no total.
coro::Task<> Backfill::estimate(Run& run) {
  const std::function<void(Callback<storage::IndexPage>)> send = [this](auto done) {
    client_.query(
        {.kind = std::string(kind_.durable->name), .output = storage::IndexQuery::Output::count},
        std::move(done));
  };
  const Result<storage::IndexPage> all = co_await strand_->call<storage::IndexPage>(send);
  if (all) run.operation->set_estimate(all->count);
}

coro::Task<Result<StaleRows>> Backfill::list_stale(Goal goal, std::string after,
                                                   std::size_t limit) {
  const storage::StaleQuery query{.kind = std::string(kind_.durable->name),
                                  .fields = kind_.indexes->stored_names(),
                                  .after = std::move(after),
                                  .limit = limit,
                                  .is_exact = goal == Goal::clean};
  const std::function<void(Callback<StaleRows>)> send = [this, query](auto done) {
    client_.list_stale(query, std::move(done));
  };
  Result<StaleRows> rows = co_await strand_->call<StaleRows>(send);
  co_return rows;
}

Result<storage::Indexed> Backfill::entries_of(const storage::StaleRow& row) const {
  if (kind_.indexes->empty()) return storage::Indexed();
  const MessageType& type = *kind_.durable->state;
  const auto unreadable = [&](const std::string& why) {
    return fail(ErrorCode::state_unreadable, "it is stored as " + row.type + ": " + why);
  };
  Result<storage::Value> current = storage::Value{row.type, row.state};
  if (row.type != type.name) current = StateUpgrade::run(system_, kind_, row.id, *current);
  if (!current) return unreadable(current.error().message());
  GOAKT_TRY(Message value, Message::of_type(type));
  if (!type.codec->parse(value.mutable_value(), current->bytes))
    return unreadable("its bytes are corrupt");
  return kind_.indexes->entries_of(value.value());
}

BackfillOperation& Backfill::operation_of(Run& run) {
  if (!run.operation)
    run.operation =
        host_->begin({status_.kind, kind_.indexes->describe(), run.goal == Goal::clean});
  return *run.operation;
}

}  // namespace goakt::internal
