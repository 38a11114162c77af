#pragma once

#include "goakt/actor/internal/hooks.h"
#include "goakt/base/mutex.h"
#include "goakt/durable/query/backfill.h"
#include "goakt/durable/query/backfill_host.h"

#include <list>
#include <memory>
#include <vector>

namespace goakt::internal {

// Keeps the indexes of stored states up to date, with a Backfill for each durable kind of an actor
// system. Thread-safe.
class Backfills final : public Feature {
 public:
  explicit Backfills(System& system) : system_(system) {}

  void set_host(std::shared_ptr<BackfillHost> host);
  std::vector<IndexStatus> status() const;

  void on_grain_kind(const GrainKind* kind) override;
  void on_stopping() override;

 private:
  System& system_;
  mutable Mutex mutex_;
  std::shared_ptr<BackfillHost> host_ GOAKT_GUARDED_BY(mutex_) = std::make_shared<BackfillHost>();
  std::list<Backfill> kinds_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::internal
