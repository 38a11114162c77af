#pragma once

#include "goakt/base/result.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace goakt {
class ActorSystem;
class Pid;
struct Delivery;
}  // namespace goakt

// What the core and reliable delivery (remote/reliable/) know of each other.
namespace goakt::internal {

struct ActorSpec;

// The interface through which the actor runtime calls the reliable-delivery logic of one producer
// or consumer (SpawnOptions::delivery). Each such actor has one FlowEndpoint, which survives
// restarts of the actor. The runtime calls it on the thread that is running the actor.
class FlowEndpoint {
 public:
  enum class Phase : std::uint8_t {
    created,
    running,   // entered by each start and restart, and when a move is given up
    settling,  // the actor is about to move
    forced,    // the move no longer waits for is_settled()
    ended,     // the actor has stopped, or runs on another node
  };

  virtual ~FlowEndpoint() = default;

  virtual const Delivery& delivery() const = 0;
  virtual void enter(Phase phase, const Pid& actor) = 0;
  // Returns true if no message would arrive twice because of a move.
  virtual bool is_settled() const = 0;

  // Adds what the flow takes to another node to the result of Actor::save_snapshot.
  virtual std::optional<std::string> pack(std::optional<std::string> snapshot) const {
    return snapshot;
  }

  // Takes that out again. Error: invalid_message.
  virtual Result<std::optional<std::string>> unpack(std::string packed) {
    return std::optional(std::move(packed));
  }
};

// The interface through which the actor runtime calls the subsystem for reliable delivery, for
// example when a producer or a consumer is spawned. Each actor system has one instance.
// Thread-safe.
class FlowHooks {
 public:
  virtual ~FlowHooks() = default;

  // Error if the endpoint cannot run in this system.
  virtual Status admit(const Delivery& delivery) const = 0;
  virtual std::shared_ptr<FlowEndpoint> open(std::string_view name, Delivery delivery) = 0;
};

FlowHooks& flow_hooks_of(const ActorSystem& system);
// Returns null unless the actor is an endpoint. Call it in the actor's turn.
FlowEndpoint* flow_endpoint_of(const Pid& actor);

// Starts a system actor that outlives failures, and that ends only with stop_controller() or with
// the user actors. Error: actor_system_not_started.
Result<Pid> spawn_controller(ActorSystem& system, std::string_view name, ActorSpec spec);
void stop_controller(const Pid& controller);

}  // namespace goakt::internal
