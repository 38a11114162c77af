#include "goakt/node/operations/maintenance.h"

#include "goakt/base/async/block_on.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/placement/io/actor_mover.h"
#include "goakt/node/operations/move_operation.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::operations {

namespace {

constexpr std::chrono::seconds kMaintenanceInterval{1};

// The move has ended long ago, perhaps as an operation of another node.
void record_late_losses(Operations& operations, const std::string& actor,
                        const std::vector<Loss>& losses) {
  cluster::LossReport report;
  for (const Loss& loss : losses) report.add(loss);
  const OperationPtr operation = operations.begin({"actor.restore", actor, "system", {}});
  report_losses(*operation, report);
  operations.finish(*operation, fail(ErrorCode::init_failure,
                                     "after its move, it has lost " + report.describe()));
}

}  // namespace

Maintenance::Maintenance(Dependencies deps)
    : deps_(std::move(deps)), runner_(deps_), rebalancer_(deps_, runner_) {
  runner_.block_on(open());
  deps_.mover.on_late_losses(std::bind_front(&record_late_losses, std::ref(deps_.operations)));
}

Maintenance::~Maintenance() {
  deps_.mover.on_late_losses({});
  close();
}

coro::Task<> Maintenance::open() {
  // The first spawns already need both. After a failure, the records try again by themselves.
  static_cast<void>(co_await rules().fetch());
  co_await rules().import_former_rules();
  cordons_.follow_rules();
  co_await placement().announce();
  runner_.strand().start(run());
  runner_.strand().start(schedules_.run());
}

coro::Task<> Maintenance::run() {
  for (;;) {
    co_await runner_.strand().sleep(kMaintenanceInterval);
    runner_.strand().start(rules().import_former_rules());
    cordons_.follow_rules();
    co_await rebalancer_.tick();
  }
}

void Maintenance::follow_rules() {
  runner_.strand().run([this] { cordons_.follow_rules(); });
  runner_.block_on(placement().announce());
}

void Maintenance::catch_up_with_rules() {
  const cluster::MemberStatus before = placement().states()->own_condition();
  runner_.strand().run([this] { cordons_.follow_rules(); });
  const cluster::MemberStatus after = placement().states()->own_condition();
  if (after.state != before.state || after.weight != before.weight)
    runner_.block_on(placement().announce());
}

void Maintenance::set_unproven(bool is_unproven) {
  if (placement().states()->own_condition().is_unproven == is_unproven) return;
  placement().states()->change_own(
      [&](cluster::MemberStatus& status) { status.is_unproven = is_unproven; });
  runner_.block_on(placement().announce());
}

void Maintenance::write_weight(int weight, cluster::PlacementRules& changed) const {
  deps_.rules.own().erase(changed.weights);
  if (weight != cluster::MemberStatus().weight)
    changed.weights[deps_.view.name_of(deps_.view.self_id())] = weight;
}

coro::Task<OrProblem<void>> Maintenance::store_weight(int weight) {
  const cluster::CurrentRules::Change change = [this, weight](cluster::PlacementRules& changed) {
    write_weight(weight, changed);
    return true;
  };
  const Result<bool> stored = co_await rules().apply(change);
  if (!stored) co_return problem(stored.error());
  co_return OrProblem<void>();
}

OrProblem<void> Maintenance::set_weight(int weight) {
  OrProblem<void> stored = runner_.block_on(store_weight(weight));
  if (stored) follow_rules();
  return stored;
}

OrProblem<OperationPtr> Maintenance::start_moves(OperationRequest request, cluster::MoveJob job) {
  const auto work = [this, job = std::move(job)](Operation& operation) {
    return run_moves(operation, placement(), job, {});
  };
  return runner_.strand().access([&] { return runner_.queue_move(std::move(request), work); });
}

OrProblem<OperationPtr> Maintenance::recover_moves(const std::string& id) {
  auto journal = coro::block_on([&] { return cluster::MoveJournal::read(placement(), id); });
  if (!journal) return problem(journal.error());
  if (!*journal) return nullptr;
  const cluster::JournalHeader header = (*journal)->header;
  // A present member answers for itself, and for earlier processes with its id.
  const cluster::ClusterView view = deps_.view.get();
  if (std::ranges::count(view.peers(), header.owner, &cluster::Member::id) != 0) return nullptr;
  const OperationRequest request{header.type, header.target, header.by, header.request_id, {}, id};
  const auto work = [this, contents = std::move(**journal)](Operation& operation) {
    return report_interrupted(operation, placement(), contents);
  };
  return runner_.strand().access([&] { return runner_.queue_move(request, work); });
}

void Maintenance::shut_down() {
  runner_.strand().run([this] { runner_.cancel_moves(); });
  placement().abandon_delegated_moves();
  runner_.block_on(rebalancer_.stop());
  runner_.block_on(shutdown_.prepare());
}

void Maintenance::finish_forwarding() {
  runner_.block_on(shutdown_.finish_forwarding());
  close();
}

}  // namespace goakt::operations
