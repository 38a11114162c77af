#pragma once

#include "goakt/config/keys.h"

// A constant for each setting of a node, so that the compiler checks its name and its type:
//
//   const std::int64_t copies = settings.get(config::kClusterReadQuorum);
//
// A new setting recompiles every file that includes this header, so include it in sources only.
namespace goakt::config {

#define GOAKT_KEY(constant, name, type, ...) \
  inline constexpr TypedKey<KeyType::type> constant{name};
#include "goakt/config/node_keys.inc"
#undef GOAKT_KEY

}  // namespace goakt::config
