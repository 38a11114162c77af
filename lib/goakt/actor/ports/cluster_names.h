#pragma once

#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/ports/directory.h"

#include <functional>
#include <string_view>

namespace goakt::internal {

class System;

// Registers the names of this node's top-level actors in the actor registry (Directory), and
// resolves names to actors.
//
// A message that is sent by name to an actor on this node is normally delivered directly, without
// the Directory. An actor that has just started or moved here is an exception: earlier messages to
// its name may still wait for a lookup, or travel through its former node. For a while, new
// messages therefore also go through the Directory, so that they cannot overtake the earlier ones.
// The same holds for the paths of its descendants.
class ClusterNames final : public NameHooks {
 public:
  ClusterNames(System& system, Directory& directory) : system_(system), directory_(directory) {}

  Result<Pid> find(std::string_view name, NameUse use) override;
  void find_async(std::string_view name, std::function<void(Result<Pid>)> done) override;
  Status deliver(std::string_view name, Message& message) override;
  Status tell(std::string_view name, Message message) override;
  void claim(Cell& cell, CompletionPtr claimed) override;
  void on_started(Cell& cell, bool has_moved_here) override;
  void release(Cell& cell) override;
  bool on_arrival_failed(Cell& cell, const Arrival& arrival) override;

 private:
  Result<Pid> find_here(std::string_view name) const;
  // Returns true if messages by name go through the directory, given the result of find_here().
  bool needs_directory(std::string_view name, const Result<Pid>& local) const;
  // Blocks.
  Result<Pid> find_elsewhere(std::string_view name, NameUse use);

  System& system_;
  Directory& directory_;
};

}  // namespace goakt::internal
