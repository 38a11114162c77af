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

struct Options {
  bool list = false;
  bool quick = false;
  bool force = false;
  int reps = 5;
  std::string only;      // regular expression over workload names
  std::string json;      // where to write the results
  std::string baseline;  // results of an earlier run to compare with
  std::string run;       // child role: this one workload, figures on standard output
  std::vector<Peer> peers;

  std::string error;  // "" when the command line was understood
};

Options parse_options(int argc, const char* const* argv);
extern const char* const kUsage;

}  // namespace goakt::bench
