#include "goakt/remote/internal/endpoints.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/limits.h"
#include "goakt/remote/internal/remote_endpoint.h"

#include <algorithm>
#include <utility>

namespace goakt::remote {

Endpoints::Endpoints(const RemoteAccess& runtime, std::shared_ptr<Dialer> dialer,
                     ClientOptions options)
    : runtime_(runtime), dialer_(std::move(dialer)), options_(std::move(options)) {}

std::shared_ptr<RemoteEndpoint> Endpoints::find_or_add(const std::string& host, std::uint16_t port,
                                                       std::size_t limit) {
  std::string node = host + ':' + std::to_string(port);
  MutexLock lock(mutex_);
  if (const auto known = by_node_.find(node); known != by_node_.end()) return known->second;
  if (at_limit(Limit::endpoints, by_node_.size() >= limit)) return nullptr;
  auto added = std::make_shared<RemoteEndpoint>(runtime_, dialer_, options_, host, port);
  by_node_.emplace(std::move(node), added);
  if (is_closed_) added->close(runtime_.clock().now());
  schedule_sweep();
  return added;
}

std::vector<std::shared_ptr<RemoteEndpoint>> Endpoints::all() {
  std::vector<std::shared_ptr<RemoteEndpoint>> endpoints;
  MutexLock lock(mutex_);
  endpoints.reserve(by_node_.size());
  for (const auto& [node, endpoint] : by_node_) endpoints.push_back(endpoint);
  return endpoints;
}

ClientStats Endpoints::stats() {
  // While these references exist, none of the endpoints is removed and counted twice.
  const auto endpoints = all();
  ClientStats sums;
  {
    MutexLock lock(mutex_);
    sums = of_removed_;
  }
  sums.endpoints = endpoints.size();
  for (const auto& endpoint : endpoints) endpoint->add_stats(sums);
  return sums;
}

void Endpoints::schedule_sweep() {
  if (is_closed_ || by_node_.empty() || std::exchange(is_sweep_scheduled_, true)) return;
  // The peer closes idle connections after the same timeout. This side closes them earlier, within
  // two sweeps, so that a request does not meet the peer's close.
  Duration interval = options_.sweep_interval;
  if (options_.idle_timeout > Duration::zero())
    interval = std::min(interval, options_.idle_timeout / 20 * 9);
  runtime_.tasks().at(time_after(runtime_.clock().now(), interval), [weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->sweep();
  });
}

void Endpoints::sweep() {
  std::map<std::string, std::shared_ptr<RemoteEndpoint>> idle;
  {
    MutexLock lock(mutex_);
    if (is_closed_) return;
    idle = by_node_;
  }
  std::erase_if(idle, [](const auto& entry) { return !entry.second->release_if_idle(); });
  MutexLock lock(mutex_);
  for (const auto& [node, endpoint] : idle) {
    // If only the two maps refer to the endpoint, no other thread can begin to use it.
    if (endpoint.use_count() != 2 || endpoint->is_used()) continue;
    endpoint->add_stats(of_removed_);
    endpoint->close(runtime_.clock().now());
    by_node_.erase(node);
  }
  is_sweep_scheduled_ = false;
  schedule_sweep();
}

void Endpoints::close(Duration timeout) {
  {
    MutexLock lock(mutex_);
    if (std::exchange(is_closed_, true)) return;
  }
  const TimePoint limit = time_after(runtime_.clock().now(), timeout);
  for (const auto& endpoint : all()) endpoint->close(limit);
}

}  // namespace goakt::remote
