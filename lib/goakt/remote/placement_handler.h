#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/host_port.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/call.h"
#include "goakt/remote/wire/member_requests.h"
#include "goakt/remote/wire/tree_summary.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

// Requests between goaktd nodes about the places of actors.

namespace goakt::remote {

// A request that makes another goaktd move some of its actors to a target member; see
// PlacementHandler::move_away. If the request fails, it is unknown whether the actors have moved.
struct GOAKT_INTERNAL_API MoveRequest {
  using Response = std::vector<MoveResult>;

  static constexpr std::size_t kMaxNames = 500;
  static constexpr std::chrono::milliseconds kMaxGrace = std::chrono::minutes(10);

  std::vector<std::string> names;
  std::string target;  // the id of a member
  // How long an actor may take to finish its message.
  Duration grace{};
  // See cluster::MoveOptions.
  bool requires_lossless = false;
  bool accepts_losses = false;
  wire::Encoded<Response> encode(const HostPort& node) const;
};

// The thresholds that exempt an actor from a rebalance. An actor is not moved if it is younger than
// the minimum age, or if its mailbox holds more messages than the maximum.
struct SpareLimits {
  std::uint32_t min_age_ms = 0;
  std::uint64_t max_mailbox_depth = 0;
};

// A request that asks another goaktd which of the given top-level actors are exempt from a
// rebalance under `limits`.
struct GOAKT_INTERNAL_API FindExempt {
  using Response = std::vector<std::string>;

  // Limits the time for which a request occupies the event loop of the receiver.
  static constexpr std::size_t kMaxNames = 2'000;

  SpareLimits limits;
  std::vector<std::string> names = {};
  wire::Encoded<Response> encode(const HostPort& node) const;
};

// A request that asks another goaktd to describe some of its top-level actors and their
// descendants, so that moves of these actors can be planned. Send it only to a node that can move
// an actor together with its descendants (Abilities::moves_actors).
struct GOAKT_INTERNAL_API DescribeTrees {
  using Response = std::vector<wire::TreeSummary>;

  // Fewer than in FindExempt, because the receiver visits the descendants too. It refuses
  // duplicates.
  static constexpr std::size_t kMaxNames = 500;

  std::vector<std::string> names = {};
  wire::Encoded<Response> encode(const HostPort& node) const;
};

// Describes an actor of this node. One that is null or has stopped has nothing to lose.
GOAKT_INTERNAL_API wire::TreeSummary summarize_tree(const Pid& actor);

// Describes an actor that a GoAkt (Go) node has asked this node to spawn, but that this node cannot
// run. The spawn is redirected to another member.
struct RedirectedActor {
  std::string name;
  std::string kind;
  std::string role;
  bool is_singleton = false;
  bool needs_go = false;  // because of its options
};

// The member to which this node has passed on a spawn request that it could not fulfil itself (see
// RedirectedActor).
struct Substitute {
  HostPort remoting;
  bool is_goaktd = true;
};

// The interface through which remote::Service asks the cluster layer to decide about requests that
// start or move actors. The folder cluster/ implements it. Thread-safe.
class PlacementHandler {
 public:
  PlacementHandler() = default;
  PlacementHandler(const PlacementHandler&) = delete;
  PlacementHandler& operator=(const PlacementHandler&) = delete;
  virtual ~PlacementHandler() = default;

  // Returns false while other nodes must not start actors here. Does not block.
  virtual bool accepts_actors() const = 0;

  // Returns true if the node accepts actors, or is merely cordoned.
  virtual bool is_in_service() const { return accepts_actors(); }

  // A request that starts actors holds the result from before accepts_actors() until its end.
  virtual std::shared_ptr<void> track_start() { return nullptr; }

  // Chooses the member that runs the actor. Blocks.
  virtual std::optional<Substitute> find_substitute(const RedirectedActor& actor) = 0;

  // Returns the address of the actor that has this name, kind and role, on any member. Blocks.
  virtual std::optional<Address> find_same(const RedirectedActor&) { return std::nullopt; }

  // Returns true if a singleton may be spawned here although the node accepts no other actors.
  virtual bool accepts_singletons() const { return true; }

  // Adds an encoded internalpb.SingletonSpec to the record of an actor on a Go node. Blocks.
  virtual void mark_singleton(const Address&, const std::string& /*spec*/) {}

  // Takes the encoded report of another member's singletons. Does not block.
  virtual void take_singletons(const std::string& /*report*/) {}

  // Moves actors of this node, and returns a result for each. Blocks.
  virtual std::vector<MoveResult> move_away(const MoveRequest& request) = 0;

  // Calls `done` once, on any thread, with the number of grains that have moved. Does not block.
  virtual void hand_over_grains(const wire::HandOverGrains&,
                                std::function<void(std::uint64_t)> done) {
    done(0);
  }
};

}  // namespace goakt::remote
