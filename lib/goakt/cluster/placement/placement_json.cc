#include "goakt/cluster/members/integer_json.h"
#include "goakt/cluster/members/member_status.h"
#include "goakt/cluster/placement/journal_entry.h"
#include "goakt/cluster/placement/move_progress.h"
#include "goakt/cluster/placement/placement_rules.h"

#include <nlohmann/json.hpp>

#include <algorithm>

// The JSON forms of the values of placement, in one file because the library compiles slowly. The
// names of the members are the keys, which nodes of other versions read: do not rename them.
// Unknown keys are ignored, and missing ones have their defaults.

namespace goakt::cluster {

// A state of a later version is read as the first one, so that the node gets no actors.
NLOHMANN_JSON_SERIALIZE_ENUM(NodeState, {{NodeState::cordoned, "cordoned"},
                                         {NodeState::active, "active"},
                                         {NodeState::draining, "draining"},
                                         {NodeState::drained, "drained"},
                                         {NodeState::leaving, "leaving"}})

// A state of a later version is read as the first one, so that nothing is listed by mistake.
NLOHMANN_JSON_SERIALIZE_ENUM(FailureRecord::State, {{FailureRecord::State::dismissed, "dismissed"},
                                                    {FailureRecord::State::failed, "failed"},
                                                    {FailureRecord::State::returned, "returned"},
                                                    {FailureRecord::State::left, "left"}})

static void to_json(nlohmann::json& json, const NodeMeta& node) {
  json = node.to_json();
}

static void from_json(const nlohmann::json& json, NodeMeta& node) {
  node = NodeMeta::parse(json.get<std::string>()).value_or(NodeMeta());
}

static void to_json(nlohmann::json& json, Strategy strategy) {
  json = to_string(strategy);
}

static void from_json(const nlohmann::json& json, Strategy& strategy) {
  strategy = parse_strategy(json.get<std::string>()).value_or(Strategy::round_robin);
}

static void to_json(nlohmann::json& json, const NodeAddress& node) {
  json = node.text();
}

static void from_json(const nlohmann::json& json, NodeAddress& node) {
  node = NodeAddress(json.get<std::string>());
}

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(FailureRecord, node, birthdate, since, state, round,
                                                cluster_size)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(MemberStatus, id, remoting, birthdate, sequence,
                                                state, weight, app_version, reason, by, since,
                                                database, grain_kinds, grain_handlers,
                                                lacks_database, is_overloaded, absences)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(PlacementPolicy, strategy, role, exclude, version)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(RebalanceOptions, kind, max_moves, tolerance,
                                                concurrency, min_age_ms)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(RebalanceClaim, owner, birthdate, by, options)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(RuleStamp, time, writer, discarded)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(RuleWriter, changed, removed)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(PlacementRules, policies, pins, rebalance, revision,
                                                stamps, writers)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(PlannedMove, name, from, to)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(JournalHeader, owner, type, target, by, request_id)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(JournalEntry, header, actors)

namespace {

std::string write_json(const nlohmann::json& json) {
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

template <class T>
std::optional<T> read_json(std::string_view text) {
  try {
    return parse_integer_json(text).template get<T>();
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace

std::string MemberStatus::encode() const {
  return write_json(*this);
}

std::optional<MemberStatus> MemberStatus::decode(std::string_view text) {
  auto status = read_json<MemberStatus>(text);
  if (!status || status->id.empty() || status->weight < 0 || status->weight > kMaxWeight ||
      status->since < 0 || status->absences.size() > FailedMembers::kMaxEntries)
    return std::nullopt;
  return status;
}

std::string PlacementRules::encode() const {
  return write_json(*this);
}

std::optional<PlacementRules> PlacementRules::decode(std::string_view text) {
  return read_json<PlacementRules>(text);
}

std::string JournalEntry::encode() const {
  return write_json(*this);
}

std::optional<JournalEntry> JournalEntry::decode(std::string_view text) {
  return read_json<JournalEntry>(text);
}

std::string outcomes_json(const std::vector<MoveOutcome>& outcomes, std::size_t limit) {
  auto actors = nlohmann::json::array();
  for (const MoveOutcome& outcome : outcomes) {
    if (actors.size() == limit) break;
    nlohmann::json& actor = actors.emplace_back();
    actor["name"] = outcome.move.name;
    actor["outcome"] = to_string(outcome.kind);
    actor["from"] = outcome.move.from;
    if (outcome.kind == MoveOutcome::Kind::moved || outcome.kind == MoveOutcome::Kind::restarted)
      actor["to"] = outcome.move.to;
    actor["reason"] = outcome.move.reason;
  }
  nlohmann::json json;
  json["actorsTruncated"] = outcomes.size() - actors.size();
  json["actors"] = std::move(actors);
  json["remaining"] = std::ranges::count_if(outcomes, [](const MoveOutcome& outcome) {
    using Kind = MoveOutcome::Kind;
    return outcome.kind == Kind::failed || outcome.kind == Kind::unattempted ||
           outcome.kind == Kind::stayed;
  });
  return write_json(json);
}

}  // namespace goakt::cluster
