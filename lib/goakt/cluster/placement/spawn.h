#pragma once

#include "goakt/base/address.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/backoff.h"
#include "goakt/base/random.h"
#include "goakt/cluster/placement/choose_node.h"
#include "goakt/cluster/placement/recent_starts.h"
#include "goakt/cluster/store/store.h"
#include "goakt/remote/wire/member_requests.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::cluster {

// Describes an actor that is to be spawned, and where it should run; see SpawnOnOptions. Plain
// value.
struct NewActor : PlacedActor {
  // A policy replaces only `round_robin`. With `local`, no other node is chosen.
  Strategy placement = Strategy::round_robin;
  // The remoting address or the id of a member. `placement` has no effect then.
  std::string target = {};
  // For a singleton: the delays between attempts. None begins later than `retry.max` from now.
  Backoff retry = {};
  int max_retries = 0;
};

// The components that spawn_actor() uses to choose a member for a new actor and to start the actor
// there. A function in this struct that takes a callback may block, because it is called outside
// the strand of spawn_actor().
struct SpawnEnvironment {
  // Has the round-robin counters. May be null unless the actor is a singleton.
  Store* store;
  wire::RpcClient& peers;
  Rng& random;
  RecentStarts& recent_starts;
  // Returns a result of hosts_of().
  std::function<std::vector<Host>()> members;
  std::function<std::shared_ptr<const PlacementRules>()> rules;
  // Increments a counter of this node, which replaces that of a store that fails.
  std::function<std::uint64_t(const std::string& counter)> count_here;
  // Starts the actor on the member. Error: actor_already_exists if the name is taken.
  std::function<void(const Member&, Callback<void>)> start;
  // Makes a running singleton the result of the spawn. Error: actor_not_found.
  std::function<Status(const Address&)> use_existing;
  // Fails if the node stops meanwhile.
  std::function<void(Duration, Callback<void>)> wait;
};

// Chooses the members that may run the actor, and tries one after the other while they certainly
// have not started it. A singleton waits for the first one instead. Errors: peer_not_found,
// no_eligible_node, and that of the last attempt.
coro::Task<Status> spawn_actor(SpawnEnvironment environment, NewActor actor);

// The members that may run a new actor, ordered by preference. The first `preferred` of them are
// equally good choices.
struct Candidates {
  std::vector<Host> members;
  std::size_t preferred = 1;
};

// The first step of a spawn, and all of its dry run. Errors: peer_not_found, no_eligible_node.
[[nodiscard]] Result<Candidates> find_candidates(std::vector<Host> members, const NewActor& actor,
                                                 const PlacementRules& rules,
                                                 std::optional<std::uint64_t> zone_turn = {});

}  // namespace goakt::cluster
