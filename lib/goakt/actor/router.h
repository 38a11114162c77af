#pragma once

#include "goakt/actor/actor.h"
#include "goakt/actor/system.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

// Routers: actors that distribute their messages over a pool of children, the routees.
// docs/develop/lifecycle.md#routers is an introduction.

namespace goakt {

// The strategies of routers.
namespace routing {

// A routing strategy that forwards messages to the router's running children (routees) in turn, in
// the order in which they were spawned.
struct RoundRobin {};

// A routing strategy that forwards each message to a randomly chosen running child (routee) of the
// router.
struct Random {};

// A routing strategy that forwards each message to all children (routees) of the router. If the
// message is an ask, only the first running routee answers it, and the others receive it as a tell.
// Messages must be copyable.
struct FanOut {};

// A routing strategy that forwards all messages with the same key to the same child (routee) of the
// router, even while that routee restarts. If one of n routees is added or removed, about 1/n of
// the keys move to another routee.
struct ConsistentHash {
  // Returns the key of the message (ReceiveContext::message). Required. A message with an empty key
  // goes to a random routee. Runs in the router's turn, so an exception fails the router.
  std::function<std::string(const ReceiveContext&)> key;
};

// A routing strategy that asks all running children (routees) of the router at once, and returns
// the first successful reply. Messages must be copyable.
struct ScatterGather {
  // How long the router waits for a reply. Must be positive.
  Timespan within;
};

// A routing strategy that asks the router's children (routees) one after the other, in random
// order, until one has replied. In all other respects it behaves like ScatterGather.
struct TailChopping {
  // How long the router waits for a reply, counted from the first ask. Must be positive.
  Timespan within;
  // The time until the next routee is asked. After an error it is asked at once. Must be positive.
  Timespan interval;
};

// Determines which routees receive a message.
using Strategy =
    std::variant<RoundRobin, Random, FanOut, ConsistentHash, ScatterGather, TailChopping>;

}  // namespace routing

// The options of a Router, such as the number of its children (routees) and how it distributes
// messages among them.
struct RouterOptions {
  // The number of routees after each start of the router. Must be positive.
  int size = 0;
  // Determines which routees receive a message.
  routing::Strategy strategy = routing::RoundRobin{};
  // The options of each routee. Without a supervisor, a routee restarts after every failure, with a
  // backoff from 10 ms to 1 s. `passivation` and `long_lived` are ignored, and routees do not
  // inherit the router's reentrancy.
  SpawnOptions routee = {};
};

// A message that asks a Router for the list of its children (routees). The reply is Routees.
struct GetRoutees {};

// A message that makes a Router add or remove children (routees). The reply is Routees, or an error
// if a new routee cannot start.
struct AdjustRouterPoolSize {
  // The number of routees to add or, if negative, to remove. The newest are removed first, and one
  // always remains. A removed routee handles the messages in its mailbox before it stops.
  int delta = 0;
};

// The reply to GetRoutees and AdjustRouterPoolSize. It lists the children (routees) to which a
// Router forwards messages.
struct Routees {
  // In the order of their spawns. Includes routees that are restarting or suspended.
  std::vector<Pid> pids;
};

// A message by which a router with the strategy ScatterGather or TailChopping reports that none of
// its children (routees) has replied successfully. It is sent only if the routed message was a
// tell, and goes to the sender of that tell.
struct StatusFailure {
  Error error;      // of the last ask that ended: request_timeout, or the error of a routee
  Message message;  // what the sender has told the router
};

// The non-template base class of Router, an actor that distributes messages over a pool of
// children.
class GOAKT_API RouterBase : public Actor {
 public:
  ~RouterBase() override;

  // A router spawns its routees again after a move. Their state is up to their own class.
  static constexpr bool is_stateless = true;

  // Checks the options. Errors: invalid_router_pool_size, consistent_hash_router_misconfigured,
  // scatter_gather_router_misconfigured, tail_chopping_router_misconfigured.
  Status pre_start(Context& ctx) final;
  void receive(ReceiveContext& ctx) final;
  Status post_stop(Context& ctx) final;

 protected:
  // Spawns one routee as a child of the router.
  using SpawnRoutee =
      std::function<Result<Pid>(ReceiveContext&, std::string_view name, const SpawnOptions&)>;

  // Spawns nothing yet: an actor can have children only from PostStart on.
  RouterBase(RouterOptions options, SpawnRoutee spawn);

 private:
  struct Routee {
    Pid pid;
    std::uint64_t salt;  // determines its keys under ConsistentHash
  };

  struct Race;

  Status resize(ReceiveContext& ctx, std::int64_t size);
  void forget_stopped(ReceiveContext& ctx);
  Routees pool() const;

  void route(ReceiveContext& ctx);
  std::size_t first_running(std::size_t from) const;
  std::vector<Pid> candidates() const;
  Pid random_routee() const;
  Pid owner_of(std::string_view key) const;

  void start_race(ReceiveContext& ctx, Duration within, Duration interval);
  void continue_race(ReceiveContext& ctx, std::uint64_t id, Error last_error);
  void end_race(ReceiveContext& ctx, std::uint64_t id, Result<Message> outcome);

  RouterOptions options_;
  SpawnRoutee spawn_;
  std::vector<Routee> routees_;
  std::uint64_t next_routee_id_ = 0;  // never reused, because a removed routee may still run
  std::size_t cursor_ = 0;            // where RoundRobin continues
  std::map<std::uint64_t, std::unique_ptr<Race>> races_;
  std::uint64_t next_race_id_ = 0;
};

// An actor that distributes its messages over children of class Worker, called routees. Spawn it
// like any other actor:
//
//   system.spawn<goakt::Router<Worker>>("pool", {}, goakt::RouterOptions{.size = 4}, args...);
//
// It routes every message except GetRoutees, AdjustRouterPoolSize and the runtime's own messages. A
// routee that stops leaves the pool, and the router stops after its last routee. The router fails
// if a routee escalates a failure, or if one of its initial routees cannot start. For HTTP callers,
// the router has the access rules of Worker (`exposes`, `authorize` and `is_public`).
template <class Worker>
class Router final : public RouterBase {
 public:
  // Each routee is constructed from copies of `args`.
  template <class... Args>
  explicit Router(RouterOptions options, const Args&... args)
      : RouterBase(std::move(options),
                   [... kept = internal::KeptArgument<std::decay_t<const Args&>>(args)](
                       ReceiveContext& ctx, std::string_view name, const SpawnOptions& routee) {
                     return Result<Pid>(ctx.spawn<Worker>(name, routee, kept...));
                   }) {}
};

namespace internal {

// Gives a Router the same access rules for HTTP callers (`exposes` and `authorize`) as the class of
// its children. Otherwise a caller could reach the children's private handlers through the router.
template <class Worker>
struct GuardedAs<Router<Worker>> {
  using Class = Worker;
};

}  // namespace internal

}  // namespace goakt
