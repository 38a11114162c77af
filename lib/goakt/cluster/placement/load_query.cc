#include "goakt/cluster/placement/load_query.h"

#include "goakt/cluster/timing.h"

#include <utility>

namespace goakt::cluster {

namespace {

coro::Task<Result<Host>> query_load(wire::RpcClient& peers, Host host, Duration timeout) {
  coro::Strand& strand = coro::Strand::current();
  const NodeAddress& node = host.status.remoting;
  auto load = peers.call(node, wire::GetLoad(), timeout).on(strand);
  auto kinds = peers.call(node, wire::GetKinds(), timeout).on(strand);
  GOAKT_CO_TRY(host.actors, co_await load);
  GOAKT_CO_TRY(host.kinds, co_await kinds);
  co_return std::move(host);
}

coro::Task<Result<Host>> query_kinds_of(wire::RpcClient& peers, KnownMember member,
                                        Duration timeout) {
  auto response =
      peers.call(member.address(), wire::GetKinds(), timeout).on(coro::Strand::current());
  auto kinds = co_await response;
  member.host.responds = kinds && member.is_working();
  if (kinds) member.host.kinds = *std::move(kinds);
  co_return std::move(member.host);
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

coro::Task<Result<std::vector<Host>>> query_loads(wire::RpcClient& peers,
                                                  std::vector<KnownMember> members,
                                                  Duration timeout) {
  std::vector<coro::Pending<Result<Host>>> answers;
  for (const KnownMember& member : members)
    if (member.is_working() && member.host.is_active())
      answers.push_back(coro::Strand::current().spawn(query_load(peers, member.host, timeout)));
  std::vector<Host> hosts;
  for (auto& answer : answers)
    if (auto host = co_await answer) hosts.push_back(*std::move(host));
  co_return std::move(hosts);
}

coro::Task<Result<std::vector<Host>>> query_kinds(wire::RpcClient& peers,
                                                  std::vector<KnownMember> members,
                                                  Duration timeout) {
  std::vector<coro::Pending<Result<Host>>> answers;
  for (const KnownMember& member : members)
    if (member.is_present())
      answers.push_back(coro::Strand::current().spawn(query_kinds_of(peers, member, timeout)));
  std::vector<Host> hosts;
  for (auto& answer : answers)
    if (auto host = co_await answer) hosts.push_back(*std::move(host));
  co_return std::move(hosts);
}

coro::Task<Result<std::vector<Host>>> query_failover_targets(wire::RpcClient& peers,
                                                             std::vector<KnownMember> members,
                                                             Duration timeout) {
  std::erase_if(members, [](const KnownMember& member) {
    return !member.is_working() || !member.host.is_in_service();
  });
  auto of_active = query_loads(peers, members, timeout);
  GOAKT_CO_TRY(std::vector<Host> hosts, co_await of_active);
  const std::size_t active =
      std::erase_if(members, [](const KnownMember& member) { return member.host.is_active(); });
  if (hosts.size() != active) co_return std::move(hosts);
  auto of_cordoned = query_kinds(peers, std::move(members), timeout);
  GOAKT_CO_TRY(const std::vector<Host> cordoned, co_await of_cordoned);
  hosts.insert(hosts.end(), cordoned.begin(), cordoned.end());
  co_return std::move(hosts);
}

}  // namespace goakt::cluster
