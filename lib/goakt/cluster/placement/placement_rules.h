#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/members/member_id.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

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

  bool operator==(const RebalanceClaim&) const = default;
};

// Identifies the change that last set a placement rule, by its time and its writer. It is used to
// merge copies of the PlacementRules.
struct RuleStamp {
  // In milliseconds since 1970, but later than all changes that its writer knew.
  std::uint64_t time = 0;
  // The process that has made the change.
  std::string writer = {};
  // Describes the concurrent change that a merge has discarded for this one, if there was one.
  std::string discarded = {};
  // The revision that the change has created.
  std::uint64_t revision = 0;

  bool operator==(const RuleStamp&) const = default;
};

// One entry of the version vector of PlacementRules. It says up to which time a copy of the rules
// includes the changes that one process has made.
struct RuleWriter {
  // The copy reflects the changes of the writer up to this time.
  std::uint64_t changed = 0;
  // When one of its rules was last removed. The writers with the oldest times are forgotten first.
  std::uint64_t removed = 0;

  bool operator==(const RuleWriter&) const = default;
};

// The placement settings that operators have made for the cluster: policies, pins, weights, cordons
// and schedules. They are stored together as one entry of the cluster's Store. Plain value.
//
// A rule refers to a node by the node's name, so that it still applies if the address changes. If
// the node has no name, the rule uses its id. Use is_named() to match a rule with a node.
//
// Two copies can be merged, because the rules form an observed-remove map (a CRDT) whose version
// vector is `writers`. If a copy lacks a rule although its version vector covers the change that
// set the rule, then the rule was removed. Removals therefore need no tombstones.
struct GOAKT_INTERNAL_API PlacementRules {
  // A rule that was removed can return from a copy that has missed the changes of so many writers.
  static constexpr std::size_t kMaxIdleWriters = 256;
  // The policy under this name applies to all kinds without one of their own.
  static constexpr const char* kDefault = "default";

  // By kind, in lower case.
  std::map<std::string, PlacementPolicy> policies = {};
  // The name of a node by the name of an actor, or by GrainId::text().
  std::map<std::string, std::string> pins = {};
  RebalanceClaim rebalance = {};
  // Rises with each change of a rule. `rebalance` is not a rule.
  std::uint64_t revision = 0;
  // Both are by the name of a node, which shows them to the others in its MemberStatus.
  std::map<std::string, int> weights = {};
  std::map<std::string, Cordon> cordons = {};
  // By reference.
  std::map<std::string, ScheduleRule> schedules = {};
  // By the key of a rule: "kind/KIND", "actor/NAME", "weight/NODE", "cordon/NODE" or
  // "schedule/REFERENCE".
  std::map<std::string, RuleStamp> stamps = {};
  std::map<std::string, RuleWriter> writers = {};

  // Rules are changed by editing the maps. These count as a change even if the rule stays as it
  // is, which settles its conflict.
  void set_policy(const std::string& kind, PlacementPolicy policy);
  void set_pin(const std::string& actor, std::string node);
  void set_weight(const std::string& node, int weight);
  // Records that `writer` has turned `before` into these rules, and sets the revision. The writer
  // must know all its earlier changes.
  void stamp(const PlacementRules& before, const std::string& writer, std::uint64_t now);
  // Adds the changes that only `other` knows. Of two concurrent changes of one rule, that with the
  // higher revision wins, or else the later one; any other change wins over a removal. Rules that
  // differ from the copy with the higher revision get a new one. Leaves `rebalance` as it is.
  void merge(const PlacementRules& other);

  struct Conflict {
    std::string rule;  // a key of `stamps`
    std::string kept;
    std::string discarded;
  };

  // Returns the rules for which a merge had to choose, and that have not been set since.
  std::vector<Conflict> conflicts() const;

  struct Difference {
    std::string rule;    // a key of `stamps`
    std::string before;  // empty if the rule is new
    std::string after;   // empty if it has been removed
  };

  std::vector<Difference> changes_since(const PlacementRules& before) const;

  // Returns a key of `stamps` as operators see it: the pin of a grain is "grain/KIND/NAME".
  static std::string shown_key(const std::string& key);

  // Returns null if no policy applies.
  const PlacementPolicy* policy_of(std::string_view kind) const;
  // Returns those of policy_of(), or empty ones.
  const ZoneRules& zones_of(std::string_view kind) const;
  // Returns the name of a node, or an empty text if the actor or grain is not pinned.
  std::string_view pin_of(const std::string& actor) const;

  std::string encode() const;
  // Returns nothing if the text is invalid.
  static std::optional<PlacementRules> decode(std::string_view text);
  bool operator==(const PlacementRules&) const = default;
};

}  // namespace goakt::cluster
