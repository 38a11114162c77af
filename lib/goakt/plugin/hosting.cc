#include "goakt/plugin/hosting.h"

#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/base/text.h"
#include "goakt/durable/activities/activity_factory.h"

#include <algorithm>
#include <utility>

namespace goakt::plugin {

namespace {

bool is_dependency(const Kinds& kinds, std::string_view name) {
  const auto types = kinds.dependencies();
  return std::any_of(types.begin(), types.end(), [name](const DependencyType* type) {
    return names::is_same_type(type->name, name);
  });
}

}  // namespace

void register_types(ActorSystem& system, const Kinds& kinds) {
  for (const DependencyType* type : kinds.dependencies()) system.inject(type->name, type->make);
  for (const Kind* kind : kinds.all())
    if (kind->type != nullptr) LocalActors(system).name_kind(*kind->type, kind->name);
}

Status register_grains(ActorSystem& system, const Kinds& kinds) {
  for (const auto& factory : kinds.activities())
    GOAKT_CHECK(internal::register_activity_factory(system, *factory));
  for (const Kind* kind : kinds.all()) {
    if (Status exists = check_dispatcher(system, kind->defaults.dispatcher); !exists)
      return unexpected(
          std::move(exists).error().while_doing("registering the kind " + kind->name));
    if (kind->grain) GOAKT_CHECK(internal::register_grain_factory(system, *kind->grain));
  }
  return {};
}

Result<const Kind*> find_kind(const Kinds& kinds, const std::string& name) {
  if (const Kind* const kind = kinds.find(name)) return kind;
  const std::string near = nearest(name, kinds.names());
  return unexpected(
      Error(ErrorCode::type_not_registered, "no kind \"" + name + "\" is registered here")
          .with_hint(near.empty() ? "goaktctl kinds" : "did you mean " + near + "?"));
}

Result<PreparedSpawn> prepare_actor(const Kinds& kinds, const std::string& kind,
                                    const SpawnOnOptions& options) {
  GOAKT_CHECK(find_kind(kinds, kind));
  SpawnOptions defaults;
  GOAKT_TRY(auto spec, make_actor(kinds, kind, defaults));
  PreparedSpawn spawn = prepare_spawn(std::move(spec), std::move(defaults), options);
  spawn.options.unique = true;
  return spawn;
}

Result<internal::ActorSpec> make_actor(const Kinds& kinds, std::string_view name,
                                       SpawnOptions& defaults) {
  const Kind* kind = kinds.find(name);
  if (kind == nullptr)
    return fail(is_dependency(kinds, name) ? ErrorCode::instance_not_an_actor
                                           : ErrorCode::type_not_registered);
  if (kind->grain)
    return fail(
        ErrorCode::instance_not_an_actor,
        "\"" + kind->name + "\" is a kind of grain, which cannot be spawned; call it instead");
  defaults = kind->defaults;
  return kind->make(defaults);
}

}  // namespace goakt::plugin
