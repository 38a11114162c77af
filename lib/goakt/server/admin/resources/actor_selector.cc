#include "goakt/server/admin/resources/actor_selector.h"

#include "goakt/base/errors.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/server/admin/rest.h"

namespace goakt::admin {

tl::expected<ActorSelector, ProblemDetails> ActorSelector::resolve(
    std::string_view name, const operations::LocalNode& node,
    std::set<std::string, std::less<>> known) {
  const auto running = find_here(node, name, NameMatch::unambiguous);
  if (running) {
    const std::string address = running->path();
    if (exact_name(address) == name) return ActorSelector(name);
    known.emplace(exact_name(address));
  } else if (running.error().is(ErrorCode::ambiguous_name)) {
    return problem(running.error());
  }
  if (known.empty()) return ActorSelector(name);
  if (known.size() == 1) return ActorSelector(*known.begin());
  const std::size_t total = known.size();
  return problem(errors::ambiguous_name(name, {known.begin(), known.end()}, total));
}

}  // namespace goakt::admin
