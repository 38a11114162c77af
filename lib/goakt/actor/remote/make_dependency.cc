#include "goakt/actor/remote/make_dependency.h"

namespace goakt {

Result<std::shared_ptr<Dependency>> make_dependency(
    const std::function<std::shared_ptr<Dependency>()>& make, std::string_view bytes) {
  std::shared_ptr<Dependency> dependency = make();
  if (!dependency) return fail(ErrorCode::instance_not_dependency);
  GOAKT_CHECK(dependency->unmarshal(bytes));
  return dependency;
}

}  // namespace goakt
