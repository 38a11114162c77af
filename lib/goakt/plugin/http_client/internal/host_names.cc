#include "goakt/plugin/http_client/internal/host_names.h"

#include "goakt/base/async/thread.h"
#include "goakt/base/limits.h"
#include "goakt/net/host_names.h"

#include <chrono>
#include <utility>

namespace goakt::http_client {

namespace {

// The resolver of the system does not tell how long its answers are valid.
constexpr Duration kAddressRefresh = std::chrono::seconds(30);
// Until then, a name that is in use waits for no lookup, so other names cannot delay it.
constexpr Duration kAddressLifetime = std::chrono::minutes(5);
constexpr std::size_t kMaxKnownNames = 1024;

}  // namespace

HostNames::HostNames(OnResult on_result) : on_result_(std::move(on_result)) {}

const Addresses* HostNames::find(const std::string& name) {
  const auto it = known_.find(name);
  const Duration age =
      it != known_.end() ? SystemClock::instance().now() - it->second.since : kAddressLifetime;
  if (age >= kAddressRefresh && !lookups_.contains(name) &&
      !at_limit(Limit::host_lookups, lookups_.size() == kMaxLookups))
    begin_lookup(name);
  return age < kAddressLifetime ? &it->second.addresses : nullptr;
}

// The thread is detached, so that a silent name server does not delay the end of the node.
void HostNames::begin_lookup(const std::string& name) {
  lookups_.insert(name);
  const auto look_up = [name, on_result = on_result_] {
    on_result(name, net::resolve_host(name, 0));
  };
  if (auto thread = start_thread("goakt-resolve", ThreadRole::application, look_up))
    thread->detach();
  else
    on_result_(name, unexpected(std::move(thread).error()));
}

void HostNames::finish_lookup(const std::string& name, const Result<Addresses>& addresses) {
  lookups_.erase(name);
  if (!addresses) return;
  if (at_limit(Limit::host_names, known_.size() >= kMaxKnownNames)) known_.clear();
  known_[name] = {*addresses, SystemClock::instance().now()};
}

}  // namespace goakt::http_client
