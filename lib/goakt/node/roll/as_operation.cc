#include "goakt/node/roll/as_operation.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace goakt::roll {

namespace {

const char* progress_word(const records::Roll& roll, const records::RolledNode& node) {
  using records::NodeProgress;
  if (node.progress == NodeProgress::done) return "restarted";
  if (node.progress == NodeProgress::undone) return "undone";
  const bool is_current = node.name == roll.node && roll.is_unfinished();
  return node.progress == NodeProgress::pending && !is_current ? "pending" : "unfinished";
}

std::uint64_t count_done(const records::Roll& roll) {
  return static_cast<std::uint64_t>(
      std::ranges::count(roll.nodes, records::NodeProgress::done, &records::RolledNode::progress));
}

Json result_with_reason(const records::Roll& roll) {
  Json result = result_of(roll);
  const std::string& reason = roll.rejection.empty() ? roll.failure.detail : roll.rejection;
  if (!reason.empty()) result.set("reason", reason);
  return result;
}

}  // namespace

Json result_of(const records::Roll& roll) {
  Json nodes = Json::array();
  for (const records::RolledNode& node : roll.nodes)
    nodes.push_back(
        {{"name", node.name}, {"host", node.host}, {"roll", progress_word(roll, node)}});
  std::vector<std::string> tested, untested;
  for (const auto& [kind, trial] : roll.kinds)
    (trial.has_passed ? tested : untested).push_back(kind);
  return {{"nodes", std::move(nodes)}, {"tested", tested}, {"untested", untested}};
}

std::optional<operations::OperationStatus> unfinished_operation(const records::Snapshot& stored) {
  const auto record = stored.get(records::kRolls, records::Roll::kKey);
  if (!record || !record->value.is_unfinished() || record->value.id.empty()) return std::nullopt;
  const records::Roll& roll = record->value;
  operations::OperationStatus status;
  status.id = roll.id;
  status.type = kOperationType;
  status.target = "cluster";
  status.by = roll.by;
  status.node = roll.node;
  status.state = operations::OperationState::running;
  status.phase = to_string(roll.state);
  status.created = roll.started;
  status.started = roll.started;
  status.total = roll.nodes.size();
  status.done = count_done(roll);
  status.result = std::make_shared<const Json>(result_with_reason(roll));
  if (!roll.failure.code.empty())
    status.problem = Error(ErrorCode::request_canceled, roll.failure.detail);
  return status;
}

void add_ended(const records::Roll& roll, operations::Operations& operations) {
  const operations::OperationPtr operation = operations.begin({.type = kOperationType,
                                                               .target = "cluster",
                                                               .by = roll.by,
                                                               .request_id = {},
                                                               .id = roll.id,
                                                               .began = roll.started});
  operation->set_total(roll.nodes.size());
  operation->item_done(count_done(roll));
  operation->add_result(result_with_reason(roll));
  if (roll.state == records::RollState::cancelled) operations.cancel(*operation);
  Status outcome;
  if (roll.state == records::RollState::undone)
    outcome = fail(ErrorCode::request_canceled, "it was rolled back: " + roll.rejection);
  operations.finish(*operation, outcome);
}

}  // namespace goakt::roll
