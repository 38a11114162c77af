#pragma once

#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/host_port.h"
#include "goakt/base/result.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

// Requests between goaktd nodes about the places of actors.

namespace goakt::remoting {

class Client;

// The load that a node reports while it accepts no actors. An error instead would fail the whole
// placement of a GoAkt (Go) node.
inline constexpr std::uint64_t kCordonedLoad = std::uint64_t{1} << 62;

struct MoveRequest {
  static constexpr std::size_t kMaxNames = 500;
  static constexpr std::chrono::milliseconds kMaxGrace = std::chrono::minutes(10);

  std::vector<std::string> names;
  std::string target;  // the id of a member
  // How long an actor may take to finish its message.
  Duration grace{};
};

// A rebalance spares actors that are younger, or have more waiting messages.
struct SpareLimits {
  std::uint32_t min_age_ms = 0;
  std::uint64_t max_mailbox_depth = 0;
};

// An actor that a GoAkt (Go) node wants to spawn here, but that this node cannot run.
struct RedirectedActor {
  std::string name;
  std::string kind;
  std::string role;
  bool is_singleton = false;
  bool needs_go = false;  // because of its options
};

// A member that runs an actor instead of this node.
struct Substitute {
  HostPort remoting;
  bool is_goaktd = true;
};

// The decisions that Service needs from a member of a cluster. Implemented by cluster/.
// Thread-safe.
class PlacementHandler {
 public:
  PlacementHandler() = default;
  PlacementHandler(const PlacementHandler&) = delete;
  PlacementHandler& operator=(const PlacementHandler&) = delete;
  virtual ~PlacementHandler() = default;

  // Returns false while other nodes must not start actors here. Does not block.
  virtual bool accepts_actors() const = 0;

  // A request that starts actors holds the result from before accepts_actors() until its end.
  virtual std::shared_ptr<void> track_start() { return nullptr; }

  // Chooses the member that runs the actor; for a singleton, the oldest one that can. Blocks.
  virtual std::optional<Substitute> find_substitute(const RedirectedActor& actor) = 0;

  // Returns the address of the actor that has this name, kind and role, on any member. Blocks.
  virtual std::optional<Address> find_same(const RedirectedActor&) { return std::nullopt; }

  // Adds an encoded internalpb.SingletonSpec to the record of an actor on a Go node. Blocks.
  virtual void mark_singleton(const Address&, const std::string& /*spec*/) {}

  // Takes the encoded status of another member, and returns that of this one. Does not block.
  virtual std::string exchange_status(const std::string& status) = 0;

  // Takes the encoded report of another member's singletons. Does not block.
  virtual void take_singletons(const std::string& /*report*/) {}

  // Moves actors of this node, and returns a result for each. Blocks.
  virtual std::vector<Status> move_away(const MoveRequest& request) = 0;
};

// Calls PlacementHandler::exchange_status of other goaktd concurrently, and returns a result for
// each. Blocks for `timeout` at most, even if the actor system stops meanwhile. Errors: those of
// Client::call.
[[nodiscard]] GOAKT_API std::vector<Result<std::string>> send_status(
    Client& client, const std::vector<HostPort>& nodes, const std::string& status,
    Duration timeout);
// Calls PlacementHandler::move_away of another goaktd. Blocks, but not after `is_stopping` has
// become true. After an error, which is system_shutting_down or one of Client::call, it is unknown
// whether the actors have moved.
[[nodiscard]] GOAKT_API Result<std::vector<Status>> request_move(
    Client& client, const HostPort& node, const MoveRequest& request, Duration timeout,
    const std::atomic<bool>& is_stopping);
// Returns those of the top-level actors of a goaktd that are outside the limits. Blocks; `timeout`
// applies to each of several requests. Errors: those of Client::call.
[[nodiscard]] GOAKT_API Result<std::vector<std::string>> request_spared(
    Client& client, const HostPort& node, const std::vector<std::string>& names, SpareLimits limits,
    Duration timeout);

}  // namespace goakt::remoting
