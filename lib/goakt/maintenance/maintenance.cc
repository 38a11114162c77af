#include "goakt/maintenance/maintenance.h"

#include "goakt/base/thread_role.h"

#include <utility>

namespace goakt::maintenance {

namespace {

constexpr std::chrono::seconds kMaintenanceInterval{1};

}  // namespace

Maintenance::Maintenance(node::Node& node, cluster::PlacementService& placement,
                         std::shared_ptr<cluster::SharedRules> rules, Logger log,
                         std::function<void()> on_leave)
    : placement_(placement),
      rules_(std::move(rules)),
      drainer_(node, placement, *rules_, std::move(log), std::move(on_leave)),
      rebalancer_(node, placement, *rules_) {
  // The first spawns already need both. After a failure, the thread tries again.
  static_cast<void>(rules_->read());
  placement_.announce();
  thread_ = std::thread([this] { run(); });
}

Maintenance::~Maintenance() {
  close();
}

void Maintenance::set_weight(int weight) {
  placement_.states()->change_own([&](cluster::MemberStatus& status) { status.weight = weight; });
  placement_.announce();
}

void Maintenance::run() {
  name_thread("goakt-maintain", ThreadRole::application);
  MutexLock lock(mutex_);
  while (!closed_.wait_for(lock, kMaintenanceInterval,
                           [this]() GOAKT_REQUIRES(mutex_) { return is_closed_; })) {
    lock.unlock();
    rules_->repair();
    rules_->refresh();
    placement_.announce();
    rebalancer_.tick();
    lock.lock();
  }
}

void Maintenance::shut_down() {
  placement_.abandon_delegated_moves();
  rebalancer_.stop();
  drainer_.shut_down();
  close();
}

void Maintenance::close() {
  {
    MutexLock lock(mutex_);
    is_closed_ = true;
  }
  closed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

}  // namespace goakt::maintenance
