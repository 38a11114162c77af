#include "goakt/remote/reliable/finder.h"

#include "goakt/actor/ports/directory.h"
#include "goakt/base/errors.h"
#include "goakt/base/uuid.h"
#include "goakt/remote/reliable/endpoint.h"
#include "goakt/stream/runtime/wakeup.h"

#include <functional>
#include <memory>
#include <utility>

namespace goakt::reliable {

namespace {

// Lets a coroutine await the result of a call whose callback may run on any thread.
template <class T>
class Answer {
 public:
  explicit Answer(ReceiveContext& ctx) : arrived_(ctx) {}

  std::function<void(Result<T>)> callback() const {
    return [result = result_, waker = arrived_.waker()](Result<T> given) {
      *result = std::move(given);
      waker.wake();
    };
  }

  Task<Result<T>> get() {
    GOAKT_CO_CHECK(co_await arrived_);
    co_return std::move(*result_);
  }

 private:
  Wakeup arrived_;
  const std::shared_ptr<Result<T>> result_ = std::make_shared<Result<T>>();
};

Task<Result<Directory::Record>> read_record(ReceiveContext& ctx, const Endpoint& self,
                                            std::string name) {
  Directory* const directory = self.runtime().ports().directory.get();
  if (directory == nullptr || !self.network()) co_return unexpected(errors::actor_not_found(name));
  Answer<Directory::Record> record(ctx);
  directory->read_record(name, record.callback());
  co_return co_await record.get();
}

Side other_side(const Endpoint& self) {
  return side_of(self.delivery()) == Side::producer ? Side::consumer : Side::producer;
}

Status check_same_flow(const Endpoint& self, const std::string& name,
                       const std::optional<Delivery>& other) {
  const bool seeks_producer = other_side(self) == Side::producer;
  if (!other || side_of(*other) != other_side(self))
    return fail(ErrorCode::invalid_argument,
                name + " is not a " + (seeks_producer ? "producer" : "consumer"));
  if (other->role == Delivery::Role::work_producer || other->peer == self.name()) return {};
  return fail(ErrorCode::invalid_argument,
              name + (seeks_producer ? " produces for " : " consumes from ") + other->peer);
}

Result<Peer> remote_peer(const Endpoint& self, std::string name, Address controller) {
  const std::string& text = controller.text();
  GOAKT_TRY(const Address actor, Address::parse(text.substr(0, text.rfind('/') + 1) + name));
  Peer peer{std::move(name), {}, {}, std::move(controller)};
  GOAKT_TRY(peer.actor, self.network()->pid_of(actor));
  GOAKT_TRY(peer.controller, self.network()->pid_of(peer.address));
  return peer;
}

Result<Peer> local_peer(const Endpoint& self, const Endpoint& other) {
  GOAKT_CHECK(check_same_flow(self, other.name(), other.delivery()));
  GOAKT_TRY(Address address, Address::parse(other.controller().path()));
  return Peer{other.name(), other.actor(), other.controller(), std::move(address)};
}

Task<Result<Peer>> find_at_node(ReceiveContext& ctx, const Endpoint& self, std::string name) {
  Answer<Address> answer(ctx);
  self.network()->ask_for_controller(*parse_host_port(self.delivery().options.node), name,
                                     other_side(self), answer.callback());
  GOAKT_CO_TRY(Address controller, co_await answer.get());
  co_return remote_peer(self, std::move(name), std::move(controller));
}

Task<Result<Peer>> find_in_cluster(ReceiveContext& ctx, const Endpoint& self, std::string name) {
  GOAKT_CO_TRY(const Directory::Record actor, co_await read_record(ctx, self, name));
  GOAKT_CO_CHECK(check_same_flow(self, name, delivery_in(actor.options)));
  const std::string expected =
      controller_name(other_side(self), actor.address.incarnation().to_string());
  GOAKT_CO_TRY(Directory::Record controller, co_await read_record(ctx, self, expected));
  if (endpoint_in(controller.options) != name ||
      controller.address.host_port() != actor.address.host_port())
    co_return fail(ErrorCode::invalid_argument,
                   "the record of " + expected + " does not belong to " + name);
  co_return remote_peer(self, std::move(name), std::move(controller.address));
}

// Returns the name of the endpoint that a controller claims to have.
Task<Result<std::string>> owner_of(ReceiveContext& ctx, const Endpoint& self, Pid controller) {
  if (const auto local = Flows::of(ctx.system()).find(controller)) co_return local->name();
  const std::string name(controller.name());
  GOAKT_CO_TRY(const Directory::Record record, co_await read_record(ctx, self, name));
  if (auto endpoint = endpoint_in(record.options)) co_return *std::move(endpoint);
  co_return fail(ErrorCode::invalid_argument, name + " is not a controller");
}

}  // namespace

Task<Status> publish_controller(ReceiveContext& ctx, const Endpoint& self) {
  Directory* const directory = self.runtime().ports().directory.get();
  if (directory == nullptr) co_return Status();
  const Uuid incarnation = Uuid::parse(ctx.self().incarnation_id()).value_or(Uuid());
  GOAKT_CO_TRY(Address address, Address::parse(ctx.self().path(), incarnation));
  Answer<void> claimed(ctx);
  directory->claim_record(
      {std::move(address), ctx.self().kind(),
       options_of_controller(side_of(self.delivery()), self.name(), self.incarnation())},
      claimed.callback());
  co_return co_await claimed.get();
}

Task<Result<Peer>> find_peer(ReceiveContext& ctx, const Endpoint& self, std::string name) {
  if (const auto local = Flows::of(ctx.system()).find(name)) co_return local_peer(self, *local);
  if (self.delivery().options.node.empty()) co_return co_await find_in_cluster(ctx, self, name);
  co_return co_await find_at_node(ctx, self, name);
}

Task<Result<Peer>> verify_consumer(ReceiveContext& ctx, const Endpoint& self, Pid controller) {
  std::string name = self.delivery().peer;
  if (self.delivery().role == Delivery::Role::work_producer) {
    GOAKT_CO_TRY(name, co_await owner_of(ctx, self, controller));
  }
  GOAKT_CO_TRY(Peer peer, co_await find_peer(ctx, self, name));
  if (peer.controller != controller)
    co_return fail(ErrorCode::invalid_argument,
                   controller.path() + " is not the controller of " + name);
  co_return std::move(peer);
}

}  // namespace goakt::reliable
