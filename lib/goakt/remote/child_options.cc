#include "goakt/remote/child_options.h"

#include "goakt/actor/quarantine/construction.h"
#include "goakt/actor/system.h"
#include "goakt/remote/internal/actor_spec.h"
#include "goakt/remote/internal/payloads.h"
#include "goakt/remote/peer_client.h"

#include <utility>

namespace goakt::remote {

Result<std::string> encode_child_options(const SpawnOptions& options) {
  internalpb::Actor record;
  GOAKT_CHECK(write_options(options, std::nullopt, record));
  record.set_role(options.role);
  return record.SerializeAsString();
}

Result<SpawnOptions> decode_options(ActorSystem& system, const std::string& bytes,
                                    const SpawnOptions& kind) {
  internalpb::Actor record;
  if (!record.ParseFromString(bytes))
    return fail(ErrorCode::invalid_argument, "the options of the actor are invalid");
  SpawnOptions options = read_plain_options(record, kind);
  for (const internalpb::Dependency& dependency : record.dependencies()) {
    GOAKT_TRY(auto made, system.make_dependency(dependency.type_name(), dependency.bytea()));
    options.dependencies.push_back(std::move(made));
  }
  return options;
}

MakeChild child_maker(ActorSystem& system, MakeActor make_actor) {
  return [&system,
          make_actor = std::move(make_actor)](const Descendant& child) -> Result<PreparedSpawn> {
    if (!make_actor) return fail(ErrorCode::type_not_registered);
    if (!child.options)
      return fail(ErrorCode::invalid_argument, "the options of the child are invalid");
    // The crash of a child counts for its top-level actor.
    const std::string top = child.path.substr(0, child.path.find('/'));
    SpawnOptions kind;
    const auto make = [&] { return make_actor(child.kind, kind); };
    GOAKT_TRY(internal::ActorSpec spec, construct_actor(system, top, child.kind, make));
    SpawnOnOptions requested;
    GOAKT_TRY(requested.actor, decode_options(system, *child.options, kind));
    return prepare_spawn(std::move(spec), std::move(kind), requested);
  };
}

MoveServices move_services(const std::shared_ptr<Client>& client) {
  const std::weak_ptr<Client> weak = client;
  MoveServices services;
  services.encode = [weak](const Message& message) -> Result<std::string> {
    const auto remoting = weak.lock();
    if (!remoting) return fail(ErrorCode::remoting_disabled);
    GOAKT_TRY(const wire::OutgoingPayload payload, encode(remoting->serializers(), message));
    return payload.to_string();
  };
  services.decode = [weak](std::string_view payload) -> Result<Message> {
    const auto remoting = weak.lock();
    if (!remoting) return fail(ErrorCode::remoting_disabled);
    return decode(remoting->serializers(), payload, wire::UnknownTypes::keep);
  };
  services.pid_of = [weak](const Address& address) -> Result<Pid> {
    const auto remoting = weak.lock();
    if (!remoting) return fail(ErrorCode::remoting_disabled);
    return remoting->pid_of(address);
  };
  services.mark_tells = [weak](const std::string& sender) -> std::function<bool()> {
    if (const auto remoting = weak.lock()) return remoting->mark_tells(sender);
    return [] { return true; };
  };
  return services;
}

}  // namespace goakt::remote
