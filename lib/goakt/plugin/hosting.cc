#include "goakt/plugin/hosting.h"

#include "goakt/actor/cluster/move.h"
#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/remote/remote.h"
#include "goakt/base/text.h"
#include "goakt/base/type_names.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/topics/remote_topics.h"
#include "goakt/config/remoting.h"

#include <algorithm>
#include <utility>

namespace goakt::plugin {

namespace {

remoting::ProtocolOptions protocols_of(const config::Settings& settings) {
  remoting::ProtocolOptions options;
  if (settings.text("remoting.protocol") == "legacy") options.protocol = remoting::Protocol::legacy;
  if (settings.text("remoting.protocol") == "duplex") options.protocol = remoting::Protocol::duplex;
  options.allow_duplex_with_goakt = config::goakt_version(settings) == GoaktVersion::v4_6;
  return options;
}

bool is_dependency(const Kinds& kinds, std::string_view name) {
  const auto types = kinds.dependencies();
  return std::any_of(types.begin(), types.end(), [name](const DependencyType* type) {
    return names::is_same_type(type->name, name);
  });
}

}  // namespace

void register_types(ActorSystem& system, const Kinds& kinds) {
  for (const DependencyType* type : kinds.dependencies()) system.inject(type->name, type->make);
  for (const Kind* kind : kinds.all())
    if (kind->type != nullptr) RemoteAccess(system).name_kind(*kind->type, kind->name);
}

Status register_grains(ActorSystem& system, const Kinds& kinds) {
  for (const Kind* kind : kinds.all())
    if (kind->grain) GOAKT_CHECK(internal::register_grain_recipe(system, *kind->grain));
  return {};
}

Result<const Kind*> find_kind(const Kinds& kinds, const std::string& name) {
  if (const Kind* const kind = kinds.find(name)) return kind;
  const std::string near = nearest(name, kinds.names());
  return unexpected(
      Error(ErrorCode::type_not_registered, "no kind \"" + name + "\" is registered here")
          .with_hint(near.empty() ? "goaktctl kind list" : "did you mean " + near + "?"));
}

Result<PreparedSpawn> prepare_actor(const Kinds& kinds, const std::string& kind,
                                    const SpawnOnOptions& options) {
  GOAKT_CHECK(find_kind(kinds, kind));
  SpawnOptions defaults;
  GOAKT_TRY(auto recipe, make_actor(kinds, kind, defaults));
  PreparedSpawn spawn = prepare_spawn(std::move(recipe), std::move(defaults), options);
  spawn.options.unique = true;
  return spawn;
}

Result<internal::ActorRecipe> make_actor(const Kinds& kinds, std::string_view name,
                                         SpawnOptions& defaults) {
  const Kind* kind = kinds.find(name);
  if (kind == nullptr)
    return fail(is_dependency(kinds, name) ? ErrorCode::instance_not_an_actor
                                           : ErrorCode::type_not_registered);
  if (kind->grain)
    return fail(
        ErrorCode::instance_not_an_actor,
        "\"" + kind->name + "\" is a kind of grain, which cannot be spawned; call it instead");
  defaults = kind->defaults;
  return kind->make(defaults);
}

remoting::ClientOptions client_options(const config::Settings& settings) {
  remoting::ClientOptions options;
  options.max_frame_size = static_cast<std::uint32_t>(settings.number("remoting.max-frame-size"));
  options.messages_per_frame = static_cast<std::size_t>(settings.number("remoting.coalesce-max"));
  options.max_idle_connections =
      static_cast<std::size_t>(settings.number("remoting.max-idle-conns"));
  options.idle_timeout = settings.duration("remoting.idle-timeout");
  options.protocols = protocols_of(settings);
  options.watch_timeout = settings.duration("system.remote-watch-timeout");
  return options;
}

void give_up_name(ActorSystem& system, const std::string& name) {
  if (const auto grain = GrainId::from_path(name)) return GrainAccess(system).give_up(*grain);
  const RemoteAccess runtime(system);
  // In the order in which an actor passes these states.
  const Pid starting = runtime.find_starting(name);
  if (const Pid actor = starting ? starting : runtime.find({}, name)) stop_on_this_node(actor);
}

void report_membership(ActorSystem& system, const cluster::MembershipEvent& event) {
  using Kind = cluster::MembershipEvent::Kind;
  const RemoteAccess runtime(system);
  if (event.kind == Kind::left || event.kind == Kind::failed)
    runtime.node_left(event.remoting.text());
  const WallTime now = runtime.clock().wall();
  switch (event.kind) {
    case Kind::joined:
      return runtime.publish(NodeJoined{event.node, now});
    case Kind::left:
      return runtime.publish(NodeLeft{event.node, now});
    case Kind::failed:
      return runtime.publish(NodeFailed{event.node, now});
    case Kind::leader_changed:
      return runtime.publish(LeaderChanged{event.node, now});
  }
}

void report_peers(remoting::Client& client, const std::vector<cluster::NodeMeta>& peers,
                  const Logger& log) {
  auto& topics = static_cast<cluster::RemoteTopics&>(*client.runtime().ports().topic_relay);
  if (const Status set = topics.set_peers(client, peers); !set)
    log.log(LogLevel::warn, "a member gets no published messages", set.error());
}

}  // namespace goakt::plugin
