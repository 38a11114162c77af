#pragma once

#include "goakt/actor/system.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace goakt {

namespace internal {

// Where the pre_start hooks of several actors run.
enum class Starts : std::uint8_t {
  // On the calling thread.
  in_order,
  // On as many threads as it takes so that none waits for a slow one.
  independently,
};

// `make(i, options)` sets the options of the actor names[i] and creates it.
GOAKT_API std::vector<Result<Pid>> spawn_recipes(
    ActorSystem& system, const std::vector<std::string>& names,
    const std::function<ActorRecipe(std::size_t number, SpawnOptions& options)>& make,
    Starts starts = Starts::in_order);

}  // namespace internal

// Creates a top-level actor for each name. In a cluster, the names are claimed together, which is
// many times faster than one call of ActorSystem::spawn after the other. All actors get the same
// options and copies of the same arguments. Returns the results in the order of the names. Errors:
// as ActorSystem::spawn; invalid_argument if the name occurs a second time.
template <class A, class... Args>
std::vector<Result<PidOf<A>>> spawn_all(ActorSystem& system, const std::vector<std::string>& names,
                                        const SpawnOptions& options = {}, const Args&... args) {
  std::vector<Result<PidOf<A>>> actors;
  for (Result<Pid>& pid :
       internal::spawn_recipes(system, names, [&](std::size_t, SpawnOptions& chosen) {
         chosen = options;
         return internal::recipe_of<A>(options, args...);
       })) {
    if (pid)
      actors.emplace_back(PidOf<A>(*pid));
    else
      actors.emplace_back(unexpected(std::move(pid).error()));
  }
  return actors;
}

}  // namespace goakt
