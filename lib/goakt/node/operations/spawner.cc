#include "goakt/node/operations/spawner.h"

#include "goakt/actor/ports/prepared_spawn.h"
#include "goakt/actor/quarantine/construction.h"
#include "goakt/base/address.h"
#include "goakt/base/async/poll_loop.h"
#include "goakt/base/errors.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/base/names.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/cluster/placement/io/actor_placer.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/plugin/hosting.h"
#include "goakt/remote/actor_calls.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"

namespace goakt::operations {

namespace {

// For a question to another node about one of its actors.
constexpr std::chrono::seconds kPeerTimeout{5};
// How long a spawn waits for the name of an actor that has just stopped.
constexpr std::chrono::milliseconds kNameReleaseTimeout{1'000};

// Returns true if another node has not responded, instead of responding with an error.
bool is_no_response(const Error& error) {
  return error.is(ErrorCode::unreachable) || error.is(ErrorCode::connection_lost) ||
         error.is(ErrorCode::request_timeout);
}

Status check_is_no_grain(const Kinds& kinds, const SpawnRequest& request) {
  const Kind* const kind = kinds.find(request.kind);
  if (kind == nullptr || !kind->grain) return {};
  return unexpected(Error(ErrorCode::invalid_argument,
                          "\"" + kind->name + "\" is a kind of grain, which cannot be spawned")
                        .with_hint("its first message activates a grain: goaktctl ask " +
                                   hint_word("grain", kind->name + "/" + request.name)));
}

// Returns true if only this node can run the actor.
bool is_bound_here(const SpawnRequest& request) {
  if (request.singleton || !request.datacenter.empty()) return false;
  return !request.parent.empty() || (request.placement == Placement::local &&
                                     request.node.empty() && request.options.role.empty());
}

SpawnOnOptions choice_of(const SpawnRequest& request) {
  const bool is_chosen = request.singleton || !request.node.empty();
  return {.placement = is_chosen ? Placement::round_robin : request.placement,
          .node = request.node,
          .singleton = request.singleton,
          .actor = request.options,
          .datacenter = request.datacenter};
}

// Returns true if an existing actor decides the result of a spawn that has failed with that error.
bool may_exist(const SpawnRequest& request, const Error& error) {
  return error.is(ErrorCode::actor_already_exists) ||
         (request.if_absent && error.is(ErrorCode::no_eligible_node));
}

Status check_role_here(const LocalNode& node, const SpawnRequest& request) {
  const cluster::ClusterView view = node.view();
  return check_role_of_child(node, request, view.self());
}

}  // namespace

Status check_role_of_child(const LocalNode& node, const SpawnRequest& request,
                           const cluster::Member& host) {
  if (request.parent.empty()) return {};
  const Kind* const kind = node.kinds().find(request.kind);
  const bool is_of_kind =
      request.options.role.empty() && kind != nullptr && node.registry() != nullptr;
  const std::string& role = is_of_kind ? kind->defaults.role : request.options.role;
  if (cluster::has_role(host.node.roles, role)) return {};
  const std::string place = host.is_self ? node.name() : host.name;
  return unexpected(Error(ErrorCode::peer_not_found, request.parent + " runs on " + place +
                                                         ", which does not have the role " + role)
                        .with_hint("move its tree to a node with that role first"));
}

Result<std::optional<Pid>> Spawner::try_spawn(const SpawnRequest& request) const {
  GOAKT_CHECK(check_is_no_grain(node_.kinds(), request));
  GOAKT_CHECK(names::check_user_actor(request.name));
  GOAKT_CHECK(internal::check_spawn_on_options(choice_of(request)));
  if (node_.registry() != nullptr && request.parent.empty())
    GOAKT_CHECK(cluster::check_cluster_name(request.name));
  if (is_bound_here(request)) GOAKT_CHECK(plugin::find_kind(node_.kinds(), request.kind));
  Status has_place = is_bound_here(request)
                         ? Status()
                         : placer_.check(request.name, request.kind, choice_of(request));
  if (!has_place && !may_exist(request, has_place.error()))
    return unexpected(std::move(has_place).error());
  if (!request.parent.empty()) GOAKT_CHECK(find_here(node_, request.parent));
  GOAKT_CHECK(check_role_here(node_, request));
  auto existing = find_existing(request);
  if (existing) {
    existing = accept_existing(request, *existing);
    if (existing) return std::optional<Pid>(*existing);
    if (!existing.error().is(ErrorCode::actor_not_found))
      return unexpected(existing.error().clone());
  }
  GOAKT_CHECK(std::move(has_place));
  if (existing.error().is(ErrorCode::actor_not_found)) return std::optional<Pid>();
  return unexpected(existing.error().clone());
}

Result<Pid> Spawner::spawn_here(const SpawnRequest& request) const {
  const auto prepare = [&] {
    return plugin::prepare_actor(node_.kinds(), request.kind, choice_of(request));
  };
  // The crash of a child counts for its top-level actor.
  const std::string path = request.full_name();
  GOAKT_TRY(PreparedSpawn spawn,
            construct_actor(node_.system(), path.substr(0, path.find('/')), request.kind, prepare));
  if (request.parent.empty())
    return internal::spawn_from_spec(node_.system(), request.name, std::move(spawn.spec),
                                     std::move(spawn.options));
  GOAKT_TRY(const Pid parent, find_here(node_, request.parent));
  GOAKT_CHECK(check_role_here(node_, request));
  if (auto child = parent.child(request.name); child && child->is_running())
    return unexpected(errors::actor_already_exists(request.name));
  return spawn_child_from_outside(parent, request.name, std::move(spawn));
}

Result<Pid> Spawner::spawn(const SpawnRequest& request) const {
  GOAKT_CHECK(check_is_no_grain(node_.kinds(), request));
  // An actor releases its name in the cluster shortly after it has stopped.
  for (PollLoop poll(kNameReleaseTimeout / 100, kNameReleaseTimeout);;) {
    auto pid = is_bound_here(request)
                   ? spawn_here(request)
                   : node_.system().spawn_on(request.name, request.kind, choice_of(request));
    // Another member may have the kind. If this one does not either, it says which one is similar.
    if (!pid && pid.error().is(ErrorCode::type_not_registered))
      GOAKT_CHECK(plugin::find_kind(node_.kinds(), request.kind));
    // Checked after the attempt, because another request may spawn the same name at the same time.
    if (pid || request.singleton || !may_exist(request, pid.error())) return pid;
    auto existing = find_existing(request);
    if (!existing && !existing.error().is(ErrorCode::actor_not_found)) return pid;
    if (existing) existing = accept_existing(request, *existing);
    if (existing || !existing.error().is(ErrorCode::actor_not_found)) return existing;
    if (node_.registry() == nullptr || !pid.error().is(ErrorCode::actor_already_exists) ||
        !poll.pause())
      return pid;
  }
}

Result<Pid> Spawner::find_existing(const SpawnRequest& request) const {
  if (node_.datacenters() != nullptr && !request.datacenter.empty()) {
    auto places = node_.datacenters()->choose(request.datacenter, request.name);
    // A datacenter that is drained keeps its actors.
    if (!places && places.error().is(ErrorCode::no_eligible_node) &&
        !request.datacenter.name.empty())
      return node_.system().actor_of(request.name + "@" + request.datacenter.name);
    if (!places) return unexpected(std::move(places).error());
    return node_.system().actor_of(request.name + "@" + places->front().id);
  }
  auto here = find_here(node_, request.full_name());
  if (here || node_.registry() == nullptr || !request.parent.empty() ||
      !here.error().is(ErrorCode::actor_not_found))
    return here;
  return find_registered(node_, request.name);
}

Result<Pid> Spawner::accept_existing(const SpawnRequest& request, const Pid& existing) const {
  std::string kind = existing.kind();
  bool is_singleton = existing.is_singleton();
  std::string text = "the actor " + request.full_name() + " exists";
  if (!existing.is_local()) {
    GOAKT_TRY(const Address address, Address::parse(existing.path()));
    const auto ask = [&](auto query) {
      return node_.client()->call(wire::node_of(address), std::move(query), kPeerTimeout).get();
    };
    text += " on " + node_.name_of(address.host_port());
    auto known = ask(remote::GetKind{request.name});
    if (!known && is_no_response(known.error()))
      return unexpected(Error(ErrorCode::unreachable,
                              text + ", which does not respond: " + known.error().message())
                            .with_hint("try again: if that node has failed, the name becomes free "
                                       "10 s after its last contact with the actor registry"));
    if (!known && !ask(wire::HasActor{request.name}).value_or(true))
      return unexpected(errors::actor_not_found(request.name));
    kind = std::move(known).value_or("");  // not known while the actor starts
    is_singleton =
        request.singleton &&
        ask(remote::IsInState{request.name, remote::RemoteState::singleton}).value_or(false);
  }
  const bool is_same_kind = names::is_same_type(kind, request.kind);
  if (is_same_kind && (request.singleton ? is_singleton : request.if_absent)) return existing;
  return fail(ErrorCode::actor_already_exists,
              is_same_kind || kind.empty() ? text : text + " and is of kind " + kind);
}

}  // namespace goakt::operations
