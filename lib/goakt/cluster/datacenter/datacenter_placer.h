#pragma once

#include "goakt/actor/ports/directory.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <memory>
#include <string_view>
#include <utility>

namespace goakt::remote {
class Client;
}

namespace goakt::datacenter {

class Datacenters;

// Spawns actors in the datacenter that SpawnOnOptions::datacenter selects. Thread-safe.
class GOAKT_INTERNAL_API DatacenterPlacer final : public Placer {
 public:
  struct Options {
    // Places the actors that run in this datacenter.
    std::shared_ptr<Placer> local;
    // Null if datacenters are not enabled.
    std::shared_ptr<const Datacenters> datacenters = {};
    std::weak_ptr<remote::Client> client = {};
    // For finding a member of one datacenter that responds.
    Duration timeout = {};
  };

  explicit DatacenterPlacer(Options options) : options_(std::move(options)) {}

  [[nodiscard]] Result<Pid> spawn(std::string_view name, std::string_view kind,
                                  const SpawnOnOptions& options) override;

 private:
  const Options options_;
};

}  // namespace goakt::datacenter
