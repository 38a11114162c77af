#pragma once

#include "goakt/base/async/completion.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/cluster_view.h"
#include "goakt/server/admin/findings/checks.h"
#include "goakt/server/admin/findings/finding.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::operations {
class Health;
class LocalNode;
}  // namespace goakt::operations

namespace goakt::node {
class Remoting;
}

namespace goakt::admin {

// The context of one run of a node's health checks. It gives the checks access to the node, and
// collects their findings.
class Inspection {
 public:
  Inspection(const operations::LocalNode& inspected, const operations::Health& its_health)
      : node(inspected), health(its_health) {}

  const operations::LocalNode& node;
  const operations::Health& health;

  // These return the new finding, which is valid until the next one is added.
  Finding& add(Finding finding);
  Finding& add(FindingKind kind, std::string subject, std::string detail);

  // Calls start(done), and adds the finding, followed by the error, unless `done` gets a successful
  // Result in time. All probes run at the same time.
  template <class Start>
  void probe(Finding finding, const Start& start) {
    auto outcome = Completion<>::of([&](auto done) {
      start([done](const auto& result) {
        done(result ? Status() : Status(unexpected(result.error().clone())));
      });
    });
    probes_.emplace_back(std::move(finding), std::move(outcome));
  }

  // Waits for the probes.
  Findings finish() &&;

 private:
  Findings findings_;
  std::vector<std::pair<Finding, std::shared_ptr<Completion<>>>> probes_;
};

// An Inspection of a node that has joined a cluster. It also gives the checks access to the other
// members.
class MemberInspection : public Inspection {
 public:
  MemberInspection(const operations::LocalNode& inspected, const operations::Health& its_health,
                   goakt::node::Remoting& its_remoting, std::optional<PeriodicCheck> its_period);

  goakt::node::Remoting& remoting;
  const cluster::ClusterView view;
  // Includes the members that have failed.
  const std::vector<cluster::Member> members;
  // Not set if an operator has asked for the check.
  const std::optional<PeriodicCheck> periodic;
};

// Checks what keeps the node from being ready.
void inspect_readiness(Inspection& in);
// Checks that a standalone node runs its stored actors.
void inspect_stored_actors(Inspection& in);
// Checks the members, the store of names, the placement of actors and the other datacenters.
void inspect_cluster(MemberInspection& in);
// Checks whether actors or grains of this node run against a preference. Requires a registry.
void inspect_preferences(Inspection& in);
// Checks why this node, which is saturated, keeps its work. It blocks for up to two seconds, so the
// probes must have begun.
void inspect_saturation(MemberInspection& in);
// Checks whether the cluster would survive the loss of a zone. Blocks for up to two seconds.
void inspect_zones(MemberInspection& in);
// Checks whether the code of the application fails on this node. Blocks for up to a second.
void inspect_outcomes(Inspection& in, FailureHistory& history);
// Checks the actors and the application of this node, and their durable state.
void inspect_workload(Inspection& in);

}  // namespace goakt::admin
