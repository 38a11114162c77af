#pragma once

#include <string>
#include <vector>

namespace goakt::bench {

// Another program that offers the same workloads.
struct Peer {
  std::string name;
  std::string version;  // of the actor system that it measures; may be empty
  std::vector<std::string> command;
};

// The workloads that bench/results.md publishes.
inline constexpr const char* kPublishedWorkloads =
    "^((tell-(1-1|2-1|2-2|fan)|ask|ping-pong)(-node)?|spawn-1m|grain-(tell|ask|activate)|"
    "remote-(tell|ask|ask-actor|ask-256)|cluster-(spawn|lookup|tell)|map-(get|put)|relocate-leave|"
    "stream-.*|durable-sqlite|counts-.*)$";

struct Options {
  bool list = false;
  bool budget = false;
  bool quick = false;
  bool force = false;
  int reps = 5;
  std::string only = kPublishedWorkloads;  // regular expression over workload names
  std::string json;                        // where to write the results
  std::string baseline;                    // results of an earlier run to compare with
  std::string run;  // child role: this one workload, figures on standard output
  std::vector<Peer> peers;

  std::string error;  // "" when the command line was understood
};

Options parse_options(int argc, const char* const* argv);
extern const char* const kUsage;

}  // namespace goakt::bench
