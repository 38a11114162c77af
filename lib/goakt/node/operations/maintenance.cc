#include "goakt/node/operations/maintenance.h"

#include <chrono>
#include <utility>

namespace goakt::operations {

namespace {

constexpr std::chrono::seconds kMaintenanceInterval{1};

}  // namespace

Maintenance::Maintenance(Parts parts)
    : parts_(std::move(parts)),
      strand_(std::make_shared<coro::Strand>(SystemClock::instance(), parts_.bulk)),
      drainer_(parts_),
      rebalancer_(parts_, *strand_) {
  // The first spawns already need both. After a failure, run() tries again.
  static_cast<void>(rules().read());
  placement().announce();
  strand_->run([this] { strand_->start(run()); });
}

Maintenance::~Maintenance() {
  strand_->close();
}

void Maintenance::set_weight(int weight) {
  placement().states()->change_own([&](cluster::MemberStatus& status) { status.weight = weight; });
  placement().announce();
}

coro::Task<> Maintenance::run() {
  for (;;) {
    co_await strand_->sleep(kMaintenanceInterval);
    co_await rules().repair();
    strand_->output([this] { rules().refresh(); });
    co_await rebalancer_.tick();
  }
}

void Maintenance::shut_down() {
  placement().abandon_delegated_moves();
  rebalancer_.stop();
  drainer_.shut_down();
  strand_->close();
}

}  // namespace goakt::operations
