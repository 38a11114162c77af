#include "command.h"

namespace goaktctl {

std::vector<Command> all_commands() {
  std::vector<Command> all;
  for (const auto& list :
       {actor_commands,     tree_commands,       top_commands,        message_commands,
        grain_commands,     kind_commands,       schedule_commands,   deadletter_commands,
        event_commands,     log_commands,        metric_commands,     trace_commands,
        node_commands,      health_commands,     version_commands,    config_commands,
        operation_commands, bench_commands,      wait_commands,       cluster_commands,
        placement_commands, topic_commands,      context_commands,    api_commands,
        schema_commands,    debug_commands,      completion_commands, help_commands,
        discovery_commands, datacenter_commands, quarantine_commands, state_commands,
        projection_commands}) {
    for (Command& command : list()) all.push_back(std::move(command));
  }
  return all;
}

std::string Command::path() const {
  std::string path(noun);
  return verb.empty() ? path : path.append(" ").append(verb);
}

std::string_view about_noun(std::string_view noun) {
  struct NounSummary {
    std::string_view noun;
    std::string_view summary;
  };

  constexpr NounSummary kSummaries[] = {
      {"actor", "Manage actors"},
      {"cluster", "Inspect the cluster"},
      {"config", "Inspect, validate and reload the configuration of a node"},
      {"context", "Manage contexts: named sets of connection settings"},
      {"dc", "Manage datacenters"},
      {"deadletter", "Inspect and replay dead letters"},
      {"debug", "Collect diagnostic information"},
      {"discovery", "Inspect how members find each other"},
      {"event", "Show actor and cluster events"},
      {"grain", "Inspect and call grains"},
      {"kind", "Inspect registered kinds of actors and grains"},
      {"log", "Show node logs"},
      {"node", "Manage nodes"},
      {"op", "Manage long-running operations"},
      {"placement", "Manage the placement of actors on nodes"},
      {"projection", "Inspect and repair the projections that follow the feed of events"},
      {"quarantine", "Manage actors that have crashed their processes"},
      {"reminder", "Manage the reminders of durable actors"},
      {"schedule", "Manage scheduled messages"},
      {"state", "Inspect and repair the stored state of durable actors"},
      {"topic", "Inspect and use publish-subscribe topics"},
      {"type", "Inspect message types"},
  };
  for (const NounSummary& each : kSummaries)
    if (noun == each.noun) return each.summary;
  return "";
}

}  // namespace goaktctl
