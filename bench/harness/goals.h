#pragma once

#include "bench/harness/results.h"

#include <optional>
#include <span>
#include <string_view>
#include <vector>

// What each figure must reach, and whether it did.
//
// "Better" is always a factor above 1: our rate is divided by the peer's rate; for times and sizes
// the peer's value is divided by ours. Only peers of the same run are compared.
namespace goakt::bench {

// As the peer of a goal, this stands for the best of those that were measured.
inline constexpr const char* kEveryPeer = "every peer";

struct PeerGoal {
  const char* peer = nullptr;
  double times_better = 0;
};

struct AnchorGoal {
  const char* name = nullptr;  // an anchor, or another figure of ours
  double factor = 0;           // rates: at least that many times it; times and sizes: at most
  double bytes = 1;            // of a message, where the anchor counts megabytes
};

struct Goal {
  const char* row;
  const char* figure;
  PeerGoal best_peer = {};
  PeerGoal second_peer = {};
  double goakt = 0;  // times better than GoAkt; 0: no such goal
  AnchorGoal anchor = {};
  double absolute = 0;  // for times and rates, on the reference host only
  // The peers' figure that ours is compared with, if it has another name there.
  const char* peer_figure = nullptr;
};

extern const std::span<const Goal> kGoals;

// The anchor that a figure's development is judged by, or null (sizes and plain seconds).
const char* baseline_anchor(std::string_view figure, std::string_view unit);

enum class Verdict { none, met, missed };

std::string_view verdict_name(Verdict verdict);

struct Judgement {
  const Goal* goal = nullptr;
  const Series* series = nullptr;
  // Ours : peer; empty if that peer was not measured.
  std::optional<double> best_peer;
  std::optional<double> second_peer;
  std::optional<double> goakt;
  double anchor = 0;  // quotient figure / anchor
  Verdict best_peer_verdict = Verdict::none;
  Verdict second_peer_verdict = Verdict::none;
  Verdict goakt_verdict = Verdict::none;
  Verdict anchor_verdict = Verdict::none;
  Verdict absolute_verdict = Verdict::none;
  // Of all ratios; of the absolute figure where the row has no ratio.
  Verdict overall = Verdict::none;
};

// One for each goal whose figure was measured.
std::vector<Judgement> judge(std::span<const Goal> goals, const Results& results);

// How many times better our `figure` is than the peer's `peer_figure`; empty if one is missing or
// zero.
std::optional<double> ratio_to(std::string_view peer, std::string_view figure,
                               std::string_view peer_figure, const Results& results);

}  // namespace goakt::bench
