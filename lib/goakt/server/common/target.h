#pragma once

#include <cstdint>
#include <string_view>

namespace goakt::server {

// Determines which node serves the requests for a route of the admin API. It gives the kind of
// object that the route operates on, such as an actor or a grain, and the part of the request that
// contains the object's name. The request is forwarded to the node that has the object. A client
// can choose other nodes with the query parameters `dc`, `node` and `nodes`.
struct Target {
  enum class Kind : std::uint8_t { this_node, node, actor, grain, operation, datacenter };
  enum class Place : std::uint8_t { path, query, body };

  Kind kind = Kind::this_node;
  // Where a request has the name of an actor, and the name of that parameter or member.
  Place place = Place::path;
  std::string_view key = {};

  // The node {node}.
  static constexpr Target node() { return {Kind::node}; }

  // The node of the actor with that name, or of its top-level ancestor. A request without the name
  // is about this node.
  static constexpr Target actor(std::string_view key) { return {Kind::actor, Place::path, key}; }

  static constexpr Target actor_in_query(std::string_view key) {
    return {Kind::actor, Place::query, key};
  }

  static constexpr Target actor_in_body(std::string_view key) {
    return {Kind::actor, Place::body, key};
  }

  // The node on which the grain {kind}/{name} is active, or else this node.
  static constexpr Target grain() { return {Kind::grain}; }

  // The member that has the operation {id}, or this node if that has gone.
  static constexpr Target operation() { return {Kind::operation}; }

  // A member of the datacenter {id}: this node if it is one. Requests that follow up on the
  // response, such as those about an operation, must name the datacenter in the parameter `dc`.
  static constexpr Target datacenter() { return {Kind::datacenter}; }
};

}  // namespace goakt::server
