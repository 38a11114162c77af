#pragma once

#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/rest.h"

#include <utility>

// Routes that need a part which not every node has. Their handlers get that part, and run only if
// it exists.
namespace goakt::admin {

// A part of the node, or the problem that says which setting provides it.
template <class Part>
using Needed = tl::expected<Part*, ProblemDetails>;

Needed<const operations::Cluster> need_cluster(const operations::LocalNode& node);
Needed<const operations::Registry> need_registry(const operations::LocalNode& node);
Needed<dmap::MapService> need_map(const operations::LocalNode& node);
Needed<datacenter::Datacenters> need_datacenters(const operations::LocalNode& node);

// Turns a function of a request and a part into a Handler or a Preparer.
template <class Part, class F>
auto with_part(const operations::LocalNode& node,
               Needed<Part> (*need)(const operations::LocalNode&), F function) {
  return [&node, need, function = std::move(function)](const Request& request) {
    const Needed<Part> part = need(node);
    return part ? function(request, **part) : problem(part.error());
  };
}

}  // namespace goakt::admin
