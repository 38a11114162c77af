#include "tests/simulation/failover/lease/database.h"

#include <algorithm>
#include <chrono>

namespace sim::lease {

using namespace std::chrono_literals;

namespace {

std::string describe(const storage::LeaseView& view) {
  std::string text = "epoch " + std::to_string(view.record.epoch.number) + " with {";
  std::string arbiter = view.record.arbiter == 0 ? "none" : "unknown";
  for (const storage::LeaseRow& row : view.rows) {
    if (view.record.find(row.node.process)) text += " " + row.node.name;
    if (view.record.arbiter == row.node.process) arbiter = row.node.name;
  }
  return text + " }, arbiter " + arbiter;
}

}  // namespace

Duration Database::delay() {
  return world_.up_to(2ms + slowness);
}

void Database::exchange(MachineId from, storage::LeaseRequest request, Done done) {
  Call call{from, std::move(request), std::move(done), server(), world_.now() + 15s};
  world_.after(delay(), [this, call = std::move(call)] { arrive(call); });
}

void Database::arrive(const Call& call) {
  if (world_.cut_between(call.from, kDatabase) == Cut::all) {
    if (world_.now() < call.limit) world_.after(world_.up_to(2s), [this, call] { arrive(call); });
    return;
  }
  if (is_down || call.server != server())
    return world_.transmit(kDatabase, call.from, [done = call.done] {
      done(goakt::fail(goakt::ErrorCode::state_unavailable));
    });
  std::function<void()> respond = std::bind_front(call.done, apply(call));
  world_.after(delay(), [this, to = call.from, respond = std::move(respond)]() mutable {
    world_.transmit(kDatabase, to, std::move(respond));
  });
}

storage::LeaseView Database::apply(const Call& call) {
  const storage::Epoch epoch = record().epoch;
  if (call.request.change) backups_.push_back(lease_);
  storage::LeaseView view = *lease_.exchange(call.request, world_.now());
  if (record().epoch != epoch) {
    log_(call.request.node.name + " writes " + describe(view));
    on_change(backups_.back().record());
  } else if (call.request.change) {
    backups_.pop_back();
  }
  if (call.request.renews) on_renewal(call.request.node.process);
  return view;
}

void Database::fail_over() {
  log_("the database fails over");
  lease_.fail_over();
}

void Database::restore() {
  if (backups_.empty()) return fail_over();
  Rng& random = world_.random();
  const std::size_t most = std::min<std::size_t>(backups_.size(), random.chance(0.7) ? 3 : 100);
  const std::size_t kept = backups_.size() - 1 - random.below(most);
  lease_.restore(backups_[kept]);
  backups_.resize(kept);
  log_("the database is restored to epoch " + std::to_string(record().epoch.number));
}

}  // namespace sim::lease
