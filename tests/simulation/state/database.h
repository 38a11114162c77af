#pragma once

#include "goakt/state/engine.h"
#include "goakt/state/pool.h"
#include "tests/simulation/state/scene.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

namespace sim::state {

// The memory engine behind a network. It shows all its writes to the ledger.
class Database {
 public:
  explicit Database(Scene& scene) : scene_(scene), connection_(scene.engine->connect()) {}

  // Returns the connections of a process. They delay requests and responses, lose either, apply a
  // request after its timeout or twice, and reject batches.
  std::shared_ptr<db::Pool> connect(MachineId machine);

  void begin_outage(Duration how_long);

  // Returns the end of the last outage.
  TimePoint up_from() const { return up_from_; }

  // An operator loads the actor and, a little later, replaces its state.
  void put(ActorIndex actor, bool is_readable);
  void prune();

  // Returns false if a request may still arrive late, or an operator is at work.
  bool is_quiet() const { return late_requests_ == 0; }

 private:
  class Attempt;
  class Link;

  std::vector<db::Loaded> load(std::span<const std::string_view> ids);
  std::vector<db::Saved> save(std::span<const db::Save* const> saves, TimePoint sent);
  void require_no_loss();
  void save_later(Duration delay, std::vector<db::Save> saves);
  void later(Duration delay, std::function<void()> request);

  Scene& scene_;
  const std::unique_ptr<db::Connection> connection_;
  TimePoint up_from_{};
  std::size_t late_requests_ = 0;
};

}  // namespace sim::state
