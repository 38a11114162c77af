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

// Connects the backfill of indexes, which indexes existing states, to the cluster. It shows each
// backfill to operators as an operation, and elects the member that runs the backfills of a kind.
// That is the member with the newest version of the application and, among equals, the latest
// start. During a rolling update, that member already has the indexes that all members are going to
// have.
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
