#include "goakt/actor/inspection/outcomes.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/findings/failure_history.h"
#include "goakt/server/admin/findings/inspection.h"
#include "goakt/server/admin/forwarding/member_outcomes.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::admin {

namespace {

// Returns the outcomes of the other members that run this version of the application, or nothing
// if one of them does not respond.
std::optional<std::vector<Outcomes>> outcomes_of_same_version(const operations::LocalNode& node) {
  constexpr std::chrono::seconds kTimeout{1};
  const cluster::ClusterView view = node.view();
  const std::string version = version_of_application(view.self());
  std::vector<cluster::Member> members;
  for (const cluster::Member& member : view.present())
    if (!member.is_self && member.abilities.reports_status &&
        version_of_application(member) == version)
      members.push_back(member);
  std::vector<Outcomes> all;
  for (Result<Outcomes>& response : ask_for_outcomes(members, node, kTimeout)) {
    if (!response) return std::nullopt;
    all.push_back(*std::move(response));
  }
  return all;
}

void add_failing_kind(Inspection& in, FindingKind finding, const KindOutcomes& kind) {
  const cluster::ClusterView view = in.node.view();
  const std::string version = version_of_application(view.self());
  in.add(finding, kind.kind,
         "the kind " + kind.kind + (version.empty() ? "" : " of version " + version) +
             (finding == FindingKind::kind_broken ? " fails, and has never succeeded"
                                                  : " fails at least half of the time"))
      .with_error(kind.last_error)
      .caused_by(FindingKind::state_store)
      .caused_by(FindingKind::state_unreadable)
      .caused_by(FindingKind::kind_broken, kind.kind)
      .links_to("kind", kind.kind);
}

void inspect_restart_loops(Inspection& in) {
  std::vector<RestartLoop> loops = restart_loops(in.node.system());
  loops.resize(std::min(loops.size(), kNamedActors));
  for (const RestartLoop& loop : loops)
    in.add(FindingKind::restart_loop, loop.actor, loop.actor + " fails again after each restart")
        .with_error(loop.error)
        .links_to("member", in.node.name());
}

}  // namespace

void inspect_outcomes(Inspection& in, FailureHistory& history) {
  const ActorSystem& system = in.node.system();
  const std::vector<FailureHistory::Assessed> kinds = history.assess(
      count_failures(system), [&system] { return count_outcomes(system); },
      SystemClock::instance().now());
  const bool has_suspect =
      std::ranges::any_of(kinds, has_only_failed, &FailureHistory::Assessed::outcomes);
  const auto others = has_suspect ? outcomes_of_same_version(in.node) : std::nullopt;
  for (const auto& [kind, is_failing] : kinds) {
    const KindHealth health = others ? judge_version(kind, *others) : KindHealth::sound;
    if (health == KindHealth::broken)
      add_failing_kind(in, FindingKind::kind_broken, kind);
    else if (is_failing || health == KindHealth::failing)
      add_failing_kind(in, FindingKind::kind_failing, kind);
    if (kind.suspended > 0)
      in.add(FindingKind::suspended, kind.kind,
             "actors of the kind " + kind.kind + " are suspended after a failure")
          .with_error(kind.last_error)
          .caused_by(FindingKind::kind_broken, kind.kind)
          .caused_by(FindingKind::kind_failing, kind.kind)
          .links_to("kind", kind.kind);
  }
  inspect_restart_loops(in);
}

}  // namespace goakt::admin
