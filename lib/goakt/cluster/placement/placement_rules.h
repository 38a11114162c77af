#pragma once

#include "goakt/base/export.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {

// The placements of GoAkt; `weighted`: the member with the fewest actors for its weight; `hash`:
// see choose_node().
enum class Strategy : std::uint8_t { round_robin, random, local, least_load, weighted, hash };

// The words are "rr", "random", "local", "least-load", "weighted" and "hash".
GOAKT_INTERNAL_API std::string_view to_string(Strategy strategy);
GOAKT_INTERNAL_API std::optional<Strategy> parse_strategy(std::string_view word);

// Where the actors of a kind run.
struct PlacementPolicy {
  // For spawns that name no placement.
  Strategy strategy = Strategy::round_robin;
  // If it is set, only members with this role are chosen.
  std::string role = {};
  // The ids of members that are never chosen.
  std::vector<std::string> exclude = {};
  // PlacementRules::revision at the time of the last change.
  std::uint64_t version = 0;

  bool operator==(const PlacementPolicy&) const = default;
};

struct RebalanceOptions {
  // If it is set, only actors of this kind are moved.
  std::string kind = {};
  std::uint64_t max_moves = UINT64_MAX;
  // The accepted difference between the highest and the lowest load, in percent of the mean.
  std::uint32_t tolerance = 10;
  // The number of actors that move at the same time.
  std::uint32_t concurrency = 32;
  // Actors that have run on their node for a shorter time do not move.
  std::uint32_t min_age_ms = 60'000;

  bool operator==(const RebalanceOptions&) const = default;
};

// The rebalance that is running. It excludes a second one, and has what another member needs to
// continue if its owner fails.
struct RebalanceClaim {
  // The id of the member that runs it; empty if none is running.
  std::string owner = {};
  // Of the owner's process, in nanoseconds since 1970.
  std::int64_t birthdate = 0;
  // The caller who started it.
  std::string by = {};
  // `max_moves` is the number that remains.
  RebalanceOptions options = {};

  bool operator==(const RebalanceClaim&) const = default;
};

// Identifies the change that has set a policy or a pin.
struct RuleStamp {
  // In milliseconds since 1970, but later than all changes that its writer knew.
  std::uint64_t time = 0;
  // The process that has made the change.
  std::string writer = {};
  // Describes the concurrent change that a merge has discarded for this one, if there was one.
  std::string discarded = {};

  bool operator==(const RuleStamp&) const = default;
};

// What a copy of the rules knows of one writer.
struct RuleWriter {
  // The copy reflects the changes of the writer up to this time.
  std::uint64_t changed = 0;
  // When one of its rules was last removed. The writers with the oldest times are forgotten first.
  std::uint64_t removed = 0;

  bool operator==(const RuleWriter&) const = default;
};

// What operators have decided about the places of actors. It is one entry of the cluster's store.
// Plain value.
//
// Copies can be merged: the rules are an observed-remove map, whose version vector is `writers`. A
// copy that lacks a rule although it knows the change that has set it has removed that rule, so
// removals leave nothing behind.
struct GOAKT_INTERNAL_API PlacementRules {
  // A rule that was removed can return from a copy that has missed the changes of so many writers.
  static constexpr std::size_t kMaxIdleWriters = 256;
  // The policy under this name applies to all kinds without one of their own.
  static constexpr const char* kDefault = "default";

  // By kind, in lower case.
  std::map<std::string, PlacementPolicy> policies = {};
  // The id of a member by the name of an actor.
  std::map<std::string, std::string> pins = {};
  RebalanceClaim rebalance = {};
  // Counts the changes.
  std::uint64_t revision = 0;
  // By "kind/KIND" for policies, and "actor/NAME" for pins.
  std::map<std::string, RuleStamp> stamps = {};
  std::map<std::string, RuleWriter> writers = {};

  // To remove a rule, erase it from `policies` or `pins`. Call stamp() after any change.
  void set_policy(const std::string& kind, PlacementPolicy policy);
  void set_pin(const std::string& actor, std::string id);
  // Records that `writer` has made the changes since the last call. It must know all its earlier
  // changes.
  void stamp(const std::string& writer, std::uint64_t now);
  // Adds the changes that only `other` knows. Of two concurrent changes of one rule, the later one
  // wins, and any other change wins over a removal. Leaves `rebalance` as it is.
  void merge(const PlacementRules& other);

  struct Conflict {
    std::string rule;  // a key of `stamps`
    std::string kept;
    std::string discarded;
  };

  // Returns the rules for which a merge had to choose, and that have not been set since.
  std::vector<Conflict> conflicts() const;

  // Returns null if no policy applies.
  const PlacementPolicy* policy_of(std::string_view kind) const;
  // Returns an empty text if the actor is not pinned.
  std::string_view pin_of(const std::string& actor) const;

  std::string encode() const;
  // Returns nothing if the text is invalid.
  static std::optional<PlacementRules> decode(std::string_view text);
  bool operator==(const PlacementRules&) const = default;
};

}  // namespace goakt::cluster
