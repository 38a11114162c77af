#include "goakt/durable/storage/migration/migrator.h"

#include <vector>

namespace goakt::storage {

Status Migrator::await(Migration migration, TimePoint deadline) {
  MutexLock lock(mutex_);
  if (!outcome_ || outcome_->is_done()) {
    outcome_ = std::make_shared<Completion<>>();
    step_.set("waiting for other users of the store");
    thread_.submit([this, migration = std::move(migration), outcome = outcome_] {
      outcome->finish(attempt(migration));
    });
  }
  const std::shared_ptr<Completion<>> outcome = outcome_;
  lock.unlock();
  if (outcome->wait_for(deadline - SystemClock::instance().now())) return outcome->wait();
  ++waits_;
  return fail(ErrorCode::state_unavailable, "the store is being migrated to schema version " +
                                                std::to_string(schema_.version) + " (" +
                                                step_.get() + ")");
}

Status Migrator::attempt(const Migration& migration) {
  began_ = reported_ = SystemClock::instance().now();
  migrated_version_ = 0;
  if (const Status done = migration(); !done) {
    if (migrated_version_ != 0)
      log_.warn("the migration of the store was not completed",
                {{"step", step_.get()}, {"error", done.error().message()}});
    return fail(ErrorCode::state_unavailable, done.error().message());
  }
  if (migrated_version_ != 0)
    log_.info("the store has been migrated", {{"from", migrated_version_},
                                              {"to", schema_.version},
                                              {"elapsed", SystemClock::instance().now() - began_}});
  return {};
}

Status Migrator::run_scripts(std::int64_t stored_version,
                             const std::function<Status(std::string_view)>& run) {
  migrated_version_ = stored_version;
  const std::vector<EmbeddedFile> scripts = schema_.scripts_from(stored_version);
  for (std::size_t i = 0; i < scripts.size(); ++i) {
    step_.set(std::string(scripts[i].name) + ", " + std::to_string(i + 1) + " of " +
              std::to_string(scripts.size()));
    if (stored_version != 0) report();
    GOAKT_CHECK(run(scripts[i].content));
  }
  step_.set("finishing");
  return {};
}

bool Migrator::goes_on() {
  if (SystemClock::instance().now() - reported_ >= kReportInterval) report();
  return !stopped_.is_done();
}

void Migrator::report() {
  reported_ = SystemClock::instance().now();
  log_.info("migrating the store",
            {{"to", schema_.version}, {"step", step_.get()}, {"elapsed", reported_ - began_}});
}

}  // namespace goakt::storage
