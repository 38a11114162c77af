#include "node_flag.h"

#include "command.h"
#include "output/text.h"
#include "requests/query.h"
#include "session.h"

#include <algorithm>
#include <string>
#include <variant>
#include <vector>

namespace goaktctl {

namespace {

// The default endpoints are sockets, followed by a port that is another way to the same node.
bool has_several_nodes(const goakt::admin::Endpoints& endpoints) {
  return endpoints.addresses.size() > (endpoints.configured ? 1U : 2U);
}

bool names_self(const Flag& flag) {
  return flag.completes == "@node" && std::ranges::count(flag.texts(), std::string("self")) != 0;
}

bool is_node_argument(const Flag& flag) {
  return flag.is_argument() && flag.completes == "@node";
}

bool determines_node(const Flag& flag) {
  if (auto* const* on = std::get_if<bool*>(&flag.target)) return flag.excludes_node && **on;
  const auto values = flag.texts();
  if (flag.excludes_node || is_node_argument(flag)) return !values.empty();
  return flag.is_argument() && (flag.completes == "@actor" || flag.completes == "@receiver") &&
         std::any_of(values.begin(), values.end(), is_actor_address);
}

}  // namespace

bool takes_several_nodes(const Command& command) {
  return command.merges_nodes || command.nodes.names != nullptr;
}

std::optional<int> apply_node_flag(const Command& command, Session& session) {
  const std::string with = "with " + command.path();
  if (command.http.empty()) return session.refuse_node(with + ", which sends no request");
  for (const Flag& flag : command.flags)
    if (determines_node(flag))
      return session.refuse_node(with + " " + std::string(flag.names) +
                                 ", which determines the node itself");
  if (!command.takes_node)
    return session.refuse_node(with + ", which applies to the whole cluster");
  if (const std::string node = session.node(); node == "all" || node.find(',') != node.npos) {
    // Also for a value from the environment: without it, the command would act on another node.
    if (!takes_several_nodes(command))
      return session.usage("--node must be a single node " + with + ", not " + in_quotes(node));
    if (command.nodes.names != nullptr)
      *command.nodes.names = node_names(std::vector<std::string>{session.take_node()});
    return std::nullopt;
  }
  for (const Flag& flag : command.flags)
    if (is_node_argument(flag) && !flag.excludes_node)
      *std::get<std::string*>(flag.target) = session.take_node();
  return std::nullopt;
}

std::optional<int> require_one_endpoint(Session& session) {
  if (!session.datacenter().empty())
    return session.usage("with --dc, this change could apply to any member of that datacenter",
                         "name the node; see goaktctl members");
  if (has_several_nodes(session.endpoints()))
    return session.usage("this change would apply to whichever of several endpoints responds first",
                         "name the node, or give only its own --endpoint");
  return std::nullopt;
}

std::optional<int> require_local_endpoint(Session& session) {
  if (const auto exit = require_one_endpoint(session)) return exit;
  const goakt::http::Address& endpoint = session.endpoints().addresses.front();
  if (is_local_endpoint(endpoint)) return std::nullopt;
  return session.usage(
      "in a change, self requires a local endpoint, not " + endpoint.to_string(),
      "name the node, or use its socket: --endpoint unix:///run/goaktd/admin.sock");
}

std::optional<int> check_self(const Command& command, Session& session) {
  if (!command.parsed_uses().makes_changes || command.only_observes) return std::nullopt;
  const std::vector<std::string>* const list = command.nodes.names;
  const bool lists_self = list != nullptr && std::ranges::count(*list, std::string("self")) != 0;
  if (session.node() != "self" && !lists_self && std::ranges::none_of(command.flags, names_self))
    return std::nullopt;
  return require_local_endpoint(session);
}

}  // namespace goaktctl
