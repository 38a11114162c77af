#include "goakt/remote/internal/endpoints.h"

#include "goakt/actor/ports/directory.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/host_port.h"
#include "goakt/base/limits.h"
#include "goakt/remote/internal/remote_endpoint.h"

#include <algorithm>
#include <utility>

namespace goakt::remote {

namespace {

// Serves as the route of remote handles whose RemoteEndpoint was released for being idle. The first
// use of such a handle attaches it to the peer's current endpoint, which is created if necessary.
// Messages keep their order, because a peer never has two endpoints at once.
class DetachedRoute final : public RemoteRoute {
 public:
  explicit DetachedRoute(std::shared_ptr<Endpoints> endpoints) : endpoints_(std::move(endpoints)) {}

  Status deliver(const Address& to, Envelope* message) override {
    return attach(to)->deliver(to, message);
  }

  Status pass_on(const Address& to, Envelope* message, GrainSource source) override {
    return attach(to)->pass_on(to, message, source);
  }

  Status deliver_or_return(const Address& to, Message& ask, OnMissing on_missing) override {
    return attach(to)->deliver_or_return(to, ask, std::move(on_missing));
  }

  void watch(const Address& actor, const Pid& watcher, std::function<void(Status)> done) override {
    attach(actor)->watch(actor, watcher, std::move(done));
  }

  void watch_activation(const Address& actor, std::string_view activation, const Pid& watcher,
                        std::function<void(Status)> done) override {
    attach(actor)->watch_activation(actor, activation, watcher, std::move(done));
  }

  void unwatch(const Address& actor, const Pid& watcher) override {
    attach(actor)->unwatch(actor, watcher);
  }

  void command(const Address& actor, RemoteCommand command, Duration timeout,
               std::function<void(Status)> done) override {
    attach(actor)->command(actor, command, timeout, std::move(done));
  }

 private:
  std::shared_ptr<RemoteRoute> attach(const Address& actor) const {
    std::shared_ptr<RemoteRoute> endpoint = endpoints_->find_or_add(
        std::string(actor.host()), static_cast<std::uint16_t>(actor.port()));
    endpoints_->handles().attach(actor.text(), *this, endpoint);
    return endpoint;
  }

  const std::shared_ptr<Endpoints> endpoints_;
};

}  // namespace

Endpoints::Endpoints(const RemoteAccess& runtime, std::shared_ptr<Dialer> dialer,
                     ClientOptions options)
    : runtime_(runtime), dialer_(std::move(dialer)), options_(std::move(options)) {}

std::shared_ptr<RemoteEndpoint> Endpoints::find_or_add(const std::string& host, std::uint16_t port,
                                                       std::size_t limit) {
  std::string node = join_host_port(host, port);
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
  std::unordered_set<const RemoteRoute*> referenced;
  MutexLock lock(mutex_);
  for (const auto& [node, endpoint] : idle) {
    // If only the two maps refer to the endpoint, no other thread can begin to use it.
    const bool is_referenced = endpoint.use_count() != 2;
    if (is_referenced) referenced.insert(endpoint.get());
    if (is_referenced || endpoint->is_used()) continue;
    endpoint->add_stats(of_removed_);
    endpoint->close(runtime_.clock().now());
    by_node_.erase(node);
  }
  is_sweep_scheduled_ = false;
  schedule_sweep();
  lock.unlock();
  if (referenced.empty()) return;
  // The tables can be too large for the thread of the timers.
  runtime_.tasks().run_in(ThreadPool::eviction, [weak = weak_from_this(), referenced] {
    if (const auto self = weak.lock()) self->release_references(referenced);
  });
}

void Endpoints::release_references(const std::unordered_set<const RemoteRoute*>& idle) {
  handles_.detach(idle, std::make_shared<DetachedRoute>(shared_from_this()));
  if (const auto& directory = runtime_.ports().directory) directory->free_forgotten_addresses();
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
