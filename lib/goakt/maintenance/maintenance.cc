#include "goakt/maintenance/maintenance.h"

#include "goakt/base/thread_role.h"

#include <utility>

namespace goakt::maintenance {

namespace {

constexpr std::chrono::seconds kMaintenanceInterval{1};

}  // namespace

Maintenance::Maintenance(Parts parts)
    : parts_(std::move(parts)), drainer_(parts_), rebalancer_(parts_) {
  // The first spawns already need both. After a failure, the thread tries again.
  static_cast<void>(rules().read());
  placement().announce();
  thread_ = std::thread([this] { run(); });
}

Maintenance::~Maintenance() {
  close();
}

void Maintenance::set_weight(int weight) {
  placement().states()->change_own([&](cluster::MemberStatus& status) { status.weight = weight; });
  placement().announce();
}

void Maintenance::run() {
  name_thread("goakt-maintain", ThreadRole::application);
  MutexLock lock(mutex_);
  while (!closed_.wait_for(lock, kMaintenanceInterval,
                           [this]() GOAKT_REQUIRES(mutex_) { return is_closed_; })) {
    lock.unlock();
    rules().repair();
    rules().refresh();
    rebalancer_.tick();
    lock.lock();
  }
}

void Maintenance::shut_down() {
  placement().abandon_delegated_moves();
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
