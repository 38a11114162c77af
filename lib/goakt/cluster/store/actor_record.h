#pragma once

#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/error.h"
#include "goakt/base/errors.h"
#include "goakt/base/export.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/result.h"
#include "goakt/cluster/store/node_address.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::cluster {

// Identifies a session, which is a period during which a node has held its lease without
// interruption. A session that has ended is never resumed: a node that was declared dead or has
// restarted continues with a new session.
struct NodeSession {
  NodeAddress node;
  // When the process started, in nanoseconds since 1970. 0 for the nodes of GoAkt.
  std::int64_t birthdate = 0;
  // Counts the sessions of one process.
  std::uint32_t number = 0;

  // The number in the record of an actor that its node has given up. No session has it, so any node
  // can start the actor.
  static constexpr std::uint32_t kNone = UINT32_MAX;

  // GoAkt (Go) nodes have no sessions.
  bool is_goaktd() const { return birthdate != 0; }

  bool is_same_process(const NodeSession& other) const {
    return node == other.node && birthdate == other.birthdate;
  }

  // Returns for example "10.0.0.4:3320/1700000000000000000/0".
  GOAKT_INTERNAL_API std::string to_string() const;
  GOAKT_INTERNAL_API static std::optional<NodeSession> parse(std::string_view text);

  bool operator==(const NodeSession&) const = default;
};

// Counts how often in a row an actor has been restarted on another node because its node had
// failed. A high count suggests that the actor itself crashes its nodes
// (docs/internals/membership.md#actors-that-crash-their-node).
struct Takeovers {
  // 0 if it has not. More than 1 if the previous nodes have failed just after taking it over.
  std::uint32_t count = 0;
  // By the clock of its node.
  WallTime last = {};
};

// The record of an actor in the actor registry. Its encoding is GoAkt's protobuf message
// internalpb.Actor, with additional fields that identify the session of the actor's node. GoAkt
// ignores those fields.
//
// The record of a grain is encoded as internalpb.Grain, and its address has the form that
// remote/wire/grain_message.h defines. Such a record has no spawn options, and is not relocatable.
struct ActorRecord {
  // With the incarnation of the actor.
  Address address;
  // The name under which the actor's type is registered.
  std::string kind;
  // The node that runs the actor. The registry sets it.
  NodeSession owner = {};
  // Whether the actor may be moved to another node when its node leaves.
  bool relocatable = false;
  // The role that a node must have to run the actor.
  std::optional<std::string> role = {};
  // Set by decode() only; encode() takes it from the options.
  bool is_singleton = false;
  // All other options, as an encoded internalpb.Actor that has only their fields. Without a
  // passivation strategy, the record says that the actor is long-lived.
  std::string options = {};
  // The registry sets it.
  Takeovers takeovers = {};
  // A producer with a durable queue of GoAkt, which only Go nodes have. Set by decode() only.
  bool needs_go = false;
  // See GrainOptions::eager.
  bool is_eager = false;
  // The record of a grain without an owner: its node still passes on the tells of its mailbox.
  bool has_leftovers = false;

  bool is_grain() const { return address.parent_name().starts_with(GrainId::kPathPrefix); }

  // Returns true if the cluster starts the actor or grain again without being asked.
  bool must_run() const { return relocatable || is_eager; }

  // Returns the name in the Registry.
  std::string name() const {
    return std::string(is_grain() ? address.qualified_name() : address.name());
  }

  // Returns true if both records are those of one actor, possibly for different sessions.
  bool is_same_actor(const ActorRecord& other) const {
    return address.same_incarnation(other.address) && owner.birthdate == other.owner.birthdate;
  }

  // Adopts the fields of the actor's former record that this version does not know, so that they
  // still apply when the actor returns to a node that does.
  GOAKT_INTERNAL_API void keep_unknown_fields(const ActorRecord& former);

  GOAKT_INTERNAL_API std::string encode() const;
  // Returns nothing if the bytes are invalid or the address is not that of an actor.
  GOAKT_INTERNAL_API static std::optional<ActorRecord> decode(std::string_view bytes);
  // Costs less than decode().
  GOAKT_INTERNAL_API static bool is_of_singleton(const std::string& bytes);
};

// Decides whether the actor of a record whose session has ended may start again now. Does not
// block. Errors: quarantined, held_off.
using RestartCheck = std::function<Status(const ActorRecord&)>;

inline Status always_restart(const ActorRecord&) {
  return {};
}

// Checks that a valid name of an actor may also be registered in a cluster. GoAkt stores its
// round-robin counters among the records of actors and grains, so Go nodes would overwrite a record
// with one of their names. The keys that only goaktd uses start with "goaktd." and therefore
// exclude no name. Errors: reserved_name, invalid_argument.
[[nodiscard]] inline Status check_cluster_name(std::string_view name) {
  // Keys have at most 255 bytes, as in GoAkt.
  constexpr std::size_t kLongest = 247;
  if (name.size() > kLongest)
    return fail(ErrorCode::invalid_argument, "the name has " + std::to_string(name.size()) +
                                                 " bytes; in a cluster, names have at most " +
                                                 std::to_string(kLongest));
  if (name != "actors_rr_index" && name != "grains_rr_index") return {};
  return unexpected(errors::reserved_name(name).with_hint(
      "in a cluster, this is the name of a counter of GoAkt; choose another name"));
}

}  // namespace goakt::cluster
