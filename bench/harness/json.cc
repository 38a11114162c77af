#include "bench/harness/machine.h"
#include "bench/harness/report.h"

#include <nlohmann/json.hpp>

#include <cstdio>
#include <fstream>

namespace goakt::bench {

namespace {

std::string version_of(const std::string& program, const Options& options) {
  for (const Peer& peer : options.peers)
    if (peer.name == program) return peer.version;
  return git_revision();
}

// Returns what decides the rows of the figure, for bench/publish.py.
nlohmann::ordered_json goals_of(const Series& series, const std::vector<Judgement>& judgements) {
  auto goals = nlohmann::ordered_json::array();
  const auto add = [&](const char* type, const char* of, double goal, std::optional<double> reached,
                       Verdict verdict) {
    if (verdict == Verdict::none) return;
    goals.push_back({{"type", type},
                     {"of", of},
                     {"goal", goal},
                     {"reached", reached.value_or(0)},
                     {"met", verdict == Verdict::met}});
  };
  for (const Judgement& j : judgements) {
    if (j.series != &series) continue;
    const Goal& goal = *j.goal;
    const std::size_t before = goals.size();
    add("peer", goal.best_peer.peer, goal.best_peer.times_better, j.best_peer, j.best_peer_verdict);
    add("peer", goal.second_peer.peer, goal.second_peer.times_better, j.second_peer,
        j.second_peer_verdict);
    add("peer", "goakt", goal.goakt, j.goakt, j.goakt_verdict);
    add("anchor", goal.anchor.name, goal.anchor.factor, j.anchor, j.anchor_verdict);
    if (goals.size() == before)
      add("absolute", "", goal.absolute, series.summary().median, j.absolute_verdict);
  }
  return goals;
}

}  // namespace

bool write_json(const std::string& file, const Results& results, const Options& options) {
  nlohmann::ordered_json anchors;
  for (const Series& series : results.all())
    if (series.program == kAnchors) anchors[series.name] = series.summary().median;
  const auto judgements = judge(kGoals, results);
  const std::string draft = file + ".new";
  const std::string cpu = cpu_model();
  std::ofstream out(draft);
  const char* separator = "[\n";
  for (const Series& series : results.all()) {
    const Summary summary = series.summary();
    nlohmann::ordered_json object;
    object["program"] = series.program;
    object["version"] = version_of(series.program, options);
    object["name"] = series.name;
    object["unit"] = series.unit;
    object["reps"] = series.values.size();
    object["median"] = summary.median;
    object["min"] = summary.min;
    object["max"] = summary.max;
    object["noisy"] = summary.is_noisy();
    object["values"] = series.values;
    object["goals"] = goals_of(series, judgements);
    object["anchors"] = anchors;
    object["threads"] = series.threads;
    object["cpu"] = cpu;
    object["cpus"] = cpu_count();
    object["compiler"] = compiler();
    object["git"] = git_revision();
    object["quick"] = options.quick;
    out << separator << object.dump();
    separator = ",\n";
  }
  out << "\n]\n";
  out.close();
  return !out.fail() && std::rename(draft.c_str(), file.c_str()) == 0;
}

}  // namespace goakt::bench
