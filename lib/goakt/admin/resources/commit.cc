#include "goakt/admin/resources/commit.h"

#include "goakt/admin/forwarding/member_request.h"
#include "goakt/admin/resources/query_values.h"
#include "goakt/admin/rest.h"
#include "goakt/node/node.h"
#include "goakt/problem/ask_outcome.h"
#include "goakt/rest/gateway/ask_problem.h"

#include <chrono>
#include <utility>

namespace goakt::admin {

Duration commit_timeout(const Request& request, const node::Node& node) {
  constexpr std::chrono::minutes kLongest{1};
  if (request.header("request-timeout").empty()) return node.ask_timeout();
  return time_for_peer(request, kLongest);
}

tl::expected<void, ProblemDetails> check_commit(const Result<Message>& reply) {
  if (reply || is_success_without_reply(reply.error())) return {};
  ProblemDetails details = problem_of_ask(reply.error());
  if (http_status(details.code()) != 504) return problem(std::move(details));
  return problem(std::move(details).with_hint(
      "the message may or may not be committed; only a retry with the same idempotency key is "
      "safe"));
}

}  // namespace goakt::admin
