#pragma once

#include "goakt/actor/pid.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/base/result.h"

#include <string_view>

namespace goakt {

// Spawns actors on the members of a cluster. Implemented by cluster/. Thread-safe.
class Placer {
 public:
  Placer() = default;
  Placer(const Placer&) = delete;
  Placer& operator=(const Placer&) = delete;
  virtual ~Placer() = default;

  // See ActorSystem::spawn_on. Blocks.
  [[nodiscard]] virtual Result<Pid> spawn(std::string_view name, std::string_view kind,
                                          const SpawnOnOptions& options) = 0;
};

}  // namespace goakt
