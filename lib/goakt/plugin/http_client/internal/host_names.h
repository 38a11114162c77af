#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/net/endpoint.h"

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace goakt::http_client {

using Addresses = std::vector<net::Endpoint>;

// The addresses of the host names that were recently used. A name is looked up once, however many
// requests wait for it. Not thread-safe.
class HostNames {
 public:
  // A lookup blocks its thread, and cannot be interrupted.
  static constexpr std::size_t kMaxLookups = 4;

  // Gets a name and its addresses on the thread of the lookup, which may
  // outlive this object. It must bring them to finish_lookup().
  using OnResult = std::function<void(const std::string& name, Result<Addresses> addresses)>;

  explicit HostNames(OnResult on_result);

  // Returns the addresses, or null until a lookup has finished. Begins one if they are missing or
  // old, unless too many are running.
  const Addresses* find(const std::string& name);

  void finish_lookup(const std::string& name, const Result<Addresses>& addresses);

 private:
  struct Known {
    Addresses addresses;
    TimePoint since;
  };

  void begin_lookup(const std::string& name);

  const OnResult on_result_;
  std::map<std::string, Known> known_;
  std::set<std::string> lookups_;
};

}  // namespace goakt::http_client
