#pragma once

#include "goakt/base/clock.h"

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

namespace goakt::datacenter {

// Remembers the datacenters in which the lookup of an actor has recently timed out, so that further
// lookups do not wait for them. A datacenter can be unreachable while its record in the control
// plane stays valid, for example if only the link from here to it is cut. Without this class, each
// lookup of an unknown name would then last until its timeout. Not thread-safe.
class SilentDatacenters {
 public:
  // For this time after a timeout, lookups do not wait for the datacenter.
  static constexpr Duration kPeriod = std::chrono::seconds(10);

  enum class Request : std::uint8_t {
    awaited,
    // It is sent only to find out whether the datacenter responds again.
    probe,
    // None is sent, because a probe is in flight.
    none,
  };

  // Decides how a lookup treats a datacenter. Unless the result is `none`, call finish() later.
  Request begin(const std::string& id, TimePoint now) {
    std::erase_if(silent_, [&](const auto& entry) {
      return !entry.second.has_probe && entry.second.until <= now;
    });
    const auto found = silent_.find(id);
    if (found == silent_.end()) return Request::awaited;
    return std::exchange(found->second.has_probe, true) ? Request::none : Request::probe;
  }

  void finish(const std::string& id, bool has_timed_out, TimePoint now) {
    if (has_timed_out)
      silent_[id] = {.until = now + kPeriod};
    else
      silent_.erase(id);
  }

 private:
  struct Silence {
    TimePoint until;
    bool has_probe = false;
  };

  std::map<std::string, Silence> silent_;
};

}  // namespace goakt::datacenter
