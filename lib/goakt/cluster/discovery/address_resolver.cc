#include "goakt/cluster/discovery/address_resolver.h"

#include "goakt/base/clock.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/base/random.h"
#include "goakt/net/host_names.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <utility>

namespace goakt::discovery {

namespace {

// Addresses that are known by then do not wait for host names that are still being resolved.
constexpr Duration kResolveGrace = std::chrono::seconds(1);
constexpr std::size_t kMaxParallelNames = 64;
constexpr std::size_t kMaxPendingNames = 1024;
// One member that responds introduces all others, so a sample of the addresses is sufficient.
constexpr std::size_t kMaxProviderAddresses = 10'000;
constexpr std::size_t kMaxAddressesOfName = 256;

// The sample is random, so that no address is left out for ever.
template <class T>
void reduce_to_sample(std::vector<T>& all, std::size_t size) {
  if (!at_limit(Limit::discovered_addresses, all.size() > size)) return;
  std::shuffle(all.begin(), all.end(), Rng::local());
  all.resize(size);
  all.shrink_to_fit();
}

bool is_ip_address(const std::string& address) {
  return net::Endpoint::parse(address) || net::Endpoint::parse(address, 0);
}

}  // namespace

struct AddressResolver::Names {
  using Endpoints = Result<std::vector<net::Endpoint>>;

  void look_up(const std::string& name, std::uint16_t default_port) {
    MutexLock lock(mutex);
    if (results.contains(name) && !is_cancelled) {
      lock.unlock();
      Endpoints found = net::resolve_address(name, default_port);
      if (found) reduce_to_sample(*found, kMaxAddressesOfName);
      lock.lock();
      if (const auto entry = results.find(name); entry != results.end())
        entry->second.emplace(std::move(found));
    }
    pending.erase(name);
    if (pending.empty()) changed.notify_all();
  }

  Mutex mutex;
  CondVar changed;
  // The names of the last call, each with the result of its last lookup.
  std::map<std::string, std::optional<Endpoints>> results GOAKT_GUARDED_BY(mutex);
  // The names whose lookups are queued or running.
  std::set<std::string> pending GOAKT_GUARDED_BY(mutex);
  bool is_cancelled GOAKT_GUARDED_BY(mutex) = false;
};

AddressResolver::AddressResolver() : names_(std::make_shared<Names>()), pool_(kMaxParallelNames) {}

AddressResolver::Resolved AddressResolver::resolve(std::vector<std::string>& addresses,
                                                   std::uint16_t default_port) {
  reduce_to_sample(addresses, kMaxProviderAddresses);
  std::vector<std::string> hosts = addresses;
  std::erase_if(hosts, is_ip_address);
  std::shuffle(hosts.begin(), hosts.end(), Rng::local());

  Names& names = *names_;
  MutexLock lock(names.mutex);
  auto earlier = std::exchange(names.results, {});
  for (const std::string& host : hosts) {
    names.results.try_emplace(host, std::move(earlier[host]));
    if (names.pending.contains(host)) continue;
    if (names.pending.size() >= kMaxParallelNames) count_limit(Limit::discovery_lookups);
    if (names.pending.size() >= kMaxPendingNames) continue;
    names.pending.insert(host);
    pool_.submit([kept = names_, host, default_port] { kept->look_up(host, default_port); });
  }
  names.changed.wait_for(lock, kResolveGrace, [&names]() GOAKT_REQUIRES(names.mutex) {
    return names.pending.empty() || names.is_cancelled;
  });

  Resolved resolved;
  const auto add = [&resolved](const Names::Endpoints& found) {
    if (found)
      resolved.endpoints.insert(resolved.endpoints.end(), found->begin(), found->end());
    else if (!resolved.error)
      resolved.error = found.error().clone();
  };
  for (const std::string& address : addresses) {
    const auto name = names.results.find(address);
    if (name == names.results.end())
      add(net::resolve_address(address, default_port));  // An IP address needs no lookup.
    else if (name->second)
      add(*name->second);
    else
      add(fail(ErrorCode::request_timeout,
               "resolve " + address + ": the name server has not responded yet"));
  }
  reduce_to_sample(resolved.endpoints, kMaxProviderAddresses);
  return resolved;
}

void AddressResolver::cancel() {
  Names& names = *names_;
  MutexLock lock(names.mutex);
  names.is_cancelled = true;
  names.changed.notify_all();
}

}  // namespace goakt::discovery
