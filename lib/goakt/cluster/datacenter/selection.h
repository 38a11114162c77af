#pragma once

#include "goakt/actor/spawn_options.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/datacenter/core/controller.h"
#include "goakt/cluster/lease/datacenter_facts.h"

#include <string>
#include <string_view>
#include <vector>

// Finds datacenters among records. All functions are pure.
namespace goakt::datacenter {

// The two parts of an actor name of the form ACTOR@DATACENTER. Both are views into the string that
// was parsed.
struct QualifiedName {
  std::string_view actor;
  // Empty if the text names none.
  std::string_view datacenter = {};
};

GOAKT_INTERNAL_API QualifiedName split_name(std::string_view text);

bool matches(const DatacenterSelector& selector, const Record& record);
// Returns a text like "region=eu,tier=gold".
GOAKT_INTERNAL_API std::string describe(const DatacenterSelector& selector);

// Returns the active datacenters that match. The order depends on the actor's name alone, so that
// names are spread evenly and a repeated spawn reaches the same datacenter. Errors:
// datacenter_record_not_found, no_eligible_node (all that match are drained).
[[nodiscard]] Result<std::vector<Record>> rank(std::vector<Record> records,
                                               const DatacenterSelector& selector,
                                               std::string_view actor);

// Returns the datacenter with that id, or else the only one with that name. Errors:
// datacenter_record_not_found, ambiguous_name.
[[nodiscard]] GOAKT_INTERNAL_API Result<Record> find_record(const std::vector<Record>& records,
                                                            std::string_view name);

// Returns the active, the drained and the failed datacenters, by id.
GOAKT_INTERNAL_API std::vector<Record> listed_records(const Snapshot& snapshot);
// As find_record(), but also finds a failed datacenter unless a running one has that name.
[[nodiscard]] GOAKT_INTERNAL_API Result<Record> find_listed(const Snapshot& snapshot,
                                                            std::string_view name);
GOAKT_INTERNAL_API bool has_failed(const Snapshot& snapshot, const std::string& id);

// Returns the highest epoch that a datacenter has published for the store. Failed ones count too,
// because their changes remain the latest. Of equal claims, that of the first name wins.
GOAKT_INTERNAL_API cluster::StoreClaim latest_claim(const Snapshot& snapshot,
                                                    const std::string& store);

// Returns why a stale snapshot cannot be used: datacenter_not_ready or datacenter_stale_records.
GOAKT_INTERNAL_API Error staleness_error(const Snapshot& snapshot);

}  // namespace goakt::datacenter
