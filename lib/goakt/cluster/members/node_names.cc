#include "goakt/cluster/members/node_names.h"

#include "goakt/base/limits.h"

#include <utility>

namespace goakt::cluster {

void NodeNames::add(Node node) {
  MutexLock lock(mutex_);
  take_present(node.id);
  std::erase_if(departed_, [&](const Node& other) { return other.id == node.id; });
  present_names_.insert(node.name);
  present_.emplace(node.id, node);
}

void NodeNames::set_departed(std::string_view id) {
  MutexLock lock(mutex_);
  auto node = take_present(id);
  if (!node) return;
  if (at_limit(Limit::departed_names, departed_.size() >= kMaxDeparted)) departed_.pop_back();
  departed_.insert(departed_.begin(), *std::move(node));
}

std::optional<NodeNames::Node> NodeNames::take_present(std::string_view id) {
  const auto found = present_.find(id);
  if (found == present_.end()) return std::nullopt;
  present_names_.erase(present_names_.find(found->second.name));
  return std::move(present_.extract(found).mapped());
}

const NodeNames::Node* NodeNames::find(std::string_view address) const {
  if (const auto found = present_.find(address); found != present_.end()) return &found->second;
  for (const auto& [id, node] : present_)
    if (node.remoting_address == address) return &node;
  for (const Node& node : departed_)
    if (node.id == address || node.remoting_address == address) return &node;
  return nullptr;
}

std::string NodeNames::of(std::string_view address) const {
  MutexLock lock(mutex_);
  const Node* const node = address.empty() ? nullptr : find(address);
  if (node == nullptr) return std::string(address);
  const bool shares_name = present_names_.count(node->name) > present_.count(node->id);
  return node->name.empty() || shares_name ? node->id : node->name;
}

}  // namespace goakt::cluster
