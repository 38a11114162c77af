#include "goakt/cluster/placement/load_query.h"

#include "goakt/cluster/timing.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace goakt::cluster {

namespace {

coro::Task<Result<Host>> query_host(wire::RpcClient& peers, KnownMember member, Duration timeout) {
  coro::Strand& strand = coro::Strand::current();
  Host& host = member.host;
  auto of_kinds = peers.call(member.address(), wire::GetKinds(), timeout).on(strand);
  Result<std::uint64_t> load = std::uint64_t{0};
  // Other members hide their loads, so that GoAkt (Go) nodes avoid them.
  if (host.is_active()) {
    auto of_load = peers.call(member.address(), wire::GetLoad(), timeout).on(strand);
    load = co_await of_load;
  }
  auto kinds = co_await of_kinds;
  host.responds = load && kinds && member.is_working();
  if (load) host.actors = *load;
  if (kinds) host.kinds = *std::move(kinds);
  co_return std::move(host);
}

}  // namespace

std::optional<Duration> standby_delay(const std::vector<KnownMember>& members) {
  Duration delay = Duration::zero();
  for (const KnownMember& member : members) {
    if (!member.is_working() || !member.host.is_goaktd ||
        member.host.status.state == NodeState::leaving)
      continue;
    if (member.is_self) return delay;
    delay += kStandbyDelay;
  }
  return std::nullopt;
}

coro::Task<Result<std::vector<Host>>> query_hosts(wire::RpcClient& peers,
                                                  std::vector<KnownMember> members,
                                                  Duration timeout) {
  std::vector<coro::Pending<Result<Host>>> answers;
  for (const KnownMember& member : members)
    if (member.is_present())
      answers.push_back(coro::Strand::current().spawn(query_host(peers, member, timeout)));
  std::vector<Host> hosts;
  for (auto& answer : answers)
    if (auto host = co_await answer) hosts.push_back(*std::move(host));
  co_return std::move(hosts);
}

coro::Task<Result<std::vector<Host>>> query_targets(wire::RpcClient& peers,
                                                    std::vector<KnownMember> members,
                                                    Duration timeout) {
  std::erase_if(members, [](const KnownMember& member) {
    return !member.is_working() || !member.host.is_in_service();
  });
  auto query = query_hosts(peers, std::move(members), timeout);
  GOAKT_CO_TRY(std::vector<Host> hosts, co_await query);
  std::erase_if(hosts, std::not_fn(&Host::responds));
  co_return std::move(hosts);
}

coro::Task<Result<std::vector<Host>>> query_failover_targets(wire::RpcClient& peers,
                                                             std::vector<KnownMember> members,
                                                             Duration timeout) {
  const auto active = std::ranges::count_if(members, [](const KnownMember& member) {
    return member.is_working() && member.host.is_active();
  });
  auto query = query_targets(peers, std::move(members), timeout);
  GOAKT_CO_TRY(std::vector<Host> hosts, co_await query);
  if (std::ranges::count_if(hosts, &Host::is_active) != active)
    std::erase_if(hosts, std::mem_fn(&Host::is_cordoned));
  co_return std::move(hosts);
}

}  // namespace goakt::cluster
