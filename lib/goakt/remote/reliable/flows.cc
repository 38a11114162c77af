#include "goakt/remote/reliable/flows.h"

#include "goakt/actor/ports/remote.h"
#include "goakt/remote/reliable/consumer_endpoint.h"
#include "goakt/remote/reliable/producer_endpoint.h"

#include <utility>

namespace goakt::reliable {

Flows& Flows::of(const ActorSystem& system) {
  return static_cast<Flows&>(internal::flow_hooks_of(system));
}

void Flows::connect(std::shared_ptr<const Network> network) {
  MutexLock lock(mutex_);
  network_ = std::move(network);
}

std::shared_ptr<const Network> Flows::network() const {
  MutexLock lock(mutex_);
  return network_;
}

std::vector<FlowStatus> Flows::status() const {
  MutexLock lock(mutex_);
  const auto endpoints = endpoints_;
  lock.unlock();
  std::vector<FlowStatus> all;
  for (const auto& [name, endpoint] : endpoints) all.push_back(endpoint->status());
  return all;
}

std::optional<FlowStatus> Flows::status_of(std::string_view endpoint) const {
  const auto found = find(endpoint);
  return found ? std::optional(found->status()) : std::nullopt;
}

std::shared_ptr<Endpoint> Flows::find(std::string_view name) const {
  MutexLock lock(mutex_);
  const auto found = endpoints_.find(name);
  return found == endpoints_.end() ? nullptr : found->second;
}

std::shared_ptr<Endpoint> Flows::find(const Pid& controller) const {
  MutexLock lock(mutex_);
  for (const auto& [name, endpoint] : endpoints_)
    if (endpoint->controller() == controller) return endpoint;
  return nullptr;
}

Status Flows::admit(const Delivery& delivery) const {
  if (delivery.options.node.empty()) return {};
  if (RemoteAccess(*system_).ports().directory)
    return fail(ErrorCode::reliable_peer_cluster_conflict);
  if (!network()) return fail(ErrorCode::reliable_peer_remoting_required);
  return {};
}

std::shared_ptr<internal::FlowEndpoint> Flows::open(std::string_view name, Delivery delivery) {
  Endpoint::Place place{*system_, network(), std::string(name), std::move(delivery)};
  if (side_of(place.delivery) == Side::consumer)
    return std::make_shared<ConsumerEndpoint>(std::move(place));
  return std::make_shared<ProducerEndpoint>(std::move(place));
}

void Flows::add(const std::shared_ptr<Endpoint>& endpoint) {
  MutexLock lock(mutex_);
  endpoints_.insert_or_assign(endpoint->name(), endpoint);
  if (side_of(endpoint->delivery()) == Side::consumer) return;
  // The consumers of this node need not wait for their next search.
  for (const auto& [name, other] : endpoints_)
    if (side_of(other->delivery()) == Side::consumer && other->delivery().peer == endpoint->name())
      other->tell_controller(Message::make<Search>());
}

void Flows::remove(const Endpoint& endpoint) {
  MutexLock lock(mutex_);
  endpoints_.erase(endpoint.name());
}

}  // namespace goakt::reliable
