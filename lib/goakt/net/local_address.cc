#include "goakt/net/local_address.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/clock.h"
#include "goakt/base/host_port.h"
#include "goakt/base/text.h"
#include "goakt/net/abandonable_pool.h"
#include "goakt/net/host_names.h"
#include "goakt/net/internal/socket.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <fstream>
#include <ifaddrs.h>
#include <map>
#include <memory>
#include <net/if.h>
#include <netinet/in.h>
#include <optional>
#include <set>
#include <sstream>
#include <utility>

namespace goakt::net {

namespace {

// A node cannot start without the choice of its address, whereas first_remote_host() only looks for
// a mistake.
constexpr std::chrono::seconds kTargetLookupTimeout{5};
constexpr std::chrono::seconds kRemoteHostLookupTimeout{1};

// The interface of each address. All ports are 0.
using InterfaceTable = std::map<Endpoint, std::string>;

struct MachineAddresses {
  InterfaceTable all;
  // Those that other machines can use for as long as a node runs.
  InterfaceTable usable;
};

struct TargetRoute {
  const RouteTarget* target = nullptr;
  Endpoint source;
  bool leads_here = false;  // The target is this machine.
};

// Returns the bytes of the IPv6 addresses that will be withdrawn, or cannot be bound. getifaddrs()
// does not report the flags of an address.
std::set<std::string> unstable_v6_addresses() {
  // IFA_F_TEMPORARY, IFA_F_DADFAILED, IFA_F_DEPRECATED and IFA_F_TENTATIVE.
  constexpr unsigned kUnstable = 0x01 | 0x08 | 0x20 | 0x40;
  std::set<std::string> found;
  std::ifstream table("/proc/self/net/if_inet6");
  for (std::string line; std::getline(table, line);) {
    std::istringstream fields(line);
    std::string address, index, prefix, scope;
    unsigned flags = 0;
    fields >> address >> index >> prefix >> scope >> std::hex >> flags;
    if ((flags & kUnstable) != 0) found.insert(hex_decode(address).value_or(""));
  }
  return found;
}

// An interface without a carrier counts, because docker0 has one only while a container runs, and
// the choice must not depend on that.
Result<MachineAddresses> machine_addresses() {
  ifaddrs* list = nullptr;
  if (::getifaddrs(&list) != 0) return fail(ErrorCode::unreachable, std::strerror(errno));
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(list, ::freeifaddrs);
  const std::set<std::string> unstable = unstable_v6_addresses();
  MachineAddresses machine;
  InterfaceTable link_local;
  for (const ifaddrs* entry = list; entry != nullptr; entry = entry->ifa_next) {
    const int family = entry->ifa_addr != nullptr ? entry->ifa_addr->sa_family : AF_UNSPEC;
    if ((family != AF_INET && family != AF_INET6) || (entry->ifa_flags & IFF_UP) == 0) continue;
    sockaddr_storage raw = {};
    std::memcpy(&raw, entry->ifa_addr,
                family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6));
    const Endpoint address = internal::from_socket_address(raw).with_port(0);
    std::string name = entry->ifa_name;
    name = name.substr(0, name.find(':'));  // without the label, as in "eth0:1"
    machine.all.emplace(address, name);
    if ((entry->ifa_flags & IFF_LOOPBACK) != 0) continue;
    if (is_link_local(address.ip())) {
      if (!address.is_v6()) link_local.emplace(address, name);
    } else if (!unstable.contains(std::string(address.bytes().begin(), address.bytes().end()))) {
      machine.usable.emplace(address, name);
    }
  }
  // Unlike those of IPv6, the link-local addresses of IPv4 work without the name of an interface.
  if (machine.usable.empty()) machine.usable = std::move(link_local);
  return machine;
}

// Connecting a UDP socket selects its route, but sends nothing.
std::optional<Endpoint> route_source(const Endpoint& to) {
  const internal::Descriptor probe(
      ::socket(to.is_v6() ? AF_INET6 : AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  const int prefer_stable = 0x0002;  // IPV6_PREFER_SRC_PUBLIC, as opposed to a temporary address
  if (to.is_v6())
    ::setsockopt(probe.get(), IPPROTO_IPV6, IPV6_ADDR_PREFERENCES, &prefer_stable,
                 sizeof prefer_stable);
  sockaddr_storage address;
  const socklen_t size = internal::to_socket_address(to.with_port(9), address);
  if (::connect(probe.get(), reinterpret_cast<const sockaddr*>(&address), size) != 0)
    return std::nullopt;
  return internal::local_endpoint(probe.get()).with_port(0);
}

// Resolves all names at the same time, and leaves a lookup behind if it does not end in time.
std::vector<std::vector<Endpoint>> resolve_targets(const std::vector<RouteTarget>& targets,
                                                   Duration timeout) {
  AbandonablePool pool(16);
  const TimePoint deadline = SystemClock::instance().now() + timeout;
  std::vector<std::shared_ptr<Completion<std::vector<Endpoint>>>> lookups;
  for (const RouteTarget& target : targets) {
    const auto lookup = lookups.emplace_back(std::make_shared<Completion<std::vector<Endpoint>>>());
    if (const auto address = Endpoint::parse(target.host, 0))
      lookup->finish(std::vector{*address});
    else
      pool.submit([lookup, host = target.host] { lookup->finish(resolve_host(host, 0)); });
  }
  std::vector<std::vector<Endpoint>> addresses;
  for (const auto& lookup : lookups)
    addresses.push_back(
        lookup->wait(deadline - SystemClock::instance().now()).value_or(std::vector<Endpoint>()));
  return addresses;
}

std::string describe_target(const RouteTarget& target) {
  if (target.role == RouteTarget::Role::seed) return "the seed " + target.host;
  return (target.role == RouteTarget::Role::database ? "the database at " : "the server ") +
         target.host;
}

// Returns the routes that say something about the network of the cluster. A server on this machine,
// such as a PgBouncer, does not; a seed does, because it is the address of a member. Adds the
// targets without any route to `missing`.
std::vector<TargetRoute> find_routes(const std::vector<RouteTarget>& targets,
                                     const InterfaceTable& own, std::string& missing) {
  const auto addresses = resolve_targets(targets, kTargetLookupTimeout);
  std::vector<TargetRoute> routes;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    bool has_route = false;
    for (const Endpoint& address : addresses[i]) {
      const bool is_own = own.contains(address);
      const auto source = is_own ? address : route_source(address);
      if (!source) continue;
      has_route = true;
      if (!is_loopback(source->ip()) && (!is_own || targets[i].role == RouteTarget::Role::seed))
        routes.push_back({&targets[i], *source, is_own});
    }
    if (!has_route && missing.empty())
      missing = describe_target(targets[i]) +
                (addresses[i].empty() ? " cannot be resolved" : " has no route");
  }
  return routes;
}

// Members of GoAkt reach only IPv4 addresses, so a machine with both families
// keeps IPv4 unless its seeds show that the cluster does not use it.
bool is_v6_cluster(const InterfaceTable& usable, const std::vector<TargetRoute>& routes) {
  if (std::ranges::all_of(usable, [](const auto& one) { return one.first.is_v6(); })) return true;
  std::set<bool> families;
  for (const TargetRoute& route : routes)
    if (route.target->role == RouteTarget::Role::seed) families.insert(route.source.is_v6());
  return families.size() == 1 && *families.begin();
}

// Returns the addresses of that family to which the route points. If it has the other family, or a
// source that is not usable, those are the addresses of its interface.
InterfaceTable indicated_by(const TargetRoute& route, const MachineAddresses& machine, bool is_v6) {
  const auto source = machine.all.find(route.source);
  if (source == machine.all.end()) return {};
  // A machine that announces its address by a routing protocol has it on the loopback interface.
  if (route.source.is_v6() == is_v6 &&
      (machine.usable.contains(route.source) || (source->second == "lo" && !route.leads_here)))
    return {*source};
  InterfaceTable found;
  for (const auto& [address, name] : machine.usable)
    if (address.is_v6() == is_v6 && name == source->second) found.emplace(address, name);
  return found;
}

std::string reason_of(const TargetRoute& route, const Endpoint& chosen) {
  const std::string target = describe_target(*route.target);
  if (route.source != chosen) return "an address of the interface of the route to " + target;
  return route.leads_here ? "this machine is " + target
                          : "the source address of the route to " + target;
}

Error undecided(const InterfaceTable& candidates, const std::string& why, ErrorCode code) {
  std::string list;
  for (const auto& [address, name] : candidates)
    list += (list.empty() ? "" : ", ") + address.ip() + " (" + name + ")";
  return Error(code, "cannot choose among the addresses " + list + ": " + why);
}

// Groups the routes, with the most telling ones first. A route of the other family is left out if
// its target also has one of this family.
auto ranked_routes(const std::vector<TargetRoute>& routes, bool is_v6) {
  std::map<std::pair<RouteTarget::Role, bool>, std::vector<TargetRoute>> ranks;
  for (const TargetRoute& route : routes) {
    const auto is_better = [&](const TargetRoute& other) {
      return other.target == route.target && other.source.is_v6() == is_v6;
    };
    if (route.source.is_v6() == is_v6 || std::ranges::none_of(routes, is_better))
      ranks[{route.target->role, !route.leads_here}].push_back(route);
  }
  return ranks;
}

// `candidates` are the usable addresses of one family, at least one. Less telling routes only
// choose among the addresses that remain.
Result<LocalAddress> choose_by_routes(const MachineAddresses& machine, InterfaceTable candidates,
                                      const std::vector<TargetRoute>& routes,
                                      const std::string& missing) {
  const bool is_v6 = candidates.begin()->first.is_v6();
  bool has_routes = false;
  for (const auto& [rank, equals] : ranked_routes(routes, is_v6)) {
    InterfaceTable indicated;
    std::string reason;
    for (const TargetRoute& route : equals)
      for (const auto& [address, name] : indicated_by(route, machine, is_v6))
        if ((!has_routes || candidates.contains(address)) &&
            indicated.emplace(address, name).second)
          reason = reason_of(route, address);
    if (indicated.size() == 1) return LocalAddress{indicated.begin()->first.ip(), reason};
    if (!indicated.empty()) {
      candidates = std::move(indicated);
      has_routes = true;
    } else if (!has_routes && !is_v6 && equals.front().source.is_v6()) {
      // The IPv4 address may be that of the cluster's network, or that of docker0.
      return unexpected(undecided(machine.usable,
                                  "the interface of the route to " +
                                      describe_target(*equals.front().target) +
                                      " has no IPv4 address",
                                  ErrorCode::invalid_argument));
    }
  }
  if (candidates.size() == 1)
    return LocalAddress{
        candidates.begin()->first.ip(),
        std::string("the only usable ") + (is_v6 ? "IPv6" : "IPv4") + " address of this machine"};
  if (!missing.empty()) return unexpected(undecided(candidates, missing, ErrorCode::unreachable));
  return unexpected(undecided(candidates,
                              has_routes
                                  ? "the routes to seeds and servers use several of them"
                                  : "no seed, database or other server is on another machine",
                              ErrorCode::invalid_argument));
}

}  // namespace

Result<LocalAddress> local_address(bool needs_v6, const std::vector<RouteTarget>& targets) {
  GOAKT_TRY(const MachineAddresses machine, machine_addresses());
  std::string missing;
  // With one address, no route can change the result, so the start need not wait for a name server.
  std::vector<TargetRoute> routes;
  if (machine.usable.size() > 1) routes = find_routes(targets, machine.all, missing);
  const bool is_v6 = needs_v6 || is_v6_cluster(machine.usable, routes);
  InterfaceTable candidates = machine.usable;
  std::erase_if(candidates, [&](const auto& one) { return one.first.is_v6() != is_v6; });
  if (candidates.empty())
    return fail(ErrorCode::unreachable,
                std::string("this machine has no ") +
                    (needs_v6 || !machine.usable.empty() ? "IPv6" : "network") +
                    " address besides loopback and link-local ones");

  return choose_by_routes(machine, std::move(candidates), routes, missing);
}

std::optional<std::string> first_remote_host(const std::vector<RouteTarget>& targets) {
  const auto machine = machine_addresses();
  if (!machine) return std::nullopt;
  const auto is_own = [&](const Endpoint& address) {
    return is_loopback(address.ip()) || is_unspecified(address.ip()) ||
           machine->all.contains(address);
  };
  const auto addresses = resolve_targets(targets, kRemoteHostLookupTimeout);
  for (std::size_t i = 0; i < targets.size(); ++i)
    if (!addresses[i].empty() && std::ranges::none_of(addresses[i], is_own)) return targets[i].host;
  return std::nullopt;
}

Status check_local(const Endpoint& address) {
  GOAKT_CHECK(internal::datagram_socket(address.with_port(0), false));
  return {};
}

bool is_port_vacant(const Endpoint& address) {
  return internal::bound_stream_socket(address).has_value();
}

}  // namespace goakt::net
