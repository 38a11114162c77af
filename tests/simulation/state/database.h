#pragma once

#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/pool.h"
#include "tests/simulation/state/scene.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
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

  // For that time, the requests of one machine are refused or lost.
  void cut_off(MachineId machine, Duration how_long);
  // For that time, another transaction holds the actor's row. With `fails_batches`, it holds
  // something for which a whole batch waits. Both functions replace an earlier time.
  void lock_row(ActorIndex actor, Duration how_long, bool fails_batches);

  bool is_cut_off(MachineId machine) const;
  // Returns when all these faults have ended.
  TimePoint healthy_from() const;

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

  struct Lock {
    TimePoint until{};
    bool fails_batches = false;
  };

  // Returns null unless the row is locked now.
  const Lock* lock_of(std::string_view id) const;
  // These leave out the rows that are locked.
  std::vector<db::Loaded> load_unlocked(std::span<const std::string_view> ids);
  std::vector<db::Saved> save_unlocked(std::span<const db::Save* const> saves, TimePoint sent);
  std::vector<db::Loaded> load(std::span<const std::string_view> ids);
  std::vector<db::Saved> save(std::span<const db::Save* const> saves, TimePoint sent);
  std::int64_t reindex(std::vector<db::Reindex> rows);
  void require_no_loss();
  void save_later(Duration delay, std::vector<db::Save> saves);
  void later(Duration delay, std::function<void()> request);

  Scene& scene_;
  const std::unique_ptr<db::Connection> connection_;
  TimePoint up_from_{};
  std::map<MachineId, TimePoint> cut_off_until_;
  std::array<Lock, kMaxActors> locks_;
  std::size_t late_requests_ = 0;
};

}  // namespace sim::state
