#include "goakt/cluster/placement/eager_grains.h"

#include "goakt/cluster/go/grain_record.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

namespace goakt::cluster {

namespace {

// As in GoAkt.
constexpr std::size_t kGrainsPerBatch = 500;

// Grains of one node that has left.
struct GrainBatch {
  NodeAddress departed = {};
  // The nodes that are asked, in this order.
  std::vector<NodeAddress> targets = {};
  // The encoded records by id.
  std::map<std::string, std::string> records = {};
  std::size_t bytes = 0;
};

std::vector<GrainBatch> share_grains(std::vector<StoreEntry> entries,
                                     std::vector<NodeAddress> go_nodes, std::size_t max_bytes) {
  std::vector<GrainBatch> batches;
  // The batch that is being filled, by the former node and the first target.
  std::map<std::pair<NodeAddress, NodeAddress>, GrainBatch> open;
  for (StoreEntry& entry : entries) {
    const auto grain = GrainRecord::decode(entry.value);
    if (!grain || !grain->is_released) continue;
    // A node that has returned may still have the grain.
    const auto former = std::ranges::find(go_nodes, grain->node);
    std::ranges::rotate(go_nodes, former != go_nodes.end() ? former : go_nodes.begin() + 1);
    GrainBatch& batch = open[{grain->node, go_nodes.front()}];
    if (batch.records.size() == kGrainsPerBatch || batch.bytes + entry.value.size() > max_bytes)
      batches.push_back(std::exchange(batch, {}));
    if (batch.records.empty()) batch = {.departed = grain->node, .targets = go_nodes};
    batch.bytes += entry.value.size();
    batch.records.emplace(grain->id, std::move(entry.value));
  }
  for (auto& [nodes, batch] : open) batches.push_back(std::move(batch));
  return batches;
}

// Returns the failures of the last target.
coro::Task<std::vector<wire::NotRelocated>> activate_batch(wire::RpcClient& peers,
                                                           GrainBatch batch) {
  std::vector<wire::NotRelocated> failures;
  for (const NodeAddress& target : batch.targets) {
    if (batch.records.empty()) break;
    wire::Relocate request{batch.departed.text()};
    for (const auto& [id, record] : batch.records) request.grains.push_back(record);
    auto response =
        peers.call(target, std::move(request), kRelocationStartTimeout).on(coro::Strand::current());
    auto answer = co_await response;
    failures.clear();
    if (answer)
      failures = *std::move(answer);
    else
      for (const auto& [id, record] : batch.records)
        failures.push_back({id, answer.error().message()});
    std::map<std::string, std::string> remaining;
    for (const wire::NotRelocated& failure : failures)
      remaining.insert(batch.records.extract(failure.name));
    batch.records = std::move(remaining);
  }
  co_return std::move(failures);
}

}  // namespace

coro::Task<std::vector<wire::NotRelocated>> activate_eager_grains(
    wire::RpcClient& peers, std::vector<StoreEntry> entries, std::vector<NodeAddress> go_nodes) {
  std::vector<wire::NotRelocated> failures;
  // One after another, so that no request times out while it waits for the others.
  auto batches = share_grains(std::move(entries), std::move(go_nodes), peers.max_batch_bytes());
  for (GrainBatch& batch : batches) {
    auto refused = co_await activate_batch(peers, std::move(batch));
    failures.insert(failures.end(), refused.begin(), refused.end());
  }
  co_return std::move(failures);
}

}  // namespace goakt::cluster
