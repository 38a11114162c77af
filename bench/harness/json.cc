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

}  // namespace

bool write_json(const std::string& file, const Results& results, const Options& options) {
  nlohmann::ordered_json anchors;
  for (const Series& series : results.all())
    if (series.program == kAnchors) anchors[series.name] = series.summary().median;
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
