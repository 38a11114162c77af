#include "goakt/remote/actor_calls.h"

#include "goakt/base/checked_time.h"
#include "goakt/remote/internal/actor_spec.h"
#include "goakt/remote/wire/durations.h"

#include <chrono>
#include <internal/remoting.pb.h>
#include <utility>

namespace goakt::remote {

using namespace internalpb;
using wire::about;
using wire::Encoded;
using wire::expect;

namespace {

// Sets the fields that RemoteSpawnRequest and RemoteSpawnChildRequest have in common.
template <class Answer, class Query>
Encoded<Address> encode_spawn(const RemoteSpawn& spawn, const HostPort& node, Query query) {
  query.set_host(node.host);
  query.set_port(node.port);
  query.set_actor_name(spawn.name);
  query.set_actor_type(spawn.kind);
  if (spawn.options.unique) query.mutable_extension()->set_unique(true);
  if (!spawn.options.passivation && !spawn.options.long_lived)
    query.mutable_extension()->set_kind_passivation(true);
  GOAKT_CHECK(write_options(spawn.options, spawn.singleton, query));
  return expect<Address, Answer>(
      std::move(query), [](const Answer& answer) { return wire::address_in(answer.address()); });
}

ActorMetric read_actor_metric(const RemoteMetricResponse& answer) {
  const Metric& received = answer.metric();
  ActorMetric metric;
  metric.dead_letters = received.deadletters_count();
  metric.children = received.children_count();
  metric.uptime = std::chrono::duration_cast<std::chrono::seconds>(
      saturated(std::chrono::seconds(received.uptime())));
  metric.since_last_message = std::chrono::duration_cast<std::chrono::milliseconds>(
      wire::to_nanoseconds(received.latest_processed_duration()));
  metric.restarts = received.restart_count();
  metric.processed = received.processed_count();
  metric.stash_size = received.stash_size();
  metric.failures = received.failure_count();
  metric.reinstated = received.reinstate_count();
  return metric;
}

}  // namespace

Encoded<Address> RemoteSpawn::encode(const HostPort& node) const {
  if (parent.empty()) {
    RemoteSpawnRequest query;
    if (!options.role.empty()) query.set_role(options.role);
    return encode_spawn<RemoteSpawnResponse>(*this, node, std::move(query));
  }
  RemoteSpawnChildRequest query;
  query.set_parent(parent);
  query.mutable_extension()->set_any_kind(true);
  query.mutable_extension()->set_role(options.role);
  return encode_spawn<RemoteSpawnChildResponse>(*this, node, std::move(query));
}

std::optional<std::string> encode_options(const SpawnOptions& options,
                                          const std::optional<Singleton>& singleton) {
  internalpb::Actor record;
  if (!write_options(options, singleton, record)) return std::nullopt;
  record.clear_relocatable();
  return record.SerializeAsString();
}

Encoded<void> CommandActor::encode(const HostPort& node) const {
  if (verb == Verb::stop) return expect<RemoteStopResponse>(about<RemoteStopRequest>(node, name));
  auto exchange = verb == Verb::restart
                      ? expect<RemoteReSpawnResponse>(about<RemoteReSpawnRequest>(node, name))
                      : expect<RemoteReinstateResponse>(about<RemoteReinstateRequest>(node, name));
  exchange.if_missing = [] { return Status(); };
  return exchange;
}

Encoded<bool> IsInState::encode(const HostPort& node) const {
  auto query = about<RemoteStateRequest>(node, name);
  query.set_state(static_cast<internalpb::State>(state));
  return expect<Response, RemoteStateResponse>(std::move(query),
                                               [](const auto& answer) { return answer.state(); });
}

Encoded<std::string> GetKind::encode(const HostPort& node) const {
  return expect<Response, RemoteKindResponse>(about<RemoteKindRequest>(node, name),
                                              [](const auto& answer) { return answer.kind(); });
}

Encoded<std::string> GetRole::encode(const HostPort& node) const {
  return expect<Response, RemoteRoleResponse>(about<RemoteRoleRequest>(node, name),
                                              [](const auto& answer) { return answer.role(); });
}

Encoded<Passivation> GetPassivation::encode(const HostPort& node) const {
  return expect<Response, RemotePassivationStrategyResponse>(
      about<RemotePassivationStrategyRequest>(node, name),
      [](const auto& answer) -> Result<Passivation> {
        const auto passivation = read_passivation(answer.passivation_strategy());
        if (!passivation) return fail(ErrorCode::invalid_response);
        return *passivation;
      });
}

Encoded<ActorMetric> GetMetric::encode(const HostPort& node) const {
  return expect<Response, RemoteMetricResponse>(about<RemoteMetricRequest>(node, name),
                                                &read_actor_metric);
}

Encoded<std::vector<std::string>> GetDependencies::encode(const HostPort& node) const {
  return expect<Response, RemoteDependenciesResponse>(
      about<RemoteDependenciesRequest>(node, name), [](const auto& answer) {
        Response ids;
        for (const auto& dependency : answer.dependencies()) ids.push_back(dependency.id());
        return ids;
      });
}

}  // namespace goakt::remote
