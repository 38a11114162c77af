#pragma once

#include "goakt/base/clock.h"

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

namespace goakt::datacenter {

// The datacenters in which a lookup has recently timed out. Their records may be valid for a long
// time, for example if only the link to them is cut, and each lookup of a missing name would wait
// for them. Not thread-safe.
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
