#pragma once

#include "goakt/actor/extension.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <functional>
#include <memory>
#include <string_view>

namespace goakt {

// Creates a dependency without data by `make` and gives it its marshalled form. Errors:
// instance_not_dependency if `make` returns null, and those of Dependency::unmarshal.
[[nodiscard]] GOAKT_INTERNAL_API Result<std::shared_ptr<Dependency>> make_dependency(
    const std::function<std::shared_ptr<Dependency>()>& make, std::string_view bytes);

}  // namespace goakt
