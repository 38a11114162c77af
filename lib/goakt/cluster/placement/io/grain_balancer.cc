#include "goakt/cluster/placement/io/grain_balancer.h"

#include "goakt/base/checked_time.h"
#include "goakt/cluster/placement/io/shared_rules.h"
#include "goakt/cluster/placement/load_query.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/peer_client.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::cluster {

namespace {

// A smaller imbalance is not worth a deactivation that no operator has asked for.
constexpr std::uint64_t kMinUnaskedMoves = 8;
// Later plans make up for grains that were busy. Their number is limited, because `local` placement
// can cause a new imbalance as fast as the old one is removed.
constexpr int kPlansPerChange = 3;
constexpr std::uint64_t kBatchesPerSecond = 5;

}  // namespace

GrainBalancer::GrainBalancer(PlacementDependencies cluster, Executor executor, Options options)
    : cluster_(std::move(cluster)),
      options_(options),
      strand_(std::make_shared<coro::Strand>(cluster_.client->runtime().clock(),
                                             std::move(executor))) {}

GrainBalancer::~GrainBalancer() {
  close();
}

void GrainBalancer::observe(ClusterView view) {
  strand_->run([&] {
    view_ = std::move(view);
    consider_spreading();
  });
}

void GrainBalancer::consider_spreading() {
  std::vector<Participant> current;
  for (const Member& member : view_.members())
    if (shares_grains(member))
      current.emplace_back(member.id, member.birthdate, member.status.lacks_database);
  const bool has_changed = std::exchange(participants_, current) != current;
  if (has_changed || ((spread_at_ || is_spreading_) && is_operator_at_work()))
    spread_at_ = time_after(strand_->now(), options_.delay);
  if (!spread_at_ || strand_->now() < *spread_at_ || is_spreading_ || is_operator_at_work()) return;
  spread_at_.reset();
  if (options_.rate != 0 && participants_.size() > 1 && standby_delay(view_) == Duration::zero())
    strand_->start(spread());
}

bool GrainBalancer::is_operator_at_work() const {
  return !cluster_.rules->cached()->rebalance.owner.empty() ||
         std::ranges::any_of(view_.present(), [](const Member& member) {
           return member.status.state == NodeState::draining;
         });
}

bool GrainBalancer::may_continue() const {
  return !spread_at_;
}

coro::Task<> GrainBalancer::spread() {
  is_spreading_ = true;
  for (int plans = 0; plans < kPlansPerChange && may_continue(); ++plans) {
    const Result<std::vector<Host>> hosts = co_await query_grain_loads(*cluster_.client, view_);
    if (!may_continue()) break;
    if (!hosts || hosts->size() != participants_.size()) {
      spread_at_ = time_after(strand_->now(), options_.delay);
      break;
    }
    const GrainPlan plan = plan_grains(*hosts, *cluster_.rules->cached(), {}, kMinUnaskedMoves);
    if (plan.moves.empty()) break;
    cluster_.log.info("spreading grains over the members", {{"grains", plan.total()}});
    const std::uint64_t moved = co_await carry_out(plan);
    cluster_.log.info("grains were spread", {{"moved", moved}, {"planned", plan.total()}});
    co_await strand_->sleep(kGrainPlanInterval);
  }
  is_spreading_ = false;
}

coro::Task<std::uint64_t> GrainBalancer::carry_out(const GrainPlan& plan) {
  std::uint64_t moved = 0;
  const GrainBatches batches{.size = std::clamp<std::uint64_t>(options_.rate / kBatchesPerSecond, 1,
                                                               wire::HandOverGrains::kMaxCount),
                             .time_per_grain = Duration(std::chrono::seconds(1)) /
                                               static_cast<Duration::rep>(options_.rate),
                             .may_move = [this](std::uint64_t) { return admit_batch(); },
                             .on_moved = [&moved](std::uint64_t count) { moved += count; }};
  // The next plan makes up for a transfer that fails.
  for (const GrainTransfer& transfer : plan.moves)
    static_cast<void>(co_await transfer_grains(*cluster_.client, transfer, batches));
  co_return moved;
}

coro::Task<Status> GrainBalancer::admit_batch() const {
  if (may_continue()) co_return Status();
  co_return fail(ErrorCode::request_canceled);
}

}  // namespace goakt::cluster
