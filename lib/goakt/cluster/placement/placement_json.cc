#include "goakt/base/formats/json_struct.h"
#include "goakt/base/metrics/plausible_work.h"
#include "goakt/cluster/members/member_status.h"
#include "goakt/cluster/placement/journal_entry.h"
#include "goakt/cluster/placement/move_progress.h"
#include "goakt/durable/storage/marks/marks_json.h"

#include <algorithm>
#include <utility>

// The JSON forms of the values of placement. Nodes of other versions read the keys, so do not
// rename them. Unknown keys are ignored, and missing ones have their defaults.

namespace goakt {

static void json_fields(json_struct::Is<NodeWork> auto& work, auto field) {
  field("load", work.load);
  field("utilization", work.utilization);
}

}  // namespace goakt

namespace goakt::cluster {

static std::string_view to_json_text(NodeState state) {
  return to_string(state);
}

// A state of a later version is read as `cordoned`, so that the node gets no actors.
static void from_json_text(const std::string& text, NodeState& state) {
  state = NodeState::cordoned;
  for (const NodeState known :
       {NodeState::active, NodeState::draining, NodeState::drained, NodeState::leaving})
    if (text == to_json_text(known)) state = known;
}

static std::string to_json_text(const NodeAddress& node) {
  return node.text();
}

static void from_json_text(const std::string& text, NodeAddress& node) {
  node = NodeAddress(text);
}

static std::string to_json_text(const MemberId& id) {
  return id.text();
}

static void from_json_text(const std::string& text, MemberId& id) {
  id = MemberId(text);
}

static void json_fields(json_struct::Is<KindInterface> auto& kind, auto field) {
  field("name", kind.name);
  field("digest", kind.digest);
  field("features", kind.features);
}

static void json_fields(json_struct::Is<AppBuild> auto& build, auto field) {
  field("digest", build.digest);
  field("generation", build.generation);
  field("kinds", build.kinds);
}

static void json_fields(json_struct::Is<MemberStatus> auto& status, auto field) {
  field("id", status.id);
  field("remoting", status.remoting);
  field("birthdate", status.birthdate);
  field("sequence", status.sequence);
  field("state", status.state);
  field("weight", status.weight);
  field("app_version", status.app_version);
  field("app_build", status.app_build);
  field("reason", status.reason);
  field("by", status.by);
  field("since", status.since);
  field("database", status.database);
  field("grain_kinds", status.grain_kinds);
  field("unguarded_kinds", status.unguarded_kinds);
  field("durable_kinds", status.durable_kinds);
  field("grain_handlers", status.grain_handlers);
  field("lacks_database", status.lacks_database);
  field("is_overloaded", status.is_overloaded);
  field("is_unproven", status.is_unproven);
  field("work", status.work);
  field("datacenter", status.datacenter);
  field("is_evacuated", status.is_evacuated);
  field("serves_store", status.serves_store);
  field("roles", status.roles);
  field("store_owner", status.store_owner);
  field("marks", status.marks);
}

static void json_fields(json_struct::Is<PlannedMove> auto& move, auto field) {
  field("name", move.name);
  field("from", move.from);
  field("to", move.to);
}

static void json_fields(json_struct::Is<JournalHeader> auto& header, auto field) {
  field("owner", header.owner);
  field("type", header.type);
  field("target", header.target);
  field("by", header.by);
  field("request_id", header.request_id);
}

static void json_fields(json_struct::Is<JournalEntry> auto& entry, auto field) {
  field("header", entry.header);
  field("actors", entry.actors);
}

std::string MemberStatus::encode() const {
  return json_struct::write(*this).dump();
}

std::optional<MemberStatus> MemberStatus::decode(std::string_view text) {
  auto status = json_struct::parse<MemberStatus>(text);
  if (!status || status->id.empty() || status->weight < 0 || status->weight > kMaxWeight ||
      status->since < 0)
    return std::nullopt;
  status->work = plausible_work(status->work);
  return status;
}

std::string JournalEntry::encode() const {
  return json_struct::write(*this).dump();
}

std::optional<JournalEntry> JournalEntry::decode(std::string_view text) {
  return json_struct::parse<JournalEntry>(text);
}

Json outcomes_json(const std::vector<MoveOutcome>& outcomes, std::size_t limit,
                   const std::function<std::string(const MemberId&)>& name_of) {
  using Kind = MoveOutcome::Kind;
  Json actors = Json::array();
  std::size_t remaining = 0;
  for (const auto& [kind, move, losses_if_gone] : outcomes) {
    if (kind == Kind::failed || kind == Kind::unattempted || kind == Kind::stayed) ++remaining;
    if (actors.items().size() == limit) continue;
    Json actor;
    actor.set("from", name_of(move.from)).set("name", move.name);
    actor.set("outcome", to_string(kind)).set("reason", move.reason);
    if (kind == Kind::stayed) actor.set("reasonCode", to_string(move.stay));
    if (kind == Kind::moved || kind == Kind::restarted) actor.set("to", name_of(move.to));
    actors.push_back(std::move(actor));
  }
  const std::size_t truncated = outcomes.size() - actors.items().size();
  return {{"actors", std::move(actors)}, {"actorsTruncated", truncated}, {"remaining", remaining}};
}

}  // namespace goakt::cluster
