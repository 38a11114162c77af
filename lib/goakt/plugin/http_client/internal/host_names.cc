#include "goakt/plugin/http_client/internal/host_names.h"

#include "goakt/base/assert.h"
#include "goakt/base/limits.h"
#include "goakt/net/host_names.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::http_client {

namespace {

// The resolver of the system does not tell how long its answers are valid.
constexpr Duration kAddressRefresh = std::chrono::seconds(30);
// A service that fails all requests must not cause a lookup for each.
constexpr Duration kAddressRefreshInDoubt = std::chrono::milliseconds(100);
// For so long, a name outlasts an outage of its name server.
constexpr Duration kAddressLifetime = std::chrono::minutes(5);
// Requests that have addresses already wait so long for newer ones.
constexpr Duration kMaxWaitForRefresh = std::chrono::milliseconds(500);

}  // namespace

HostNames::HostNames(OnResult on_result) : on_result_(std::move(on_result)) {}

HostNames::Known* HostNames::find_valid(const std::string& name, TimePoint now) {
  Known* const known = known_.find(name);
  return known != nullptr && now - known->found < kAddressLifetime ? known : nullptr;
}

const Addresses* HostNames::find(const std::string& name, const std::string& kind) {
  const TimePoint now = SystemClock::instance().now();
  const Known* const known = find_valid(name, now);
  if (known != nullptr &&
      now - known->checked < (known->is_in_doubt ? kAddressRefreshInDoubt : kAddressRefresh))
    return &known->addresses;
  if (!lookups_.contains(name) &&
      !at_limit(Limit::host_lookups, lookups_of_kind_[kind] == kMaxLookupsOfKind))
    begin_lookup(name, kind, now);
  if (known == nullptr) return nullptr;

  const auto lookup = lookups_.find(name);
  const TimePoint deadline =
      lookup != lookups_.end() ? lookup->second.begun + kMaxWaitForRefresh : now;
  if (deadline <= now) return &known->addresses;
  next_deadline_ = std::min(next_deadline_, deadline);
  return nullptr;
}

void HostNames::doubt(const std::string& name) {
  if (Known* const known = known_.find(name)) known->is_in_doubt = true;
}

void HostNames::begin_lookup(const std::string& name, const std::string& kind, TimePoint now) {
  lookups_.emplace(name, Lookup{kind, now});
  ++lookups_of_kind_[kind];
  pool_.submit([name, on_result = on_result_] { on_result(name, net::resolve_host(name, 0)); });
}

bool HostNames::finish_lookup(const std::string& name, const Result<Addresses>& addresses) {
  const auto lookup = lookups_.extract(name);
  GOAKT_ASSERT(!lookup.empty());
  --lookups_of_kind_[lookup.mapped().kind];
  const TimePoint now = SystemClock::instance().now();
  Known* const known =
      addresses ? &known_.insert(name, {*addresses, now, now}) : find_valid(name, now);
  if (known == nullptr) return false;
  known->checked = now;
  known->is_in_doubt = false;
  return true;
}

}  // namespace goakt::http_client
