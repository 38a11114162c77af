#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/address.h"
#include "goakt/base/host_port.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

namespace goakt::wire {
class Serializers;
}

namespace goakt::reliable {

// The two ends of a flow, numbered as on the wire.
enum class Side : std::uint8_t { producer = 1, consumer = 2 };

// The interface through which reliable flows use remoting. Thread-safe, and no call blocks.
class Network {
 public:
  virtual ~Network() = default;

  virtual const wire::Serializers& serializers() const = 0;
  // Returns the size up to which a payload surely fits into a frame.
  virtual std::size_t max_payload() const = 0;
  virtual Result<Pid> pid_of(const Address& address) const = 0;
  // Asks a node for the address of an endpoint's controller. Calls `done` once, on any thread.
  virtual void ask_for_controller(const HostPort& node, const std::string& endpoint, Side side,
                                  std::function<void(Result<Address>)> done) const = 0;
};

}  // namespace goakt::reliable
