#include "goakt/server/admin/resources/actor_json.h"

#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/metric.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/supervisor.h"
#include "goakt/actor/system.h"
#include "goakt/base/formats/timestamp.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/resources/rates.h"
#include "goakt/server/admin/resources/visibility.h"

#include <ctime>

namespace goakt::admin {

namespace {

double seconds(std::chrono::milliseconds time) {
  return std::chrono::duration<double>(time).count();
}

Json actor_header(const Pid& pid, const operations::LocalNode& node, const char* kind) {
  Json json;
  json.set("kind", kind).set("name", pid.name()).set("address", pid.path());
  json.set("actorKind", pid.kind()).set("node", node.name()).set("impl", "cpp");
  if (const std::string parent = parent_name(pid); !parent.empty())
    json.set("parent", parent).set("path", full_path(pid));
  json.set("state", state_of(pid, node.is_paused())).set("relocatable", pid.is_relocatable());
  if (pid.is_system()) json.set("system", true);
  return json;
}

Json actor_metrics(const Pid& pid) {
  Json metrics;
  metrics.set("uptimeSeconds", seconds(pid.uptime())).set("processed", pid.processed_count());
  metrics.set("failures", pid.failure_count()).set("restarts", pid.restart_count());
  metrics.set("children", pid.children_count()).set("mailbox", pid.mailbox_depth());
  return metrics;
}

const char* mode_text(ReentrancyMode mode) {
  switch (mode) {
    case ReentrancyMode::allow_all:
      return "allow-all";
    case ReentrancyMode::stash_non_reentrant:
      return "stash-non-reentrant";
    default:
      return "off";
  }
}

Json supervisor_json(const Supervisor& supervisor) {
  constexpr const char* kDirectives[] = {"stop", "resume", "restart", "escalate"};
  Json directives = Json::array();
  const auto add = [&](std::string_view error, Directive directive) {
    Json rule;
    rule.set("error", error).set("directive", kDirectives[static_cast<std::size_t>(directive)]);
    directives.push_back(std::move(rule));
  };
  for (const auto& [error, directive] : supervisor.directives()) add(error, directive);
  // The name "*" is no error type, so it yields the directive for all other errors.
  if (const auto any = supervisor.directive_for("*")) add("*", *any);
  Json json;
  json.set("strategy", supervisor.strategy() == SupervisionStrategy::one_for_all ? "one-for-all"
                                                                                 : "one-for-one");
  json.set("maxRetries", supervisor.max_retries());
  if (supervisor.timeout().count() > 0)
    json.set("windowMs",
             std::chrono::duration_cast<std::chrono::milliseconds>(supervisor.timeout()).count());
  json.set("directives", std::move(directives));
  return json;
}

}  // namespace

Json passivation_json(const Passivation& passivation) {
  Json json;
  switch (passivation.kind()) {
    case Passivation::Kind::time_based:
      json.set("type", "time-based").set("timeoutMs", passivation.timeout().count());
      break;
    case Passivation::Kind::messages_count_based:
      json.set("type", "messages-count-based").set("messages", passivation.messages());
      break;
    case Passivation::Kind::long_lived:
      json.set("type", "long-lived");
      break;
  }
  return json;
}

std::string_view state_of(const Pid& pid, bool is_node_paused) {
  if (pid.is_suspended()) return "suspended";
  if (pid.is_stopping()) return "stopping";
  if (!pid.is_running()) return "stopped";
  return is_node_paused && !pid.is_system() ? "paused" : "running";
}

std::string parent_name(const Pid& pid) {
  const Pid parent = pid.parent();
  if (!parent || parent == pid || parent.is_system()) return {};
  return parent.name();
}

std::string full_path(const Pid& pid) {
  std::string path = pid.name();
  for (Pid above = pid.parent(); above && !above.is_system(); above = above.parent())
    path.insert(0, above.name() + "/");
  return path;
}

Json actor_summary(const Pid& pid, const operations::LocalNode& node) {
  Json json = actor_header(pid, node, "ActorSummary");
  json.set("metrics", actor_metrics(pid));
  return json;
}

Json actor_document(const Pid& pid, const operations::LocalNode& node, server::Role role,
                    Rates* rates) {
  Json json = actor_header(pid, node, "Actor");
  json.set("incarnation", pid.incarnation_id());
  if (const auto facts = inspect(pid)) {
    if (!pid.is_stopping()) json.set("stateSince", time_text(facts->state_since));
    if (pid.is_suspended()) json.set("stateReason", visible_error(facts->state_reason, role));
    json.set("singleton", facts->singleton);
    if (!facts->role.empty()) json.set("role", facts->role);
    Json passivation = passivation_json(facts->passivation);
    passivation.set("paused", facts->passivation_paused);
    json.set("passivation", std::move(passivation));
    Json stash;
    stash.set("enabled", facts->stashing).set("size", facts->stash_size);
    json.set("stash", std::move(stash));
    Json reentrancy;
    reentrancy.set("mode", facts->reentrancy ? mode_text(facts->reentrancy->mode) : "off");
    if (facts->reentrancy && facts->reentrancy->max_in_flight > 0)
      reentrancy.set("maxInFlight", facts->reentrancy->max_in_flight);
    json.set("reentrancy", std::move(reentrancy));
    if (!facts->mailbox.empty()) json.set("mailboxKind", facts->mailbox);
    static const Supervisor kDefault;
    json.set("supervisor", supervisor_json(facts->supervisor ? *facts->supervisor : kDefault));
    Json dependencies = Json::array();
    for (const std::string& id : facts->dependencies) dependencies.push_back(id);
    json.set("dependencies", std::move(dependencies));
  }
  Json metrics = actor_metrics(pid);
  if (const auto metric = pid.metric()) {
    metrics.set("reinstated", metric->reinstated).set("deadLetters", metric->dead_letters);
    metrics.set("stash", metric->stash_size);
    metrics.set("sinceLastMessageSeconds", seconds(metric->since_last_message));
    if (metric->last_processing.count() > 0)
      metrics.set("lastProcessingNanos", metric->last_processing.count());
  }
  if (rates != nullptr) {
    if (!rates->of(pid)) Rates::await_samples();
    if (const auto rate = rates->of(pid))
      metrics.set("ratePerSecond", rate->per_second).set("rateSeconds", rate->window_seconds);
  }
  json.set("metrics", std::move(metrics)).set("source", "live");
  return json;
}

std::string time_text(WallTime time) {
  return format_timestamp(time);
}

}  // namespace goakt::admin
