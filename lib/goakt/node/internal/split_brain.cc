#include "goakt/node/internal/split_brain.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/ports/move.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/cluster/names/io/actor_directory.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>

namespace goakt::node {

namespace {

// Stops the top-level actors. Those that no other node has taken over start again when this one has
// rejoined.
void give_up_actors(ActorSystem& system) {
  const RemoteAccess runtime(system);
  auto& directory = static_cast<cluster::ActorDirectory&>(*runtime.ports().directory);
  for (const Pid& actor : runtime.actors().top_level_actors()) {
    directory.offer_when_stopped(actor.name(), [](const auto&) {});
    stop_on_this_node(actor);
  }
  GrainAccess(system).give_up_all();
}

}  // namespace

void ActorPause::set_deadline(Reason reason, TimePoint deadline) {
  MutexLock lock(mutex_);
  deadlines_[static_cast<std::size_t>(reason)] = deadline;
  LocalActors(system_).pause_actors_at(std::ranges::min(deadlines_));
}

std::function<void(const cluster::SplitBrainStatus&)> obey_verdicts(
    ActorSystem& system, telemetry::AddEvent add_event, Logger log,
    std::shared_ptr<const cluster::CurrentView> view) {
  return [&system, add_event = std::move(add_event), is_paused = std::make_shared<bool>(false),
          log = std::move(log), view = std::move(view)](const cluster::SplitBrainStatus& status) {
    const cluster::NameOf name_of = std::bind_front(&cluster::NodeNames::of, &view->names());
    const bool was_paused = std::exchange(*is_paused, !status.runs_actors());
    const auto report = [&](LogLevel level, const char* type, const char* text) {
      log.log(level, text, {{"detail", status.describe(name_of)}});
      add_event(type, "", status.describe(name_of));
    };
    if (status.state == cluster::ResolverState::paused) {
      report(LogLevel::error, "split-brain.paused", "the cluster is split; actors are paused");
    } else if (status.state == cluster::ResolverState::down) {
      give_up_actors(system);
      report(LogLevel::error, "split-brain.down", "this side of the split has lost; actors stop");
    } else if (was_paused) {
      report(LogLevel::info, "split-brain.resolved", "the split is resolved; this node continues");
    }
  };
}

}  // namespace goakt::node
