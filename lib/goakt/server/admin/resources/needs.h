#pragma once

#include "goakt/server/admin/rest.h"
#include "goakt/node/operations/local_node.h"

#include <utility>

// Routes that need a part which not every node has. Their handlers get that part, and run only if
// it exists.
namespace goakt::admin {

// A part of the node, or the problem that says which setting provides it.
template <class Part>
using Needed = tl::expected<Part*, ProblemDetails>;

Needed<const manage::Cluster> need_cluster(const manage::LocalNode& node);
Needed<const manage::Registry> need_registry(const manage::LocalNode& node);
Needed<dmap::MapService> need_map(const manage::LocalNode& node);
Needed<datacenter::Datacenters> need_datacenters(const manage::LocalNode& node);

// Turns a function of a request and a part into a Handler or a Preparer.
template <class Part, class F>
auto with_part(const manage::LocalNode& node, Needed<Part> (*need)(const manage::LocalNode&),
               F function) {
  return [&node, need, function = std::move(function)](const Request& request) {
    const Needed<Part> part = need(node);
    return part ? function(request, **part) : problem(part.error());
  };
}

}  // namespace goakt::admin
