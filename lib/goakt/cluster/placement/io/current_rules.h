#pragma once

#include "goakt/base/async/task.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/placement/io/former_rules.h"
#include "goakt/cluster/placement/own_rules.h"
#include "goakt/cluster/placement/placement_rules.h"
#include "goakt/cluster/records/records.h"

#include <functional>
#include <memory>

namespace goakt::cluster {

// Presents the records of policies, pins, weights, cordons, schedules and the rebalance as one
// PlacementRules. It keeps them decoded, because each choice of a node reads them. Thread-safe.
class GOAKT_INTERNAL_API CurrentRules {
 public:
  using Change = std::function<bool(PlacementRules&)>;

  CurrentRules(std::shared_ptr<records::Records> store, OwnRules own, FormerRules former);

  const OwnRules& own() const { return own_; }

  // Returns the rules of Records::cached(). Never null.
  std::shared_ptr<const PlacementRules> cached() const { return decoded_->rules.get(); }

  // Decodes only the rules in which the snapshot differs from the cached ones.
  PlacementRules in(const records::Snapshot& snapshot) const {
    return decoded_->rules_in(snapshot);
  }

  // Blocks. Errors: those of Records::fetch().
  [[nodiscard]] Result<PlacementRules> read();
  // As read(), for the coroutines of a strand.
  coro::Task<Result<PlacementRules>> fetch();
  // Changes the rules atomically. `change` gets them with the next revision, again if another
  // member has changed them meanwhile, and returns false to leave them as they are. That is also
  // the result. Blocks. Errors: those of Records::change().
  [[nodiscard]] Result<bool> update(const Change& change);
  // The same for the coroutines of a strand.
  coro::Task<Result<bool>> apply(Change change);

  // See FormerRules::import_into().
  coro::Task<> import_former_rules() { return former_.import_into(*records_); }

 private:
  struct State {
    records::Snapshot snapshot = {};
    PlacementRules rules = {};
  };

  struct Decoded {
    Guarded<State> state{State()};
    // A copy of the rules in `state`, which is cheaper to get.
    Guarded<std::shared_ptr<const PlacementRules>> rules{std::make_shared<const PlacementRules>()};

    PlacementRules rules_in(const records::Snapshot& snapshot) const;
  };

  const std::shared_ptr<records::Records> records_;
  const OwnRules own_;
  FormerRules former_;
  const std::shared_ptr<Decoded> decoded_;  // shared with the follower of the records
};

}  // namespace goakt::cluster
