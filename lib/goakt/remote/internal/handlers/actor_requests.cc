#include "goakt/actor/extension.h"
#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/metric.h"
#include "goakt/actor/ports/directory.h"
#include "goakt/base/address.h"
#include "goakt/base/errors.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/names.h"
#include "goakt/base/text.h"
#include "goakt/remote/internal/actor_spec.h"
#include "goakt/remote/internal/typed_handlers.h"
#include "goakt/remote/wire/durations.h"
#include "goakt/remote/wire/member_requests.h"

#include <algorithm>
#include <chrono>
#include <internal/remoting.pb.h>

// Requests about one existing actor, identified by its name or, for a child, by PARENT/NAME.

namespace goakt::remote {

using namespace internalpb;

RequestResult<void> check_user_name(std::string_view name) {
  if (names::is_reserved(name))
    return reject(RemoteCode::failed_precondition, errors::actor_not_found(name));
  return {};
}

RequestResult<Pid> find_named(const HandlerContext& node, std::string_view name, unsigned checks) {
  if ((checks & kUserName) != 0)
    if (auto checked = check_user_name(name); !checked)
      return tl::unexpected<wire::RemoteError>(checked.error());
  const std::string address = node.address_of(name);
  const auto [pid, is_starting] = node.find_receiver(address);
  if (!pid || is_starting) return reject(RemoteCode::not_found, errors::address_not_found(address));
  if ((checks & kRunning) != 0 && !pid.is_running())
    return reject(RemoteCode::not_found, errors::actor_not_found(address));
  return pid;
}

namespace {

tl::unexpected<wire::RemoteError> failed_to(std::string_view what, const std::string& address,
                                            const Error& error, bool is_from_goaktd) {
  if (is_from_goaktd) return tl::unexpected<wire::RemoteError>(wire::to_remote_whole(error));
  return reject(RemoteCode::internal_error,
                "failed to " + std::string(what) + " actor=" + address + ": " + error.message());
}

bool is_in_state(const Pid& pid, State state) {
  switch (state) {
    case STATE_RUNNING:
      return pid.is_running();
    case STATE_SUSPENDED:
      return pid.is_suspended();
    case STATE_STOPPING:
      return pid.is_stopping();
    case STATE_RELOCATABLE:
      return pid.is_relocatable() || pid.is_system();  // as in GoAkt
    case STATE_SINGLETON:
      return pid.is_singleton();
    default:
      return false;
  }
}

// Go nodes name the kinds of their system actors after the actors: GoAktDeathWatch is of kind
// actor.deathwatch.
std::string kind_of(const Pid& pid) {
  if (!pid.is_system()) return pid.kind();
  return "actor." + lower_case(pid.name().substr(names::kReservedPrefix.size()));
}

RequestResult<RemoteDependenciesResponse> dependencies_of(const Pid& pid) {
  RemoteDependenciesResponse response;
  for (const auto& dependency : pid.dependencies()) {
    auto bytes = dependency->marshal();
    if (!bytes) return reject(RemoteCode::internal_error, bytes.error());
    internalpb::Dependency& added = *response.add_dependencies();
    added.set_id(dependency->id());
    added.set_type_name(dependency->type_name());
    added.set_bytea(*std::move(bytes));
  }
  return response;
}

RemoteMetricResponse metric_of(const ActorMetric& metric) {
  RemoteMetricResponse response;
  Metric& m = *response.mutable_metric();
  m.set_uptime(metric.uptime.count());
  wire::set_duration(*m.mutable_latest_processed_duration(), metric.since_last_message);
  m.set_children_count(metric.children);
  m.set_deadletters_count(metric.dead_letters);
  m.set_restart_count(metric.restarts);
  m.set_processed_count(metric.processed);
  m.set_stash_size(metric.stash_size);
  m.set_failure_count(metric.failures);
  m.set_reinstate_count(metric.reinstated);
  return response;
}

RequestResult<RemoteLookupResponse> location_of(const Pid& pid, bool is_from_goaktd) {
  RemoteLookupResponse response;
  response.set_address(address_for_peer(pid, is_from_goaktd));
  return response;
}

void flush(const HandlerContext& node, const RequestResult<Pid>& actor, Duration timeout,
           Responder responder) {
  if (!actor) return responder.fail(actor.error());
  node.runtime.handles().command(
      *actor, RemoteCommand::flush, timeout,
      [shared = std::make_shared<Responder>(std::move(responder))](const Status& flushed) {
        if (flushed) return shared->send(RemoteLookupResponse());
        // The codes of GoAkt cannot tell waiting messages from a failure.
        if (flushed.error().is(ErrorCode::remote_send_backpressure))
          return shared->fail(wire::to_remote_whole(flushed.error()));
        shared->fail(wire::to_remote(RemoteCode::unavailable, flushed.error()));
      });
}

// A member of a cluster knows the top-level actors of all nodes.
void add_lookup(Handlers& handlers, HandlerContext& node) {
  handlers.set(RemoteLookupRequest::descriptor()->full_name(), [&node](const Request& request,
                                                                       Responder responder) {
    RemoteLookupRequest query;
    if (!query.ParseFromArray(request.body.data(), static_cast<int>(request.body.size())))
      return responder.abort();
    const wire::Header* const meant =
        wire::find_header(request.metadata.headers, wire::kDatacenterHeader);
    if (meant != nullptr && meant->value != node.options.datacenter)
      return responder.fail(wire::to_remote(RemoteCode::failed_precondition,
                                            Error(ErrorCode::datacenter_record_not_found)));
    const auto found = named_actor(node, query, request, kContext);
    if (query.flush()) return flush(node, found, time_left(node, request), std::move(responder));
    const auto& directory = node.runtime.ports().directory;
    const bool has_cluster_name = directory && names::check_user_actor(query.name());
    // The directory knows whether an actor stops in order to run on another node.
    if (found && *found != node.runtime.actors().find_moved(query.name()) &&
        !(has_cluster_name && found->is_stopping()))
      return send_result(responder, location_of(*found, request.is_from_goaktd));
    const wire::RemoteError missing =
        found ? wire::to_remote(RemoteCode::not_found, errors::address_not_found(found->path()))
              : found.error();
    if (!has_cluster_name || missing.code != RemoteCode::not_found) return responder.fail(missing);
    directory->resolve(query.name(), [not_found = missing, is_from_goaktd = request.is_from_goaktd,
                                      shared = std::make_shared<Responder>(std::move(responder))](
                                         const Result<Pid>& resolved) {
      if (resolved) return send_result(*shared, location_of(*resolved, is_from_goaktd));
      if (resolved.error().is(ErrorCode::actor_not_found)) return shared->fail(not_found);
      shared->fail(wire::to_remote(RemoteCode::unavailable, resolved.error()));
    });
  });
}

// The responses are those that GoAkt (Go) gives to the same request: see wire::HasActor.
RequestResult<RemoteStateResponse> has_actor(const HandlerContext& node,
                                             const RemoteStateRequest& query,
                                             const Request& request) {
  if (auto checked = check_request(node, query, request, kNothing); !checked)
    return tl::unexpected<wire::RemoteError>(checked.error());
  const Result<bool> is_here = node.runtime.actors().has_actor(query.name());
  if (is_here && !*is_here)
    return reject(RemoteCode::not_found, errors::address_not_found(node.address_of(query.name())));
  RemoteStateResponse response;
  response.set_state(is_here.has_value());
  return response;
}

void add_queries(Handlers& handlers, HandlerContext& node) {
  handle<RemoteChildrenRequest>(
      handlers, [&node](const auto& q, const Request& r) -> RequestResult<RemoteChildrenResponse> {
        GOAKT_REQUEST_TRY(const Pid pid, named_actor(node, q, r, kRunning));
        RemoteChildrenResponse response;
        for (const Pid& child : pid.children())
          response.add_addresses(address_for_peer(child, r.is_from_goaktd));
        return response;
      });
  handle<RemoteParentRequest>(
      handlers, [&node](const auto& q, const Request& r) -> RequestResult<RemoteParentResponse> {
        GOAKT_REQUEST_TRY(const Pid pid, named_actor(node, q, r, kRunning));
        const Pid parent = pid.parent();
        // In GoAkt, the actor that stands for "no sender" is not part of the tree.
        if (!parent || pid == node.system.no_sender())
          return reject(RemoteCode::not_found, errors::actor_not_found(pid.path()));
        RemoteParentResponse response;
        response.set_address(address_for_peer(parent, r.is_from_goaktd));
        return response;
      });
  handle<RemoteKindRequest>(
      handlers, [&node](const auto& q, const Request& r) -> RequestResult<RemoteKindResponse> {
        // Unlike Go nodes, a goaktd also learns the kind of a suspended actor.
        GOAKT_REQUEST_TRY(const Pid pid,
                          named_actor(node, q, r, r.is_from_goaktd ? kNothing : kRunning));
        RemoteKindResponse response;
        response.set_kind(kind_of(pid));
        return response;
      });
  handle<RemoteDependenciesRequest>(
      handlers,
      [&node](const auto& q, const Request& r) -> RequestResult<RemoteDependenciesResponse> {
        GOAKT_REQUEST_TRY(const Pid pid, named_actor(node, q, r, kRunning));
        return dependencies_of(pid);
      });
  handle<RemoteMetricRequest>(
      handlers, [&node](const auto& q, const Request& r) -> RequestResult<RemoteMetricResponse> {
        GOAKT_REQUEST_TRY(const Pid pid, named_actor(node, q, r, kContext | kRunning));
        const auto metric = pid.metric();
        if (!metric) return reject(RemoteCode::not_found, errors::actor_not_found(pid.path()));
        return metric_of(*metric);
      });
  handle<RemoteRoleRequest>(
      handlers, [&node](const auto& q, const Request& r) -> RequestResult<RemoteRoleResponse> {
        GOAKT_REQUEST_TRY(const Pid pid, named_actor(node, q, r, kRunning));
        RemoteRoleResponse response;
        response.set_role(LocalActors::role_of(pid));
        return response;
      });
  handle<RemoteStashSizeRequest>(
      handlers, [&node](const auto& q, const Request& r) -> RequestResult<RemoteStashSizeResponse> {
        GOAKT_REQUEST_TRY(const Pid pid, named_actor(node, q, r, kRunning));
        RemoteStashSizeResponse response;
        const auto metric = pid.metric();
        response.set_size(metric ? metric->stash_size : 0);
        return response;
      });
  handle<RemotePassivationStrategyRequest>(
      handlers,
      [&node](const auto& q, const Request& r) -> RequestResult<RemotePassivationStrategyResponse> {
        GOAKT_REQUEST_TRY(const Pid pid, named_actor(node, q, r, kRunning));
        RemotePassivationStrategyResponse response;
        write_passivation(LocalActors::passivation_of(pid),
                          *response.mutable_passivation_strategy());
        return response;
      });
  handle<RemoteStateRequest>(
      handlers, [&node](const auto& q, const Request& r) -> RequestResult<RemoteStateResponse> {
        if (wire::find_header(r.metadata.headers, wire::kHasActorHeader) != nullptr)
          return has_actor(node, q, r);
        GOAKT_REQUEST_TRY(const Pid pid, named_actor(node, q, r, kNothing));
        RemoteStateResponse response;
        response.set_state(is_in_state(pid, q.state()));
        return response;
      });
}

// The path of a grain begins with a reserved name. GoAkt's producer takes the messages of a worker
// back only if it can watch the worker's controller.
template <class Query>
RequestResult<void> check_watch_request(const HandlerContext& node, const Query& query,
                                        const Request& request) {
  if (auto ok = check_request(node, query, request, kNothing); !ok) return ok;
  if (const std::string_view name = query.name();
      !GrainId::from_path(name) && !names::is_controller(name))
    if (auto ok = check_user_name(name); !ok) return ok;
  if (auto address = Address::parse(query.watcher_address()); !address)
    return reject(RemoteCode::invalid_argument, address.error());
  return {};
}

void add_watches(Handlers& handlers, HandlerContext& node) {
  handle<RemoteWatchRequest>(
      handlers, [&node](const auto& q, const Request& r) -> RequestResult<RemoteWatchResponse> {
        if (auto ok = check_watch_request(node, q, r); !ok)
          return tl::unexpected<wire::RemoteError>(ok.error());
        // An actor that is starting can be found by its name, so it must not seem to have ended.
        const std::string path = node.address_of(q.name());
        const Pid pid = node.find_receiver(path).pid;
        if (!pid ||
            (!q.activation().empty() && q.activation() != RemoteHandles::activation_of(pid)))
          return reject(RemoteCode::not_found, errors::address_not_found(path));
        if (const Pid watcher = node.sender(q.watcher_address()))
          node.runtime.handles().watch(pid, watcher);
        return RemoteWatchResponse();
      });
  handle<RemoteUnWatchRequest>(
      handlers, [&node](const auto& q, const Request& r) -> RequestResult<RemoteUnWatchResponse> {
        if (auto ok = check_watch_request(node, q, r); !ok)
          return tl::unexpected<wire::RemoteError>(ok.error());
        const Pid pid = node.find_receiver(node.address_of(q.name())).pid;
        if (const Pid watcher = node.sender(q.watcher_address()); pid && watcher)
          node.runtime.handles().unwatch(pid, watcher);
        return RemoteUnWatchResponse();
      });
}

void add_changes(Handlers& handlers, HandlerContext& node) {
  handle_change<RemoteReinstateRequest, RemoteReinstateResponse>(
      handlers, node, "reinstate",
      [&node](const auto& q,
              const Request& r) -> RequestResult<BlockingWork<RemoteReinstateResponse>> {
        GOAKT_REQUEST_TRY(const Pid pid, named_actor(node, q, r, kUserName));
        return BlockingWork<RemoteReinstateResponse>([pid]() {
          reinstate_blocking(pid);
          return RemoteReinstateResponse();
        });
      });
  handle_change<RemoteStopRequest, RemoteStopResponse>(
      handlers, node, "stop",
      [&node](const auto& q, const Request& r) -> RequestResult<BlockingWork<RemoteStopResponse>> {
        GOAKT_REQUEST_TRY(const Pid pid, named_actor(node, q, r, kContext | kUserName));
        return BlockingWork<RemoteStopResponse>(
            [pid, limit = time_left(node, r),
             is_from_goaktd = r.is_from_goaktd]() -> RequestResult<RemoteStopResponse> {
              const std::string address = pid.path();
              if (Status stopped = pid.stop_blocking(limit); !stopped)
                return failed_to("stop", address, stopped.error(), is_from_goaktd);
              return RemoteStopResponse();
            });
      });
  handle_change<RemoteReSpawnRequest, RemoteReSpawnResponse>(
      handlers, node, "restart",
      [&node](const auto& q,
              const Request& r) -> RequestResult<BlockingWork<RemoteReSpawnResponse>> {
        GOAKT_REQUEST_TRY(const Pid pid, named_actor(node, q, r, kContext | kUserName));
        return BlockingWork<RemoteReSpawnResponse>(
            [pid, limit = time_left(node, r),
             is_from_goaktd = r.is_from_goaktd]() -> RequestResult<RemoteReSpawnResponse> {
              RemoteReSpawnResponse response;
              response.set_address(address_for_peer(pid, is_from_goaktd));
              if (Status started = pid.restart_blocking(limit); !started)
                return failed_to("restart", response.address(), started.error(), is_from_goaktd);
              return response;
            });
      });
}

}  // namespace

Duration time_left(const HandlerContext& node, const Request& request) {
  const Duration longest = node.runtime.options().shutdown_timeout;
  if (!request.deadline) return longest;
  const Duration left = *request.deadline - node.runtime.clock().now();
  // Go nodes fulfil a request that arrives after its deadline.
  return left <= Duration::zero() ? longest : std::min(left, longest);
}

void reinstate_blocking(const Pid& pid) {
  static_cast<void>(pid.reinstate());
  if (pid.is_suspended()) static_cast<void>(await_turn(pid, std::chrono::seconds(1)));
}

void add_actor_requests(Handlers& handlers, HandlerContext& node) {
  add_lookup(handlers, node);
  add_queries(handlers, node);
  add_watches(handlers, node);
  add_changes(handlers, node);
}

}  // namespace goakt::remote
