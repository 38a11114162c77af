#pragma once

#include "goakt/actor/metric.h"
#include "goakt/actor/passivation.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/base/address.h"
#include "goakt/base/export.h"
#include "goakt/remote/wire/call.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

// Queries and commands about one actor of another node, C++ or Go. Actors are identified by name, a
// child by PARENT/NAME; guardians are included. See also wire/member_requests.h.
namespace goakt::remote {

// A request to spawn an actor on another node. The response is the address of the new actor, or of
// the actor that already runs there under that name. Errors: type_not_registered,
// actor_already_exists.
//
// If `options` say nothing about passivation, a goaktd applies the default of the actor's kind. A
// GoAkt (Go) node has no such defaults, so it then never passivates the actor.
struct GOAKT_INTERNAL_API RemoteSpawn {
  using Response = Address;
  std::string name = {};
  std::string kind = {};
  std::string parent = {};  // on Go nodes of the same kind; empty: the user guardian
  // Those that SpawnOnOptions::actor may have; Go nodes ignore the role of a child. Members of a
  // cluster always behave as with `unique`, and other Go nodes never do.
  SpawnOptions options = {};
  std::optional<Singleton> singleton = {};
  wire::Encoded<Response> encode(const HostPort& node) const;
};

// Returns an encoded internalpb.Actor that has only these options, without the role. Empty if a
// dependency cannot be marshalled, so that the actor cannot be spawned on another node.
GOAKT_INTERNAL_API std::optional<std::string> encode_options(
    const SpawnOptions& options, const std::optional<Singleton>& singleton = {});

// A request to stop, restart or reinstate an actor on another node. If the actor does not exist, a
// stop fails, but a restart or a reinstatement reports success. GoAkt behaves in the same way.
struct GOAKT_INTERNAL_API CommandActor {
  enum class Verb : std::uint8_t { stop, restart, reinstate };

  using Response = void;
  Verb verb;
  std::string name;
  wire::Encoded<Response> encode(const HostPort& node) const;
};

// The states that can be queried. The values are those of GoAkt's protocol.
enum class RemoteState : std::uint8_t {
  running = 1,
  suspended = 2,
  stopping = 3,
  relocatable = 4,
  singleton = 5,
};

struct GOAKT_INTERNAL_API IsInState {
  using Response = bool;
  std::string name;
  RemoteState state;
  wire::Encoded<Response> encode(const HostPort& node) const;
};

struct GOAKT_INTERNAL_API GetKind {
  using Response = std::string;
  std::string name;
  wire::Encoded<Response> encode(const HostPort& node) const;
};

// A request for a remote actor's SpawnOptions::role, which is the role that a member must have in
// order to run the actor. The response is empty if the actor requires no role.
struct GOAKT_INTERNAL_API GetRole {
  using Response = std::string;
  std::string name;
  wire::Encoded<Response> encode(const HostPort& node) const;
};

struct GOAKT_INTERNAL_API GetPassivation {
  using Response = Passivation;
  std::string name;
  wire::Encoded<Response> encode(const HostPort& node) const;
};

// A request for the counters of a remote actor. The response does not include the size of the
// mailbox, because the protocol has no field for it.
struct GOAKT_INTERNAL_API GetMetric {
  using Response = ActorMetric;
  std::string name;
  wire::Encoded<Response> encode(const HostPort& node) const;
};

// A request for the ids of a remote actor's dependencies.
struct GOAKT_INTERNAL_API GetDependencies {
  using Response = std::vector<std::string>;
  std::string name;
  wire::Encoded<Response> encode(const HostPort& node) const;
};

}  // namespace goakt::remote
