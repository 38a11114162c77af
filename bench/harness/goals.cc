#include "bench/harness/goals.h"

#include <algorithm>

namespace goakt::bench {

namespace {

// Turns any figure into "more is better".
double rate(double value, std::string_view unit) {
  return lower_is_better(unit) ? 1 / value : value;
}

Verdict verdict_of(bool is_met) {
  return is_met ? Verdict::met : Verdict::missed;
}

Verdict verdict_of(std::optional<double> ratio, double goal) {
  return ratio && goal > 0 ? verdict_of(*ratio >= goal) : Verdict::none;
}

Verdict combine(std::initializer_list<Verdict> verdicts) {
  Verdict all = Verdict::none;
  for (const Verdict verdict : verdicts) {
    if (verdict == Verdict::missed) return Verdict::missed;
    if (verdict == Verdict::met) all = Verdict::met;
  }
  return all;
}

double anchor_quotient(const Goal& goal, const Series& series, const Results& results) {
  if (goal.anchor.name == nullptr) return 0;
  const Series* anchor = results.find(kAnchors, goal.anchor.name);
  double scale = 1;
  if (anchor == nullptr) {
    anchor = results.find(kOurs, goal.anchor.name);
  } else if (anchor->unit == "M/s" || anchor->unit == "MB/s") {
    scale = 1e6 / goal.anchor.bytes;
  }
  if (anchor == nullptr) return 0;
  const double median = anchor->summary().median * scale;
  return median > 0 ? series.summary().median / median : 0;
}

}  // namespace

const char* baseline_anchor(std::string_view figure, std::string_view unit) {
  for (const Goal& goal : kGoals) {
    if (figure != goal.figure || goal.anchor.name == nullptr) continue;
    const std::string_view name = goal.anchor.name;
    if (name.find('.') == std::string_view::npos) return goal.anchor.name;
  }
  if (unit == "ns") return "atomic_inc";
  if (unit == "actors/s") return "malloc64";
  if (unit == "msg/s" || unit == "op/s") return "lifo_1p1c";
  return nullptr;
}

std::string_view verdict_name(Verdict verdict) {
  switch (verdict) {
    case Verdict::met:
      return "met";
    case Verdict::missed:
      return "missed";
    case Verdict::none:
      break;
  }
  return "-";
}

std::optional<double> ratio_to(std::string_view peer, std::string_view figure,
                               std::string_view peer_figure, const Results& results) {
  if (peer == kEveryPeer) {
    std::optional<double> lowest;
    for (const std::string& each : results.peers())
      if (const auto ratio = ratio_to(each, figure, peer_figure, results))
        lowest = std::min(*ratio, lowest.value_or(*ratio));
    return lowest;
  }
  const Series* ours = results.find(kOurs, figure);
  const Series* theirs = results.find(peer, peer_figure);
  if (ours == nullptr || theirs == nullptr) return std::nullopt;
  if (ours->summary().median <= 0 || theirs->summary().median <= 0) return std::nullopt;
  return rate(ours->summary().median, ours->unit) / rate(theirs->summary().median, theirs->unit);
}

std::vector<Judgement> judge(std::span<const Goal> goals, const Results& results) {
  std::vector<Judgement> judgements;
  for (const Goal& goal : goals) {
    const Series* series = results.find(kOurs, goal.figure);
    if (series == nullptr) continue;
    const std::string_view theirs = goal.peer_figure != nullptr ? goal.peer_figure : goal.figure;
    const bool is_cost = lower_is_better(series->unit);
    const double median = series->summary().median;
    Judgement j;
    j.goal = &goal;
    j.series = series;
    if (goal.best_peer.peer != nullptr)
      j.best_peer = ratio_to(goal.best_peer.peer, goal.figure, theirs, results);
    if (goal.second_peer.peer != nullptr)
      j.second_peer = ratio_to(goal.second_peer.peer, goal.figure, theirs, results);
    j.goakt = ratio_to("goakt", goal.figure, theirs, results);
    j.best_peer_verdict = verdict_of(j.best_peer, goal.best_peer.times_better);
    j.second_peer_verdict = verdict_of(j.second_peer, goal.second_peer.times_better);
    j.goakt_verdict = verdict_of(j.goakt, goal.goakt);
    j.anchor = anchor_quotient(goal, *series, results);
    if (j.anchor > 0)
      j.anchor_verdict =
          verdict_of(is_cost ? j.anchor <= goal.anchor.factor : j.anchor >= goal.anchor.factor);
    if (goal.absolute > 0)
      j.absolute_verdict = verdict_of(is_cost ? median <= goal.absolute : median >= goal.absolute);
    j.overall =
        combine({j.best_peer_verdict, j.second_peer_verdict, j.goakt_verdict, j.anchor_verdict});
    if (j.overall == Verdict::none) j.overall = j.absolute_verdict;
    judgements.push_back(std::move(j));
  }
  return judgements;
}

}  // namespace goakt::bench
