#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/inspection/outcomes.h"
#include "goakt/actor/inspection/work.h"
#include "goakt/actor/quarantine/quarantine.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/plugin/plugin.h"
#include "goakt/remote/reliable/flows.h"
#include "goakt/server/admin/forwarding/member_outcomes.h"
#include "goakt/server/admin/metrics/families.h"
#include "goakt/server/admin/metrics/per_kind.h"
#include "goakt/server/admin/resources/each_actor.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/stream/runtime/stream_metrics.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>
#include <vector>

namespace goakt::admin {

namespace {

constexpr std::size_t kMaxKinds = 50;

// The kinds with the most actors. All others are combined as "other", so that the number of time
// series is bounded.
std::vector<KindMetric> kinds_of(ActorSystem& system) {
  std::vector<KindMetric> kinds = system.kind_metrics();
  std::erase_if(kinds, [](const KindMetric& kind) { return kind.kind.empty(); });
  std::sort(kinds.begin(), kinds.end(), [](const KindMetric& a, const KindMetric& b) {
    return a.actors != b.actors ? a.actors > b.actors : a.kind < b.kind;
  });
  // goakt_grains has their number.
  for (KindMetric& kind : kinds)
    if (GrainAccess(system).options_of(kind.kind) != nullptr) kind.actors = 0;
  if (kinds.size() <= kMaxKinds) return kinds;
  KindMetric other;
  other.kind = "other";
  for (std::size_t i = kMaxKinds; i < kinds.size(); ++i) {
    const KindMetric& kind = kinds[i];
    other.actors += kind.actors;
    other.processed += kind.processed;
    other.failures += kind.failures;
    other.restarts += kind.restarts;
    other.reinstated += kind.reinstated;
    other.passivated += kind.passivated;
    other.stashed += kind.stashed;
    other.mailbox += kind.mailbox;
    for (std::size_t b = 0; b < PowerHistogram::kBuckets; ++b)
      other.processing.buckets[b] += kind.processing.buckets[b];
    other.processing.count += kind.processing.count;
    other.processing.sum += kind.processing.sum;
  }
  kinds.resize(kMaxKinds);
  kinds.push_back(std::move(other));
  return kinds;
}

metrics::Buckets in_seconds(const PowerHistogram& ns) {
  metrics::Buckets result{{}, ns.count, static_cast<double>(ns.sum) * 1e-9};
  for (const double bound : {1e-6, 1e-5, 1e-4, 1e-3, 1e-2, 0.1, 1.0, 10.0})
    result.buckets.emplace_back(bound, ns.at_most(static_cast<std::uint64_t>(bound * 1e9)));
  return result;
}

struct KindFamily {
  std::string_view name;
  MetricType type;
  std::string_view help;
  std::uint64_t KindMetric::*member;
};

constexpr KindFamily kKindFamilies[] = {
    {"goakt_actors", MetricType::gauge, "Number of user actors.", &KindMetric::actors},
    {"goakt_messages_processed_total", MetricType::counter,
     "Messages that user actors have handled.", &KindMetric::processed},
    {"goakt_message_failures_total", MetricType::counter, "Messages whose handler failed.",
     &KindMetric::failures},
    {"goakt_actor_restarts_total", MetricType::counter, "Restarts of user actors.",
     &KindMetric::restarts},
    {"goakt_actor_reinstated_total", MetricType::counter, "Suspended actors that were reinstated.",
     &KindMetric::reinstated},
    {"goakt_actor_passivated_total", MetricType::counter, "Actors stopped by passivation.",
     &KindMetric::passivated},
    {"goakt_stashed_messages", MetricType::gauge, "Messages in the stashes of actors.",
     &KindMetric::stashed},
};

void add_failure_metrics(Exposition& out, const operations::LocalNode& node) {
  constexpr std::pair<std::string_view, std::uint64_t OutcomeCounts::*> kCauses[] = {
      {"handler", &OutcomeCounts::failed_messages},
      {"start", &OutcomeCounts::failed_starts},
      {"restore", &OutcomeCounts::failed_restores}};
  const cluster::ClusterView view = node.view();
  const std::string version = version_of_application(view.self());
  out.family("goakt_failures_total", MetricType::counter,
             "Failures of actors, grains, activities and projections. A refusal is none.");
  for (const KindOutcomes& kind : count_failures(node.system()))
    for (const auto& [cause, count] : kCauses)
      if (kind.counts.*count > 0)
        out.sample({{"kind", kind.kind},
                    {"type", to_string(kind.type)},
                    {"cause", cause},
                    {"app_version", version}},
                   static_cast<double>(kind.counts.*count));
}

}  // namespace

// Visits every actor, unless none of these families is wanted.
void add_actor_metrics(Exposition& out, const operations::LocalNode& node) {
  add_failure_metrics(out, node);
  constexpr std::string_view kDurations = "goakt_message_processing_seconds";
  const auto is_wanted = [&out](const KindFamily& family) { return out.wants(family.name); };
  if (!out.wants(kDurations) && std::ranges::none_of(kKindFamilies, is_wanted)) return;
  const auto kinds = kinds_of(node.system());
  for (const KindFamily& family : kKindFamilies)
    per_kind(out, kinds, family.name, family.type, family.help, family.member);
  out.family(kDurations, MetricType::histogram,
             "Duration of message handlers; requires system.metrics.");
  for (const KindMetric& kind : kinds)
    if (kind.processing.count != 0) out.sample({{"kind", kind.kind}}, in_seconds(kind.processing));
}

void add_grain_metrics(Exposition& out, const operations::LocalNode& node) {
  const std::vector<GrainKindMetric> kinds = GrainAccess(node.system()).metrics();
  if (kinds.empty()) return;
  per_kind(out, kinds, "goakt_grains", MetricType::gauge, "Number of active grains.",
           &GrainKindMetric::active);
  per_kind(out, kinds, "goakt_grain_activations_total", MetricType::counter,
           "Activations of grains, including those that have failed.",
           &GrainKindMetric::activations);
  per_kind(out, kinds, "goakt_grain_activation_failures_total", MetricType::counter,
           "Activations of grains that have failed.", &GrainKindMetric::failed_activations);
  per_kind(out, kinds, "goakt_grain_version_moves_total", MetricType::counter,
           "Grains that have left for a newer member, because this one cannot read their state or "
           "a message.",
           &GrainKindMetric::moves_to_newer);
}

void add_stream_metrics(Exposition& out, const operations::LocalNode& node) {
  const std::vector<StreamMetric> streams = stream_metrics(node.system());
  if (streams.empty()) return;
  const auto per_stream = [&](std::string_view name, std::string_view help, auto value) {
    out.family(name, MetricType::counter, help);
    for (const StreamMetric& one : streams)
      out.sample({{"stream", one.name}}, static_cast<double>(std::invoke(value, one)));
  };
  per_stream("goakt_stream_elements_total", "Elements that have reached the end of a named stream.",
             &StreamMetric::elements);
  per_stream("goakt_stream_dropped_total",
             "Elements that an overflow has dropped, or that were skipped after an error.",
             &StreamMetric::dropped);
  per_stream("goakt_stream_errors_total", "Errors, including those that an operator has handled.",
             &StreamMetric::errors);
  per_stream(
      "goakt_stream_wait_seconds_total",
      "Time for which the end of a named stream has waited for elements.",
      [](const StreamMetric& one) { return std::chrono::duration<double>(one.waited).count(); });
}

void add_flow_metrics(Exposition& out, const operations::LocalNode& node) {
  using reliable::FlowStatus;
  const std::vector<FlowStatus> flows = reliable::Flows::of(node.system()).status();
  if (flows.empty()) return;
  const auto per_endpoint = [&](std::string_view name, MetricType type, std::string_view help,
                                auto value) {
    out.family(name, type, help);
    for (const FlowStatus& one : flows)
      out.sample({{"endpoint", one.endpoint},
                  {"role", one.role == Delivery::Role::consumer ? "consumer" : "producer"}},
                 static_cast<double>(one.*value));
  };
  per_endpoint("goakt_flow_peers", MetricType::gauge,
               "Other endpoints that an endpoint of reliable delivery is connected to.",
               &FlowStatus::peers);
  per_endpoint("goakt_flow_unconfirmed", MetricType::gauge,
               "Messages that an endpoint keeps until they are confirmed.",
               &FlowStatus::unconfirmed);
  per_endpoint("goakt_flow_confirmed_total", MetricType::counter, "Messages that were confirmed.",
               &FlowStatus::confirmed);
  per_endpoint("goakt_flow_failed_attempts_total", MetricType::counter,
               "Attempts of a consumer that have failed or were rejected.", &FlowStatus::repeated);
  per_endpoint("goakt_flow_dead_letters_total", MetricType::counter,
               "Messages that a consumer has given up.", &FlowStatus::dead_letters);
}

// The current mailbox depths of all user actors and grains. They are read one by one, because the
// counters by kind have neither these buckets nor the maximum.
void add_mailbox_metrics(Exposition& out, const operations::LocalNode& node) {
  if (!out.wants("goakt_mailbox_depth") && !out.wants("goakt_mailbox_depth_max")) return;
  metrics::Buckets depths{{0, 1, 10, 100, 1'000, 10'000, 100'000}};
  std::uint64_t fullest = 0;
  for_each_actor_and_grain(node.system(), false, [&](const Pid& pid) {
    const std::uint64_t depth = pid.mailbox_depth();
    depths.add(static_cast<double>(depth));
    fullest = std::max(fullest, depth);
  });
  out.family("goakt_mailbox_depth", MetricType::histogram,
             "Messages in the mailbox, one value per user actor or grain.");
  out.sample({}, depths);
  out.gauge("goakt_mailbox_depth_max", "Messages in the longest mailbox.",
            static_cast<double>(fullest));
}

void add_runtime_metrics(Exposition& out, const operations::LocalNode& node) {
  out.gauge("goakt_uptime_seconds", "Time since the actor system started.",
            std::chrono::duration<double>(node.system().uptime()).count());
  out.family("goakt_dead_letters_total", MetricType::counter,
             "Messages that could not be delivered or had no handler.");
  for (const DeadLetterCount& letters : dead_letters_by_cause(node.system()))
    out.sample({{"reason", letters.cause}}, static_cast<double>(letters.count));
  out.counter(
      "goakt_expired_asks_total",
      "Asks that were dropped before their handler, because their callers no longer waited.",
      static_cast<double>(expired_asks(node.system())));
  const DispatcherStats facts = inspect_dispatcher(node.system());
  out.gauge("goakt_dispatcher_workers", "Worker threads, which run actors.",
            static_cast<double>(facts.workers));
  out.gauge("goakt_dispatcher_busy_ratio", "Share of workers that are running actors.",
            facts.workers == 0
                ? 0
                : static_cast<double>(facts.busy) / static_cast<double>(facts.workers));
  const NodeWork work = measure_work(node.system());
  out.gauge("goakt_work_load", "Running and runnable actors for each worker, smoothed.", work.load);
  out.gauge("goakt_work_utilization_ratio",
            "Share of the workers' time in which they ran actors, smoothed.", work.utilization);
  out.counter("goakt_dispatcher_turns_total", "Turns of actors.", static_cast<double>(facts.turns));
  out.counter("goakt_dispatcher_steals_total", "Turns that a worker has taken from another one.",
              static_cast<double>(facts.steals));
  out.gauge("goakt_dispatcher_ready_queue", "Actors that are waiting for a worker.",
            static_cast<double>(facts.ready));
  out.family("goakt_pool_threads", MetricType::gauge, "Threads of the pools beside the workers.");
  for (const ThreadPoolStats& pool : facts.pools)
    out.sample({{"pool", pool.name}}, static_cast<double>(pool.threads));
  out.family("goakt_pool_queue", MetricType::gauge,
             "Tasks that are waiting for a thread of a pool.");
  for (const ThreadPoolStats& pool : facts.pools)
    out.sample({{"pool", pool.name}}, static_cast<double>(pool.queued));
  out.family("goakt_pool_saturated", MetricType::gauge,
             "1 while tasks have waited for a pool for longer than system.stall-timeout.");
  for (const ThreadPoolStats& pool : facts.pools)
    out.sample({{"pool", pool.name}}, pool.is_saturated);
  out.gauge("goakt_dispatcher_stalled_workers",
            "Workers that one handler has occupied for longer than system.stall-timeout.",
            static_cast<double>(facts.stalled));
  out.gauge("goakt_slow_handlers",
            "Handlers that stall a worker, and up to 100 that have waited for longer than "
            "system.wait-warning.",
            static_cast<double>(slow_handlers(node.system()).size()));
  const MemoryStatus memory = inspect_memory(node.system());
  out.gauge("goakt_memory_limit_bytes",
            "Memory that the node may use; 0 if it has no kind of grain.",
            static_cast<double>(memory.limit));
  out.gauge("goakt_memory_used_bytes", "Memory that counts toward the limit.",
            static_cast<double>(memory.in_use));
  out.gauge("goakt_memory_exhausted", "1 while the node activates no grains for lack of memory.",
            memory.is_exhausted ? 1 : 0);
  out.family("goakt_node_state", MetricType::gauge, "1 for the current state of the node.");
  const std::string_view current = own_state(node);
  for (const std::string_view state :
       {"active", "cordoned", "draining", "drained", "leaving", "stopping"})
    out.sample({{"state", state}}, state == current);
  out.family("goakt_node_info", MetricType::gauge,
             "Name of the actor system, and name and id of the node.");
  out.sample({{"system", node.system().name()}, {"node", node.name()}, {"id", node.id().text()}},
             1);
  out.family("goakt_build_info", MetricType::gauge, "Version and build of goaktd.");
  out.sample({{"version", GOAKT_VERSION}, {"build", library_build_id()}, {"impl", "cpp"}}, 1);
}

void add_quarantine_metrics(Exposition& out, const operations::LocalNode& node) {
  double quarantined = 0, actors = 0, types = 0;
  for (const Verdict& verdict : quarantine_of(node.system()).verdicts()) {
    if (verdict.scope == Verdict::Scope::actor)
      ++(verdict.until ? actors : quarantined);
    else if (verdict.scope != Verdict::Scope::takeovers)
      ++types;
  }
  out.gauge("goakt_actors_quarantined",
            "Actors and grains that no node starts because they have crashed two processes.",
            quarantined);
  out.gauge("goakt_actors_held_off",
            "Actors and grains that wait for the return of the node that they have crashed.",
            actors);
  out.gauge("goakt_message_types_held_off",
            "Types of messages that a kind refuses after crashes, wholly or in part.", types);
}

}  // namespace goakt::admin
