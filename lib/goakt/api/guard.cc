#include "goakt/api/guard.h"

#include "goakt/manage/local_node.h"
#include "goakt/message/exposure.h"
#include "goakt/plugin/kinds.h"
#include "goakt/rest/gateway/ask_problem.h"
#include "goakt/rest/gateway/converter.h"
#include "goakt/rest/router.h"

namespace goakt::api {

using rest::problem;

namespace {

rest::OrProblem<void> check_grain(const rest::Request& request, const manage::LocalNode& node) {
  const Kind* const found = node.kinds().find(request.param("kind"));
  const Kind* const kind = found != nullptr && found->grain ? found : nullptr;
  const Status allowed =
      goakt::internal::check_caller(exposure_of(kind), request.identity, request.param("name"));
  if (allowed) return {};
  if (kind != nullptr || !rest::has_newer_member(node))
    return problem(rest::problem_of_ask(allowed.error()));
  // The member that converts the body of a call also checks its caller.
  if (!request.is_safe()) return {};
  return problem(Problem::cluster_unavailable,
                 "only a member with a newer version of the application can have this kind");
}

}  // namespace

rest::OrProblem<void> check_access(const rest::Request& request, const manage::LocalNode& node) {
  const rest::Grant grant{request.role, request.kinds};
  if (request.params.contains("name")) {
    if (!grant.allows(request.param("kind")))
      return problem(Problem::forbidden,
                     "the role " + grant.text() + " may call only the grains of these kinds");
    return request.params.contains("kind") ? check_grain(request, node) : rest::OrProblem<void>();
  }
  // A new route is closed to end users until it is listed here.
  if (request.identity.is_user() && request.route_path() != "/v1/openapi.json")
    return problem(Problem::forbidden, "end users reach only single grains and actors");
  return {};
}

}  // namespace goakt::api
