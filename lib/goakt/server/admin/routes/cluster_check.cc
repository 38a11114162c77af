#include "goakt/base/text.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/findings/duplicates.h"
#include "goakt/server/admin/findings/monitor.h"
#include "goakt/server/admin/findings/report.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/query.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::admin {

namespace {

// Dead letters per second on this node in the last minute.
double dead_letters_rate(const ActorSystem& system) {
  constexpr std::chrono::minutes kPeriod{1};
  DeadLetterQuery all;
  all.limit = SIZE_MAX;
  const auto letters = system.dead_letters(all);
  const WallTime begin = SystemClock::instance().wall() - kPeriod;
  const auto recent = std::count_if(letters.begin(), letters.end(), [begin](const DeadLetter& one) {
    return one.send_time >= begin;
  });
  return static_cast<double>(recent) / static_cast<double>(std::chrono::seconds(kPeriod).count());
}

// Checks the further conditions that the parameters of the request set.
tl::expected<Findings, ProblemDetails> check_conditions(const Request& request,
                                                        const operations::LocalNode& node) {
  const auto min_members = query_number(request, "minMembers", 1, 1, 100'000);
  if (!min_members) return problem(min_members.error());
  const auto settled = query_number(request, "settledMs", 0, 0, 86'400'000);
  if (!settled) return problem(settled.error());
  Findings findings;
  if (const auto text = request.query_value("maxDeadLettersRate"); !text.empty()) {
    const double max_rate = parse_real(text).value_or(-1);
    if (!(max_rate >= 0))
      return problem(
          ProblemDetails::invalid("maxDeadLettersRate", "must be a number of at least 0"));
    if (const double rate = dead_letters_rate(node.system()); rate > max_rate)
      findings.push_back(
          {FindingKind::dead_letters, node.name(),
           std::to_string(rate) + " per second on " + node.name() + " in the last minute"});
  }
  const cluster::ClusterView view = node.view();
  if (const std::size_t size = view.size(); std::cmp_less(size, *min_members))
    findings.push_back(Finding{FindingKind::members,
                               {},
                               std::to_string(size) + (size == 1 ? " member is" : " members are") +
                                   " present, fewer than " + std::to_string(*min_members)}
                           .caused_by_member());
  if (node.cluster() == nullptr) return findings;
  for (const cluster::Member& member : view.members()) {
    if (query_flag(request, "noDrains") && member_state(member, node) == "draining")
      findings.push_back(member_finding(FindingKind::drains, member.name, "is being drained"));
    if (*settled > 0 &&
        SystemClock::instance().wall() - member.gossip.since < std::chrono::milliseconds(*settled))
      findings.push_back(member_finding(FindingKind::settled, member.name,
                                        "became " +
                                            std::string(state_word(member.gossip.liveness)) +
                                            " at " + time_text(member.gossip.since)));
  }
  return findings;
}

bool has_kind(const std::vector<Observation>& seen, FindingKind kind) {
  return std::ranges::any_of(seen, [&](const Observation& one) {
    return one.finding.text("check") == info_of(kind).name;
  });
}

// A member joins before it has started, which is no fault unless it takes long, and leaves after it
// has stopped.
bool is_coming_or_going(const cluster::Member& member, const Json& refusal) {
  constexpr std::chrono::seconds kUsualStart{10};
  const std::string code = refusal.text("code");
  if (code == problem_code(Problem::stopping))
    return member.status.state == cluster::NodeState::leaving;
  return code == problem_code(Problem::starting) &&
         SystemClock::instance().wall() - member.gossip.since < kUsualStart;
}

HandlerResult check_cluster(const Router& here, const operations::LocalNode& node,
                            node::Remoting* remoting, const Request& request) {
  const auto unmet = check_conditions(request, node);
  if (!unmet) return problem(unmet.error());
  std::vector<Observation> seen;
  const auto observe_here = [&](const Findings& findings) {
    for (const Finding& finding : findings)
      seen.push_back({finding.to_json(request.role), node.name()});
  };
  observe_here(*unmet);

  // GoAkt (Go) members have no findings of their own, but the others probe them.
  std::vector<cluster::Member> asked, compared;
  for (const cluster::Member& member : present_members(node))
    if (member.is_self || serves_admin(member))
      asked.push_back(member);
    else if (member.node.remoting_port != 0)
      compared.push_back(member);
  Request question = request;
  question.method = "GET";
  question.path = "/v1/cluster/findings";
  question.query.clear();
  MemberResponses responses(question, asked, here, node);
  for (const cluster::Member& member : asked) {
    const Response response = responses.next();
    const Json document = Json::parse(response.body).value_or(Json());
    for (const Json& finding : document.items("items")) seen.push_back({finding, member.name});
    if (response.status == 200)
      compared.push_back(member);
    else if (!is_coming_or_going(member, document))
      observe_here({member_finding(FindingKind::responds, member.name,
                                   "does not report its findings: " + document.text("detail"))});
  }
  if (node.registry() != nullptr) {
    observe_here(find_duplicates(question, compared, here, node, *remoting));
    // Waiting for the same timeouts again would exceed that of the client.
    if (!has_kind(seen, FindingKind::responds) && !has_kind(seen, FindingKind::store))
      observe_here(find_unregistered(compared, node, *remoting));
  }
  return json_response(make_report(seen));
}

HandlerResult own_findings(const Request& request, const operations::LocalNode& node,
                           FindingMonitor& monitor) {
  if (!node.system().is_running()) return problem(Problem::stopping, "the node is stopping");
  Json items = Json::array();
  for (const Finding& finding : monitor.check()) items.push_back(finding.to_json(request.role));
  return json_response(list_json(std::move(items)));
}

}  // namespace

void add_check_routes(Router& router, const operations::LocalNode& node, node::Remoting* remoting,
                      std::shared_ptr<FindingMonitor> monitor) {
  // A node that is yet to join its cluster must not pass for a healthy standalone one.
  const auto unless_joining = [&node, monitor](auto handler) {
    return [&node, monitor, handler](const Request& request) -> HandlerResult {
      if (const auto joined = need_cluster(node); !joined && !monitor->is_standalone())
        return problem(joined.error());
      return handler(request);
    };
  };
  router.add(
      "GET", "/v1/cluster/check", Role::viewer,
      unless_joining(std::bind_front(check_cluster, std::cref(router), std::cref(node), remoting)));
  router.add("GET", "/v1/cluster/findings", Role::viewer,
             unless_joining([&node, monitor](const Request& request) {
               return own_findings(request, node, *monitor);
             }));
  router.add("GET", "/v1/cluster/names", Role::viewer,
             [&node](const Request& request) { return list_running_names(request, node); });
}

}  // namespace goakt::admin
