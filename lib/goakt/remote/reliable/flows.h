#pragma once

#include "goakt/actor/pid.h"
#include "goakt/actor/ports/endpoint.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::reliable {

class Endpoint;
class Network;

// The status of one producer or consumer in reliable delivery, as it is shown to operators.
struct FlowStatus {
  std::string endpoint;
  Delivery::Role role = Delivery::Role::producer;
  std::string peer = {};                      // Delivery::peer
  std::size_t peers = 0;                      // the other endpoints that it knows now
  std::optional<TimePoint> alone_since = {};  // set while none of them answers
  std::string lookup_error = {};              // why the last search for one has failed
  std::string failure = {};                   // empty unless the flow has failed for good
  std::string standstill = {};     // a sentence, if it has waited for longer than a failover takes
  std::string attempt_error = {};  // why a consumer has not handled its current message
  bool needs_database = false;     // It is an Outbox.
  std::uint64_t unconfirmed = 0;   // the messages that it holds
  // Since the spawn.
  std::uint64_t confirmed = 0;
  std::uint64_t repeated = 0;  // the failed attempts of a consumer
  std::uint64_t dead_letters = 0;
};

// The table of all producers and consumers of reliable delivery that run in one actor system.
// Thread-safe.
class GOAKT_INTERNAL_API Flows final : public internal::FlowHooks {
 public:
  static Flows& of(const ActorSystem& system);

  // The system is assigned when it has been created.
  explicit Flows(ActorSystem* const& system) : system_(system) {}

  // Lets later endpoints reach other nodes.
  void connect(std::shared_ptr<const Network> network);

  // Sorted by name.
  std::vector<FlowStatus> status() const;
  std::optional<FlowStatus> status_of(std::string_view endpoint) const;
  // Returns null if no endpoint has that name, or that controller.
  std::shared_ptr<Endpoint> find(std::string_view name) const;
  std::shared_ptr<Endpoint> find(const Pid& controller) const;

  Status admit(const Delivery& delivery) const override;
  std::shared_ptr<internal::FlowEndpoint> open(std::string_view name, Delivery delivery) override;

  // For endpoints whose controllers have started, and that end.
  void add(const std::shared_ptr<Endpoint>& endpoint);
  void remove(const Endpoint& endpoint);

 private:
  std::shared_ptr<const Network> network() const;

  ActorSystem* const& system_;
  // Never held together with that of an endpoint.
  mutable Mutex mutex_;
  std::shared_ptr<const Network> network_ GOAKT_GUARDED_BY(mutex_);
  std::map<std::string, std::shared_ptr<Endpoint>, std::less<>> endpoints_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::reliable
