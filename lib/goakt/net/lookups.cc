#include "goakt/net/lookups.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/mutex.h"
#include "goakt/net/abandonable_pool.h"
#include "goakt/net/host_names.h"

#include <chrono>
#include <map>
#include <memory>
#include <utility>

namespace goakt::net {

namespace {

constexpr Duration kLookupCancelDelay = std::chrono::milliseconds(50);
// For so long, addresses that came too late for their caller are kept for the next one.
constexpr Duration kLateAddressLifetime = std::chrono::seconds(30);

// Runs DNS lookups in the background and keeps each one until a caller has received its result. A
// caller can thus time out, and the next caller for that host reuses the lookup. Thread-safe.
class ServerLookups {
 public:
  struct Lookup {
    Completion<> ended;
    // These may be read once `ended` is done.
    std::vector<Endpoint> addresses;
    TimePoint valid_until;
  };

  std::shared_ptr<Lookup> find_or_begin(const std::string& host) {
    MutexLock lock(mutex_);
    Entry& entry = entries_[host];
    const bool is_outdated = entry.lookup && entry.lookup->ended.is_done() &&
                             entry.lookup->valid_until <= SystemClock::instance().now();
    if (entry.lookup && !is_outdated) return entry.lookup;
    entry.lookup = std::make_shared<Lookup>();
    entry.pool.submit([host, lookup = entry.lookup] {
      lookup->ended.finish(resolve_host(host, 0).map([&lookup](std::vector<Endpoint> found) {
        lookup->addresses = std::move(found);
        lookup->valid_until = SystemClock::instance().now() + kLateAddressLifetime;
      }));
    });
    return entry.lookup;
  }

  void forget(const std::string& host, const std::shared_ptr<Lookup>& lookup) {
    MutexLock lock(mutex_);
    const auto found = entries_.find(host);
    if (found != entries_.end() && found->second.lookup == lookup) entries_.erase(found);
  }

 private:
  struct Entry {
    std::shared_ptr<Lookup> lookup;
    AbandonablePool pool{1};
  };

  Mutex mutex_;
  std::map<std::string, Entry> entries_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace

Result<std::vector<Endpoint>> resolve_server(const std::string& host, std::uint16_t port,
                                             Duration timeout,
                                             const std::atomic<bool>& is_cancelled) {
  if (const auto endpoint = Endpoint::parse(host, port)) return std::vector{*endpoint};
  // The table belongs to the process, because a client that has failed is usually replaced. It is
  // never destroyed, because threads may still use it while the process exits.
  static auto& lookups = *new ServerLookups;
  const auto lookup = lookups.find_or_begin(host);
  const TimePoint deadline = time_after(SystemClock::instance().now(), timeout);
  while (!lookup->ended.wait_for(kLookupCancelDelay)) {
    if (is_cancelled || deadline <= SystemClock::instance().now())
      return fail(ErrorCode::unreachable,
                  "resolve " + host + ": the name server does not respond in time");
  }
  lookups.forget(host, lookup);
  GOAKT_CHECK(lookup->ended.wait());
  std::vector<Endpoint> endpoints;
  for (const Endpoint& address : lookup->addresses) endpoints.push_back(address.with_port(port));
  return endpoints;
}

}  // namespace goakt::net
