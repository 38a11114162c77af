#include "goakt/cluster/placement/io/grain_hand_over.h"

#include "goakt/actor/inspection/work.h"
#include "goakt/actor/system.h"
#include "goakt/base/errors.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <cstddef>
#include <set>

namespace goakt::cluster {

namespace {

// Returns how many grains a request without names moves.
std::uint64_t count_surplus(const GrainAccess& grains, const wire::HandOverGrains& request) {
  for (const GrainKindMetric& kind : grains.metrics())
    if (kind.kind == request.kind && kind.active > request.keep)
      return std::min({request.count, kind.active - request.keep, request.kMaxCount});
  return 0;
}

// Returns the busiest grains of the kind, at most as many as stay. An empty mailbox does not show
// that a grain is idle, because a busy one has it between two calls.
std::set<std::string> busiest_share(ActorSystem& system, const wire::HandOverGrains& request) {
  std::set<std::string> kept;
  for (const BusyActor& actor : report_work(system, WorkReport::kMaxBusiest).busiest)
    if (actor.is_grain && actor.kind == request.kind && kept.size() < request.keep)
      kept.insert(actor.name);
  return kept;
}

}  // namespace

void GrainHandOver::evacuate_some(std::string_view kind, Duration grace) const {
  // Deactivations that are faster than the store would fill its queues, so that the claims of the
  // next activations time out.
  constexpr int kMaxReleasing = 128;
  if (releasing_ <= kMaxReleasing) grains_.evacuate_some(kind, grace);
}

void GrainHandOver::transfer(const wire::HandOverGrains& request,
                             std::shared_ptr<const PlacementRules> rules, bool keeps_busiest,
                             Done done) {
  const auto batch = std::make_shared<Batch>(MemberId(request.target), std::move(done));
  const auto is_unpinned = [rules = std::move(rules)](const GrainId& id) {
    return rules->pin_of(id.text()).empty();
  };
  const auto on_leaving = [self = shared_from_this(), batch](const GrainId& id) {
    self->add_to_batch(id, batch);
  };
  if (request.names.empty()) {
    const std::uint64_t count = count_surplus(grains_, request);
    if (count == 0) return;
    auto kept = keeps_busiest ? busiest_share(runtime_.system(), request) : std::set<std::string>();
    const auto may_leave = [is_unpinned, kept = std::move(kept)](const GrainId& id) {
      return is_unpinned(id) && !kept.contains(id.text());
    };
    grains_.offer(request.kind, count, may_leave, on_leaving);
  }
  for (const std::string& name : request.names)
    if (const auto id = GrainId::from_text(name); id && id->validate_local() && is_unpinned(*id))
      grains_.offer(*id, on_leaving);
  end_after(kHandOverTime, batch);
}

void GrainHandOver::move(const GrainId& id, const Member& target, Duration grace,
                         std::function<void(Status)> done) {
  if (!grains_.find(id)) return done(unexpected(errors::actor_not_found(id.text())));
  const auto report = [done = std::move(done)](std::uint64_t moved) {
    if (moved != 0) return done(Status());
    done(fail(ErrorCode::no_eligible_node, "the grain was not activated there"));
  };
  const auto batch = std::make_shared<Batch>(target.id, report, target.address().text());
  add_to_batch(id, batch);
  grains_.reactivate(id, grace);
  end_after(grace + kHandOverTime, batch);
}

void GrainHandOver::add_to_batch(const GrainId& id, const std::shared_ptr<Batch>& batch) {
  std::shared_ptr<Batch> earlier;  // A batch must not end under the mutex.
  MutexLock lock(mutex_);
  earlier = std::exchange(leaving_[id], batch);
}

// A grain may never be located: its post_stop hangs, or another member has it activated here.
void GrainHandOver::end_after(Duration time, const std::shared_ptr<Batch>& batch) {
  runtime_.tasks().after(time, [weak = weak_from_this(), late = std::weak_ptr(batch)] {
    const auto self = weak.lock();
    const auto open = late.lock();
    if (!self || !open) return;
    MutexLock lock(self->mutex_);
    std::erase_if(self->leaving_, [&](const auto& grain) { return grain.second == open; });
  });
}

std::shared_ptr<GrainHandOver::Batch> GrainHandOver::take_batch(const GrainId& id) {
  MutexLock lock(mutex_);
  const auto found = leaving_.find(id);
  if (found == leaving_.end()) return nullptr;
  return std::move(leaving_.extract(found).mapped());
}

}  // namespace goakt::cluster
