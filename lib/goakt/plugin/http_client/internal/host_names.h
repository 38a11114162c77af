#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/lru_cache.h"
#include "goakt/base/result.h"
#include "goakt/net/abandonable_pool.h"
#include "goakt/net/endpoint.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace goakt::http_client {

using Addresses = std::vector<net::Endpoint>;

// A cache of DNS lookups for the HTTP client. Requests that wait for the same host name share one
// lookup. Not thread-safe.
class HostNames {
 public:
  // A lookup blocks its thread, and cannot be interrupted, so each kind of activity has its own.
  static constexpr std::size_t kMaxLookupsOfKind = 16;

  // Gets a name and its addresses on the thread of the lookup, which may
  // outlive this object. It must bring them to finish_lookup().
  using OnResult = std::function<void(const std::string& name, Result<Addresses> addresses)>;

  explicit HostNames(OnResult on_result);

  // Returns the addresses, or null if the caller must ask again after the next finish_lookup(), or
  // at next_deadline(). Begins a lookup if they are missing, old or in doubt, unless the kind has
  // too many. If that lookup is slow or fails, the previous addresses remain in use.
  const Addresses* find(const std::string& name, const std::string& kind);

  // A request has failed, so the name may have other addresses by now.
  void doubt(const std::string& name);

  // Returns false if the name has no addresses afterwards.
  bool finish_lookup(const std::string& name, const Result<Addresses>& addresses);

  // Returns the first time at which find() stops waiting for a slow lookup.
  TimePoint next_deadline() const { return next_deadline_; }

  // Call it before all waiting callers ask again.
  void forget_deadline() { next_deadline_ = TimePoint::max(); }

 private:
  static constexpr std::size_t kMaxKnown = 1024;

  struct Known {
    Addresses addresses;
    TimePoint found;
    TimePoint checked;  // the end of the last lookup, even if it has failed
    bool is_in_doubt = false;
  };

  struct Lookup {
    std::string kind;
    TimePoint begun;
  };

  Known* find_valid(const std::string& name, TimePoint now);
  void begin_lookup(const std::string& name, const std::string& kind, TimePoint now);

  const OnResult on_result_;
  LruCache<Known, std::map> known_{kMaxKnown, Limit::host_names};
  std::map<std::string, Lookup> lookups_;
  std::map<std::string, std::size_t> lookups_of_kind_;
  TimePoint next_deadline_ = TimePoint::max();
  net::AbandonablePool pool_{SIZE_MAX};  // kMaxLookupsOfKind limits its threads
};

}  // namespace goakt::http_client
