#pragma once

#include "goakt/base/formats/json.h"

#include <string>
#include <vector>

namespace goakt::admin {

// A finding, and the name of a member that reports it.
struct Observation {
  // A document Finding. Its kind may be one that only a later version has.
  Json finding;
  std::string observer;
};

// Returns the document ClusterCheck, which has one finding for each fault. The order of the
// observations does not matter.
//
// - Findings with the same kind and subject are one. It has the detail that its subject reports,
//   or else that of most members. It lists the other details as consequences, unless they are only
//   other members' views of its subject.
// - A finding becomes a consequence if its possible causes lead to exactly one fault. Only findings
//   that precede it in the table of kinds count, so there are no cycles.
// - A finding is critical if one of its consequences is. Critical findings come first.
Json make_report(const std::vector<Observation>& observations);

}  // namespace goakt::admin
