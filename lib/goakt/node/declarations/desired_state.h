#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/members/cluster_view.h"
#include "goakt/cluster/placement/planner.h"
#include "goakt/cluster/records/snapshot.h"
#include "goakt/node/declarations/declaration.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

// Compares what is declared with what runs. Pure.
namespace goakt::declarations {

// One of the actors that a declaration stands for.
struct WantedActor {
  std::shared_ptr<const Declarations::value_type> entry;
  // With Scale::counted, the number in its name.
  std::uint32_t number = 0;
  // With Scale::each_node, its member.
  cluster::MemberId member = {};

  const std::string& key() const { return entry->first; }

  const Declaration& declared() const { return entry->second; }
};

struct Wanted {
  // By path.
  std::map<std::string, WantedActor> actors = {};
  // Two declarations stand for the actor at each of these paths. `actors` has the first.
  std::vector<std::pair<std::string, WantedActor>> duplicates = {};
  // The key of the declaration at which kMaxActors was exceeded, or an empty text.
  std::string beyond_limit = {};

  // Returns null if there is none.
  GOAKT_INTERNAL_API const WantedActor* find(const std::string& path) const;
};

GOAKT_INTERNAL_API Declarations declarations_in(const records::Snapshot& snapshot);

// Lists the actors of the declarations. On a node without a cluster, roles are no condition.
GOAKT_INTERNAL_API Wanted wanted_actors(const Declarations& declarations,
                                        const cluster::ClusterView& view, bool is_clustered);

GOAKT_INTERNAL_API std::optional<Hold> hold_of(const records::Snapshot& snapshot,
                                               const std::string& path);

// Returns true if a declaration stands for that actor. It reads only those that could.
GOAKT_INTERNAL_API bool is_declared(const std::string& path, const records::Snapshot& snapshot,
                                    const cluster::ClusterView& view, bool is_clustered);

// Where an actor is, as one member sees it. A descendant is `here`, `changing` or `nowhere`.
enum class Place : std::uint8_t {
  nowhere,
  here,
  elsewhere,
  changing,  // it starts, stops or moves on this member
  waiting,   // it is registered, and the failover will start it
};

// What one member does about some actors. Those that it does not list need nothing from it.
struct DeclaredSteps {
  std::vector<std::string> stops = {};
  // Retired actors that no longer run, so that their holds can end.
  std::vector<std::string> releases = {};
  // Children, and actors of Scale::each_node.
  std::vector<std::string> starts_here = {};
  // The actors for which cluster::plan() chooses members. It has no hosts yet.
  cluster::Inventory starts = {};
  // Those of them that the failover starts. Their plan only shows whether a member can run them.
  std::set<std::string> waiting = {};
  // These must be looked at again.
  std::vector<std::string> unsettled = {};
};

GOAKT_INTERNAL_API DeclaredSteps
plan_declared(const Wanted& wanted, const records::Snapshot& holds, const cluster::MemberId& self,
              const std::vector<std::string>& paths,
              const std::function<Place(const std::string& path)>& place_of);

}  // namespace goakt::declarations
