#pragma once

#include "goakt/actor/actor.h"
#include "goakt/actor/remote.h"
#include "goakt/base/address.h"

#include <functional>
#include <memory>
#include <utility>

// Handles to actors on other nodes are cells with the flag kRemote. Their actor object handles no
// messages but forwards them to a RemoteRoute. Senders check the flag together with those of actors
// that accept no messages, so local sends pay nothing for it.
namespace goakt::internal {

class RemoteActor final : public Actor {
 public:
  RemoteActor(Address address, std::shared_ptr<RemoteRoute> route)
      : address_(std::move(address)), route_(std::move(route)) {}

  const Address& address() const { return address_; }

  RemoteRoute& route() const { return *route_; }

  Status deliver(Envelope* message) const {
    // With many remote actors the address is not in the cache, and it is needed last: prefetch it.
    __builtin_prefetch(address_.text().data());
    return route_->deliver(address_, message);
  }

  void watch(const Pid& watcher) const { route_->watch(address_, watcher); }

  void unwatch(const Pid& watcher) const { route_->unwatch(address_, watcher); }

  void command(RemoteCommand command, Duration timeout, std::function<void(Status)> done) const {
    route_->command(address_, command, timeout, std::move(done));
  }

 private:
  const Address address_;
  const std::shared_ptr<RemoteRoute> route_;
};

// Returns null if the handle refers to a local actor.
const RemoteActor* remote_actor(const Pid& pid);

}  // namespace goakt::internal
