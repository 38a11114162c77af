#pragma once

#include "goakt/actor/pid.h"
#include "goakt/actor/ports/handle_table.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/names/io/named_route.h"

#include <array>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>

namespace goakt::cluster {

// Holds one route (NamedRoute) for each actor name to which this node is sending messages. A route
// keeps the messages for its name in order, and is needed only while they are being sent. It is
// therefore created for the first message, and evicted when it is idle. Thread-safe.
class Routes : public std::enable_shared_from_this<Routes> {
 public:
  explicit Routes(std::shared_ptr<NameResolver> resolver);

  // Returns the route of a name, which is not evicted while the result exists. Error:
  // invalid_argument if no actor can have that name.
  [[nodiscard]] Result<std::shared_ptr<NamedRoute>> route_of(const std::string& name);
  // See Directory::handle_of. The handle has no state: it takes the current route of its name.
  [[nodiscard]] Result<Pid> handle_of(const std::string& name);
  // Returns true if the name has a route that is not idle.
  bool is_in_use(const std::string& name);

 private:
  // A part of the table that has a NamedRoute for each name to which this node sends messages. Each
  // shard has its own lock, so that threads that send to different names rarely contend. While a
  // shard contains routes, a periodic sweep evicts the idle ones.
  struct alignas(64) Shard {
    Mutex mutex;
    std::unordered_map<std::string, std::shared_ptr<NamedRoute>> routes GOAKT_GUARDED_BY(mutex);
  };

  Shard& shard_of(std::string_view name);
  void schedule_sweep(Shard& shard);
  void sweep(Shard& shard);

  const std::shared_ptr<NameResolver> resolver_;
  std::array<Shard, 32> shards_;
  HandleTable handles_;
};

}  // namespace goakt::cluster
