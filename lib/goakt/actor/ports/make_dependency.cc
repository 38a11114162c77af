#include "goakt/actor/ports/make_dependency.h"

#include "goakt/actor/internal/system.h"
#include "goakt/actor/system.h"
#include "goakt/base/formats/type_names.h"

namespace goakt {

Result<std::shared_ptr<Dependency>> make_dependency(
    const std::function<std::shared_ptr<Dependency>()>& make, std::string_view bytes) {
  std::shared_ptr<Dependency> dependency = make();
  if (!dependency) return fail(ErrorCode::instance_not_dependency);
  GOAKT_CHECK(dependency->unmarshal(bytes));
  return dependency;
}

Result<std::shared_ptr<Dependency>> ActorSystem::make_dependency(std::string_view type_name,
                                                                 std::string_view bytes) const {
  std::function<std::shared_ptr<Dependency>()> factory;
  {
    MutexLock lock(system_->dependency_mutex);
    const auto it = system_->dependency_types.find(names::normalize_type(type_name));
    if (it == system_->dependency_types.end())
      return fail(ErrorCode::dependency_type_not_registered);
    factory = it->second;
  }
  return goakt::make_dependency(factory, bytes);
}

}  // namespace goakt
