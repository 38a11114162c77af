#include "goakt/node/operations/lasting_changes.h"

#include "goakt/actor/lookup.h"
#include "goakt/base/address.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/cluster/stored/stored_actors.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::operations {

namespace {

// Longer than the default of state.timeout, so that the caller learns the error of the database.
constexpr std::chrono::seconds kPeerCommitTimeout{15};

// GoAkt (Go) stores nothing, and would close the connection.
bool may_store_actors(const LocalNode& node, const cluster::NodeAddress& address) {
  const cluster::ClusterView view = node.view();
  if (const cluster::Member* const member = view.find(address))
    return member->abilities.moves_actors;
  if (node.datacenters() == nullptr) return false;
  const datacenter::Snapshot known = node.datacenters()->snapshot();
  return std::ranges::any_of(known.records, [&](const controlplane::Record& record) {
    return !record.datacenter.label(controlplane::kStoreLabel).empty() &&
           std::ranges::count(record.endpoints, address.text()) != 0;
  });
}

Status commit_on_its_node(const LocalNode& node, const Address& actor) {
  const std::string path(actor.qualified_name());
  if (node.client() == nullptr || actor.host_port() == node.remoting_address())
    return node.stored().commit(path);
  if (!may_store_actors(node, cluster::NodeAddress::of(actor))) return {};
  return node.client()
      ->call(wire::node_of(actor), wire::StoreActors{path}, kPeerCommitTimeout)
      .get();
}

// A request may name the parent by its address, or by the end of its path.
std::string whole_path_of(const LocalNode& node, const SpawnRequest& request) {
  if (request.parent.empty()) return request.name;
  const Result<Pid> parent = find_here(node, request.parent);
  if (!parent) return request.full_name();
  const std::string address = parent->path();
  return std::string(exact_name(address)) + "/" + request.name;
}

}  // namespace

Status store_spawn(const LocalNode& node, const Address& actor, const StopActor& undo) {
  Status stored = commit_on_its_node(node, actor);
  if (stored) return {};
  std::string outcome = " runs, but is not stored yet";
  if (undo && !stored.error().is(ErrorCode::relocation_in_progress) && undo())
    outcome = " could not be stored, so it was stopped again";
  return unexpected(
      std::move(stored).error().while_doing(std::string(actor.qualified_name()) + outcome));
}

Result<Pid> spawn_and_store(const LocalNode& node, const Spawner& spawner,
                            const SpawnRequest& request) {
  const auto expected = node.stored().expect(whole_path_of(node, request));
  GOAKT_TRY(const Pid actor, spawner.spawn(request));
  const auto address = Address::parse(actor.path());
  if (!address) return actor;  // It has ended already.
  StopActor undo;
  // The other requests may have found an actor that existed, and can be retried as they are.
  if (!request.if_absent && !request.singleton) undo = [actor] { return actor.stop_blocking(); };
  GOAKT_CHECK(store_spawn(node, *address, undo));
  return actor;
}

Status stop_and_store(const LocalNode& node, const Address& actor, const StopActor& stop) {
  const std::string path(actor.qualified_name());
  // An actor that is moving has no row there, and its stop follows it.
  if (Status possible = commit_on_its_node(node, actor);
      !possible && !possible.error().is(ErrorCode::relocation_in_progress))
    return unexpected(std::move(possible).error().while_doing(
        path + " continues, because its stop could not be stored"));
  Status stopped = stop();
  if (Status stored = commit_on_its_node(node, actor); !stored && stopped)
    return unexpected(
        std::move(stored).error().while_doing(path + " has stopped, but that is not stored yet"));
  return stopped;
}

Status stop_and_store(const LocalNode& node, const Pid& actor) {
  const auto address = Address::parse(actor.path());
  if (!address) return {};  // It has ended already.
  return stop_and_store(node, *address, [actor] { return actor.stop_blocking(); });
}

Status store_absence(const LocalNode& node, const std::string& path) {
  const bool may_have_row = !node.stored().is_complete() && top_level_path(path) == path;
  return may_have_row ? node.stored().remove(path) : node.stored().commit(path);
}

Result<std::int64_t> adopt_stored_actors(const LocalNode& node, const std::string& datacenter) {
  auto adopted = node.stored().adopt(std::string(node.system().name()) + "." + datacenter);
  // Also after an error, which may have followed some of them.
  node.stored().request_offer();
  const cluster::ClusterView view = node.view();
  for (const cluster::Member& peer : view.peers())
    if (peer.abilities.moves_actors)
      static_cast<void>(
          node.client()->call(peer.address(), wire::StoreActors(), kPeerCommitTimeout).get());
  return adopted;
}

}  // namespace goakt::operations
