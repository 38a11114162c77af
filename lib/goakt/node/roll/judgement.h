#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/metrics/outcomes.h"
#include "goakt/cluster/records/roll.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

// Compares the new version of an application with the old one. All functions are pure.
namespace goakt::roll {

// How long a watch lasts if its result is clear, unless an operator says otherwise.
inline constexpr std::chrono::seconds kUsualWatch{3};

// One kind on all nodes of one version.
struct KindTotals {
  OutcomeCounts counts = {};  // since these nodes have started
  std::uint64_t actors = 0;
  std::uint64_t hanging = 0;
  std::string last_error = {};
};

// By kind.
using Totals = std::map<std::string, KindTotals>;
using Trials = std::map<std::string, records::KindTrial>;

GOAKT_INTERNAL_API void add_outcomes(Totals& totals, const Outcomes& of_node);

GOAKT_INTERNAL_API bool has_actors(const Totals& totals);

// What one comparison has found. The sentences name a kind, and are empty if none is concerned.
struct GOAKT_INTERNAL_API Verdict {
  // The new version fails more often than chance explains.
  std::string worse = {};
  // The evidence is thin. It counts if it is still there when the watch has lasted longer.
  std::string suspicion = {};
  // The new version has actors of a busy kind that have had few messages yet.
  bool awaits_messages = false;
  // Neither version has an actor.
  bool is_empty = false;

  // These end a watch that has lasted for `watched`, and is to last for `stable`. The first returns
  // an empty text unless the version is rejected.
  std::string rejection_after(Duration watched, Duration stable) const;
  bool passes_after(Duration watched, Duration stable) const;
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

// Returns how many of a cluster's nodes a rejection may take out of service.
constexpr std::size_t most_taken_out(std::size_t nodes) {
  return nodes / 2;
}

}  // namespace goakt::roll
