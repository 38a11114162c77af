#include "goakt/actor/extension.h"
#include "goakt/actor/ports/move.h"
#include "goakt/actor/ports/prepared_spawn.h"
#include "goakt/actor/quarantine/construction.h"
#include "goakt/actor/system.h"
#include "goakt/base/errors.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/remote/child_options.h"
#include "goakt/remote/internal/actor_spec.h"
#include "goakt/remote/internal/handlers/spawn_redirect.h"
#include "goakt/remote/internal/typed_handlers.h"
#include "goakt/remote/placement_handler.h"
#include "goakt/remote/wire/belongings.h"
#include "goakt/remote/wire/losses.h"
#include "goakt/remote/wire/member_requests.h"

#include <algorithm>
#include <internal/peers.pb.h>
#include <internal/remoting.pb.h>
#include <map>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

// Requests that spawn actors by kind.

namespace goakt::remote {

using namespace internalpb;

namespace {

// Converts errors of spawns, whose codes differ from other requests: in GoAkt, an invalid name is
// an internal error here.
tl::unexpected<wire::RemoteError> spawn_failure(const Error& error) {
  if (error.is(ErrorCode::type_not_registered))
    return reject(RemoteCode::failed_precondition, Error(ErrorCode::type_not_registered));
  if (error.is(ErrorCode::actor_already_exists)) return reject(RemoteCode::already_exists, error);
  if (error.is(ErrorCode::cluster_quorum)) return reject(RemoteCode::unavailable, error);
  if (error.is(ErrorCode::write_quorum)) {
    wire::RemoteError whole = wire::to_remote_whole(error);
    whole.code = RemoteCode::unavailable;
    return tl::unexpected(std::move(whole));
  }
  return reject(RemoteCode::internal_error, error);
}

Error dependency_failure(const HandlerContext& node, const std::string& type, const Error& error) {
  SpawnOptions ignored;
  const bool is_actor = error.is(ErrorCode::dependency_type_not_registered) &&
                        node.options.make_actor && node.options.make_actor(type, ignored);
  return is_actor ? Error(ErrorCode::instance_not_dependency) : error.clone();
}

template <class Q>
bool names_go_queue(const Q& query) {
  return !query.reliable_delivery().producer().durable_queue_id().empty();
}

// Reads the options of a RemoteSpawnRequest, a RemoteSpawnChildRequest or an actor's record. `kind`
// has those of the actor's kind.
template <class Q>
RequestResult<SpawnOnOptions> read_options(const HandlerContext& node, const Q& query,
                                           const SpawnOptions& kind) {
  SpawnOnOptions requested{.actor = read_plain_options(query, kind)};
  SpawnOptions& options = requested.actor;
  if constexpr (requires { query.singleton(); })
    if (query.has_singleton()) requested.singleton = read_singleton(query.singleton());
  if constexpr (requires { query.reliable_delivery(); }) {
    if (query.has_reliable_delivery() && !node.options.kinds)
      return reject(RemoteCode::failed_precondition, Error(ErrorCode::reliable_cluster_required));
    if (names_go_queue(query))
      return reject(RemoteCode::failed_precondition, "only GoAkt (Go) nodes have durable queues");
    if (query.has_reliable_delivery())
      options.delivery = reliable::read_delivery(query.reliable_delivery());
  }
  for (const internalpb::Dependency& dependency : query.dependencies()) {
    auto made = node.system.make_dependency(dependency.type_name(), dependency.bytea());
    if (!made)
      return reject(RemoteCode::internal_error,
                    dependency_failure(node, dependency.type_name(), made.error()));
    options.dependencies.push_back(*std::move(made));
  }
  return requested;
}

template <class Q>
RequestResult<PreparedSpawn> prepare(const HandlerContext& node, const Q& query) {
  if (!node.options.make_actor) return spawn_failure(Error(ErrorCode::type_not_registered));
  SpawnOptions kind;
  const auto make = [&] { return node.options.make_actor(query.actor_type(), kind); };
  auto spec = std::is_same_v<Q, RemoteSpawnRequest>
                  ? construct_actor(node.system, query.actor_name(), query.actor_type(), make)
                  : make();
  if (!spec) return spawn_failure(spec.error());
  GOAKT_REQUEST_TRY(const SpawnOnOptions requested, read_options(node, query, kind));
  if (requested.singleton && !node.options.kinds)
    return spawn_failure(Error(ErrorCode::cluster_disabled));
  PreparedSpawn prepared = prepare_spawn(*std::move(spec), std::move(kind), requested);
  // The other node then checks whether the actor that has the name is the singleton.
  if (query.extension().unique() || requested.singleton) prepared.options.unique = true;
  return prepared;
}

template <class Response>
RequestResult<Response> address_response(const Result<Pid>& spawned, bool is_from_goaktd = true) {
  if (!spawned) return spawn_failure(spawned.error());
  Response response;
  response.set_address(address_for_peer(*spawned, is_from_goaktd));
  return response;
}

tl::unexpected<wire::RemoteError> cordoned() {
  return reject(RemoteCode::unavailable,
                Error(ErrorCode::remote_send_failure, "the node is cordoned"));
}

bool refuses_spawn(const HandlerContext& node, const RemoteSpawnRequest& query) {
  return is_cordoned(node) &&
         !(query.has_singleton() && node.options.placement->accepts_singletons());
}

// Returns why this node cannot run the actor.
RequestResult<PreparedSpawn> prepare_top_level(const HandlerContext& node,
                                               const RemoteSpawnRequest& query) {
  if (refuses_spawn(node, query)) return cordoned();
  GOAKT_REQUEST_TRY(PreparedSpawn prepared, prepare(node, query));
  // In a cluster, GoAkt refuses a name that is taken on any member, including the owner.
  if (node.options.kinds) prepared.options.unique = true;
  return prepared;
}

RequestResult<RemoteSpawnResponse> spawn(const HandlerContext& node,
                                         const RemoteSpawnRequest& query) {
  auto prepared = prepare_top_level(node, query);
  if (prepared)
    return address_response<RemoteSpawnResponse>(internal::spawn_from_spec(
        node.system, query.actor_name(), std::move(prepared->spec), std::move(prepared->options)));
  // Other goaktd nodes could lack a dependency too, but the Go nodes have sent it.
  const bool lacks_dependency =
      std::ranges::any_of(query.dependencies(), [&](const internalpb::Dependency& dependency) {
        return !node.system.make_dependency(dependency.type_name(), dependency.bytea());
      });
  auto redirected = redirect_spawn(node, query, names_go_queue(query) || lacks_dependency);
  if (!redirected) return tl::unexpected(std::move(prepared).error());
  if (*redirected) return **std::move(redirected);
  // GoAkt repeats the spawn of a singleton after this code.
  const Error& error = redirected->error();
  if (error.is(ErrorCode::unreachable) || error.is(ErrorCode::remote_send_failure))
    return reject(RemoteCode::unavailable, error);
  return spawn_failure(error);
}

RequestResult<RemoteSpawnChildResponse> spawn_child(const HandlerContext& node, const Pid& parent,
                                                    const RemoteSpawnChildRequest& query,
                                                    bool is_from_goaktd) {
  GOAKT_REQUEST_TRY(PreparedSpawn prepared, prepare(node, query));
  return address_response<RemoteSpawnChildResponse>(
      spawn_child_from_outside(parent, query.actor_name(), std::move(prepared)), is_from_goaktd);
}

// Prepares an actor of a node that has left. Returns why this node cannot run it.
RequestResult<PreparedSpawn> prepare_relocated(const HandlerContext& node, const std::string& name,
                                               const internalpb::Actor& record) {
  SpawnOptions kind;
  auto spec = construct_actor(node.system, name, record.type(),
                              [&] { return node.options.make_actor(record.type(), kind); });
  if (!spec) return spawn_failure(spec.error());
  GOAKT_REQUEST_TRY(const SpawnOnOptions requested, read_options(node, record, kind));
  PreparedSpawn prepared = prepare_spawn(*std::move(spec), std::move(kind), requested);
  prepared.options.unique = true;
  return prepared;
}

// The names of a goaktd are free when its session has ended. GoAkt nodes have no sessions.
Status release_go_records(const HandlerContext& node, const RelocateBatchRequest& query) {
  std::vector<std::string> actors;
  std::vector<std::string> grains;
  for (const internalpb::Actor& record : query.actors())
    if (record.owner_birthdate() == 0) actors.push_back(record.SerializeAsString());
  for (const Grain& grain : query.grains()) grains.push_back(grain.SerializeAsString());
  if (!node.options.release_go_records || (actors.empty() && grains.empty())) return {};
  return node.options.release_go_records(query.departed_node(), actors, grains);
}

// Returns nothing if they exceed the limits of a tree, or do not belong to the actor `top`.
std::optional<std::vector<Descendant>> read_descendants(const MovingActor& moving,
                                                        std::string_view top) {
  if (std::cmp_greater(moving.descendants_size(), Descendant::kMaxCount)) return std::nullopt;
  std::vector<Descendant> descendants;
  for (const MovingDescendant& one : moving.descendants()) {
    if (!is_descendant_path(one.path(), top) || one.kind().size() > wire::TakeOver::kMaxKindBytes)
      return std::nullopt;
    Descendant& descendant = descendants.emplace_back(Descendant{one.path(), one.kind()});
    if (one.has_options()) descendant.options = one.options();
    if (one.has_snapshot()) descendant.snapshot = one.snapshot();
    descendant.belongings = wire::read_belongings(one.belongings());
  }
  return descendants;
}

RequestResult<RelocateBatchResponse> relocate(const HandlerContext& node,
                                              const RelocateBatchRequest& query) {
  if (const Status released = release_go_records(node, query); !released)
    return reject(RemoteCode::unavailable, released.error());
  RelocateBatchResponse response;
  const auto refuse = [&](std::string id, std::string reason) {
    RelocationFailure& failure = *response.add_failures();
    failure.set_id(std::move(id));
    failure.set_message(std::move(reason));
  };
  std::vector<std::string> names;
  std::vector<PreparedSpawn> prepared;
  std::map<std::size_t, std::shared_ptr<const Arrival>> expected;  // by the index in `names`
  const auto add = [&](const internalpb::Actor& record, std::shared_ptr<const Arrival> arrival) {
    const auto address = Address::parse(record.address());
    if (!record.relocatable() || !address || !check_user_name(address->name())) return;
    std::string name(address->name());
    // A spawn would wait for the end of that start, and the whole batch with it.
    if (node.runtime.actors().find_starting(name))
      return refuse(std::move(name), "an actor of that name is still starting");
    auto actor = prepare_relocated(node, name, record);
    if (!actor) return refuse(std::move(name), actor.error().message);
    if (arrival && !arrival->is_orphan) {
      if (const Status ready = expect_arrival(node.system, *arrival); !ready)
        return refuse(std::move(name), ready.error().message());
      expected.emplace(names.size(), arrival);
    }
    actor->spec.arrival = std::move(arrival);
    names.push_back(std::move(name));
    prepared.push_back(*std::move(actor));
  };
  // The records of GoAkt nodes have just been removed, so their actors claim free names.
  const auto orphan = std::make_shared<const Arrival>(Arrival{.is_orphan = true});
  for (const internalpb::Actor& record : query.actors())
    add(record, record.owner_birthdate() != 0 ? orphan : nullptr);
  for (const MovingActor& moving : query.moving()) {
    Arrival arrival{.record = moving.record().SerializeAsString(),
                    .store = moving.store(),
                    .version = moving.version(),
                    .source = Address::parse(moving.record().address()).value_or(Address()),
                    .is_foreign = moving.is_foreign()};
    if (moving.has_snapshot()) arrival.snapshot = moving.snapshot();
    auto descendants = read_descendants(moving, arrival.source.name());
    if (!descendants) {
      refuse(std::string(arrival.source.name()), "the descendants of the actor are invalid");
      continue;
    }
    arrival.belongings = wire::read_belongings(moving.belongings());
    arrival.requires_lossless = moving.requires_lossless();
    arrival.is_last_resort = moving.is_last_resort();
    arrival.descendants = *std::move(descendants);
    arrival.make_child = child_maker(node.system, node.options.make_actor);
    add(moving.record(), std::make_shared<Arrival>(std::move(arrival)));
  }
  const auto spawned = spawn_prepared(node.system, names, std::move(prepared));
  for (std::size_t i = 0; i < spawned.size(); ++i) {
    const auto arrival = expected.find(i);
    if (arrival == expected.end()) {
      if (!spawned[i] && !spawned[i].error().is(ErrorCode::actor_already_exists))
        refuse(names[i], spawned[i].error().message());
      continue;
    }
    const auto losses =
        await_arrival(node.system, *arrival->second,
                      spawned[i] ? Status() : Status(unexpected(spawned[i].error().clone())));
    if (!losses) {
      refuse(names[i], losses.error().message());
      continue;
    }
    response.add_moved(names[i]);
    for (const Loss& loss : *losses) wire::write_loss(loss, *response.add_losses());
  }
  return response;
}

bool overrides_cordon(const HandlerContext& node, const Request& request) {
  return wire::find_header(request.metadata.headers, wire::kOverridesCordonHeader) != nullptr &&
         node.options.placement->is_in_service();
}

std::shared_ptr<void> track_start(const HandlerContext& node) {
  return node.options.placement ? node.options.placement->track_start() : nullptr;
}

}  // namespace

void add_spawn_requests(Handlers& handlers, HandlerContext& node) {
  handle_change<RelocateBatchRequest, RelocateBatchResponse, ThreadPool::placement>(
      handlers, node, "relocate",
      [&node](const auto& q,
              const Request& r) -> RequestResult<BlockingWork<RelocateBatchResponse>> {
        if (auto enabled = node.check_enabled(); !enabled)
          return tl::unexpected<wire::RemoteError>(enabled.error());
        if (!node.options.kinds || !node.options.make_actor)
          return reject(RemoteCode::failed_precondition, Error(ErrorCode::cluster_disabled));
        const auto tracked = track_start(node);
        // A GoAkt leader tries other members after an error, but not for failed items.
        if (is_cordoned(node) && !overrides_cordon(node, r)) return cordoned();
        return BlockingWork<RelocateBatchResponse>(
            [&node, q, tracked] { return relocate(node, q); });
      });
  handle_change<RemoteSpawnRequest, RemoteSpawnResponse>(
      handlers, node, "spawn",
      [&node](const auto& q, const Request& r) -> RequestResult<BlockingWork<RemoteSpawnResponse>> {
        if (auto ok = check_request(node, q, r, kContext); !ok)
          return tl::unexpected<wire::RemoteError>(ok.error());
        if (auto ok = check_user_name(q.actor_name()); !ok)
          return tl::unexpected<wire::RemoteError>(ok.error());
        return BlockingWork<RemoteSpawnResponse>(
            [&node, q, tracked = refuses_spawn(node, q) ? nullptr : track_start(node)] {
              return spawn(node, q);
            });
      });
  handle_change<RemoteSpawnChildRequest, RemoteSpawnChildResponse>(
      handlers, node, "spawn",
      [&node](const auto& q,
              const Request& r) -> RequestResult<BlockingWork<RemoteSpawnChildResponse>> {
        if (auto ok = check_request(node, q, r, kContext); !ok)
          return tl::unexpected<wire::RemoteError>(ok.error());
        for (const std::string& name : {q.actor_name(), q.parent()})
          if (!check_user_name(name))
            return reject(RemoteCode::failed_precondition, errors::actor_not_found(q.actor_name()));
        GOAKT_REQUEST_TRY(const Pid parent, find_named(node, q.parent(), kRunning));
        if (!q.extension().any_kind() && !names::is_same_type(parent.kind(), q.actor_type()))
          return reject(RemoteCode::failed_precondition, Error(ErrorCode::invalid_kinds));
        return BlockingWork<RemoteSpawnChildResponse>(
            [&node, parent, q, is_from_goaktd = r.is_from_goaktd] {
              return spawn_child(node, parent, q, is_from_goaktd);
            });
      });
}

}  // namespace goakt::remote
