#include "goakt/remoting/peer.h"

#include "goakt/actor/extension.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/host_port.h"
#include "goakt/base/names.h"
#include "goakt/remoting/client.h"
#include "goakt/remoting/internal/actor_spec.h"
#include "goakt/remoting/internal/response.h"
#include "goakt/wire/durations.h"

#include <google/protobuf/message_lite.h>

#include <atomic>
#include <functional>
#include <internal/cluster.pb.h>
#include <internal/goaktd.pb.h>
#include <internal/peers.pb.h>
#include <internal/placement.pb.h>
#include <internal/remoting.pb.h>
#include <memory>
#include <string_view>
#include <unordered_map>
#include <utility>

namespace goakt::remoting {

using namespace internalpb;

namespace {

Result<Address> address_in(const std::string& text) {
  auto address = Address::parse(text);
  if (!address) return fail(ErrorCode::invalid_response);
  return address;
}

// Commands for an actor that does not exist succeed, as in GoAkt.
Status ignore_not_found(Status status) {
  if (!status && status.error().is(ErrorCode::address_not_found)) return {};
  return status;
}

// Sets the fields that RemoteSpawnRequest and RemoteSpawnChildRequest have in common.
template <class Request>
Status write_spawn(const RemoteSpawn& spawn, Request& request) {
  const KindOptions& options = spawn.options;
  request.set_actor_name(spawn.name);
  request.set_actor_type(spawn.kind);
  if (spawn.unique) request.mutable_extension()->set_unique(true);
  if (!options.passivation) request.mutable_extension()->set_kind_passivation(true);
  return write_options(options, request);
}

// Returns a request with the kind and the options of the record, except that of a singleton.
RemoteSpawnRequest spawn_request_for(const internalpb::Actor& actor) {
  RemoteSpawnRequest request;
  request.set_actor_type(actor.type());
  request.set_relocatable(actor.relocatable());
  request.set_enable_stash(actor.enable_stash());
  *request.mutable_dependencies() = actor.dependencies();
  if (actor.has_passivation_strategy())
    *request.mutable_passivation_strategy() = actor.passivation_strategy();
  if (actor.has_role()) request.set_role(actor.role());
  if (actor.has_supervisor()) *request.mutable_supervisor() = actor.supervisor();
  if (actor.has_reentrancy()) *request.mutable_reentrancy() = actor.reentrancy();
  if (actor.has_init_timeout()) *request.mutable_init_timeout() = actor.init_timeout();
  if (actor.has_reliable_delivery())
    *request.mutable_reliable_delivery() = actor.reliable_delivery();
  // With the extension, a goaktd does not pass the request on to another member.
  request.mutable_extension()->set_unique(true);
  return request;
}

Status ignore_response(const google::protobuf::MessageLite&) {
  return {};
}

std::vector<Peer::NotRelocated> read_failures(const RelocateBatchResponse& response) {
  std::vector<Peer::NotRelocated> failures;
  for (const RelocationFailure& failure : response.failures())
    failures.push_back({failure.id(), failure.message()});
  return failures;
}

// Appends the children, except for system actors, which each node has under the same name.
std::vector<Address> with_children(std::vector<Address> actors,
                                   const RemoteChildrenResponse& response) {
  for (const std::string& text : response.addresses())
    if (auto child = Address::parse(text); child && !names::is_reserved(child->name()))
      actors.push_back(*std::move(child));
  return actors;
}

// Returns whether each of the actors of one request has started.
std::vector<Status> read_moves(const Result<std::string>& received,
                               const std::vector<std::string>& names) {
  std::vector<Status> outcomes;
  RelocateBatchResponse response;
  const Status read = read_response(received, response);
  // Null for an actor that has started.
  std::unordered_map<std::string_view, const RelocationFailure*> answers;
  for (const std::string& name : response.moved()) answers.emplace(name, nullptr);
  for (const RelocationFailure& failure : response.failures())
    answers.emplace(failure.id(), &failure);
  for (const std::string_view name : names) {
    Status& outcome = outcomes.emplace_back();
    const auto answer = answers.find(name);
    if (!read)
      outcome = unexpected(read.error().clone());
    else if (answer == answers.end())
      outcome =
          fail(ErrorCode::invalid_response, "the version of that node cannot take over actors");
    else if (answer->second != nullptr)
      outcome = fail(ErrorCode::init_failure, answer->second->message());
  }
  return outcomes;
}

// Collects the outcomes of the requests of one take_over(). Thread-safe.
class MoveOutcomes {
 public:
  MoveOutcomes(std::size_t actors, Peer::Callback<std::vector<Status>> done)
      : done_(std::move(done)), outcomes_(actors), missing_(actors) {}

  // `first` is the index of the request's first actor.
  void add(std::size_t first, std::vector<Status> outcomes) {
    for (Status& outcome : outcomes) outcomes_[first++] = std::move(outcome);
    if ((missing_ -= outcomes.size()) == 0) done_(std::move(outcomes_));
  }

 private:
  const Peer::Callback<std::vector<Status>> done_;
  std::vector<Status> outcomes_;
  std::atomic<std::size_t> missing_;
};

}  // namespace

Status Peer::call(const google::protobuf::MessageLite& request,
                  google::protobuf::MessageLite& response) const {
  return client_.call(host_, port_, request, response, timeout_);
}

template <class Response, class T, class Convert>
void Peer::send(const google::protobuf::MessageLite& request, Callback<T> done,
                Convert convert) const {
  client_.send(host_, port_, request, timeout_,
               [done = std::move(done), convert](const Result<std::string>& received) {
                 Response response;
                 Status read = read_response(received, response);
                 if (!read) return done(unexpected(std::move(read).error()));
                 done(convert(response));
               });
}

template <class Response, class Request>
Result<Response> Peer::ask(Request request) const {
  request.set_host(host_);
  request.set_port(port_);
  Response response;
  GOAKT_CHECK(call(request, response));
  return response;
}

template <class Response, class Request>
Result<Response> Peer::about(std::string_view name) const {
  Request request;
  request.set_name(std::string(name));
  return ask<Response>(std::move(request));
}

Result<Duration> Peer::ping() const {
  const auto begin = std::chrono::steady_clock::now();
  // No actor has an empty name, so the node responds without a lookup.
  const auto answer = about<RemoteLookupResponse, RemoteLookupRequest>({});
  if (!answer && !answer.error().is(ErrorCode::address_not_found))
    return unexpected(answer.error().clone());
  return std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - begin);
}

Result<Address> Peer::find(std::string_view name) const {
  GOAKT_TRY(const auto found, (about<RemoteLookupResponse, RemoteLookupRequest>(name)));
  return address_in(found.address());
}

void Peer::find_in(std::string_view datacenter, std::string_view name,
                   std::function<void(Result<Address>)> done) const {
  RemoteLookupRequest request;
  request.set_host(host_);
  request.set_port(port_);
  request.set_name(std::string(name));
  client_.send(host_, port_, request, {kDatacenterHeader, datacenter}, timeout_,
               [done = std::move(done)](const Result<std::string>& received) {
                 RemoteLookupResponse response;
                 Status read = read_response(received, response);
                 if (!read) return done(unexpected(std::move(read).error()));
                 done(address_in(response.address()));
               });
}

Result<Address> Peer::spawn(const RemoteSpawn& spawn) const {
  if (spawn.parent.empty()) {
    RemoteSpawnRequest request;
    GOAKT_CHECK(write_spawn(spawn, request));
    if (!spawn.options.role.empty()) request.set_role(spawn.options.role);
    GOAKT_TRY(const auto made, ask<RemoteSpawnResponse>(std::move(request)));
    return address_in(made.address());
  }
  RemoteSpawnChildRequest request;
  GOAKT_CHECK(write_spawn(spawn, request));
  request.set_parent(spawn.parent);
  request.mutable_extension()->set_any_kind(true);
  GOAKT_TRY(const auto made, ask<RemoteSpawnChildResponse>(std::move(request)));
  return address_in(made.address());
}

void Peer::load(Callback<std::uint64_t> done) const {
  GetNodeMetricRequest request;
  request.set_node_address(join_host_port(host_, port_));
  send<GetNodeMetricResponse>(request, std::move(done),
                              [](const auto& response) { return std::uint64_t{response.load()}; });
}

void Peer::kinds(Callback<std::vector<std::string>> done) const {
  GetKindsRequest request;
  request.set_node_address(join_host_port(host_, port_));
  send<GetKindsResponse>(request, std::move(done), [](const auto& response) {
    return std::vector<std::string>(response.kinds().begin(), response.kinds().end());
  });
}

void Peer::relocate(const std::string& departed, const std::vector<std::string>& records,
                    Callback<std::vector<NotRelocated>> done) const {
  RelocateBatchRequest request;
  request.set_departed_node(departed);
  for (const std::string& record : records) request.add_actors()->ParseFromString(record);
  send<RelocateBatchResponse>(request, std::move(done), &read_failures);
}

void Peer::activate_grains(const std::string& departed, const std::vector<std::string>& records,
                           Callback<std::vector<NotRelocated>> done) const {
  RelocateBatchRequest request;
  request.set_departed_node(departed);
  for (const std::string& record : records) request.add_grains()->ParseFromString(record);
  send<RelocateBatchResponse>(request, std::move(done), &read_failures);
}

void Peer::go_actors(Callback<std::vector<Address>> done) const {
  using Actors = std::vector<Address>;
  const auto add_children = [peer = *this](std::string_view parent, Actors actors,
                                           Callback<Actors> next) {
    RemoteChildrenRequest request;
    request.set_host(peer.host_);
    request.set_port(peer.port_);
    request.set_name(std::string(parent));
    peer.send<RemoteChildrenResponse>(request, std::move(next),
                                      std::bind_front(&with_children, std::move(actors)));
  };
  add_children(names::kSingletonManager, {},
               [add_children, done = std::move(done)](Result<Actors> singletons) {
                 if (!singletons) return done(std::move(singletons));
                 add_children(names::kUserGuardian, *std::move(singletons), done);
               });
}

void Peer::take_over(const std::string& source, const std::vector<Moving>& actors,
                     Callback<std::vector<Status>> done) const {
  struct Part {
    RelocateBatchRequest request;
    std::vector<std::string> names;
    std::size_t bytes = 0;
  };

  if (actors.empty()) return done(std::vector<Status>());
  std::vector<Part> parts;
  for (const Moving& actor : actors) {
    MovingActor moving;
    moving.mutable_record()->ParseFromString(actor.arrival.record);
    moving.set_store(actor.arrival.store);
    moving.set_version(actor.arrival.version);
    if (actor.arrival.snapshot) moving.set_snapshot(*actor.arrival.snapshot);
    const std::size_t bytes = moving.ByteSizeLong();
    if (parts.empty() || parts.back().bytes + bytes > client_.max_batch_bytes())
      parts.emplace_back().request.set_departed_node(source);
    *parts.back().request.add_moving() = std::move(moving);
    parts.back().names.push_back(actor.name);
    parts.back().bytes += bytes;
  }
  const auto outcomes = std::make_shared<MoveOutcomes>(actors.size(), std::move(done));
  for (std::size_t first = 0; const Part& part : parts) {
    client_.send(host_, port_, part.request, timeout_,
                 [outcomes, first, names = part.names](const Result<std::string>& received) {
                   outcomes->add(first, read_moves(received, names));
                 });
    first += part.names.size();
  }
}

void Peer::has_actor(std::string_view name, Callback<bool> done) const {
  RemoteStateRequest request;
  request.set_host(host_);
  request.set_port(port_);
  request.set_name(std::string(name));
  request.set_state(STATE_RUNNING);
  auto on_response = [done = std::move(done)](const Result<std::string>& received) {
    RemoteStateResponse response;
    Status read = read_response(received, response);
    if (!read && read.error().is(ErrorCode::address_not_found)) return done(false);
    if (!read) return done(unexpected(std::move(read).error()));
    if (!response.state()) return done(fail(ErrorCode::relocation_in_progress));
    done(true);
  };
  client_.send(host_, port_, request, {kHasActorHeader, "1"}, timeout_, std::move(on_response),
               Client::Connection::of_tells);
}

void Peer::forget_names(const std::vector<std::string>& names, Callback<void> done) const {
  goaktd::v1::ForgetNamesRequest request;
  for (const std::string& name : names) request.add_names(name);
  send<goaktd::v1::ForgetNamesResponse>(request, std::move(done), &ignore_response);
}

void Peer::report_singletons(const std::string& report, Callback<void> done) const {
  goaktd::v1::SingletonReport request;
  request.ParseFromString(report);
  send<goaktd::v1::SingletonReportResponse>(request, std::move(done), &ignore_response);
}

void Peer::spawn_again(const std::string& record, bool may_run_elsewhere,
                       Callback<void> done) const {
  internalpb::Actor actor;
  actor.ParseFromString(record);
  const Address former = Address::parse(actor.address()).value_or(Address());
  RemoteSpawnRequest request = spawn_request_for(actor);
  request.set_host(host_);
  request.set_port(port_);
  request.set_actor_name(std::string(former.name()));
  // A spawn request numbers its fields differently, so only a relocation can carry unknown ones.
  if (actor.relocatable() && !actor.has_singleton() &&
      !internalpb::Actor::GetReflection()->GetUnknownFields(actor).empty()) {
    auto or_spawn = [peer = *this, request, done = std::move(done)](auto refused) {
      // GoAkt 4.2.13 does not know that request, and closes the connection.
      if (!refused && refused.error().is(ErrorCode::connection_lost))
        return peer.send<RemoteSpawnResponse>(request, done, &ignore_response);
      if (!refused) return done(unexpected(std::move(refused).error()));
      if (!refused->empty()) return done(fail(ErrorCode::init_failure, refused->front().reason));
      done(Status());
    };
    return relocate(std::string(former.host_port()), {record}, std::move(or_spawn));
  }
  if (!actor.has_singleton() || !may_run_elsewhere)
    return send<RemoteSpawnResponse>(request, std::move(done), &ignore_response);
  // GoAkt passes a singleton on to the oldest member, which may lack the kind, and 4.2.13 allows
  // one of each kind. Then it is better to have an ordinary actor than none.
  Callback<void> or_ordinary = [peer = *this, request, done = std::move(done)](Status spawned) {
    // After these errors the client is closing, and may no longer exist.
    if (spawned || spawned.error().is(ErrorCode::system_shutting_down) ||
        spawned.error().is(ErrorCode::remoting_disabled))
      return done(std::move(spawned));
    peer.send<RemoteSpawnResponse>(request, done, &ignore_response);
  };
  *request.mutable_singleton() = actor.singleton();
  send<RemoteSpawnResponse>(request, std::move(or_ordinary), &ignore_response);
}

Status Peer::announce_leave(const LeavingNode& node) const {
  PersistPeerStateRequest request;
  PeerState& state = *request.mutable_peer_state();
  state.set_host(node.host);
  state.set_remoting_port(node.remoting_port);
  state.set_peers_port(node.peers_port);
  for (const std::string& record : node.records) {
    internalpb::Actor actor;
    if (!actor.ParseFromString(record)) continue;
    std::string address = actor.address();
    (*state.mutable_actors())[std::move(address)] = std::move(actor);
  }
  PersistPeerStateResponse response;
  return call(request, response);
}

std::optional<std::string> encode_options(const KindOptions& options) {
  internalpb::Actor record;
  if (!write_options(options, record)) return std::nullopt;
  record.clear_relocatable();
  return record.SerializeAsString();
}

namespace {

template <class T>
Status status_of(Result<T> result) {
  if (!result) return unexpected(std::move(result).error());
  return {};
}

}  // namespace

Status Peer::stop(std::string_view name) const {
  return status_of(about<RemoteStopResponse, RemoteStopRequest>(name));
}

Status Peer::restart(std::string_view name) const {
  return ignore_not_found(status_of(about<RemoteReSpawnResponse, RemoteReSpawnRequest>(name)));
}

Status Peer::reinstate(std::string_view name) const {
  return ignore_not_found(status_of(about<RemoteReinstateResponse, RemoteReinstateRequest>(name)));
}

Result<bool> Peer::is(std::string_view name, RemoteState state) const {
  RemoteStateRequest request;
  request.set_name(std::string(name));
  request.set_state(static_cast<internalpb::State>(state));
  GOAKT_TRY(const auto answer, ask<RemoteStateResponse>(std::move(request)));
  return answer.state();
}

Result<std::string> Peer::kind(std::string_view name) const {
  GOAKT_TRY(const auto answer, (about<RemoteKindResponse, RemoteKindRequest>(name)));
  return answer.kind();
}

Result<std::string> Peer::role(std::string_view name) const {
  GOAKT_TRY(const auto answer, (about<RemoteRoleResponse, RemoteRoleRequest>(name)));
  return answer.role();
}

Result<Address> Peer::parent(std::string_view name) const {
  GOAKT_TRY(const auto answer, (about<RemoteParentResponse, RemoteParentRequest>(name)));
  return address_in(answer.address());
}

Result<std::vector<Address>> Peer::children(std::string_view name) const {
  GOAKT_TRY(const auto answer, (about<RemoteChildrenResponse, RemoteChildrenRequest>(name)));
  std::vector<Address> children;
  for (const std::string& text : answer.addresses()) {
    GOAKT_TRY(Address child, address_in(text));
    children.push_back(std::move(child));
  }
  return children;
}

Result<std::uint64_t> Peer::stash_size(std::string_view name) const {
  GOAKT_TRY(const auto answer, (about<RemoteStashSizeResponse, RemoteStashSizeRequest>(name)));
  return answer.size();
}

Result<Passivation> Peer::passivation(std::string_view name) const {
  GOAKT_TRY(const auto answer,
            (about<RemotePassivationStrategyResponse, RemotePassivationStrategyRequest>(name)));
  const auto passivation = read_passivation(answer.passivation_strategy());
  if (!passivation) return fail(ErrorCode::invalid_response);
  return *passivation;
}

Result<ActorMetric> Peer::metric(std::string_view name) const {
  GOAKT_TRY(const auto answer, (about<RemoteMetricResponse, RemoteMetricRequest>(name)));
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

Result<std::vector<Peer::MarshalledDependency>> Peer::dependencies(std::string_view name) const {
  GOAKT_TRY(const auto answer,
            (about<RemoteDependenciesResponse, RemoteDependenciesRequest>(name)));
  std::vector<MarshalledDependency> all;
  for (const auto& dependency : answer.dependencies())
    all.push_back({dependency.id(), dependency.type_name(), dependency.bytea()});
  return all;
}

}  // namespace goakt::remoting
