#pragma once

#include "goakt/base/export.h"
#include "goakt/base/problem/problem.h"
#include "goakt/cluster/placement/host.h"

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace goakt::cluster {

// A top-level actor or a grain, and its place.
struct PlacedActor {
  std::string name = {};
  std::string kind = {};
  std::string node = {};  // the id of a member; empty if the actor does not run
  std::string role = {};
  bool is_relocatable = true;
  bool is_singleton = false;
  // The ids of the members on which it could not be started.
  std::set<std::string> failed_targets = {};
  // It has options with which only GoAkt (Go) nodes can run it.
  bool needs_go = false;
  bool is_grain = false;
  bool is_durable = false;
  // The id of the member to which a grain is being handed over.
  std::string destination = {};
  // The type of the message for which a grain is activated; may be empty.
  std::string message_type = {};
  // A version of the application that cannot read that message or the grain's state; may be empty.
  std::string newer_than = {};
};

// Whether a host that has the weight 0, or that the policy excludes, can be chosen.
enum class UseExcluded {
  never,
  if_no_other,     // a forced drain
  if_others_fail,  // a relocation
  like_any_other,  // a move to nodes that the operator has named
};

struct ChoiceOptions {
  UseExcluded use_excluded = UseExcluded::never;
  bool is_live_move = false;  // only a goaktd can take over state and messages
  bool moves_pinned = false;  // the actor may leave the node of its pin
  bool by_hash = false;       // as if the policy had the strategy `hash`
};

struct NodeChoice {
  // Why `best` was chosen or why no host is eligible; the latter also for programs.
  std::string reason;
  Problem problem = Problem::no_eligible_node;
  std::size_t best = 0;  // an index of `hosts`
  // The indexes of the hosts that satisfy rules 1 and 2; empty if the actor has no place. The first
  // `preferred` are left after rule 4, for strategies that replace rule 5: the oldest first, or in
  // the order of the hash.
  std::vector<std::size_t> eligible = {};
  std::size_t preferred = 0;
};

// Chooses the node on which an actor starts. `hosts` accept actors and begin with the oldest. Pure.
//
// 1. The host has the kind and the role, supports the actor's options, and is not its node. It is
//    not too old for a grain: it meets `newer_than`, and no newer host has a handler that it lacks.
// 2. Its weight and the policy allow it, or the actor is pinned to it; see UseExcluded. A grain for
//    which the allowed hosts are too old may use the others.
// 3. Hosts on which the actor has not failed are preferred.
// 4. Then, in this order: the host of the pin, allowed hosts, goaktd in a live move, hosts that
//    report the kind of a grain, hosts that are not impaired, and the destination of a grain. For
//    other actors, hosts whose version is not outdated, because a rolling update would move the
//    actor again. Grains ignore versions, so that a single canary does not get all of them.
// 5. The lowest load for the weight wins, and among equals the oldest host. With the strategy
//    `hash`, the highest hash of the actor's name and the host's id wins (rendezvous hashing), so a
//    host that comes or goes changes the choice only for the names that it wins.
//
// A singleton skips rules 2 and 4 and gets the oldest host; in a live move, the oldest goaktd.
GOAKT_INTERNAL_API NodeChoice choose_node(const PlacedActor& actor, const std::vector<Host>& hosts,
                                          const PlacementRules& rules,
                                          const ChoiceOptions& options = {});

// Chooses the node for an actor that a GoAkt (Go) node has placed on `chosen`, which cannot run it.
// GoAkt's SpawnOn does not send the role that it requires, so hosts that have all roles of `chosen`
// are preferred. Pure.
GOAKT_INTERNAL_API std::optional<Host> choose_substitute(PlacedActor actor, const Host& chosen,
                                                         const std::vector<Host>& hosts,
                                                         const PlacementRules& rules);

}  // namespace goakt::cluster
