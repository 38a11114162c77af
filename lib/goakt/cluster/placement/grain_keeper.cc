#include "goakt/cluster/placement/grain_keeper.h"

#include "goakt/base/backoff.h"
#include "goakt/cluster/names/owners.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

GrainKeeper::GrainKeeper(Clock& clock, Executor executor, Store& store, Options options)
    : strand_(std::make_shared<coro::Strand>(clock, std::move(executor))),
      store_(store),
      options_(std::move(options)) {}

void GrainKeeper::keep(const GrainId& id, Cause cause) {
  strand_->run([&] {
    const auto [entry, is_new] = kept_.try_emplace(id, Kept{Missing{id}});
    Kept& kept = entry->second;
    kept.is_outdated = true;
    if (cause == Cause::displaced) kept.grain = {.id = id, .has_left_here = true};
    if (is_new) strand_->start(pursue(id, kept, cause));
  });
}

std::vector<GrainKeeper::Missing> GrainKeeper::missing() const {
  return strand_->access([this] {
    std::vector<Missing> grains;
    for (const auto& [id, kept] : kept_) grains.push_back(kept.grain);
    return grains;
  });
}

bool GrainKeeper::is_handing_over(unsigned attempts) const {
  return strand_->access([&] {
    return std::ranges::any_of(kept_, [&](const auto& entry) {
      return entry.second.grain.has_left_here && entry.second.grain.failures < attempts;
    });
  });
}

coro::Task<> GrainKeeper::pursue(GrainId id, Kept& kept, Cause cause) {
  const Backoff backoff{kMinReadInterval, kRetryReadInterval};
  bool was_silent = false;
  for (unsigned retries = cause == Cause::start_failed ? 1 : 0;; ++retries) {
    const Duration delay = retries == 0 ? Duration::zero() : backoff.after(retries);
    co_await strand_->sleep(delay);
    kept.is_outdated = false;
    auto attempt = retries == 0 ? activate(id) : retry(id, was_silent);
    const Status settled = co_await attempt;
    if (settled && !kept.is_outdated) break;
    was_silent = !settled && settled.error().code() == ErrorCode::request_timeout;
    if (settled) continue;
    ++kept.grain.failures;
    kept.grain.reason = settled.error().message();
  }
  kept_.erase(id);
}

coro::Task<Status> GrainKeeper::retry(const GrainId& id, bool was_silent) {
  // More would make the claims and lookups behind them time out.
  constexpr std::size_t kReadsAtOnce = 256;
  coro::Signal& turn = reads_ended_;
  while (open_reads_ == kReadsAtOnce) co_await turn;
  ++open_reads_;
  Result<bool> is_needed = co_await needs_activation(id, was_silent);
  if (--open_reads_ == 0) reads_ended_.notify(*strand_);
  if (!is_needed) co_return unexpected(std::move(is_needed).error());
  if (!*is_needed) co_return Status();
  co_return co_await activate(id);
}

coro::Task<Result<bool>> GrainKeeper::needs_activation(const GrainId& id, bool was_silent) {
  GOAKT_CO_TRY(const auto entry, co_await store_.get(actor_key(id.path())));
  const auto record = entry ? ActorRecord::decode(entry->value) : std::nullopt;
  if (!record || !record->owner.is_goaktd()) co_return false;
  GOAKT_CO_TRY(const bool has_ended, co_await has_session_ended(store_, record->owner));
  // A claim alone proves little, because the start may still fail. But a grain that is too busy to
  // respond is left to its new node. A record of this node may be the one that is being released.
  if (!has_ended) co_return !was_silent || record->owner.node == options_.self;
  GOAKT_CO_CHECK(options_.check_restart(*record));
  co_return true;
}

coro::Task<Status> GrainKeeper::activate(const GrainId& id) {
  auto response = strand_->call<void>(std::bind_front(options_.activate, id));
  co_return co_await response;
}

}  // namespace goakt::cluster
