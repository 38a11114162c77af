#include "goakt/actor/ports/remote.h"
#include "goakt/cluster/crdt/inspection.h"
#include "goakt/cluster/discovery/peer_finder.h"
#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/cluster/go/adapter.h"
#include "goakt/cluster/gossip/packet.h"
#include "goakt/cluster/members/io/authority.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/members/io/roster.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/cluster/placement/io/relocation_service.h"
#include "goakt/node/lease_keeper.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/node/operations/metered_store.h"
#include "goakt/node/remoting.h"
#include "goakt/remote/peer_client.h"
#include "goakt/server/admin/metrics/families.h"
#include "goakt/server/admin/resources/members.h"

#include <chrono>
#include <map>

namespace goakt::admin {

void add_data_metrics(Exposition& out, const operations::LocalNode& node) {
  const crdt::KeyCounts keys = crdt::count_keys(node.system());
  out.gauge("goakt_replicated_keys", "Keys of replicated data that have a value.",
            static_cast<double>(keys.values));
  out.gauge("goakt_replicated_tombstones", "Deleted keys whose tombstones have not expired.",
            static_cast<double>(keys.tombstones));
  if (node.cluster() == nullptr) return;
  const crdt::ReplicationStatus status = crdt::replication_status(node.system());
  out.gauge("goakt_replication_peers", "Other members that replicate data.",
            static_cast<double>(status.peers));
  out.counter("goakt_replication_messages_sent_total", "Messages sent to other replicators.",
              static_cast<double>(status.sent));
  out.counter("goakt_replication_messages_received_total", "Messages from other replicators.",
              static_cast<double>(status.received));
  out.counter("goakt_replication_refused_total",
              "Messages from other replicators of which a part was refused.",
              static_cast<double>(status.refused));
}

// What this node sends to other nodes, and their connections to it.
void add_remoting_metrics(Exposition& out, node::Remoting& link) {
  const remote::ClientStats sent = link.client().stats();
  out.counter("goakt_remoting_tells_total", "Tells to actors of other nodes.",
              static_cast<double>(sent.tells));
  out.counter("goakt_remoting_tells_failed_total",
              "Tells that the other node has not acknowledged; they are dead letters.",
              static_cast<double>(sent.failed_tells));
  out.gauge("goakt_remoting_tells_pending", "Tells that are queued or not yet acknowledged.",
            static_cast<double>(sent.pending_tells));
  out.gauge("goakt_remoting_tells_backlogged",
            "Pending tells that wait for a full mailbox on another node.",
            static_cast<double>(sent.backlogged_tells));
  out.gauge("goakt_remoting_tells_parked",
            "Tells of other nodes that wait for a full mailbox on this one.",
            static_cast<double>(link.parked_tells()));
  out.counter("goakt_remoting_requests_total", "Asks and other requests to other nodes.",
              static_cast<double>(sent.requests));
  out.counter("goakt_remoting_requests_failed_total", "Requests that have got no response.",
              static_cast<double>(sent.failed_requests));
  out.counter("goakt_remoting_connections_lost_total", "Connections for tells that have ended.",
              static_cast<double>(sent.lost_connections));
  out.gauge("goakt_remoting_system_messages_pending",
            "Messages of death watch that are not yet acknowledged.",
            static_cast<double>(sent.pending_system_messages));
  out.counter("goakt_remoting_system_messages_failed_total",
              "Messages of death watch that were given up.",
              static_cast<double>(sent.failed_system_messages));
  out.gauge("goakt_remoting_watchers",
            "Watches that actors of other nodes have on actors of this one.",
            static_cast<double>(link.client().runtime().handles().remote_watchers()));
  out.gauge("goakt_remoting_endpoints",
            "Other nodes for which remoting keeps state, because they were recently used.",
            static_cast<double>(sent.endpoints));
  out.gauge("goakt_remoting_inbound_connections", "Open connections from other nodes.",
            static_cast<double>(link.inbound_connections()));
}

// The members of the cluster, and the state of the gossip protocol.
void add_membership_metrics(Exposition& out, const operations::LocalNode& node,
                            const operations::Cluster& joined) {
  using cluster::Liveness;

  std::map<std::string_view, std::size_t> states, peers{{"cpp", 0}, {"go", 0}};
  for (const Liveness state :
       {Liveness::alive, Liveness::suspect, Liveness::failed, Liveness::left})
    states[state_word(state)] = 0;
  for (const cluster::Member& member : joined.roster.members()) {
    ++states[state_word(member.gossip.liveness)];
    if (member.is_peer()) ++peers[cluster::implementation_of(member)];
  }
  out.family("goakt_cluster_members", MetricType::gauge, "Members by state, including this one.");
  for (const auto& [state, count] : states)
    out.sample({{"state", state}}, static_cast<double>(count));
  out.family("goakt_peers", MetricType::gauge,
             "Other members that are alive or suspect, by implementation.");
  for (const auto& [impl, count] : peers) out.sample({{"impl", impl}}, static_cast<double>(count));
  const cluster::ClusterView view = node.view();
  out.gauge("goakt_cluster_leader", "1 if this member is the leader.",
            view.self().is_leader ? 1 : 0);
  out.gauge("goakt_cluster_quorum", "1 if the quorum of members is present.",
            view.has_quorum() ? 1 : 0);
  if (const auto split = joined.authority.split_brain()) {
    out.gauge("goakt_split_brain", "1 while the split-brain resolver lets this node run no actors.",
              split->runs_actors() ? 0 : 1);
    out.gauge("goakt_split_brain_unreachable",
              "Members that do not respond and may still run actors.",
              static_cast<double>(split->unreachable.size()));
    out.counter("goakt_split_brain_downs_total",
                "Splits of the cluster in which this node has stopped its actors.",
                static_cast<double>(split->downs));
  }
  if (const auto* const keeper = node.store_lease()) {
    const auto lease = keeper->status();
    out.gauge("goakt_store_lease_held",
              "1 while the lease of the PostgreSQL store lists this node.",
              lease.is_held() ? 1 : 0);
    out.gauge("goakt_store_lease_epoch",
              "Number of the last change of the store lease that this node has seen.",
              static_cast<double>(lease.record.epoch.number));
    if (node.datacenters() != nullptr) {
      out.family("goakt_dc_store_role", metrics::Exposition::Type::gauge,
                 "1 for the part that the datacenter of this node plays for its store.");
      out.sample({{"role", to_string(lease.role)}}, 1);
    }
  }
  out.gauge("goakt_actors_paused",
            "1 while the actors handle no messages, because the actor registry does not respond or "
            "the cluster is split.",
            node.is_paused() ? 1 : 0);

  const auto facts = joined.gossip.gossip_stats();
  const auto& counters = facts.counters;
  out.family("goakt_gossip_packets_total", MetricType::counter,
             "Gossip packets received and sent.");
  out.sample({{"direction", "in"}}, static_cast<double>(counters.packets_in));
  out.sample({{"direction", "out"}}, static_cast<double>(counters.packets_out));
  out.family("goakt_gossip_packets_dropped_total", MetricType::counter,
             "Received packets that were dropped.");
  for (std::size_t i = 0; i < counters.drops.size(); ++i)
    out.sample({{"reason", gossip::drop_reason_name(static_cast<gossip::DropReason>(i))}},
               static_cast<double>(counters.drops[i]));
  out.family("goakt_gossip_refused_total", MetricType::counter,
             "Requests of members that exceeded a limit.");
  out.sample({{"what", "stream"}}, static_cast<double>(counters.refused_streams));
  out.sample({{"what", "relay"}}, static_cast<double>(counters.refused_relayed_pings));
  out.sample({{"what", "member"}}, static_cast<double>(counters.refused_members));
  out.counter("goakt_gossip_probes_total", "Probes of members.",
              static_cast<double>(counters.probes));
  out.counter("goakt_gossip_probes_failed_total", "Probes without a response.",
              static_cast<double>(counters.probes_failed));
  out.counter("goakt_gossip_suspicions_total", "Members that became suspect.",
              static_cast<double>(counters.suspicions));
  out.gauge("goakt_gossip_health_score", "Local health score; 0 is healthy.",
            static_cast<double>(facts.health));
  out.gauge("goakt_gossip_queue", "Membership updates that are still to be broadcast.",
            static_cast<double>(facts.queued));
}

void add_discovery_metrics(Exposition& out, const discovery::PeerFinder& finder) {
  const auto providers = finder.status();
  out.family("goakt_discovery_up", MetricType::gauge,
             "1 if the last search for other members through the provider has succeeded.");
  for (const discovery::ProviderStatus& one : providers)
    out.sample({{"provider", one.provider}}, one.last_success && !one.failing_since ? 1 : 0);
  out.family("goakt_discovery_addresses", MetricType::gauge,
             "Addresses that the last successful search has found, including that of this node.");
  for (const discovery::ProviderStatus& one : providers)
    out.sample({{"provider", one.provider}}, static_cast<double>(one.addresses.size()));
}

void add_registry_metrics(Exposition& out, const operations::Registry& registry) {
  using operations::MeteredStore;
  out.counter("goakt_grain_work_moves_total",
              "Busy grains that this member, as the coordinator, has moved from saturated members.",
              static_cast<double>(registry.maintenance.placement().shed_grains()));
  const MeteredStore::AllCalls all = registry.store.calls();
  out.family("goakt_store_request_seconds", MetricType::histogram,
             "Duration of requests to the actor registry, including those that have failed.");
  for (const MeteredStore::Calls& calls : all)
    out.sample({{"operation", calls.operation}}, calls.seconds);
  out.family("goakt_store_errors_total", MetricType::counter,
             "Requests to the actor registry that have failed.");
  for (const MeteredStore::Calls& calls : all)
    out.sample({{"operation", calls.operation}}, static_cast<double>(calls.errors));
  const Directory::RunStats runs = registry.directory.run_stats();
  out.gauge("goakt_schedule_runs_waiting", "Runs of shared schedules that wait for their claim.",
            static_cast<double>(runs.waiting));
  out.counter("goakt_schedule_runs_skipped_total",
              "Runs of shared schedules that this node could not claim in time.",
              static_cast<double>(runs.skipped));
  out.counter("goakt_duplicates_stopped_total",
              "Actors that this node has stopped because another node had their name.",
              static_cast<double>(registry.stopped_duplicates.load()));
}

void add_relocation_metrics(Exposition& out, const cluster::RelocationService& relocator) {
  out.counter("goakt_relocated_total",
              "Actors of nodes that have left, started on other nodes by this one as the leader.",
              static_cast<double>(relocator.relocated()));
  out.counter("goakt_relocation_failed_total",
              "Actors of nodes that have left that could not be started on other nodes.",
              static_cast<double>(relocator.failed()));
  out.gauge("goakt_actors_waiting",
            "Actors without a node, on the member that relocates them; 0 on the others.",
            static_cast<double>(relocator.status(0).waiting));
}

// This node's part of the distributed map.
void add_map_metrics(Exposition& out, const cluster::MemberId& id, const dmap::MapService& map,
                     const cluster::RelocationService& relocator) {
  const dmap::MapStatus status = map.status();
  std::size_t owned = 0, moving = 0, entries = 0, copies = 0;
  for (const dmap::PartitionStatus& partition : status.partitions) {
    if (!partition.owners.empty() && partition.owners.front() == id.text()) ++owned;
    if (partition.owners.size() > 1) ++moving;
    entries += partition.primary_entries;
    copies += partition.backup_entries;
  }
  out.family("goakt_map_entries", MetricType::gauge,
             "Entries of the distributed map on this node: those that it owns, and backups.");
  out.sample({{"copy", "primary"}}, static_cast<double>(entries));
  out.sample({{"copy", "backup"}}, static_cast<double>(copies));
  out.gauge("goakt_map_memory_bytes", "Memory that these entries occupy.",
            static_cast<double>(status.memory));
  out.gauge("goakt_map_partitions_owned", "Partitions of the distributed map that this node owns.",
            static_cast<double>(owned));
  out.gauge("goakt_map_partitions_moving", "Partitions whose entries are being moved.",
            static_cast<double>(moving));
  out.gauge("goakt_map_epoch",
            "Identifies the distribution of the partitions; members with different values for long "
            "do not agree.",
            static_cast<double>(status.epoch % (std::uint64_t{1} << 32)));
  out.counter("goakt_map_partitions_lost_total",
              "Partitions that have lost all copies, as found by this node as the leader.",
              static_cast<double>(relocator.lost_partitions()));
  out.gauge("goakt_map_last_loss_timestamp_seconds", "When it found the last of them, or 0.",
            std::chrono::duration<double>(relocator.last_loss().time_since_epoch()).count());
}

}  // namespace goakt::admin
