#pragma once

#include "goakt/base/export.h"

#include <span>
#include <string_view>

// The OpenTelemetry instruments of a node. Names and units are those of GoAkt (metric/metric.go),
// so that the same dashboards work for both.
namespace goakt::observe {

// The name of the meter in GoAkt.
inline constexpr std::string_view kMeterScope = "github.com/Tochemey/goakt/v3/telemetry";

struct Instrument {
  std::string_view name;
  std::string_view unit;  // Empty for counts.
  std::string_view description;
  bool of_actor;   // Measured per actor; otherwise once for the actor system.
  bool monotonic;  // The value never decreases.
};

GOAKT_API std::span<const Instrument> instruments();
// Returns null if there is no instrument of that name.
GOAKT_API const Instrument* find_instrument(std::string_view name);

}  // namespace goakt::observe
