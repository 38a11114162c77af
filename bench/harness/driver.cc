#include "bench/harness/driver.h"

#include "bench/harness/program.h"
#include "bench/harness/report.h"

#include <cstdio>
#include <map>
#include <regex>
#include <utility>

namespace goakt::bench {

namespace {

class Driver {
 public:
  Driver(const Options& options, const std::string& self)
      : options_(options), ours_(std::string(kOurs), {self}) {
    const std::regex only(options.only, std::regex::ECMAScript);
    for (const Benchmark& benchmark : benchmarks())
      if (std::regex_search(benchmark.name, only)) workloads_.emplace_back(benchmark.name);
    for (const Peer& peer : options.peers) peers_.emplace_back(peer.name, peer.command);
  }

  void repeat(int repetition) {
    std::fprintf(stderr, "repetition %d: anchors", repetition);
    run(std::string(kAnchors), "anchors", ours_, "--run=anchors");
    for (const std::string& workload : workloads_) {
      std::fprintf(stderr, ", %s", workload.c_str());
      run(ours_.name(), workload, ours_, "--run=" + workload);
      for (Program& peer : peers_)
        if (peer.offers(workload)) run(peer.name(), workload, peer, workload);
    }
    std::fprintf(stderr, "\n  seconds:");
    for (const auto& [program, seconds] : std::exchange(seconds_, {}))
      std::fprintf(stderr, " %s %.0f", program.c_str(), seconds);
    std::fprintf(stderr, "\n");
  }

  Measured finish() {
    for (const Program& peer : peers_) {
      if (peer.trouble().empty()) continue;
      std::fprintf(stderr, "%s: --list: %s\n", peer.name().c_str(), peer.trouble().c_str());
      measured_.has_failures = true;
    }
    return std::move(measured_);
  }

 private:
  void run(const std::string& as, const std::string& workload, const Program& program,
           const std::string& argument) {
    const auto start = Clock::now();
    const Output output = program.run(argument, options_.quick);
    seconds_[as] += seconds_since(start);
    if (!output.trouble.empty()) {
      std::fprintf(stderr, "\n%s: %s: %s\n", as.c_str(), workload.c_str(), output.trouble.c_str());
      measured_.has_failures = true;
      return;
    }
    for (const Figure& figure : output.figures)
      measured_.results.add(as, workload, figure, output.threads);
    save();
  }

  void save() {
    if (options_.json.empty() || write_json(options_.json, measured_.results, options_)) return;
    std::fprintf(stderr, "\ngoakt_bench: cannot write %s\n", options_.json.c_str());
    measured_.has_failures = true;
  }

  const Options& options_;
  Program ours_;
  std::vector<Program> peers_;
  std::vector<std::string> workloads_;
  std::map<std::string, double> seconds_;  // of each program in this repetition
  Measured measured_;
};

}  // namespace

Measured measure(const Options& options, const std::string& self) {
  Driver driver(options, self);
  for (int r = 1; r <= options.reps; ++r) driver.repeat(r);
  return driver.finish();
}

}  // namespace goakt::bench
