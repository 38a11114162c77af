#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/problem/problem_details.h"
#include "goakt/cluster/placement/choose_node.h"
#include "goakt/cluster/placement/placement_rules.h"
#include "goakt/plugin/schema/message_types.h"
#include "goakt/server/common/fields.h"

#include <memory>
#include <vector>

// The placement rules as the document that operators read, edit and apply. Each error has a JSON
// pointer, from which goaktctl derives the line. Pure.

namespace goakt::admin {

Json rules_document(const cluster::PlacementRules& rules);

// Changes the members of the policy that the object has.
void read_policy_fields(server::Fields& fields, cluster::PlacementPolicy& policy);

// Adds the members that differ from their defaults.
void write_zone_rules(const cluster::ZoneRules& zones, Json& policy);

// The current placement rules and members of the cluster. They are needed to validate new placement
// rules that an operator submits.
struct RulesContext {
  // Rules that equal these are accepted, so that an absent node does not block other changes.
  cluster::PlacementRules current = {};
  std::vector<cluster::Host> hosts = {};
  std::vector<cluster::PlacedActor> actors = {};
  std::shared_ptr<const schema::MessageTypes> types = {};
  WallTime now = {};
  // Accepts unknown nodes, kinds and types, and rules that no member satisfies.
  bool is_forced = false;
};

// Only such a pin is checked against RulesContext::actors.
bool has_new_pin(const Json& document, const cluster::PlacementRules& current);

// Returns the rules and the revision of the document. Problem: invalid_argument.
OrProblem<cluster::PlacementRules> read_rules_document(const Json& document,
                                                       const RulesContext& context);

// The same for a part of another document. The result is incomplete if it adds errors.
cluster::PlacementRules read_rules_document(const Json& document, const RulesContext& context,
                                            std::vector<FieldError>& errors);

Json differences_json(const std::vector<cluster::PlacementRules::Difference>& changes);

// Makes the rules those of a document, which settles their conflicts. Returns the differences.
std::vector<cluster::PlacementRules::Difference> replace_rules(cluster::PlacementRules& rules,
                                                               cluster::PlacementRules wanted);

}  // namespace goakt::admin
