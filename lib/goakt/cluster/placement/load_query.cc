#include "goakt/cluster/placement/load_query.h"

#include "goakt/cluster/timing.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace goakt::cluster {

namespace {

coro::Task<Result<Host>> query_host(wire::RpcClient& peers, Host host, Duration timeout) {
  coro::Strand& strand = coro::Strand::current();
  auto of_kinds = peers.call(host.address(), wire::GetKinds(), timeout).on(strand);
  Result<std::uint64_t> load = std::uint64_t{0};
  // Other members hide their loads, so that GoAkt (Go) nodes avoid them.
  if (is_active(host)) {
    auto of_load = peers.call(host.address(), wire::GetLoad(), timeout).on(strand);
    load = co_await of_load;
  }
  auto kinds = co_await of_kinds;
  host.responds = load && kinds && host.is_working();
  if (load) host.actors = *load;
  if (kinds) host.kinds = *std::move(kinds);
  co_return std::move(host);
}

}  // namespace

std::optional<Duration> standby_delay(const ClusterView& view) {
  Duration delay = Duration::zero();
  for (const Member& member : view.members()) {
    if (!member.is_working() || !member.abilities.coordinates ||
        member.status.state == NodeState::leaving)
      continue;
    if (member.is_self) return delay;
    delay += kStandbyDelay;
  }
  return std::nullopt;
}

coro::Task<Result<std::vector<Host>>> query_hosts(wire::RpcClient& peers, std::vector<Host> hosts,
                                                  Duration timeout) {
  std::vector<coro::Pending<Result<Host>>> answers;
  for (Host& host : hosts)
    answers.push_back(coro::Strand::current().spawn(query_host(peers, std::move(host), timeout)));
  hosts.clear();
  for (auto& answer : answers)
    if (auto host = co_await answer) hosts.push_back(*std::move(host));
  co_return std::move(hosts);
}

coro::Task<Result<std::vector<Host>>> query_targets(wire::RpcClient& peers, std::vector<Host> hosts,
                                                    Duration timeout) {
  std::erase_if(
      hosts, [](const Member& member) { return !member.is_working() || !is_in_service(member); });
  auto query = query_hosts(peers, std::move(hosts), timeout);
  GOAKT_CO_TRY(hosts, co_await query);
  std::erase_if(hosts, std::not_fn(&Host::responds));
  co_return std::move(hosts);
}

coro::Task<Result<std::vector<Host>>> query_failover_targets(wire::RpcClient& peers,
                                                             std::vector<Host> hosts,
                                                             Duration timeout) {
  const auto active = std::ranges::count_if(
      hosts, [](const Member& member) { return member.is_working() && is_active(member); });
  auto query = query_targets(peers, std::move(hosts), timeout);
  GOAKT_CO_TRY(hosts, co_await query);
  if (std::ranges::count_if(hosts, is_active) != active) std::erase_if(hosts, is_cordoned);
  co_return std::move(hosts);
}

}  // namespace goakt::cluster
