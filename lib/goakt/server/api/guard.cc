#include "goakt/server/api/guard.h"

#include "goakt/actor/message/exposure.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/text.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/plugin/kinds.h"
#include "goakt/server/common/gateway/ask_problem.h"
#include "goakt/server/common/gateway/converter.h"
#include "goakt/server/common/gateway/grain_address.h"
#include "goakt/server/common/router.h"

#include <algorithm>
#include <string>
#include <string_view>

namespace goakt::api {

namespace {

// Returns null if this node has no such kind of grain.
const Kind* kind_of_grain(const GrainId& grain, const operations::LocalNode& node) {
  const Kind* const kind = node.kinds().find(goakt::internal::GrainIdParts(grain).plain_kind());
  return kind != nullptr && kind->grain ? kind : nullptr;
}

// Returns true if other members have the kind, and all of them let every service read it. The mere
// absence of a rule would open the events as soon as those members are down.
bool is_unguarded_elsewhere(const GrainId& grain, const operations::LocalNode& node) {
  if (node.registry() == nullptr) return false;
  const std::string kind = lower_case(grain.kind());
  const auto is_unguarded = [&](const cluster::MemberStatus& member) {
    return std::ranges::count(member.unguarded_kinds, kind) != 0;
  };
  const auto is_guarded = [&](const cluster::MemberStatus& member) {
    return member.has_grain_kind(kind) && !is_unguarded(member);
  };
  const cluster::ClusterView view = node.view();
  return view.any_peer(is_unguarded) && !view.any_peer(is_guarded);
}

ProblemDetails lacks_kind(const GrainId& grain, const operations::LocalNode& node) {
  const Problem code =
      server::has_newer_member(node) ? Problem::cluster_unavailable : Problem::kind_not_found;
  return ProblemDetails(code, "this node lacks the kind \"" + grain.kind() +
                                  "\", so it cannot tell who may read its events")
      .with_hint(
          "use a node that has the kind; to read the feed without it, list the other "
          "kinds in the parameter kind");
}

OrProblem<void> check_call(const GrainId& grain, const Caller& caller,
                           const operations::LocalNode& node) {
  const Kind* const kind = kind_of_grain(grain, node);
  const Status allowed = goakt::internal::check_caller(exposure_of(kind), caller, grain.name());
  // The member that converts the body of a call also checks its caller.
  if (allowed || (kind == nullptr && server::has_newer_member(node))) return {};
  return problem(server::problem_of_ask(allowed.error()).disclosed());
}

// If this node lacks the kind, check_serves_events() decides for all callers but end users.
Status check_reader_of(const Kind* kind, const Caller& caller, std::string_view name) {
  if (kind == nullptr && !caller.is_user()) return {};
  return goakt::internal::check_reader(exposure_of(kind), caller, name);
}

// The feed omits the kinds that expose nothing. A reader who names one would wait in vain.
OrProblem<void> check_kinds_of_feed(const server::Request& request,
                                    const operations::LocalNode& node) {
  for (std::string_view rest = request.query_value("kind"); !rest.empty();) {
    const std::string_view name = pop_item(rest);
    const Kind* const kind = node.kinds().find(name);
    if (kind == nullptr) continue;
    if (const Status readable = goakt::internal::check_readable(kind->exposure); !readable)
      return problem(ProblemDetails(Problem::forbidden, "the kind \"" + kind->name +
                                                            "\" exposes nothing, so its events "
                                                            "are private")
                         .with_hint(readable.error().hint()));
  }
  return {};
}

OrProblem<void> check_read(const GrainId& grain, const Caller& caller,
                           const operations::LocalNode& node) {
  const Kind* const kind = kind_of_grain(grain, node);
  const Status allowed = check_reader_of(kind, caller, grain.name());
  if (allowed) return {};
  if (kind == nullptr && server::has_newer_member(node)) return problem(lacks_kind(grain, node));
  return problem(server::problem_of_ask(allowed.error()).disclosed());
}

OrProblem<void> check_grain(const GrainId& grain, const server::Request& request,
                            const operations::LocalNode& node) {
  // A kind with an encoded slash would be unknown here, and name another grain later.
  if (const Status valid = grain.validate(); !valid) return disclosed_problem(valid.error());
  return request.is_safe() ? check_read(grain, request.identity, node)
                           : check_call(grain, request.identity, node);
}

// The kind of a named actor takes a lookup, which an end user must not cause in vain.
OrProblem<void> check_any_actor(const Caller& caller, const operations::LocalNode& node) {
  const auto is_open = [&](const Kind* kind) {
    return !kind->grain && goakt::internal::is_open_to(kind->exposure, caller);
  };
  if (!caller.is_user() || std::ranges::any_of(node.kinds().all(), is_open)) return {};
  return problem(Problem::forbidden, "no kind of actor with a name is open to end users");
}

OrProblem<void> check_query(const server::Request& request, const operations::LocalNode& node) {
  const Kind* const kind = node.kinds().find(request.param("kind"));
  if (may_query(request.identity, kind)) return {};
  if (const Status readable = goakt::internal::check_readable(exposure_of(kind));
      !readable && !request.identity.is_user())
    return problem(server::problem_of_ask(readable.error()).disclosed());
  return problem(ProblemDetails(Problem::forbidden, "the caller may not query this kind")
                     .with_hint("end users cannot run queries; for others, the function authorize "
                                "of the kind must admit the empty name"));
}

}  // namespace

bool may_query(const Caller& caller, const Kind* kind) {
  return !caller.is_user() && check_reader_of(kind, caller, "").has_value();
}

OrProblem<void> check_access(const server::Request& request, const operations::LocalNode& node) {
  if (auto local = server::check_grains_are_local(request); !local) return local;
  const server::Grant grant{request.role, request.kinds};
  if (request.params.contains("kind") || request.params.contains("name")) {
    // A role that lists a kind has it in all datacenters.
    const std::string_view kind = request.param("kind");
    if (!grant.allows(kind.substr(0, kind.find('@'))))
      return problem(Problem::forbidden,
                     "the role " + grant.text() + " may call only the grains of these kinds");
    if (!request.params.contains("name")) return check_query(request, node);
    if (!request.params.contains("kind")) return check_any_actor(request.identity, node);
    return check_grain(server::addressed_grain(request), request, node);
  }
  // A new route is closed to end users until it is listed here.
  if (request.identity.is_user() && request.route_path() != "/v1/openapi.json")
    return problem(Problem::forbidden, "end users can access only individual grains and actors");
  if (!request.has_query("actor")) return check_kinds_of_feed(request, node);
  return check_grain(GrainId(request.query_value("actor")), request, node);
}

OrProblem<void> check_serves_events(const operations::LocalNode& node, std::string_view grain_id) {
  const GrainId grain(grain_id);
  if (kind_of_grain(grain, node) != nullptr || is_unguarded_elsewhere(grain, node)) return {};
  return problem(lacks_kind(grain, node));
}

server::EventFilter event_filter_of(const server::Request& request,
                                    const operations::LocalNode& node) {
  if (request.params.contains("kind") || request.has_query("actor")) return {};
  return [&node, caller = request.identity](std::string_view id) {
    const GrainId grain(id);
    return check_reader_of(kind_of_grain(grain, node), caller, grain.name()).has_value();
  };
}

void keep_authorizing(server::Request& request, const Kind* kind, std::string_view name) {
  if (kind == nullptr || kind->exposure == nullptr || kind->exposure->authorize == nullptr) return;
  goakt::internal::Exposure rules;
  rules.messages.emplace();
  rules.authorize = kind->exposure->authorize;
  // A refusal is final, because the stream may have withheld something in the meantime.
  request.validity.is_admitted = [rules, caller = request.identity, receiver = std::string(name),
                                  is_admitted = true]() mutable {
    is_admitted =
        is_admitted && goakt::internal::check_caller(&rules, caller, receiver).has_value();
    return is_admitted;
  };
}

void keep_authorizing_reader(server::Request& request, const operations::LocalNode& node) {
  const bool is_in_path = request.params.contains("kind");
  if (!is_in_path && !request.has_query("actor")) return;
  const GrainId grain =
      is_in_path ? server::addressed_grain(request) : GrainId(request.query_value("actor"));
  keep_authorizing(request, kind_of_grain(grain, node), grain.name());
}

}  // namespace goakt::api
