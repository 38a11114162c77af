#include "goakt/cluster/datacenter/grain_router.h"

#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/cluster/datacenter/selection.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/grain_message.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

namespace goakt::datacenter {

namespace {

using cluster::MemberStatus;

constexpr Duration kGatewayInterval = std::chrono::seconds(1);
// While messages wait for a gateway.
constexpr Duration kUrgentGatewayInterval = std::chrono::milliseconds(100);
// For this long after an id has named a datacenter, its gateways are kept up to date.
constexpr Duration kGatewayRetention = std::chrono::minutes(5);
// Messages wait this long for a store that is being handed over. Asks end at their own deadlines.
constexpr Duration kTransitWait = std::chrono::minutes(2);

// A member that lacks the kind still passes the message on, or reports that no member has it.
int rank_of_gateway(const MemberStatus& member, const std::string& kind) {
  return 1 + (member.state == cluster::NodeState::active ? 2 : 0) +
         (member.state != cluster::NodeState::leaving ? 2 : 0) +
         (member.has_grain_kind(kind) ? 1 : 0);
}

// Another datacenter than the owner may still believe that it serves, on a former primary.
bool serves_store(const GrainRouting& routing, const std::string& datacenter,
                  const MemberStatus& member) {
  return datacenter == routing.owner && member.database == routing.store && !member.lacks_database;
}

bool succeeds(const GrainRouting& routing, const std::string& datacenter,
              const MemberStatus& member) {
  return datacenter == routing.successor && !member.is_evacuated;
}

}  // namespace

GrainRouter::GrainRouter(Dependencies deps, GrainRouting routing)
    : deps_(std::move(deps)), grains_(deps_.system) {
  set_routing(std::move(routing));
}

void GrainRouter::set_routing(GrainRouting routing) {
  const bool forwards = routing.forwards_durable() || !routing.successor.empty();
  routing_.set(std::make_shared<const GrainRouting>(std::move(routing)));
  forwards_ = forwards;
}

GrainId GrainRouter::resolve(const GrainId& id) const {
  const auto datacenters = deps_.datacenters.lock();
  return datacenters && datacenters->is_self(id.datacenter()) ? id.without_datacenter() : id;
}

std::vector<std::string> GrainRouter::foreign_kinds() const {
  std::vector<std::string> kinds;
  // All grains of a kind belong to the same datacenter.
  for (GrainKindMetric& kind : grains_.metrics())
    if (!is_local(GrainId(kind.kind, "0"))) kinds.push_back(std::move(kind.kind));
  return kinds;
}

bool GrainRouter::is_durable(const GrainId& id) const {
  const std::string kind = id.kind();
  if (grains_.options_of(kind) != nullptr) return grains_.is_durable(kind);
  const auto has_it = [&](const MemberStatus& member) {
    return std::ranges::count(member.durable_kinds, kind) != 0;
  };
  return deps_.view->get().any_peer(has_it) ||
         deps_.directory->choose(0,
                                 [&](const auto&, const auto& member) { return has_it(member); });
}

bool GrainRouter::stays(const GrainId& id) const {
  const auto routing = routing_.get();
  return is_durable(id) ? !routing->forwards_durable() : !gateway_of(id, *routing);
}

std::optional<cluster::ForeignMember> GrainRouter::gateway_of(const GrainId& id,
                                                              const GrainRouting& routing) const {
  const std::string kind = id.kind(), named = id.datacenter();
  const bool follows_store = named.empty() && is_durable(id);
  // A gateway has confirmed that it does not forward these messages, so they make no circles.
  const auto suits = [&](const std::string& datacenter, const MemberStatus& member) {
    if (!named.empty()) return named == datacenter || named == member.datacenter;
    if (follows_store) return serves_store(routing, datacenter, member);
    return succeeds(routing, datacenter, member) && member.has_grain_kind(kind);
  };
  return deps_.directory->choose(
      id.hash(), [&](const auto& datacenter, const MemberStatus& member) {
        return suits(datacenter, member) ? rank_of_gateway(member, kind) : 0;
      });
}

std::optional<RemoteActor> GrainRouter::find(const GrainId& id) {
  const auto gateway = gateway_of(id, *routing_.get());
  note_demand(id, gateway.has_value());
  const auto client = deps_.client.lock();
  if (!gateway || !client) return std::nullopt;
  auto grain = client->remote_actor(wire::grain_address(
      id.without_datacenter(), gateway->system, gateway->remoting.host, gateway->remoting.port));
  return grain ? std::optional(*std::move(grain)) : std::nullopt;
}

void GrainRouter::note_demand(const GrainId& id, bool has_gateway) {
  if (has_gateway && !id.has_datacenter()) return;
  // Only known datacenters are noted, so that callers cannot fill the table.
  if (!has_gateway && id.has_datacenter() && !check_wait(id, Duration::zero())) return;
  const TimePoint now = SystemClock::instance().now();
  MutexLock lock(mutex_);
  if (id.has_datacenter()) named_at_[id.datacenter()] = now;
  if (has_gateway || std::exchange(missed_at_, now) > now - kGatewayInterval) return;
  lock.unlock();
  on_demand_();
}

Status GrainRouter::check_wait(const GrainId& id, Duration waited) const {
  if (!id.has_datacenter()) {
    const auto routing = routing_.get();
    if (waited < (routing->is_in_transit ? kTransitWait : cluster::kGrainWait)) return {};
    return unexpected(
        Error(ErrorCode::state_unavailable, "the store belongs to the datacenter " +
                                                routing->owner +
                                                ", and no member of it confirms that it serves")
            .with_hint(
                "see goaktctl dc list; after the loss of a datacenter, goaktctl dc promote"));
  }
  const auto datacenters = deps_.datacenters.lock();
  if (!datacenters) return fail(ErrorCode::system_shutting_down);
  const Snapshot known = datacenters->snapshot();
  if (!known.is_ready) return unexpected(staleness_error(known));
  GOAKT_TRY(const Record record, find_listed(known, id.datacenter()));
  if (record.datacenter.label(controlplane::kSystemLabel).empty())
    return fail(ErrorCode::invalid_argument,
                "the datacenter " + id.datacenter() +
                    " runs GoAkt (Go), whose grains cannot be called from here");
  if (waited < cluster::kGrainWait) return {};
  return fail(ErrorCode::datacenter_not_ready,
              "no member of the datacenter " + id.datacenter() + " responds");
}

bool GrainRouter::reaches_store() const {
  const auto routing = routing_.get();
  return deps_.directory->choose(0, std::bind_front(&serves_store, std::cref(*routing)))
      .has_value();
}

bool GrainRouter::reaches_renewing_member() const {
  const auto routing = routing_.get();
  const auto renews = [&](const std::string& datacenter, const MemberStatus& member) {
    return serves_store(*routing, datacenter, member) && member.store_owner == datacenter;
  };
  return deps_.directory->choose(0, renews).has_value();
}

bool GrainRouter::reaches_successor() const {
  const auto routing = routing_.get();
  return deps_.directory->choose(0, std::bind_front(&succeeds, std::cref(*routing))).has_value();
}

Duration GrainRouter::refresh(const Snapshot& known) {
  const auto routing = routing_.get();
  const auto datacenters = deps_.datacenters.lock();
  const TimePoint now = SystemClock::instance().now();
  MutexLock lock(mutex_);
  std::erase_if(named_at_, [&](const auto& one) { return one.second < now - kGatewayRetention; });
  const auto named = named_at_;
  const bool is_urgent = missed_at_ > now - kGatewayInterval || routing->is_in_transit;
  lock.unlock();

  // A datacenter that has only lost the control plane is listed as failed, and still works.
  std::vector<Record> wanted = listed_records(known);
  std::erase_if(wanted, [&](const Record& record) {
    const controlplane::Datacenter& place = record.datacenter;
    const bool may_serve = routing->forwards_durable() && place.name == routing->owner;
    return !datacenters || datacenters->is_self(record.id) ||
           place.label(controlplane::kSystemLabel).empty() ||
           !(may_serve || place.name == routing->successor || named.contains(place.name) ||
             named.contains(record.id));
  });
  const Duration interval = is_urgent ? kUrgentGatewayInterval : kGatewayInterval;
  deps_.directory->refresh(wanted, interval / 2);
  return interval;
}

}  // namespace goakt::datacenter
