#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/problem/problem.h"

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::discovery {
class PeerFinder;
struct ProviderStatus;
}  // namespace goakt::discovery

namespace goakt::plugin {
class Application;
}

namespace goakt::operations {

class LocalNode;

// The progress of a node's start and stop. The code that starts and stops the node writes it, and
// health checks read it.
struct Lifecycle {
  Guarded<std::string> awaited{std::string()};
  // Set when the search for other members begins, which is before the node has a cluster.
  Guarded<std::weak_ptr<const discovery::PeerFinder>> peer_finder{
      std::weak_ptr<const discovery::PeerFinder>()};
  std::atomic<bool> has_started{false};
  std::atomic<bool> is_stopping{false};
  std::atomic<bool> has_failed{false};
  std::atomic<bool> has_ended{false};
};

// The result of one check of a node's health.
struct Check {
  std::string name;
  bool ok;
  Problem problem;  // if not ok
  std::string detail;
  std::string cause = {};  // only for operators, because an application has written it
};

// Tells whether a node has started, is alive, and is ready. Thread-safe, also while the node
// starts.
class GOAKT_INTERNAL_API Health {
 public:
  // The arguments must outlive it.
  Health(const LocalNode& node, const Lifecycle& lifecycle, const plugin::Application& application)
      : node_(node), lifecycle_(lifecycle), application_(application) {}

  // Returns true once the start has succeeded, also after a stop.
  bool has_started() const { return lifecycle_.has_started; }

  // Returns what the start waits for, such as "other members: 1 present, 2 required". The errors of
  // discovery providers follow. Empty before its first wait and after it has succeeded.
  std::string awaited() const;

  // Returns the status of each discovery provider; none until the search for members has begun.
  std::vector<discovery::ProviderStatus> providers() const;

  // Returns true if the actor system stops, or has stopped, without a request, because one of the
  // runtime's own actors failed.
  bool has_failed() const { return lifecycle_.has_failed; }

  // Returns true once the actor system has stopped, whatever the reason: all actors have stopped or
  // the timeout for them has elapsed.
  bool has_ended() const { return lifecycle_.has_ended; }

  // Returns false if the actor system has failed or the runtime's own threads do not answer within
  // two seconds. Blocks for that time at most. A node that stops on request is alive.
  bool is_alive() const;

  // Checks what a node needs to run actors: a running actor system, a worker that is not stalled, a
  // quorum of members, the store of names, the database of its durable actors, and what its
  // application checks.
  std::vector<Check> readiness() const;
  // Returns true if all of these checks succeed, like GET /readyz.
  bool is_ready() const;
  // As readiness(), for load balancers: the checks of the database are left out while no member can
  // use it. Another node would fail the same calls, and this one can serve the rest.
  std::vector<Check> readiness_for_traffic() const;

  // Why the last fetch of admin.jwt.jwks or api.jwt.jwks has failed, or an empty text. The node
  // stays ready, because that server is the same for all nodes.
  Guarded<std::string> admin_jwks_error{std::string()};
  Guarded<std::string> api_jwks_error{std::string()};
  // Why the node cannot write its marks to data.dir, or an empty text.
  Guarded<std::string> marks_error{std::string()};
  // The check that fails while roll::ReadinessGate has not accepted this version.
  Guarded<std::optional<Check>> new_version{std::optional<Check>()};

 private:
  const LocalNode& node_;
  const Lifecycle& lifecycle_;
  const plugin::Application& application_;
};

}  // namespace goakt::operations
