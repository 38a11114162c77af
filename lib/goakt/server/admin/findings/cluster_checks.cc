#include "goakt/actor/quarantine/quarantine.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/formats/counted.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/cluster/datacenter/member_directory.h"
#include "goakt/cluster/datacenter/selection.h"
#include "goakt/cluster/discovery/peer_finder.h"
#include "goakt/cluster/members/io/authority.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/placement/io/relocation_service.h"
#include "goakt/cluster/records/roll.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/stored/stored_actors.h"
#include "goakt/cluster/timing.h"
#include "goakt/node/datacenter_role.h"
#include "goakt/node/lease_keeper.h"
#include "goakt/node/operations/health.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/node/operations/metered_store.h"
#include "goakt/node/remoting.h"
#include "goakt/remote/admin_request.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"
#include "goakt/server/admin/findings/inspection.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/resources/recent_records.h"
#include "goakt/server/admin/rest.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace goakt::admin {

namespace {

using cluster::kProbeTimeout;

// A node that has written nothing to a server for this time, but says that it works, uses another.
constexpr Duration kLastingSilence = std::chrono::seconds(15);

// At each periodic check, so that its cost does not grow with the cluster.
constexpr std::size_t kMembersProbedInTurn = 4;

std::string describe_redundancy(const MemberInspection& in) {
  const std::size_t failures = in.node.cluster()->authority.tolerated_failures();
  if (failures == 0) return "the cluster survives no further failure";
  return "the cluster survives " + counted(failures, "further failure");
}

void inspect_members(MemberInspection& in) {
  if (in.view.leader() == nullptr) in.add(FindingKind::leader, {}, "there is no leader");
  auto isolated = in.node.cluster()->gossip.isolated_nodes();
  const std::string own_links = in.node.cluster()->gossip.isolation();
  if (!own_links.empty()) isolated[in.node.id()] = own_links;
  for (const auto& [id, links] : isolated)
    in.add(member_finding(FindingKind::port, in.node.name_of(id), "has isolated itself: " + links));
  for (const cluster::Member& member : in.members) {
    if (member.gossip.liveness == cluster::Liveness::suspect)
      in.add(member_finding(FindingKind::responds, member.name, "does not respond"));
    if (!member.has_failed() || isolated.contains(member.id)) continue;
    Finding failed = member_finding(
        FindingKind::failed, member.name,
        "failed at " + time_text(member.gossip.since) + "; " + describe_redundancy(in));
    // To a node that has muted its gossip, all others seem to fail.
    if (!own_links.empty()) failed.caused_by(FindingKind::port, in.node.name());
    in.add(std::move(failed));
  }
  if (std::ranges::none_of(in.members, [&](const cluster::Member& member) {
        const std::string_view state = member_state(member, in.node);
        return member.is_present() && state != "cordoned" && state != "draining" &&
               state != "drained";
      }))
    in.add(
        FindingKind::cordoned, {},
        "all members are cordoned, so no actor can be moved, and only singletons can be spawned");
}

void inspect_roll(MemberInspection& in) {
  auto record = in.node.records().cached().get(records::kRolls, records::Roll::kKey);
  // A script may check the cluster as soon as its roll has ended.
  if (record && record->value.is_unfinished())
    record = recent_records(in.node).get(records::kRolls, records::Roll::kKey);
  if (!record || !record->value.is_unfinished()) return;
  const records::Roll& roll = record->value;
  Finding& finding = in.add(FindingKind::roll, {}, "a roll is unfinished at " + roll.node);
  if (!roll.failure.code.empty()) finding.with_error(roll.failure.detail);
}

// A member that has left in order is no fault, and is soon forgotten, so this counts those that
// remain. It is only a warning, because each step of a rolling update can cause it.
void inspect_redundancy(MemberInspection& in) {
  const std::size_t quorum = in.view.quorum();
  // The finding about a failed member already says how many further failures the cluster survives.
  if (quorum > 1 && in.view.size() == quorum &&
      std::ranges::none_of(in.members, &cluster::Member::has_failed))
    in.add(FindingKind::redundancy, {},
           "the next failure stops the cluster, because the quorum needs all " +
               std::to_string(quorum) + " members that are present");
}

void inspect_node_names(MemberInspection& in) {
  std::set<std::string> names;
  for (const cluster::Member& member : in.members)
    if (member.has_metadata()) names.insert(member.node.name);
  for (const std::string& name : names)
    if (const auto shared = check_unambiguous(name, in.node))
      in.add(FindingKind::node_name, name, shared->detail());
}

// Returns the other members that are present, beginning with those whose turn it is. Each node
// starts with its successor, so that they do not all probe the same members.
std::vector<const cluster::Member*> members_in_probing_order(const MemberInspection& in) {
  std::vector<const cluster::Member*> others;
  std::size_t first = 0;
  for (const cluster::Member& member : in.members) {
    if (member.is_self)
      first = others.size();
    else if (member.is_present())
      others.push_back(&member);
  }
  if (!in.periodic || others.size() <= kMembersProbedInTurn) return others;
  first = (first + in.periodic->round * kMembersProbedInTurn) % others.size();
  std::ranges::rotate(others, others.begin() + static_cast<std::ptrdiff_t>(first));
  return others;
}

// Gossip also works through third members, and without the other two ports.
void inspect_ports(MemberInspection& in) {
  const auto others = members_in_probing_order(in);
  const std::optional<cluster::BrokenLinks> monitored = in.node.cluster()->gossip.broken_links();
  for (std::size_t i = 0; i < others.size(); ++i) {
    const cluster::Member& member = *others[i];
    const cluster::NodeMeta& meta = member.node;
    const bool has_turn = i < kMembersProbedInTurn;
    const auto probe_port = [&](const char* use, std::uint16_t port, bool is_due,
                                const auto& start) {
      Finding finding = member_finding(
          FindingKind::port, member.name,
          std::string("does not respond to ") + use + " on port " + std::to_string(port));
      finding.subject += std::string("/") + use;
      const auto is_same = [&](const Finding& old) {
        return old.kind == finding.kind && old.subject == finding.subject;
      };
      const auto is_this_port = [&](const cluster::BrokenLink& link) {
        return link.to == member.id.text() && link.port == port;
      };
      if (!in.periodic || is_due || std::ranges::any_of(in.periodic->previous, is_same) ||
          (monitored && std::ranges::any_of(*monitored, is_this_port)))
        in.probe(std::move(finding), start);
    };
    const auto connect_to = [&](const char* use, std::uint16_t port) {
      probe_port(use, port, has_turn && !monitored,
                 [&](auto done) { in.remoting.try_connect(meta.host, port, kProbeTimeout, done); });
    };
    connect_to("gossip", meta.discovery_port);
    if (need_map(in.node)) connect_to("map", meta.peers_port);
    if (meta.remoting_port == 0) continue;
    // Unlike the probes of the link monitor, a request also shows that the member responds.
    const auto client = in.remoting.probe_client(member.abilities.keeps_connections);
    probe_port("remoting", meta.remoting_port, has_turn, [&](auto done) {
      client->call(meta.remoting_address(), wire::GetKinds(), kProbeTimeout).then(done);
    });
  }
}

void inspect_split_brain(MemberInspection& in) {
  const auto split = in.node.cluster()->authority.split_brain();
  if (!split) return;
  for (const std::string& id : split->unreachable)
    in.add(member_finding(FindingKind::split_brain, in.node.name_of(id),
                          "answers no heartbeats, and may still run actors"));
  for (const std::string& id : split->misconfigured)
    in.add(member_finding(FindingKind::settings, in.node.name_of(id),
                          "has another cluster.split-brain.strategy, quorum or timeout, so both "
                          "sides of a split may continue"));
}

// The map is stored on the members, whereas etcd fails independently of them.
Finding store_finding(const MemberInspection& in, std::string subject, std::string detail) {
  Finding finding{FindingKind::store, std::move(subject), std::move(detail)};
  if (need_map(in.node)) finding.caused_by_member();
  return finding;
}

void inspect_store(MemberInspection& in) {
  for (const cluster::Member& member : in.members) {
    if (member.is_self) continue;
    if (member.standing == cluster::Standing::other_store)
      in.add(member_finding(
          FindingKind::settings, member.name,
          "uses another actor registry (etcd.endpoints), so an actor can run twice"));
    if (member.standing == cluster::Standing::no_session)
      in.add(member_finding(
                 FindingKind::paused, member.name,
                 "cannot register actors: it is starting, or cannot reach the actor registry"))
          .caused_by(FindingKind::store);
  }
  // On the losing side of a split, this node itself refuses to use the store.
  if (in.node.registry() == nullptr || !in.node.cluster()->authority.check()) return;
  // An entry with a ttl, because a full etcd still reads, and renews the sessions that it has.
  in.probe(store_finding(in, {}, "the actor registry accepts no writes"), [&](auto done) {
    in.node.registry()->store.create(std::string(cluster::kProbeKey), in.node.id().text(),
                                     cluster::kProbeKeyTtl, done);
  });
}

void inspect_standby(MemberInspection& in, const node::RoleStatus& role,
                     const cluster::LeaseStatus& lease) {
  if (role.role == cluster::StoreRole::superseded && lease.error.empty())
    in.add(FindingKind::store_superseded, role.owner,
           "this datacenter uses a former primary: " + role.owner +
               " has a later epoch of the store on another server");
  if (role.uses_copy && lease.error.empty())
    in.add(FindingKind::store_superseded, role.owner,
           "this datacenter uses a copy of the store: " + role.owner +
               " commits to another server, so this one does not take over by itself");
  if (role.can_forward || role.is_in_transit) return;
  Finding& unserved = in.add(FindingKind::store_unserved, role.owner,
                             "calls to durable grains fail, because " + role.why_unserved());
  // The owner may be healthy, so a promotion is not the remedy.
  if (!role.has_records) unserved.caused_by(FindingKind::datacenter);
}

// A member whose report has not arrived is found by its writes, which this server lacks.
void inspect_servers(MemberInspection& in, const node::LeaseKeeper& keeper) {
  const cluster::ServerAgreement servers = keeper.servers();
  const TimePoint now = SystemClock::instance().now();
  std::vector<std::string> names = servers.on_other_servers(now);
  for (const cluster::Member& member : in.view.peers()) {
    const cluster::MemberStatus& status = member.status;
    if (!status.durable_kinds.empty() && !status.lacks_database &&
        servers.silence_of(now, member.process()) >= kLastingSilence &&
        std::ranges::count(names, member.name) == 0)
      names.push_back(member.name);
  }
  for (const std::string& name : names)
    in.add(member_finding(FindingKind::store_superseded, name,
                          "commits to another server of PostgreSQL than " + in.node.name()));
}

void inspect_store_lease(MemberInspection& in) {
  const node::LeaseKeeper* const keeper = in.node.store_lease();
  if (keeper == nullptr) return;
  inspect_servers(in, *keeper);
  const cluster::LeaseStatus lease = keeper->status();
  if (const node::DatacenterRole* const datacenter = in.node.datacenter_role())
    if (const node::RoleStatus role = datacenter->status(); role.forwards_durable())
      return inspect_standby(in, role, lease);
  // An outage of the database is reported as such.
  if (!lease.error.empty() || lease.state == cluster::LeaseState::left) return;
  if (!lease.is_held()) {
    in.add(member_finding(FindingKind::store_lease, in.node.name(),
                          "runs no durable grains: " + lease.reason()))
        .caused_by(FindingKind::paused, in.node.name());
    return;
  }
  for (const std::string& name : keeper->contenders())
    in.add(FindingKind::store_contender, name,
           name + " waits for the store, but is not an active member of the cluster that serves it")
        .caused_by_member(name)
        .caused_by(FindingKind::paused, name)
        .caused_by(FindingKind::store_lease, name);
}

// Returns for example "a, b: REASON; c: REASON".
std::string names_by_reason(const std::vector<wire::NotRelocated>& actors) {
  std::string text;
  for (std::size_t i = 0; i < actors.size(); ++i) {
    const bool is_last = i + 1 == actors.size();
    text += actors[i].name;
    if (!is_last && actors[i + 1].reason == actors[i].reason)
      text += ", ";
    else
      text += ": " + actors[i].reason + (is_last ? "" : "; ");
  }
  return text;
}

// No member would start a quarantined actor, so it has a finding of its own, with that cause alone.
void inspect_waiting(Inspection& in, const cluster::RelocatorStatus& status) {
  const std::vector<goakt::Verdict> verdicts = quarantine_of(in.node.system()).verdicts();
  std::size_t count = status.waiting;
  std::vector<wire::NotRelocated> examples;
  for (const wire::NotRelocated& actor : status.examples) {
    const auto bans_actor = [&actor](const goakt::Verdict& verdict) {
      return verdict.name == actor.name && !verdict.until;
    };
    if (std::ranges::none_of(verdicts, bans_actor)) {
      examples.push_back(actor);
      continue;
    }
    --count;
    in.add(FindingKind::waiting, actor.name, actor.name + " has no node")
        .with_error(actor.reason)
        .caused_by(FindingKind::quarantine, actor.name);
  }
  if (count == 0) return;
  in.add(FindingKind::waiting, {},
         std::to_string(count) + (count == 1 ? " actor has" : " actors have") + " no node")
      .with_error(names_by_reason(examples) +
                  (count > examples.size() && !examples.empty() ? "; and others" : ""))
      .caused_by_member()
      .caused_by(FindingKind::quorum)
      .caused_by(FindingKind::store)
      .caused_by(FindingKind::cordoned);
}

void inspect_relocation(MemberInspection& in, const operations::Registry& registry) {
  const cluster::RelocatorStatus status = registry.relocator.status(kNamedActors);
  if (!status.error.empty())
    in.add(
          store_finding(in, "relocation",
                        "no actor is relocated, because the actor registry fails: " + status.error))
        .caused_by(FindingKind::store);
  for (const std::string& name : status.absent)
    in.add(member_finding(FindingKind::responds, name,
                          "is not a member, but still holds the names of its actors"));
  for (const std::string& name : status.restarted)
    in.add(member_finding(
        FindingKind::responds, name,
        "has restarted, but its previous process still holds the names of its actors"));
  if (const WallTime lost_at = registry.relocator.last_loss();
      SystemClock::instance().wall() < lost_at + cluster::kLossReportTime)
    in.add(FindingKind::partitions, {},
           "partitions of the map have lost all copies at " + time_text(lost_at) +
               ", so actors of failed nodes may be missing")
        .caused_by_member();
  inspect_waiting(in, status);
}

void inspect_placement_rules(MemberInspection& in, const operations::Registry& registry) {
  if (const std::string why = in.node.records().unsaved_reason(); !why.empty())
    in.add(
        FindingKind::rules_unsaved, in.node.name(),
        in.node.name() +
            " cannot save the cluster's records, so a restart of all nodes may lose their latest "
            "changes: " +
            why);
  const auto rules = registry.maintenance.rules().cached();
  std::size_t named = 0;
  for (const auto& [scoped_name, conflict] : rules->conflicts) {
    if (++named > kNamedActors) break;
    const std::string rule = cluster::PlacementRules::shown_key(scoped_name);
    in.add(FindingKind::rule_conflict, rule,
           "two copies of the placement rules differed for " + rule + "; kept: " + conflict.kept +
               "; discarded: " + conflict.discarded);
  }
}

void inspect_discovery(MemberInspection& in) {
  const char* const effect =
      in.node.view().size() > 1 ? "" : "; this node is alone, and may be a separate cluster";
  for (const discovery::ProviderStatus& one : in.node.cluster()->peer_finder.status()) {
    if (!one.failing_since) continue;
    Finding& finding = in.add(FindingKind::discovery, one.provider,
                              one.provider + " has failed since " + time_text(*one.failing_since) +
                                  ": " + one.last_error + effect);
    if (one.provider == "postgres") finding.caused_by(FindingKind::state_store);
    if (one.provider == "etcd" && !need_map(in.node)) finding.caused_by(FindingKind::store);
  }
}

void inspect_datacenters(MemberInspection& in) {
  if (in.node.datacenters() == nullptr) return;
  const datacenter::Snapshot known = in.node.datacenters()->snapshot();
  const std::string id = in.node.datacenters()->self().id();
  for (const controlplane::Record& lost : known.failed)
    in.add(
        FindingKind::datacenter_failed, lost.id,
        "the datacenter " + lost.id + " has failed: its lease has ended without an orderly stop");
  for (const std::string& name : in.node.datacenter_role()->status().missing)
    in.add(FindingKind::datacenter_failed, name,
           "the store knows the datacenter " + name +
               ", but the control plane does not; if it has been promoted, this one uses a former "
               "primary");
  if (!known.successor.empty() && !in.node.datacenter_role()->router()->reaches_successor())
    in.add(FindingKind::datacenter_evacuation, id,
           id + " is evacuated to " + known.successor +
               ", which is evacuated too or does not respond");
  if (const auto missing = in.node.datacenters()->missing_replicas())
    in.add(FindingKind::control_plane_replicas, missing->subject, missing->detail);
  if (known.is_stale) {
    in.add(FindingKind::datacenter, {}, datacenter::staleness_error(known).message());
    return;
  }
  if (!known.error.empty())
    in.add(FindingKind::datacenter, {}, "the control plane fails: " + known.error);
  if (!known.conflict.empty())
    in.add(FindingKind::datacenter, id,
           "another cluster, led by " + known.conflict + ", has the id " + id);
  if (std::ranges::count(known.records, id, &controlplane::Record::id) == 0)
    in.add(FindingKind::datacenter, id, "the leader has not registered " + id);
  for (const controlplane::Record& other : known.records) {
    if (other.id == id) continue;
    const bool is_goaktd = other.datacenter.labels.contains(controlplane::kImplLabel);
    // No actor has an empty name, so the member responds without a lookup.
    in.probe({FindingKind::datacenter_link, other.id, "messages cannot reach " + other.id},
             [&](auto done) {
               in.node.datacenters()->directory()->find_actor(other, {}, kProbeTimeout, done,
                                                              in.remoting.probe_client(is_goaktd));
             });
  }
}

double unix_time() {
  return std::chrono::duration<double>(SystemClock::instance().wall().time_since_epoch()).count();
}

// Returns by how many seconds the clock of this node is at least ahead of the member's, or behind
// it if negative. The member reads its clock between the request and the response, so a delay can
// only shrink the result. Blocks. Returns 0 without a response.
double least_clock_offset(const cluster::Member& member, remote::Client& client) {
  const remote::AdminRequest request{.method = "GET",
                                     .path = "/v1/version",
                                     .caller = "clock check",
                                     .role = std::string(role_name(Role::viewer)),
                                     .max_response = remote::AdminRequest::kMaxBody};
  const double sent = unix_time();
  const auto ask = [&](auto done) {
    client.call(member.address(), request, cluster::kClockProbeTimeout).then(std::move(done));
  };
  const auto response = block_on_call<remote::AdminResponse>(ask, cluster::kClockProbeTimeout);
  if (!response) return 0;
  const auto theirs = Json::parse(response->body).value_or(Json()).number("unixTime");
  if (!theirs) return 0;
  return *theirs < sent ? sent - *theirs : std::min(unix_time() - *theirs, 0.0);
}

// All members compare their clocks with that of the oldest goaktd, which takes one request each.
void inspect_clock(MemberInspection& in) {
  const auto oldest = std::ranges::find_if(in.members, serves_admin);
  if (oldest == in.members.end() || oldest->is_self) return;
  const double offset =
      least_clock_offset(*oldest, *in.remoting.probe_client(oldest->abilities.keeps_connections));
  if (std::chrono::duration<double>(std::abs(offset)) <= cluster::kToleratedClockSkew) return;
  in.add(
        FindingKind::clock, {},
        "the clock of " + in.node.name() + " is " + std::to_string(std::llround(std::abs(offset))) +
            (offset > 0 ? " seconds ahead of that of " : " seconds behind that of ") + oldest->name)
      .links_to("member", in.node.name());
}

}  // namespace

void inspect_readiness(Inspection& in) {
  const std::string name = in.node.name();
  for (const operations::Check& check : in.health.readiness()) {
    if (!check.ok && check.problem == Problem::application_not_ready)
      in.add(FindingKind::application, check.name, check.detail).with_error(check.cause);
    // A node that is drained or is stopping is not ready either, but on purpose.
    if (check.ok || check.problem != Problem::no_quorum) continue;
    if (check.name == "quorum") {
      in.add(FindingKind::quorum, {}, "only " + check.detail + " are present").caused_by_member();
      continue;
    }
    Finding& paused =
        in.add(FindingKind::paused, name, name + ": " + check.detail).links_to("member", name);
    if (check.name == "names")
      paused.caused_by(FindingKind::store);
    else
      paused.caused_by_member();
  }
}

void inspect_stored_actors(Inspection& in) {
  cluster::RelocatorStatus status;
  for (const auto& [name, reason] : in.node.stored().waiting())
    if (++status.waiting <= kNamedActors) status.examples.push_back({name, reason});
  inspect_waiting(in, status);
}

void inspect_cluster(MemberInspection& in) {
  for (const auto check :
       {inspect_members, inspect_redundancy, inspect_node_names, inspect_ports, inspect_split_brain,
        inspect_store, inspect_store_lease, inspect_discovery, inspect_datacenters, inspect_roll})
    check(in);
  if (const operations::Registry* const registry = in.node.registry())
    for (const auto check : {inspect_relocation, inspect_placement_rules}) check(in, *registry);
  if (in.node.registry() != nullptr) inspect_preferences(in);
  // These block, so the probes must have begun.
  inspect_zones(in);
  inspect_clock(in);
}

}  // namespace goakt::admin
