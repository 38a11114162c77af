#include "goakt/actor/durability/state_client.h"

#include "goakt/actor/durability/state_access.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/system.h"
#include "goakt/state/client.h"

#include <utility>

namespace goakt::internal {

namespace {

// Runs a request and its response in turns of two guardians, so that the seed decides what happens
// before, between and after them.
class SeededPool final : public state::Pool {
 public:
  SeededPool(System& system, state::Engine& engine)
      : requests_(pid_of(*system.root)),
        responses_(pid_of(*system.system_guardian)),
        connection_(engine.connect(system.facade->name())) {}

  void run(std::function<void(state::Connection&)> request, std::function<void()> done) override {
    post(requests_, [this, request = std::move(request), done = std::move(done)](Cell&) {
      request(*connection_);
      post(responses_, [done](Cell&) { done(); });
    });
  }

 private:
  const Pid requests_;
  const Pid responses_;
  const std::unique_ptr<state::Connection> connection_;
};

}  // namespace

std::shared_ptr<state::Client> make_state_client(System& system) {
  state::Options options = system.options.state;
  if (!options.pool) {
    if (!options.engine) return nullptr;
    options.pool =
        system.dispatcher.seeded()
            ? std::make_shared<SeededPool>(system, *options.engine)
            : state::make_thread_pool(*options.engine, system.facade->name(), options.connections);
  }
  const auto timers = [&system](Duration delay, std::function<void()> task) {
    system.timers.after(delay, std::move(task));
  };
  const auto wake = [&system](std::string_view id) {
    wake_durable(*system.facade, id);
    if (const auto& wake_remote = system.options.state.wake_remote) wake_remote(id);
  };
  return std::make_shared<state::Client>(
      std::move(options), state::Client::Host{system.clock, system.options.logger, timers, wake});
}

}  // namespace goakt::internal
