#pragma once

#include "goakt/base/formats/json.h"
#include "output/schema.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace goaktctl {

using goakt::Json;

// What a request to several nodes is about. That decides whether the result is complete without a
// member that has failed: its actors run elsewhere, but nothing takes the place of its health or
// log.
enum class About : std::uint8_t { actors, nodes };

// The responses of several nodes to the same GET request. The admin API returns them in one
// document if the request has the query parameter `nodes`.
struct NodeResponses {
  struct Missing {
    std::string node;
    std::string code;  // of the problem
    std::string text;  // a line for people that names the node
  };

  // One for each node that responded, in the order of the nodes. The member "node" is the node's
  // name, also in the items of lists.
  std::vector<Json> documents = {};
  // The nodes without a document, except those on which the requested object does not exist.
  std::vector<Missing> missing = {};
  // The problem to report if no node has returned a document.
  std::optional<Json> problem = {};
  // Exit::partial if a node did not respond. GoAkt (Go) nodes that do not support the request are
  // not a failure, and neither are failed members if the request is about actors.
  int exit = 0;

  static NodeResponses of(Json response, About about = About::actors);

  // The items of all lists.
  std::vector<Json> items() const;
};

// The schema with a column for the node, whose name is in `member`, also in narrow tables.
Schema with_node_column(Schema schema, const std::string& member = "node");

}  // namespace goaktctl
