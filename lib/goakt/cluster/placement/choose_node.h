#pragma once

#include "goakt/actor/message/state_in_move.h"
#include "goakt/base/export.h"
#include "goakt/base/problem/problem.h"
#include "goakt/cluster/placement/host.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {

// Describes a top-level actor or a grain for placement decisions, including the member on which it
// currently runs.
struct PlacedActor {
  std::string name = {};  // of a grain: its GrainId::text() or path()
  std::string kind = {};
  MemberId node = {};  // empty if the actor does not run
  std::string role = {};
  bool is_relocatable = true;
  bool is_singleton = false;
  // The members on which it could not be started.
  std::set<MemberId> failed_targets = {};
  // It has options with which only GoAkt (Go) nodes can run it.
  bool needs_go = false;
  bool is_grain = false;
  bool is_durable = false;
  // The member to which a grain is being handed over.
  MemberId destination = {};
  // The type of the message for which a grain is activated; may be empty.
  std::string message_type = {};
  // A member whose version cannot read that message or the grain's state; may be null.
  std::shared_ptr<const MemberStatus> newer_than = {};
  bool is_eager = false;
  // For plans, unless `is_relocatable`. A literal.
  std::string_view stays_because = "it is not relocatable";

  // -- Of an actor, these are set by add_tree().
  // That of an actor is `lost` if that of a descendant is.
  StateInMove state = StateInMove::transient;
  // The number of actors in its tree.
  std::uint64_t size = 1;
  std::set<std::string> roles_of_descendants = {};
};

// Whether a host can be chosen against a preference of the operators.
enum class UseExcluded {
  never,           // a spawn, a drain or a rebalance, whose caller gets the refusal
  if_no_other,     // a forced drain, a shutdown, or the loss of the database
  if_others_fail,  // a failover or an activation
  like_any_other,  // a move to nodes that the operator has named
};

struct ChoiceOptions {
  UseExcluded use_excluded = UseExcluded::never;
  bool is_live_move = false;    // state and messages need Abilities::moves_actors
  bool moves_pinned = false;    // the actor may leave the node of its pin
  bool by_hash = false;         // as if the policy had the strategy `hash`
  bool ignores_states = false;  // as if all hosts were active
  bool explains = false;        // sets NodeChoice::verdicts
  // The caller tries the eligible hosts in turn, so those outside the preferred zones stay
  // eligible.
  bool tries_all = false;
  // A round-robin counter that chooses the zone, if the policy spreads the kind over zones.
  std::optional<std::uint64_t> zone_turn = {};
};

// Says how suitable one member is for running a certain actor, and why.
struct Verdict {
  enum class Rank {
    preferred,   // the strategy chooses among these
    possible,    // another host is better
    avoided,     // by a preference
    impossible,  // by a constraint
  };

  Rank rank = Rank::preferred;
  std::string reason = {};
};

// Returns the name of the enumerator.
GOAKT_INTERNAL_API std::string_view to_string(Verdict::Rank rank);

struct NodeChoice {
  // Why `best` was chosen or why no host is eligible; the latter also for programs.
  std::string reason;
  Problem problem = Problem::no_eligible_node;
  // No other host is in service and responds. Only this obstacle may pass without an operator.
  bool lacks_target = false;
  std::size_t best = 0;  // an index of `hosts`
  // The indexes of the hosts that satisfy rules 1 and 2; empty if the actor has no place. The first
  // `preferred` are left after rule 4, for strategies that replace rule 5: the oldest first, or in
  // the order of the hash.
  std::vector<std::size_t> eligible = {};
  std::size_t preferred = 0;
  std::vector<Verdict> verdicts = {};  // in the order of `hosts`
};

// Decides where an actor or a grain may run, and chooses its node. All spawns, activations,
// failovers, drains, moves and rebalances use it. `hosts` begin with the oldest. Pure.
//
// 1. Constraints: the host responds, is in service, has the kind and the roles of the tree,
// supports the actor's
//    options, and is not its node. It is not too old for a grain: it meets `newer_than`, and no
//    newer host has a handler that it lacks. A cordoned host takes a live move only if the actor
//    cannot stay (UseExcluded::if_no_other).
// 2. Preferences: it is not cordoned, and its weight and the policy allow it unless the actor is
//    pinned or sent to it. See UseExcluded. A grain for which the allowed hosts are too old or have
//    no database may use the others.
// 3. Hosts on which the actor has not failed are preferred. If some of them are in a zone that the
//    policy prefers, the others are not eligible.
// 4. Then, in this order: the host of the pin, hosts that keep the state in a live move, hosts that
//    are not overloaded, the destination of a grain, hosts that are not is_unproven(), and hosts
//    whose version is not outdated, because a rolling update would move the actor again. Grains
//    that are not eager ignore the versions of the hosts. Otherwise a single canary would get all
//    of them, and with them the whole load of the cluster. If the policy spreads the kind over
//    zones, one zone is left: that of the actor's node, or else that of `zone_turn` or of the hash
//    of its name.
// 5. The lowest load for the weight wins, and among equals the oldest host. With the strategy
//    `hash`, the highest hash of the actor's name and the host's id wins (rendezvous hashing), so a
//    host that comes or goes changes the choice only for the names that it wins.
//
// A singleton that has neither a pin nor a policy with a strategy gets the oldest host that is left
// after rule 3; in a live move, the oldest that can take it over. See also is_bound_to_oldest().
GOAKT_INTERNAL_API NodeChoice choose_node(const PlacedActor& actor, const std::vector<Host>& hosts,
                                          const PlacementRules& rules,
                                          const ChoiceOptions& options = {});

// Returns true for a singleton in a mixed cluster. GoAkt (Go) chooses the oldest member for it, and
// all members must agree. So it ignores pins, policies and weights, and moves only when its node
// leaves.
GOAKT_INTERNAL_API bool is_bound_to_oldest(const PlacedActor& actor,
                                           const std::vector<Host>& hosts);

// The reason for that, as a clause for people.
inline constexpr const char* kWhileMixed = "while a member runs GoAkt (Go)";

// Returns the node to which the actor is pinned, or an empty text.
GOAKT_INTERNAL_API std::string_view pin_of(const PlacedActor& actor, const PlacementRules& rules);

// Says which placement preference, such as a pin or a preferred zone, would be violated if an actor
// ran on a certain member. It converts to false if no preference would be violated.
struct BrokenPreference {
  // If several are broken, the first of these is reported.
  enum class Rule { none, pin, weight, policy, zone };

  Rule rule = Rule::none;
  std::string reason = {};  // a clause for people

  explicit operator bool() const { return rule != Rule::none; }
};

GOAKT_INTERNAL_API BrokenPreference broken_preference(const PlacedActor& actor,
                                                      const Member& member,
                                                      const PlacementRules& rules);

// Chooses the node for an actor that a GoAkt (Go) node has placed on `chosen`, which cannot run it.
// GoAkt's SpawnOn does not send the role that it requires, so hosts that have all roles of `chosen`
// are preferred. Pure.
GOAKT_INTERNAL_API std::optional<Host> choose_substitute(PlacedActor actor, const Member& chosen,
                                                         const std::vector<Host>& hosts,
                                                         const PlacementRules& rules);

}  // namespace goakt::cluster
