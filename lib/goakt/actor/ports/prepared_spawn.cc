#include "goakt/actor/ports/prepared_spawn.h"

#include "goakt/actor/internal/spawn.h"

#include <utility>

namespace goakt {

PreparedSpawn prepare_spawn(internal::ActorSpec spec, SpawnOptions defaults,
                            const SpawnOnOptions& requested) {
  SpawnOptions options = internal::with_defaults(requested.actor, std::move(defaults));
  if (requested.singleton) {
    spec.singleton = requested.singleton;
    options.passivation = Passivation::long_lived();
    options.relocatable = true;
  }
  if (options.delivery) options.passivation = Passivation::long_lived();
  return {std::move(spec), std::move(options)};
}

std::vector<Result<Pid>> spawn_prepared(ActorSystem& system, const std::vector<std::string>& names,
                                        std::vector<PreparedSpawn> spawns) {
  const auto make = [&](std::size_t number, SpawnOptions& options) {
    options = std::move(spawns[number].options);
    return std::move(spawns[number].spec);
  };
  return internal::spawn_from_specs(system, names, make, internal::Starts::independently);
}

Result<Pid> spawn_child_from_outside(const Pid& parent, std::string_view name,
                                     PreparedSpawn spawn) {
  return internal::spawn_child(parent, name, std::move(spawn.spec), std::move(spawn.options),
                               internal::kFromOutside);
}

}  // namespace goakt
