#include "goakt/actor/spawn_all.h"

#include "goakt/actor/internal/spawn.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/names.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <unordered_set>
#include <utility>

namespace goakt::internal {

namespace {

// So many names are claimed at the same time, so that the last one does not wait for too long.
constexpr std::size_t kMaxClaims = 1000;

}  // namespace

std::vector<Result<Pid>> spawn_recipes(
    ActorSystem& system, const std::vector<std::string>& names,
    const std::function<ActorRecipe(std::size_t number, SpawnOptions& options)>& make,
    Starts starts) {
  System& runtime = system.internals();
  std::vector<Result<Pid>> results;
  results.reserve(names.size());
  std::unordered_set<std::string_view> seen;
  std::vector<SpawnRequest> requests;
  std::vector<std::size_t> places;  // in `results`, of the requests
  const auto spawn = [&] {
    std::vector<Result<Pid>> spawned = spawn_actors(runtime, std::exchange(requests, {}), starts);
    for (std::size_t i = 0; i < spawned.size(); ++i) results[places[i]] = std::move(spawned[i]);
    places.clear();
  };
  for (const std::string& name : names) {
    Status valid = names::check_user_actor(name);
    if (!runtime.running()) valid = fail(ErrorCode::actor_system_not_started);
    if (valid && !seen.insert(name).second)
      valid = fail(ErrorCode::invalid_argument, "the name " + name + " occurs twice");
    if (!valid) {
      results.emplace_back(unexpected(std::move(valid).error()));
      continue;
    }
    SpawnOptions options;
    ActorRecipe recipe = make(results.size(), options);
    places.push_back(results.size());
    results.emplace_back(Pid());
    requests.push_back({runtime.user, name, std::move(recipe), std::move(options), 0});
    if (requests.size() == kMaxClaims) spawn();
  }
  spawn();
  return results;
}

}  // namespace goakt::internal
