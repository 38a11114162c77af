#pragma once

#include "goakt/durable/query/backfill_host.h"

#include <memory>
#include <string_view>

namespace goakt::operations {
class Operations;
}

namespace goakt::operations {
class LocalNode;
}

namespace goakt::node {

// Coordinates index backfills in a cluster. A backfill builds a new index for the grain states that
// are already stored. This class shows each backfill to operators as an Operation, and chooses the
// member that runs the backfills of each kind of grain.
//
// It chooses the member with the newest version of the application, because during a rolling update
// that member already knows the new indexes. If several members have that version, it chooses the
// one that has started last.
class BackfillOperations final : public BackfillHost {
 public:
  // `joins_cluster`: the node is responsible for nothing until it has joined.
  BackfillOperations(const operations::LocalNode& node, operations::Operations& operations,
                     bool joins_cluster)
      : node_(node), operations_(operations), joins_cluster_(joins_cluster) {}

  bool is_responsible(std::string_view kind) const override;
  std::unique_ptr<BackfillOperation> begin(const BackfillPlan& plan) override;

 private:
  const operations::LocalNode& node_;
  operations::Operations& operations_;
  const bool joins_cluster_;
};

}  // namespace goakt::node
