#pragma once

#include "goakt/base/formats/json.h"
#include "goakt/server/common/auth/role.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

// Whatever keeps an actor from running or a message from arriving is a finding. A new kind needs a
// row here, a few lines in one of the files of checks, a section in
// docs/reference/operations/troubleshooting.md, and an alert rule with the same severity.
namespace goakt::admin {

enum class Severity : std::uint8_t {
  // Someone should look, but a deployment may continue, and is often the remedy.
  warning,
  // The cluster cannot do its work or has lost redundancy, so that no further node should be
  // stopped. The conditions that a request adds to the check are also critical.
  critical
};

constexpr std::string_view severity_word(Severity severity) {
  return severity == Severity::critical ? "critical" : "warning";
}

// X(enumerator, name, severity, remedy). Causes must precede their effects: see make_report().
// In a remedy, {subject} stands for the subject of the finding.
#define GOAKT_FINDING_KINDS(X)                                                                     \
  X(settings, "settings", critical, "give all members the same cluster.* settings")                \
  X(failed, "failed", critical,                                                                    \
    "start or replace that node; if it is gone for good: goaktctl node forget NODE")               \
  X(responds, "responds", critical, "check the process, the load and the network of that member")  \
  X(port, "port", critical,                                                                        \
    "open the port between all members; for remoting, also compare remoting.compression and "      \
    "tls.*")                                                                                       \
  X(split_brain, "split-brain", critical,                                                          \
    "restore the network; if those members do not run: goaktctl cluster down-unreachable")         \
  X(quorum, "quorum", critical, "start the missing members, or restore the network to them")       \
  X(redundancy, "redundancy", warning,                                                             \
    "start another member, or lower cluster.minimum-peers-quorum")                                 \
  X(leader, "leader", critical, "look for invalid metadata in goaktctl members -o json")           \
  X(store, "store", critical,                                                                      \
    "with etcd, check etcdctl endpoint health and etcdctl alarm list; with the map, check "        \
    "cluster.peers-port of all members")                                                           \
  X(paused, "paused", critical,                                                                    \
    "restore the connections of that member to the actor registry and the other members")          \
  X(data_loss, "data-loss", critical,                                                              \
    "start the server that has the changes, or accept the loss: goaktctl state acknowledge-loss")  \
  X(state_copy, "state-copy", critical,                                                            \
    "correct the settings state.*; if the store has moved for good: goaktctl state reassign")      \
  X(store_lease, "store-lease", critical,                                                          \
    "let that member join the nodes that serve the store, or give it a store of its own")          \
  X(store_contender, "store-contender", warning,                                                   \
    "let that node reach the members, give it a store of its own, or stop it")                     \
  X(datacenter, "datacenter", critical, "check the control plane and the settings datacenter.*")   \
  X(store_unserved, "store-unserved", critical,                                                    \
    "restore that datacenter or the link to it, or run goaktctl dc promote")                       \
  X(store_superseded, "store-superseded", critical,                                                \
    "stop the server of PostgreSQL that lacks the latest changes, and make it a standby")          \
  X(state_store, "state-store", critical,                                                          \
    "check the database, and the settings state.* of that member")                                 \
  X(state_blocked, "state-blocked", critical,                                                      \
    "remove the cause in the database, such as a lock or a full disk")                             \
  X(state_poll, "state-poll", critical,                                                            \
    "remove the cause in the database; calls to durable grains are not affected")                  \
  X(data_dir, "data-dir", warning, "make data.dir of that member writable, or free its disk")      \
  X(state_unreadable, "state-unreadable", critical,                                                \
    "run a version of the application that reads or upgrades that type, or repair the state")      \
  X(kind_broken, "kind-broken", critical,                                                          \
    "roll the application back, or deploy a fix; then spawn the actors that have stopped")         \
  X(kind_failing, "kind-failing", warning,                                                         \
    "goaktctl kinds compares the versions; the logs of the nodes name the actors")                 \
  X(restart_loop, "restart-loop", warning, "remove the cause of the error, or stop that actor")    \
  X(suspended, "suspended", warning,                                                               \
    "goaktctl ls --state suspended lists them; restart or reinstate each one")                     \
  X(activities_failing, "activities-failing", warning,                                             \
    "check the service that the activity calls; goaktctl state messages --activities --failed "    \
    "shows why")                                                                                   \
  X(index_incomplete, "index-incomplete", warning,                                                 \
    "repair the named grain, or remove the cause; the backfill then continues")                    \
  X(application, "application", critical, "fix the cause that the readiness check reports")        \
  X(jwks, "jwks", critical,                                                                        \
    "check the identity provider's server; tokens signed with cached keys are still accepted")     \
  X(stalled, "stalled", critical,                                                                  \
    "unblock the handlers (goaktctl debug stacks shows where they wait), or restart that member")  \
  X(slow_handler, "slow-handler", warning,                                                         \
    "add timeouts to the calls of that handler, and move blocking calls to ctx.offload")           \
  X(pool, "pool", warning,                                                                         \
    "add timeouts to blocking calls; raise system.blocking-threads or system.dispatchers")         \
  X(memory, "memory", critical,                                                                    \
    "give that member more memory or add members; goaktctl top shows long mailboxes")              \
  X(quarantine, "quarantine", critical,                                                            \
    "read the crash in the log of that node; after a repair: goaktctl quarantine release NAME")    \
  X(kind_missing, "kind-missing", warning, "start a node with that kind, or drop the messages")    \
  X(flow_failed, "flow-failed", warning, "remove the cause, then run goaktctl restart NAME")       \
  X(flow_waiting, "flow-waiting", warning,                                                         \
    "check that both endpoints run and name each other, and that the consumer succeeds")           \
  X(messages_failed, "messages-failed", warning,                                                   \
    "goaktctl state messages --failed shows the errors")                                           \
  X(messages_dead, "messages-dead", warning,                                                       \
    "goaktctl state messages --dead lists them; goaktctl state retry or drop each one")            \
  X(messages_delayed, "messages-delayed", warning, "goaktctl state messages shows the receivers")  \
  X(projection_stopped, "projection-stopped", warning,                                             \
    "fix the cause, and the projection resumes; or skip the event: goaktctl projection skip NAME " \
    "CURSOR")                                                                                      \
  X(retention_blocked, "retention-blocked", warning,                                               \
    "let the projection catch up; if it was removed for good: goaktctl projection drop NAME")      \
  X(old_snapshot, "old-snapshot", warning,                                                         \
    "let a backup finish; otherwise end that session or transaction, or drop that slot")           \
  X(wraparound, "wraparound", warning,                                                             \
    "remove what holds an old snapshot, then run VACUUM in that database")                         \
  X(database_warning, "database-warning", warning,                                                 \
    "remove the cause; for PostgreSQL, its log has the details")                                   \
  X(replication, "replication", warning,                                                           \
    "give the key one type on all nodes, or use fewer keys and smaller values; for a snapshot, "   \
    "check data.dir")                                                                              \
  X(congested, "congested", warning, "speed up the handlers, add members, or slow the senders")    \
  X(saturated, "saturated", warning,                                                               \
    "see docs/operate/placement.md for that reason; goaktctl top --sort work shows the busiest")   \
  X(limit, "limit", warning, "look up that limit in docs/reference/limits.md")                     \
  X(cordoned, "cordoned", critical, "goaktctl uncordon NODE, or add a node")                       \
  X(roll, "roll", warning, "if it has stopped, run it again, or: goaktctl cluster roll --cancel")  \
  X(rules_unsaved, "rules-unsaved", warning,                                                       \
    "make the state database or data.dir writable; the node retries")                              \
  X(rule_conflict, "rule-conflict", warning,                                                       \
    "set or remove the rule again with goaktctl placement")                                        \
  X(misplaced, "misplaced", warning,                                                               \
    "drain a cordoned node; else restore the preferred node or change the rule, and rebalance")    \
  X(waiting, "waiting", critical,                                                                  \
    "remove the reason, for example by adding a node with the kind and role; the leader retries")  \
  X(declared, "declared", critical,                                                                \
    "goaktctl ls shows the reason for each actor; remove it, or change the declaration")           \
  X(partitions, "partitions", critical,                                                            \
    "spawn the missing actors again; raise cluster.replica-count")                                 \
  X(singleton, "singleton", critical, "remove the cause, then run goaktctl restart NAME")          \
  X(node_name, "node-name", warning, "give each node its own node.name")                           \
  X(zone_missing, "zone-missing", warning, "set node.zone on all members, or on none")             \
  X(zone_loss, "zone-loss", warning,                                                               \
    "add members in other zones, or remove the named cause; see "                                  \
    "docs/operate/placement.md#zones")                                                             \
  X(certificate, "certificate", warning,                                                           \
    "renew it, as with goaktd tls issue or goaktd tls init, and reload that node")                 \
  X(security, "security", warning, "correct that setting; goaktd config check explains it")        \
  X(clock, "clock", warning, "synchronize the clocks of the machines, for example with NTP")       \
  X(discovery, "discovery", warning, "check the provider's server and credentials")                \
  X(control_plane_replicas, "control-plane-replicas", warning,                                     \
    "run three NATS servers with JetStream, then: nats stream edit KV_{subject} --replicas 3")     \
  X(datacenter_failed, "datacenter-failed", critical,                                              \
    "start its nodes; if it will not return: goaktctl dc forget NAME")                             \
  X(datacenter_evacuation, "datacenter-evacuation", critical,                                      \
    "run goaktctl dc activate for the datacenter that should do the work")                         \
  X(datacenter_link, "datacenter-link", critical,                                                  \
    "check the network to the remoting ports of that datacenter, and its members")                 \
  X(duplicate, "duplicate", critical,                                                              \
    "if it remains for 30 s, stop one instance: goaktctl stop NAME --node NODE")                   \
  X(unregistered, "unregistered", critical,                                                        \
    "if it remains for a minute, shut that Go node down gracefully, and start it again")           \
  X(members, "members", critical, "start more nodes")                                              \
  X(drains, "drains", critical, "wait for the drain, or run goaktctl drain NODE --cancel")         \
  X(settled, "settled", critical, "wait, and check again")                                         \
  X(dead_letters, "dead-letters", critical,                                                        \
    "goaktctl deadletter list shows the receivers and reasons")

enum class FindingKind : std::uint8_t {
#define GOAKT_FINDING_ENUMERATOR(kind, name, severity, remedy) kind,
  GOAKT_FINDING_KINDS(GOAKT_FINDING_ENUMERATOR)
#undef GOAKT_FINDING_ENUMERATOR
};

// The fixed description of one kind of finding: its name, its severity and the recommended remedy.
struct FindingInfo {
  std::string_view name;
  Severity severity;
  std::string_view remedy;
};

// Indexed by FindingKind.
inline constexpr FindingInfo kFindingInfos[] = {
#define GOAKT_FINDING_INFO(kind, name, severity, remedy) {name, Severity::severity, remedy},
    GOAKT_FINDING_KINDS(GOAKT_FINDING_INFO)
#undef GOAKT_FINDING_INFO
};

constexpr const FindingInfo& info_of(FindingKind kind) {
  return kFindingInfos[static_cast<std::size_t>(kind)];
}

// The kinds from `duplicate` on are found by GET /v1/cluster/check only, and not by run_checks().
inline constexpr auto kPeriodicKinds = static_cast<std::size_t>(FindingKind::duplicate);

// A finding about many actors names at most so many of them.
inline constexpr std::size_t kNamedActors = 10;

// A problem that a health check has found in the cluster. Plain value.
struct Finding {
  // Refers to another finding that could be the cause of this one, by its kind and its subject. An
  // empty subject matches all findings of the kind.
  struct Cause {
    FindingKind kind;
    std::string subject = {};
  };

  FindingKind kind = FindingKind::quorum;
  // The member, port, actor, provider or datacenter that is affected. It is empty for the cluster
  // and for what all members share, such as the database. Together with the kind, it identifies a
  // finding from one check to the next, and from one member to another.
  std::string subject;
  // A sentence that names the subject. It omits the observer, so that equal reports are merged.
  std::string detail;
  // The findings that would explain this one, if any member reports them.
  std::vector<Cause> causes = {};
  // What a client can link to; see the schema Finding. Nothing if the type is empty.
  std::string_view resource_type = {};
  std::string resource_name = {};
  // Follows the detail. Unlike that, it may quote a payload, so viewers do not see it.
  std::string error = {};

  const FindingInfo& info() const { return info_of(kind); }

  // Sets `error`.
  Finding& with_error(std::string_view text);
  Finding& caused_by(FindingKind cause, std::string its_subject = {});
  // Adds the findings which say that the member with that name, or any member, cannot be reached.
  Finding& caused_by_member(const std::string& name = {});
  // `type` is a literal.
  Finding& links_to(std::string_view type, std::string name = {});

  // Returns the document Finding, as that role may see it.
  Json to_json(server::Role role) const;
};

using Findings = std::vector<Finding>;

// Returns a finding that links to the member with that name, and that its failure would explain.
// The detail is the name, followed by `predicate`.
Finding member_finding(FindingKind kind, const std::string& name, const std::string& predicate);

}  // namespace goakt::admin
