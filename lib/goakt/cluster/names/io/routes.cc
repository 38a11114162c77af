#include "goakt/cluster/names/io/routes.h"

#include "goakt/cluster/timing.h"

#include <chrono>
#include <cstddef>
#include <functional>
#include <utility>

namespace goakt::cluster {

namespace {

// The handles of names are held only until a message has been sent.
constexpr std::size_t kKeptNameHandles = 16'384;

// The route for a handle that refers to an actor by name. It looks up the NamedRoute of that name
// for each call and forwards the call to it, because the NamedRoute of a name can be replaced.
class CurrentRoute final : public RemoteRoute {
 public:
  CurrentRoute(std::shared_ptr<Routes> routes, std::string name)
      : routes_(std::move(routes)), name_(std::move(name)) {}

  Status deliver(const Address& to, Envelope* message) override {
    return route()->deliver(to, message);
  }

  void watch(const Address& actor, const Pid& watcher, std::function<void(Status)> done) override {
    route()->watch(actor, watcher, std::move(done));
  }

  void unwatch(const Address& actor, const Pid& watcher) override {
    route()->unwatch(actor, watcher);
  }

  void command(const Address& actor, RemoteCommand command, Duration timeout,
               std::function<void(Status)> done) override {
    route()->command(actor, command, timeout, std::move(done));
  }

 private:
  // The name is valid, because it has a handle.
  std::shared_ptr<NamedRoute> route() const { return *routes_->route_of(name_); }

  const std::shared_ptr<Routes> routes_;
  const std::string name_;
};

}  // namespace

Routes::Routes(std::shared_ptr<NameResolver> resolver)
    : resolver_(std::move(resolver)),
      handles_(resolver_->runtime(), kKeptNameHandles, HandleTable::Use::receivers) {}

Routes::Shard& Routes::shard_of(std::string_view name) {
  return shards_[std::hash<std::string_view>()(name) % shards_.size()];
}

Result<std::shared_ptr<NamedRoute>> Routes::route_of(const std::string& name) {
  Shard& shard = shard_of(name);
  MutexLock lock(shard.mutex);
  if (const auto known = shard.routes.find(name); known != shard.routes.end()) return known->second;
  GOAKT_TRY(auto route, NamedRoute::create(resolver_, name));
  if (shard.routes.empty()) schedule_sweep(shard);
  shard.routes.emplace(name, route);
  return route;
}

Result<Pid> Routes::handle_of(const std::string& name) {
  return handles_.find_or_add(name, [&]() -> Result<RemoteActor> {
    GOAKT_TRY(Address address, resolver_->address_of(name));
    return RemoteActor{std::move(address),
                       std::make_shared<CurrentRoute>(shared_from_this(), name)};
  });
}

bool Routes::is_in_use(const std::string& name) {
  Shard& shard = shard_of(name);
  MutexLock lock(shard.mutex);
  const auto known = shard.routes.find(name);
  return known != shard.routes.end() && !known->second->is_idle();
}

void Routes::schedule_sweep(Shard& shard) {
  const RemoteAccess& runtime = resolver_->runtime();
  runtime.tasks().after(kRouteSweepInterval, [weak = weak_from_this(), &shard] {
    if (const auto self = weak.lock()) self->sweep(shard);
  });
}

void Routes::sweep(Shard& shard) {
  MutexLock lock(shard.mutex);
  // Senders, lookups and asks in flight share their route.
  std::erase_if(shard.routes, [](const auto& entry) {
    return entry.second.use_count() == 1 && entry.second->is_idle();
  });
  if (shard.routes.empty())
    shard.routes.rehash(0);  // frees the buckets
  else
    schedule_sweep(shard);
}

}  // namespace goakt::cluster
