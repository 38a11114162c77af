#pragma once

#include "goakt/cluster/members/heartbeat.h"

#include <filesystem>

namespace goakt::node {

// A lock file that identifies the previous process of this node, so that a restart need not wait
// until that process times out. Each process writes its key to the file and keeps the file locked.
// A process that gets the lock therefore knows that the previous writer has ended.
class ProcessFile {
 public:
  ProcessFile(const std::filesystem::path& path, cluster::ProcessKey self);
  ~ProcessFile();
  ProcessFile(const ProcessFile&) = delete;
  ProcessFile& operator=(const ProcessFile&) = delete;

  // Returns 0 if the file is new, is in use, or cannot be written.
  cluster::ProcessKey predecessor() const { return predecessor_; }

 private:
  int descriptor_ = -1;
  cluster::ProcessKey predecessor_ = 0;
};

}  // namespace goakt::node
