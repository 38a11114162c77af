#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>

namespace goakt::http_client {

// The addresses of the host names that were recently used. A name is looked up once, however many
// requests wait for it. Not thread-safe.
class HostNames {
 public:
  // A lookup blocks its thread, and cannot be interrupted.
  static constexpr std::size_t kMaxLookups = 4;

  // Gets a name and its addresses, such as "10.0.0.4,[::1]", on the thread of the lookup, which may
  // outlive this object. It must bring them to finish_lookup().
  using OnResult = std::function<void(const std::string& name, Result<std::string> addresses)>;

  explicit HostNames(OnResult on_result);

  // Returns the addresses, or null until a lookup has finished. Begins one if they are missing or
  // old, unless too many are running.
  const std::string* find(const std::string& name);

  void finish_lookup(const std::string& name, const Result<std::string>& addresses);

 private:
  struct Known {
    std::string addresses;
    TimePoint since;
  };

  void begin_lookup(const std::string& name);

  const OnResult on_result_;
  std::map<std::string, Known> known_;
  std::set<std::string> lookups_;
};

}  // namespace goakt::http_client
