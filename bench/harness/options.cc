#include "bench/harness/options.h"

#include <charconv>
#include <sstream>
#include <string_view>

namespace goakt::bench {

const char* const kUsage = R"(usage: goakt_bench [options]
  --list            the workloads and what they do
  --only=REGEX      the workloads whose name contains a match (default: the published ones)
  --budget          compare allocations and round trips with their budgets; works on a busy machine
  --reps=N          repetitions, interleaved (default 5)
  --quick           a twentieth of the counts and one repetition: shows only that all runs
  --force           run although the machine is busy
  --json=FILE       write every value; the file is updated after each workload
  --baseline=FILE   compare with the JSON of an earlier run: warns 10 % below, exit 4 30 % below
  --peer=NAME[@VERSION]:CMD
                    run this program's workloads in turn with ours ('CMD --list', 'CMD WORKLOAD')
  --run=WORKLOAD    one repetition in this process, no table (for profilers)
environment:
  GOAKT_BENCH_POSTGRES  URL of a scratch database; adds the workloads *-postgres
exit: 0 fine, 1 a workload failed, 2 usage, 3 machine busy, 4 worse than the baseline or a budget
)";

namespace {

bool parse_peer(std::string_view value, Options& options) {
  const auto colon = value.find(':');
  if (colon == std::string_view::npos) return false;
  const std::string_view label = value.substr(0, colon);
  const auto at = label.find('@');
  Peer peer;
  peer.name = label.substr(0, at);
  if (at != std::string_view::npos) peer.version = label.substr(at + 1);
  std::istringstream words{std::string(value.substr(colon + 1))};
  for (std::string word; words >> word;) peer.command.push_back(word);
  if (peer.name.empty() || peer.command.empty()) return false;
  options.peers.push_back(std::move(peer));
  return true;
}

bool parse_count(std::string_view value, int& out) {
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), out);
  return error == std::errc{} && end == value.data() + value.size() && out >= 1 && out <= 1000;
}

}  // namespace

Options parse_options(int argc, const char* const* argv) {
  Options options;
  bool reps_given = false;
  for (int i = 1; i < argc; ++i) {
    const std::string_view argument = argv[i];
    const auto equals = argument.find('=');
    const std::string_view key = argument.substr(0, equals);
    const bool has_value = equals != std::string_view::npos;
    const std::string value(has_value ? argument.substr(equals + 1) : "");
    bool understood = !has_value;
    if (key == "--list" && !has_value) {
      options.list = true;
    } else if (key == "--budget" && !has_value) {
      options.budget = true;
    } else if (key == "--quick" && !has_value) {
      options.quick = true;
    } else if (key == "--force" && !has_value) {
      options.force = true;
    } else if (key == "--reps" && has_value) {
      understood = reps_given = parse_count(value, options.reps);
    } else if (key == "--peer" && has_value) {
      understood = parse_peer(value, options);
    } else {
      std::string* text = key == "--only"       ? &options.only
                          : key == "--json"     ? &options.json
                          : key == "--baseline" ? &options.baseline
                          : key == "--run"      ? &options.run
                                                : nullptr;
      understood = text != nullptr && !value.empty();
      if (understood) *text = value;
    }
    if (!understood) {
      options.error = "not understood: " + std::string(argument);
      return options;
    }
  }
  if (options.quick && !reps_given) options.reps = 1;
  return options;
}

}  // namespace goakt::bench
