#include "goakt/durable/query/backfills.h"

#include "goakt/actor/internal/system.h"
#include "goakt/durable/transactions/state_access.h"

#include <utility>

namespace goakt::internal {

void Backfills::set_host(std::shared_ptr<BackfillHost> host) {
  MutexLock lock(mutex_);
  host_ = std::move(host);
}

std::vector<IndexStatus> Backfills::status() const {
  std::vector<IndexStatus> all;
  MutexLock lock(mutex_);
  for (const Backfill& backfill : kinds_) all.push_back(backfill.status());
  return all;
}

void Backfills::on_grain_kind(const GrainKind* kind) {
  if (!kind->durable) return;
  MutexLock lock(mutex_);
  kinds_.emplace_back(system_, *kind, *state_client(*system_.facade), host_);
}

void Backfills::on_stopping() {
  MutexLock lock(mutex_);
  for (Backfill& backfill : kinds_) backfill.stop();
}

}  // namespace goakt::internal

namespace goakt {

void set_backfill_host(ActorSystem& system, std::shared_ptr<BackfillHost> host) {
  static_cast<internal::Backfills&>(*internal::System::of(system).hooks.backfills)
      .set_host(std::move(host));
}

std::vector<IndexStatus> index_status(const ActorSystem& system) {
  return static_cast<internal::Backfills&>(*internal::System::of(system).hooks.backfills).status();
}

}  // namespace goakt
