#pragma once

#include "goakt/cluster/placement/placement_rules.h"
#include "goakt/cluster/records/snapshot.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/telemetry/event_log.h"
#include "goakt/server/admin/rest.h"

#include <functional>
#include <vector>

// What the documents of placement rules and of declarations have in common.
namespace goakt::admin {

cluster::PlacementRules rules_in(const records::Snapshot& snapshot,
                                 const operations::LocalNode& node);

// All that one document changes. It takes effect whole or not at all.
class DocumentChange {
 public:
  DocumentChange(records::Transaction& changed, const operations::LocalNode& node);

  records::Transaction& transaction;
  cluster::PlacementRules rules;
  std::vector<cluster::PlacementRules::Difference> differences;

  // Makes the rules those of `wanted`, and sets `differences`. Call it at most once.
  void set_rules(const cluster::PlacementRules& wanted);
};

// Calls `fill`, again if another change comes first, and commits unless it returns a problem.
// Blocks. Further problems: those of Records::change().
HandlerResult commit_document(const operations::LocalNode& node, telemetry::EventLog& events,
                              const std::function<OrProblem<Json>(DocumentChange&)>& fill);

}  // namespace goakt::admin
