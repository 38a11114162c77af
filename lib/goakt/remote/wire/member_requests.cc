#include "goakt/remote/wire/member_requests.h"

#include "goakt/base/grain_id.h"
#include "goakt/base/host_port.h"
#include "goakt/base/metrics/plausible_work.h"
#include "goakt/base/metrics/valid_text.h"
#include "goakt/base/names.h"
#include "goakt/remote/wire/belongings.h"
#include "goakt/remote/wire/losses.h"

#include <algorithm>
#include <functional>
#include <internal/cluster.pb.h>
#include <internal/goaktd.pb.h>
#include <internal/peers.pb.h>
#include <internal/placement.pb.h>
#include <internal/remoting.pb.h>
#include <unordered_map>
#include <unordered_set>
#include <utility>

namespace goakt::wire {

namespace {

std::vector<Address> read_children(const internalpb::RemoteChildrenResponse& answer) {
  std::vector<Address> children;
  for (const std::string& text : answer.addresses())
    if (auto child = Address::parse(text)) children.push_back(*std::move(child));
  return children;
}

std::vector<GrainLoad> read_grain_loads(const goaktd::v1::GrainLoadsResponse& answer) {
  std::vector<GrainLoad> loads;
  for (const auto& one : answer.loads())
    loads.push_back({one.kind(), one.active(), one.is_durable(), one.is_movable(),
                     one.needs_consent(), one.is_placed_by_hash(),
                     state_in_move_from(one.state())});
  return loads;
}

bool has_plausible_names(const goaktd::v1::GrainLoadsResponse::Work::Actor& actor) {
  if (actor.kind().size() > TakeOver::kMaxKindBytes) return false;
  if (!actor.is_grain()) return !actor.name().empty() && actor.name().size() <= names::kMaxLength;
  const std::optional<GrainId> id = GrainId::from_text(actor.name());
  return id && id->validate_local() && id->text() == actor.name();
}

WorkReport read_work(const goaktd::v1::GrainLoadsResponse::Work& from) {
  if (from.workers() == 0) return {};
  WorkReport report{plausible_work({from.load(), from.utilization()}),
                    std::min<std::size_t>(from.workers(), GetWork::kMaxWorkers)};
  const double utilized = report.work.utilization * static_cast<double>(report.workers);
  std::unordered_set<std::string_view> listed;
  double sum = 0;
  for (const auto& actor : from.busiest()) {
    if (report.busiest.size() == WorkReport::kMaxBusiest) break;
    const double workers = plausible_figure(actor.workers(), utilized);
    if (workers == 0 || !has_plausible_names(actor) || !listed.insert(actor.name()).second)
      continue;
    report.busiest.push_back({actor.name(), actor.kind(), actor.is_grain(), workers});
    sum += workers;
  }
  if (sum > utilized)
    for (BusyActor& actor : report.busiest) actor.workers *= utilized / sum;
  std::ranges::stable_sort(report.busiest, std::greater(), &BusyActor::workers);
  return report;
}

Outcomes read_kind_outcomes(const goaktd::v1::OutcomesResponse& answer) {
  Outcomes outcomes;
  for (const auto& one : answer.kinds()) {
    if (one.type() > static_cast<std::uint32_t>(KindType::projection)) continue;
    outcomes.push_back({one.kind(),
                        static_cast<KindType>(one.type()),
                        {one.handled(), one.failed_messages(), one.failed_starts(),
                         one.failed_restores(), one.restarts()},
                        one.actors(),
                        one.suspended(),
                        one.hanging(),
                        one.waiting(),
                        metrics::valid_text(one.last_error(), KindOutcomes::kMaxErrorBytes),
                        {one.sources().begin(), one.sources().end()}});
  }
  return outcomes;
}

TakeOver::Response read_moves(const std::vector<TakeOver::Actor>& actors,
                              const internalpb::RelocateBatchResponse& answer) {
  // Null for an actor that has started.
  std::unordered_map<std::string_view, const internalpb::RelocationFailure*> failures;
  for (const std::string& name : answer.moved()) failures.emplace(name, nullptr);
  for (const auto& failure : answer.failures()) failures.emplace(failure.id(), &failure);
  std::unordered_map<std::string, std::vector<Loss>> losses;
  for (const auto& loss : answer.losses())
    losses[loss.what().substr(0, loss.what().find('/'))].push_back(read_loss(loss));
  TakeOver::Response outcomes;
  for (const TakeOver::Actor& actor : actors) {
    auto& outcome = outcomes.emplace_back(shorten(std::move(losses[actor.name])));
    const auto failure = failures.find(actor.name);
    if (failure == failures.end())
      outcome =
          fail(ErrorCode::invalid_response, "the version of that node cannot take over actors");
    else if (failure->second != nullptr)
      outcome = fail(ErrorCode::init_failure, failure->second->message());
  }
  return outcomes;
}

}  // namespace

Encoded<Address> FindActor::encode(const HostPort& node) const {
  auto exchange = expect<Response, internalpb::RemoteLookupResponse>(
      about<internalpb::RemoteLookupRequest>(node, name),
      [](const auto& answer) { return address_in(answer.address()); });
  if (!datacenter.empty()) exchange.messages.headers.push_back({kDatacenterHeader, datacenter});
  return exchange;
}

Encoded<bool> HasActor::encode(const HostPort& node) const {
  auto query = about<internalpb::RemoteStateRequest>(node, name);
  query.set_state(internalpb::STATE_RUNNING);
  auto exchange = expect<Response, internalpb::RemoteStateResponse>(
      std::move(query), [](const auto& answer) -> Result<bool> {
        if (!answer.state()) return fail(ErrorCode::relocation_in_progress);
        return true;
      });
  exchange.if_missing = [] { return Result<bool>(false); };
  exchange.messages.headers.push_back({kHasActorHeader, "1"});
  exchange.messages.follows_tells = true;
  return exchange;
}

Encoded<std::vector<Address>> GetChildren::encode(const HostPort& node) const {
  return expect<Response, internalpb::RemoteChildrenResponse>(
      about<internalpb::RemoteChildrenRequest>(node, name), &read_children);
}

Encoded<std::uint64_t> GetLoad::encode(const HostPort& node) const {
  internalpb::GetNodeMetricRequest query;
  query.set_node_address(join_host_port(node.host, node.port));
  return expect<Response, internalpb::GetNodeMetricResponse>(
      std::move(query), [](const auto& answer) -> Result<Response> {
        if (answer.load() >= kCordonedLoad)
          return fail(ErrorCode::no_eligible_node, "the node is cordoned");
        return answer.load();
      });
}

Encoded<std::vector<std::string>> GetKinds::encode(const HostPort& node) const {
  internalpb::GetKindsRequest query;
  query.set_node_address(join_host_port(node.host, node.port));
  return expect<Response, internalpb::GetKindsResponse>(std::move(query), [](const auto& answer) {
    return Response(answer.kinds().begin(), answer.kinds().end());
  });
}

Encoded<std::vector<GrainLoad>> GetGrainLoads::encode(const HostPort&) const {
  return expect<Response, goaktd::v1::GrainLoadsResponse>(goaktd::v1::GrainLoadsRequest(),
                                                          &read_grain_loads);
}

Encoded<GetWork::Response> GetWork::encode(const HostPort&) const {
  goaktd::v1::GrainLoadsRequest query;
  query.set_asks_for_work(true);
  return expect<Response, goaktd::v1::GrainLoadsResponse>(std::move(query), [](const auto& answer) {
    return Response{read_grain_loads(answer), read_work(answer.work())};
  });
}

Encoded<Outcomes> GetOutcomes::encode(const HostPort&) const {
  return expect<Response, goaktd::v1::OutcomesResponse>(goaktd::v1::OutcomesRequest(),
                                                        &read_kind_outcomes);
}

Encoded<std::uint64_t> HandOverGrains::encode(const HostPort&) const {
  goaktd::v1::HandOverGrainsRequest query;
  query.set_kind(kind);
  query.set_target(target);
  query.set_count(count);
  query.set_keep(keep);
  for (const std::string& name : names) query.add_names(name);
  return expect<Response, goaktd::v1::HandOverGrainsResponse>(
      std::move(query), [](const auto& answer) -> Response { return answer.moved(); });
}

Encoded<std::vector<NotRelocated>> Relocate::encode(const HostPort&) const {
  internalpb::RelocateBatchRequest query;
  query.set_departed_node(departed);
  for (const std::string& record : actors)
    static_cast<void>(query.add_actors()->ParseFromString(record));
  for (const std::string& record : grains)
    static_cast<void>(query.add_grains()->ParseFromString(record));
  auto exchange =
      expect<Response, internalpb::RelocateBatchResponse>(std::move(query), [](const auto& answer) {
        Response failures;
        for (const auto& one : answer.failures()) failures.push_back({one.id(), one.message()});
        return failures;
      });
  if (overrides_cordon) exchange.messages.headers.push_back({kOverridesCordonHeader, "1"});
  return exchange;
}

Encoded<TakeOver::Response> TakeOver::encode(const HostPort&) const {
  internalpb::RelocateBatchRequest query;
  query.set_departed_node(source);
  for (const Actor& actor : actors) {
    internalpb::MovingActor& moving = *query.add_moving();
    static_cast<void>(moving.mutable_record()->ParseFromString(actor.record));
    moving.set_store(actor.store);
    moving.set_version(actor.version);
    moving.set_is_foreign(is_foreign);
    moving.set_is_last_resort(actor.is_last_resort);
    moving.set_requires_lossless(actor.requires_lossless);
    write_belongings(actor.belongings, *moving.mutable_belongings());
    if (actor.snapshot) moving.set_snapshot(*actor.snapshot);
    for (const Descendant& descendant : actor.descendants) {
      internalpb::MovingDescendant& added = *moving.add_descendants();
      added.set_path(descendant.path);
      added.set_kind(descendant.kind);
      if (descendant.options) added.set_options(*descendant.options);
      if (descendant.snapshot) added.set_snapshot(*descendant.snapshot);
      write_belongings(descendant.belongings, *added.mutable_belongings());
    }
  }
  auto exchange = expect<Response, internalpb::RelocateBatchResponse>(
      std::move(query), [this](const auto& answer) { return read_moves(actors, answer); });
  if (overrides_cordon) exchange.messages.headers.push_back({kOverridesCordonHeader, "1"});
  return exchange;
}

Encoded<void> SpawnFromRecord::encode(const HostPort& node) const {
  internalpb::Actor actor;
  static_cast<void>(actor.ParseFromString(record));
  internalpb::RemoteSpawnRequest query;
  query.set_host(node.host);
  query.set_port(node.port);
  query.set_actor_name(std::string(Address::parse(actor.address()).value_or(Address()).name()));
  query.set_actor_type(actor.type());
  query.set_relocatable(actor.relocatable());
  query.set_enable_stash(actor.enable_stash());
  *query.mutable_dependencies() = actor.dependencies();
  if (actor.has_passivation_strategy())
    *query.mutable_passivation_strategy() = actor.passivation_strategy();
  if (actor.has_role()) query.set_role(actor.role());
  if (actor.has_supervisor()) *query.mutable_supervisor() = actor.supervisor();
  if (actor.has_reentrancy()) *query.mutable_reentrancy() = actor.reentrancy();
  if (actor.has_init_timeout()) *query.mutable_init_timeout() = actor.init_timeout();
  if (actor.has_reliable_delivery()) *query.mutable_reliable_delivery() = actor.reliable_delivery();
  if (as_singleton) *query.mutable_singleton() = actor.singleton();
  // With the extension, a goaktd does not pass the request on to another member.
  query.mutable_extension()->set_unique(true);
  return expect<internalpb::RemoteSpawnResponse>(std::move(query));
}

Encoded<void> AnnounceLeave::encode(const HostPort&) const {
  internalpb::PersistPeerStateRequest query;
  internalpb::PeerState& state = *query.mutable_peer_state();
  state.set_host(host);
  state.set_remoting_port(remoting_port);
  state.set_peers_port(peers_port);
  for (const std::string& record : records) {
    internalpb::Actor actor;
    if (!actor.ParseFromString(record)) continue;
    std::string address = actor.address();
    (*state.mutable_actors())[std::move(address)] = std::move(actor);
  }
  return expect<internalpb::PersistPeerStateResponse>(std::move(query));
}

Encoded<void> StoreActors::encode(const HostPort&) const {
  goaktd::v1::StoreActorsRequest query;
  query.set_path(path);
  return expect<goaktd::v1::StoreActorsResponse>(std::move(query));
}

Encoded<void> ForgetNames::encode(const HostPort&) const {
  goaktd::v1::ForgetNamesRequest query;
  for (const std::string& name : names) query.add_names(name);
  return expect<goaktd::v1::ForgetNamesResponse>(std::move(query));
}

Encoded<void> AnnounceCrashNote::encode(const HostPort&) const {
  goaktd::v1::AnnounceCrashNoteRequest query;
  query.set_note(note);
  return expect<goaktd::v1::AnnounceCrashNoteResponse>(std::move(query));
}

Encoded<AnnounceEvents::Response> AnnounceEvents::encode(const HostPort&) const {
  goaktd::v1::AnnounceEventsRequest query;
  for (const std::string& id : ids) query.add_ids(id);
  query.set_sender(sender);
  query.set_wants_filter(wants_filter);
  query.set_revokes_filter(revokes_filter);
  return expect<Response, goaktd::v1::AnnounceEventsResponse>(
      std::move(query), [](const auto& answer) {
        Response response{answer.has_readers()};
        const auto& hashes = answer.filter().hashes();
        if (answer.has_filter()) response.filter.emplace(hashes.begin(), hashes.end());
        return response;
      });
}

Encoded<void> ReportSingletons::encode(const HostPort&) const {
  goaktd::v1::SingletonReport query;
  static_cast<void>(query.ParseFromString(report));
  return expect<goaktd::v1::SingletonReportResponse>(std::move(query));
}

Encoded<std::string> ExchangeStatus::encode(const HostPort&) const {
  goaktd::v1::StatusExchange ours;
  ours.set_status(status);
  return expect<Response, goaktd::v1::StatusExchange>(
      std::move(ours), [](const auto& theirs) { return theirs.status(); });
}

}  // namespace goakt::wire
