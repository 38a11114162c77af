#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/members/member_id.h"
#include "goakt/cluster/placement/plan.h"
#include "goakt/cluster/records/shared_map.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::records {
class Snapshot;
class Transaction;
}  // namespace goakt::records

namespace goakt::cluster {

// The placements of GoAkt; `weighted`: the member with the fewest actors for its weight; `hash`:
// see choose_node(). With `unset`, a policy leaves the choice to the application.
enum class Strategy : std::uint8_t {
  round_robin,
  random,
  local,
  least_load,
  weighted,
  hash,
  unset
};

// The words are "rr", "random", "local", "least-load", "weighted", "hash" and "default".
GOAKT_INTERNAL_API std::string_view to_string(Strategy strategy);
GOAKT_INTERNAL_API std::optional<Strategy> parse_strategy(std::string_view word);

// The part of a PlacementPolicy that concerns availability zones (NodeMeta::zone). All members
// without a zone count as one additional zone, which cannot be named in `prefer` or `exclude`.
struct ZoneRules {
  // Members of other zones are chosen only if none of these can be.
  std::vector<std::string> prefer = {};
  // Like PlacementPolicy::exclude for each member of these zones.
  std::vector<std::string> exclude = {};
  // Each zone gets the same share of the kind, however many members it has.
  bool spreads = false;

  bool operator==(const ZoneRules&) const = default;
};

// An operator's rules for choosing the members on which the actors or grains of one kind run.
struct PlacementPolicy {
  // For spawns that name no placement, and for all grains.
  Strategy strategy = Strategy::unset;
  // If it is set, only members with this role are chosen.
  std::string role = {};
  // The names of nodes that are not chosen.
  std::vector<std::string> exclude = {};
  // PlacementRules::revision at the time of the last change.
  std::uint64_t version = 0;
  ZoneRules zones = {};

  bool operator==(const PlacementPolicy&) const = default;
};

// A placement rule that keeps new actors away from a node. It stays in effect when the node
// restarts.
struct Cordon {
  std::string reason = {};
  std::string by = {};

  bool operator==(const Cordon&) const = default;
};

// A message that an operator has scheduled. Without `every_ms` and `cron`, it is sent once.
struct ScheduleRule {
  // The name of a top-level actor, or a grain as KIND/NAME or grain/KIND/NAME.
  std::string target = {};
  // When the only message, or the first one of an interval, is due, in milliseconds since 1970.
  std::int64_t at_ms = 0;
  std::int64_t every_ms = 0;
  std::string cron = {};
  // The time zone of `cron` as Zone::name(), or empty for UTC.
  std::string zone = {};
  bool is_paused = false;
  // The full name of the message's type, and its serialized form in base64.
  std::string type = {};
  std::string raw = {};
  // The metadata of the message, which includes its idempotency key.
  std::map<std::string, std::string> meta = {};

  bool operator==(const ScheduleRule&) const = default;
};

struct RebalanceOptions {
  // If it is set, only actors of this kind are moved.
  std::string kind = {};
  std::uint64_t max_moves = UINT64_MAX;
  // The accepted difference between the highest and the lowest count, in percent of the mean.
  std::uint32_t tolerance = 10;
  // The number of actors that move at the same time.
  std::uint32_t concurrency = 32;
  // Actors that have run on their node for a shorter time do not move.
  std::uint32_t min_age_ms = 60'000;

  bool operator==(const RebalanceOptions&) const = default;
};

// What a rebalance levels: with a Balance, or with one round of Shed.
enum class RebalanceBy : std::uint8_t { count, work };

// The options of a rebalance that do not concern the planner.
struct RebalanceMode {
  RebalanceBy measure = RebalanceBy::count;
  AcceptedLosses accepted = AcceptedLosses::minor;

  bool operator==(const RebalanceMode&) const = default;
};

// A cluster-wide lock that ensures that only one rebalance runs at a time. It also stores the
// options of that rebalance, so that another member can continue it if the member that runs it
// fails.
struct RebalanceClaim {
  // The member that runs it; empty if none is running.
  MemberId owner = {};
  // Of the owner's process, in nanoseconds since 1970.
  std::int64_t birthdate = 0;
  // The caller who started it.
  std::string by = {};
  // `max_moves` is the number that remains for a successor. With 0, there is no successor.
  RebalanceOptions options = {};
  RebalanceMode mode = {};

  bool operator==(const RebalanceClaim&) const = default;
};

// The placement settings that operators have made for the cluster: policies, pins, weights, cordons
// and schedules. Each of them is stored as a record (records/rule_kinds.h). Plain value, which is
// cheap to copy.
//
// A rule refers to a node by the node's name, so that it still applies if the address changes. If
// the node has no name, the rule uses its id. Use is_named() to match a rule with a node.
//
// Where all rules are listed together, each has a scoped name: "kind/KIND", "actor/NAME",
// "weight/NODE", "cordon/NODE" or "schedule/REFERENCE".
struct GOAKT_INTERNAL_API PlacementRules {
  // The policy under this name applies to all kinds without one of their own.
  static constexpr const char* kDefault = "default";

  // A rule that was set in two ways, for example on the two sides of a partition.
  struct Conflict {
    std::string kept;
    std::string discarded;

    bool operator==(const Conflict&) const = default;
  };

  struct Difference {
    std::string rule;    // a scoped name
    std::string before;  // empty if the rule is new
    std::string after;   // empty if it has been removed
  };

  // By kind, in lower case.
  SharedMap<PlacementPolicy> policies = {};
  // The name of a node by the name of an actor, or by GrainId::text().
  SharedMap<std::string> pins = {};
  RebalanceClaim rebalance = {};
  // Rises with each change of a rule. `rebalance` is not a rule.
  std::uint64_t revision = 0;
  // Both are by the name of a node, which shows them to the others in its MemberStatus.
  SharedMap<int> weights = {};
  SharedMap<Cordon> cordons = {};
  // By reference.
  SharedMap<ScheduleRule> schedules = {};
  // By scoped name. Setting a rule settles its conflict, even if the rule stays as it is.
  SharedMap<Conflict> conflicts = {};
  // The result of records::unproven_nodes(). It is not a rule.
  std::vector<std::string> unproven = {};

  void set_policy(const std::string& kind, PlacementPolicy policy) {
    policies[kind] = std::move(policy);
  }

  void set_pin(const std::string& actor, std::string node) { pins[actor] = std::move(node); }

  // Makes the rules those of `wanted`. It sets only those that differ or have a conflict.
  void replace(const PlacementRules& wanted);
  // Applies the changes between two states of the records, at the cost of those changes.
  void follow(const records::Snapshot& before, const records::Snapshot& after);
  // Writes what has been set or removed since `before`, of which these rules are a copy.
  void write(const PlacementRules& before, records::Transaction& transaction) const;
  std::vector<Difference> changes_since(const PlacementRules& before) const;

  // Returns a scoped name as operators see it: the pin of a grain is "grain/KIND/NAME".
  static std::string shown_key(const std::string& key);

  // Returns null if no policy applies.
  const PlacementPolicy* policy_of(std::string_view kind) const;
  // Returns those of policy_of(), or empty ones.
  const ZoneRules& zones_of(std::string_view kind) const;
  // Returns the name of a node, or an empty text if the actor or grain is not pinned.
  std::string_view pin_of(const std::string& actor) const;

  bool operator==(const PlacementRules&) const = default;
};

}  // namespace goakt::cluster
