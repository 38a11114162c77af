#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/address.h"
#include "goakt/base/mutex.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

namespace goakt::internal {

struct Cell;

// Takes the messages and the watchers of a descendant that has moved to this node, until its parent
// spawns it again. It is a route and no actor, so that it passes a later message on before the call
// that brings it returns. The next message of that sender, which may go to the child directly, then
// cannot overtake it. Thread-safe.
class StandIn final : public RemoteRoute {
 public:
  static constexpr std::size_t kMaxMessages = 2'000'000;

  // `address` is that of the child on this node.
  StandIn(System& system, Address address) : system_(system), address_(std::move(address)) {}

  const Address& address() const { return address_; }

  // One of these three ends the wait. `self` is the handle that leads to this route.

  // The child has started. Call it in its turn. The messages precede those in its mailbox.
  void hand_over(const Pid& self, Cell& child);
  // The tree has left this node.
  void redirect(const Pid& self, RemoteActor child);
  // The child is not going to start. Returns the number of messages that become dead letters.
  std::size_t discard(const Pid& self);

  Status deliver(const Address& to, Envelope* envelope) override;
  void watch(const Address& actor, const Pid& watcher, std::function<void(Status)> done) override;
  void unwatch(const Address& actor, const Pid& watcher) override;
  void command(const Address& actor, RemoteCommand command, Duration timeout,
               std::function<void(Status)> done) override;

 private:
  // Tells the watchers where to find the child, or with an empty text that it has ended.
  void end_wait(const Pid& self, const std::string& moved_to) GOAKT_REQUIRES(mutex_);

  System& system_;
  const Address address_;
  Mutex mutex_;
  bool is_waiting_ GOAKT_GUARDED_BY(mutex_) = true;
  std::vector<Message> messages_ GOAKT_GUARDED_BY(mutex_);
  // Each with what keeps its handle valid.
  std::unordered_map<Pid, std::shared_ptr<const void>> watchers_ GOAKT_GUARDED_BY(mutex_);
  // These do not change after the wait. At most one is set.
  Pid child_;
  RemoteActor elsewhere_;
};

}  // namespace goakt::internal
