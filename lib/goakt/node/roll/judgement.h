#pragma once

#include "goakt/base/export.h"
#include "goakt/base/metrics/outcomes.h"
#include "goakt/cluster/records/roll.h"

#include <cstdint>
#include <map>
#include <string>

// Compares the new version of an application with the old one. All functions are pure.
namespace goakt::roll {

// One kind on all nodes of one version.
struct KindTotals {
  records::Attempts attempts = {};  // since these nodes have started
  std::uint64_t failed_starts = 0;  // also because of a snapshot
  std::uint64_t actors = 0;
  std::uint64_t hanging = 0;
  std::string last_error = {};
};

// By kind.
using Totals = std::map<std::string, KindTotals>;
using Trials = std::map<std::string, records::KindTrial>;

GOAKT_INTERNAL_API void add_outcomes(Totals& totals, const Outcomes& of_node);

// Sentences that name a kind. Each is empty if no kind is concerned.
struct Verdict {
  // The new version fails more often than chance explains.
  std::string worse = {};
  // The evidence is thin. It counts if it is still there when the watch has lasted longer.
  std::string suspicion = {};
  // The suspicion rests on more than one failure of a kind, or on a handler that still hangs.
  bool is_suspicion_firm = false;
  // The new version has actors of a busy kind that have had few messages yet.
  bool awaits_messages = false;
};

// Begins a watch. What has happened before counts only for the kinds that have not passed yet.
GOAKT_INTERNAL_API void mark(Trials& trials, const Totals& old_version, const Totals& new_version);
// Also notes the kinds whose old handlers hang.
GOAKT_INTERNAL_API Verdict judge(Trials& trials, const Totals& old_version,
                                 const Totals& new_version);
// Ends a watch that has found nothing.
GOAKT_INTERNAL_API void note_passed(Trials& trials, const Totals& new_version);

// Returns how many of a kind's actors the new version gets for its trial.
constexpr std::uint64_t share_of(std::uint64_t actors) {
  return actors < 20 ? std::uint64_t{actors != 0} : actors / 20;
}

}  // namespace goakt::roll
