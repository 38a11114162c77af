#include "requests/nodes.h"

#include "output/text.h"

#include <utility>

namespace goaktctl {

NodeList several_nodes(std::vector<std::string>& nodes, DefaultNodes otherwise) {
  return {&nodes, otherwise == DefaultNodes::all
                      ? "comma-separated nodes, or all (default: all members of the cluster)"
                      : "comma-separated nodes, or all (default: the node of the endpoint)"};
}

std::optional<int> default_to_all_nodes(Session& session, std::vector<std::string>& nodes,
                                        IfStarting if_starting) {
  if (!nodes.empty() || !session.node().empty()) return std::nullopt;
  const auto cluster = session.client().get("/v1/cluster?fields=node");
  if (cluster) {
    nodes = {"all"};
  } else if (cluster.error().code == "starting" && if_starting == IfStarting::ask_it_alone) {
    session.info("warning: the node is starting, so other members are not included");
    return Exit::partial;
  } else if (cluster.error().code != "not-clustered") {
    return session.report(cluster.error());
  }
  return std::nullopt;
}

tl::expected<NodeResponses, goakt::admin::CallFailure> try_nodes(
    Session& session, Query query, const std::vector<std::string>& nodes, About about) {
  std::string ids;
  for (const std::string& id : node_names(nodes)) ids.append(ids.empty() ? "" : ",").append(id);
  // Not Session::get, which would add the node of --node.
  auto response = Session::parse(session.client().get(query.add("nodes", ids).target()));
  if (!response) return tl::unexpected(std::move(response).error());
  // A member that the user has named is always missed.
  NodeResponses responses =
      NodeResponses::of(*std::move(response), ids == "all" ? about : About::nodes);
  if (!responses.problem) {
    for (const NodeResponses::Missing& one : responses.missing)
      session.out().add_missing(one.node, one.code);
    return responses;
  }
  return tl::unexpected(goakt::admin::CallFailure::from_answer(
      static_cast<int>(responses.problem->count("status").value_or(500)),
      responses.problem->dump()));
}

std::optional<NodeResponses> get_from_nodes(Session& session, Query query,
                                            const std::vector<std::string>& nodes, int& exit,
                                            About about) {
  auto responses = try_nodes(session, std::move(query), nodes, about);
  exit = responses ? responses->exit : session.report(responses.error());
  if (!responses) return std::nullopt;
  return *std::move(responses);
}

std::string missing_text(const NodeResponses& responses) {
  std::string text;
  for (const NodeResponses::Missing& one : responses.missing)
    text += (text.empty() ? "" : "\n") + one.text;
  return text;
}

}  // namespace goaktctl
