#pragma once

#include "goakt/actor/pid.h"
#include "goakt/actor/receive_context.h"
#include "goakt/actor/task.h"
#include "goakt/base/address.h"
#include "goakt/base/result.h"

#include <string>

// How controllers find each other: on their own node, at a configured one, or through the records
// of the cluster. These coroutines run in the controller of `self`, which meanwhile handles other
// messages.
namespace goakt::reliable {

class Endpoint;

// Identifies the other side of a flow in reliable delivery: the producer or consumer actor, and the
// hidden controller actor that speaks the protocol for it.
struct Peer {
  std::string name;
  Pid actor;
  Pid controller;
  Address address;  // of the controller
};

// In a cluster, writes the record of the controller. Errors: those of Directory::claim.
Task<Status> publish_controller(ReceiveContext& ctx, const Endpoint& self);

// Finds the endpoint of that name, and checks that it belongs to the same flow.
Task<Result<Peer>> find_peer(ReceiveContext& ctx, const Endpoint& self, std::string name);

// As find_peer(), for the consumer whose controller claims to be one of this producer.
Task<Result<Peer>> verify_consumer(ReceiveContext& ctx, const Endpoint& self, Pid controller);

}  // namespace goakt::reliable
