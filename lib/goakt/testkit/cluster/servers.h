#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/store/store.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/lease/lease_connection.h"
#include "goakt/durable/storage/pool.h"
#include "goakt/testkit/cluster/etcd_model.h"
#include "goakt/testkit/cluster/world.h"

#include <functional>
#include <memory>
#include <string_view>
#include <vector>

namespace goakt::testkit {

// The simulated etcd server and database server of a TestCluster. The servers themselves never
// fail. All requests and responses between one node and one server travel through one simulated
// network link (Channel), so closing that link drops the requests and responses that are in flight.
class Servers {
 public:
  using LeaseExchange = std::function<void(storage::LeaseRequest, Callback<storage::LeaseView>)>;

  // `world` must outlive it. `clock` is that of the world.
  GOAKT_INTERNAL_API Servers(World& world, const std::shared_ptr<FakeClock>& clock);
  Servers(const Servers&) = delete;
  Servers& operator=(const Servers&) = delete;

  // The first call creates the database, with its options.
  const std::shared_ptr<storage::Engine>& open_database(const storage::EngineOptions& options);

  // Lets etcd lose its data. The watches begin anew.
  GOAKT_INTERNAL_API void clear_registry();

  // The results must not outlive this object.
  std::shared_ptr<cluster::Store> connect_store(std::shared_ptr<Channel> channel);
  std::shared_ptr<storage::Pool> connect_database(std::shared_ptr<Channel> channel,
                                                  std::unique_ptr<storage::Connection> connection);
  LeaseExchange connect_lease(std::shared_ptr<Channel> channel, std::string_view system);

 private:
  class EtcdClient;
  class DatabasePool;

  struct Watcher {
    std::function<void(const etcd::Event&)> on_event;
    std::function<void()> on_reset;
  };

  World& world_;
  const std::shared_ptr<const Clock> clock_;
  EtcdModel etcd_;
  std::vector<std::weak_ptr<Watcher>> watchers_;
  std::shared_ptr<storage::Engine> engine_;
};

}  // namespace goakt::testkit
