#include "goakt/cluster/go/go_requests.h"

#include "goakt/base/async/block_on.h"
#include "goakt/base/names.h"
#include "goakt/remote/wire/member_requests.h"

#include <array>
#include <internal/actor.pb.h>
#include <string_view>
#include <utility>

namespace goakt::cluster {

coro::Task<Status> spawn_on_go_node(wire::RpcClient& peers, NodeAddress node, std::string record,
                                    bool may_run_elsewhere, Duration timeout) {
  coro::Strand& strand = coro::Strand::current();
  internalpb::Actor actor;
  static_cast<void>(actor.ParseFromString(record));
  if (actor.has_singleton() && may_run_elsewhere) {
    // GoAkt passes a singleton on to the oldest member, which may lack the kind, and 4.2.13 allows
    // one of each kind. Then it is better to have an ordinary actor than none.
    auto response = peers.call(node, wire::SpawnFromRecord{record, true}, timeout).on(strand);
    const Status spawned = co_await response;
    if (spawned) co_return Status();
  }
  // A spawn request numbers its fields differently, so only a relocation can carry unknown ones.
  if (actor.relocatable() && !actor.has_singleton() &&
      !internalpb::Actor::GetReflection()->GetUnknownFields(actor).empty()) {
    const Address former = Address::parse(actor.address()).value_or(Address());
    const wire::Relocate request{std::string(former.host_port()), {record}};
    auto response = peers.call(node, request, timeout).on(strand);
    auto refused = co_await response;
    if (refused && refused->empty()) co_return Status();
    if (refused) co_return fail(ErrorCode::init_failure, refused->front().reason);
    // GoAkt 4.2.13 does not know that request, and closes the connection.
    if (!refused.error().is(ErrorCode::connection_lost))
      co_return unexpected(std::move(refused).error());
  }
  auto response = peers.call(node, wire::SpawnFromRecord{record}, timeout).on(strand);
  co_return co_await response;
}

coro::Task<Result<std::vector<Address>>> list_go_actors(wire::RpcClient& peers, NodeAddress node,
                                                        Duration timeout) {
  coro::Strand& strand = coro::Strand::current();
  const std::array<std::string_view, 2> parents{names::kSingletonManager, names::kUserGuardian};
  std::vector<Address> actors;
  for (const std::string_view parent : parents) {
    auto response = peers.call(node, wire::GetChildren{std::string(parent)}, timeout).on(strand);
    GOAKT_CO_TRY(const std::vector<Address> children, co_await response);
    // Each node has the system actors under the same names.
    for (const Address& child : children)
      if (!names::is_reserved(child.name())) actors.push_back(child);
  }
  co_return std::move(actors);
}

Result<std::vector<Address>> await_go_actors(wire::RpcClient& peers, const NodeAddress& node,
                                             Duration timeout) {
  return coro::block_on([&] { return list_go_actors(peers, node, timeout); });
}

}  // namespace goakt::cluster
