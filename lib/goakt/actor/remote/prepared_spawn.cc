#include "goakt/actor/remote/prepared_spawn.h"

#include "goakt/actor/extension.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

namespace goakt {

PreparedSpawn prepare_spawn(internal::ActorRecipe recipe, SpawnOptions defaults,
                            const KindOptions& requested) {
  SpawnOptions options = std::move(defaults);
  if (requested.passivation) {
    options.passivation = requested.passivation;
    options.long_lived = false;
  }
  if (requested.supervisor) options.supervisor = requested.supervisor;
  options.stashing = options.stashing || requested.stashing;
  if (requested.reentrancy) options.reentrancy = requested.reentrancy;
  if (!requested.dependencies.empty()) {
    auto& all = options.dependencies;
    all.insert(all.end(), requested.dependencies.begin(), requested.dependencies.end());
    // Of several dependencies with one id, the last one counts.
    std::set<std::string> ids;
    std::ranges::reverse(all);
    std::erase_if(all, [&ids](const auto& each) { return !ids.emplace(each->id()).second; });
    std::ranges::reverse(all);
  }
  if (requested.init_timeout) options.init_timeout = requested.init_timeout;
  options.relocatable = options.relocatable && requested.relocatable;
  if (!requested.role.empty()) options.role = requested.role;
  if (requested.singleton) {
    recipe.singleton = requested.singleton;
    options.passivation = Passivation::long_lived();
    options.relocatable = true;
  }
  return {std::move(recipe), std::move(options)};
}

}  // namespace goakt
