// The way of a message through a Runtime: the real routes, and a model of what they are connected
// to.

#include "goakt/base/errors.h"
#include "goakt/cluster/names/ordered_route.h"
#include "goakt/cluster/timing.h"
#include "tests/simulation/addresses.h"
#include "tests/simulation/failover/moves/runtime.h"
#include "tests/simulation/failover/moves/workload.h"

#include <chrono>
#include <utility>

namespace sim::moves {

using namespace std::chrono_literals;
using goakt::Address;
using goakt::ErrorCode;
using goakt::Result;
using goakt::Status;
using goakt::cluster::ActorLocator;

// An actor of this node, one of another node, or none.
struct Receiver {
  Runtime::HandlePtr local = {};
  std::optional<MachineId> remote = {};

  explicit operator bool() const { return local || remote; }

  bool is_local() const { return !remote; }

  bool operator==(const Receiver&) const = default;
};

// As cluster::NamedRoute and cluster::NameResolver.
class Runtime::Route final : public goakt::cluster::OrderedRoute<Ledger::Message, Receiver> {
 public:
  Route(Runtime& node, std::string name, std::shared_ptr<ActorLocator> locator)
      : OrderedRoute(node.locator_environment_->clock, std::move(locator)),
        node_(node),
        name_(std::move(name)) {}

 private:
  Receiver cached(const Receiver&) const override {
    if (HandlePtr local = node_.find_started(name_)) return {std::move(local)};
    const auto address = node_.registry_->cached(name_);
    return address ? receiver_at(*address).value_or(Receiver()) : Receiver();
  }

  goakt::coro::Task<Result<Receiver>> find() const override {
    goakt::coro::Strand& strand = goakt::coro::Strand::current();
    if (HandlePtr local = node_.find_started(name_)) co_return Receiver{std::move(local)};
    for (Duration time_left = goakt::cluster::kRelocationWait;; time_left -= 100ms) {
      auto lookup = strand.call<Address>(
          std::bind_front(&goakt::cluster::Registry::resolve, node_.registry_, name_));
      const Result<Address> address = co_await lookup;
      if (node_.is_closed_) co_return goakt::fail(ErrorCode::system_shutting_down);
      auto actor = address ? receiver_at(*address) : goakt::unexpected(address.error().clone());
      if (address && !actor)
        strand.output([registry = node_.registry_, stale = *address] {
          registry->run(&goakt::cluster::Lookup::forget, stale);
        });
      const bool is_relocated = address || actor.error().is(ErrorCode::relocation_in_progress);
      if (actor || !is_relocated || time_left <= 0s) co_return std::move(actor);
      co_await strand.sleep(100ms);
    }
  }

  Result<Receiver> receiver_at(const Address& address) const override {
    if (const MachineId id = machine_at(address.host_port()); id != node_.id_)
      return Receiver{.remote = id};
    if (HandlePtr local = node_.find_started(name_)) return Receiver{std::move(local)};
    return goakt::unexpected(goakt::errors::actor_not_found(name_));
  }

  bool is_starting_here() const override {
    return node_.actors_.contains(name_) && !node_.find_started(name_);
  }

  bool has_stopped(const Receiver& actor) const override {
    return actor.local && actor.local->has_stopped;
  }

  void forward(const Receiver& actor, Ledger::Message message, bool) override {
    if (node_.is_closed_) return;
    if (actor.local) return node_.deliver(name_, actor.local, message);
    node_.ledger_.on_transmit(message, *actor.remote);
    node_.send_in_order(*actor.remote, [name = name_, message](Runtime& owner) {
      owner.deliver(name, owner.find_receiver(name), message);
    });
  }

  void reject(Ledger::Message message, const goakt::Error& why) override {
    if (node_.is_closed_) return;
    if (is_of_forwarder()) node_.log("cannot forward to " + name_ + ": " + why.message());
    node_.ledger_.on_give_up(message);
  }

  void send_flush(const Receiver& actor, Duration timeout, Callback<void> done) override {
    const auto open = std::make_shared<Callback<void>>(std::move(done));
    const Callback<void> once = [&ledger = node_.ledger_, name = name_, open](Status flushed) {
      if (!*open) return;
      if (!flushed) ledger.excuse_order(name);
      std::exchange(*open, nullptr)(std::move(flushed));
    };
    node_.after(timeout, [once] { once(goakt::fail(ErrorCode::request_timeout)); });
    if (actor.local) return node_.flush(name_, actor.local, once);
    const auto request = [name = name_, once, from = node_.id_,
                          process = node_.sender_](Runtime& peer) {
      peer.flush(name, peer.find_receiver(name), [=, &peer](const Status& flushed) {
        peer.send(from, [once, process, has_arrived = flushed.has_value()](Runtime& caller) {
          if (caller.sender_ == process)
            once(has_arrived ? Status() : goakt::fail(ErrorCode::request_timeout));
        });
      });
    };
    node_.send_in_order(*actor.remote, request);
  }

  bool can_forward(const Receiver& former) const override {
    if (former.local ||
        node_.registry_->is_member(goakt::cluster::NodeAddress(address_of(*former.remote))))
      return true;
    node_.ledger_.excuse_order(name_);
    return false;
  }

  goakt::Executor timers() const override { return std::bind_front(&Runtime::after, &node_); }

  // No other work shares the thread of a simulated machine, and its mailboxes have no limit.
  void post(std::function<void()> task) override { task(); }

  Runtime& node_;
  const std::string name_;
};

void Runtime::tell(const std::string& name) {
  if (forwarders_.contains(name) && world_.random().chance(0.3))
    return deliver(name, forwarders_.at(name), ledger_.on_send(name, id_, std::nullopt));
  std::shared_ptr<Route>& route = routes_[name];
  if (!route) route = std::make_shared<Route>(*this, name, nullptr);
  Ledger::Message message = ledger_.on_send(name, id_, sender_);
  if (!route->send(message, false)) ledger_.on_give_up(message);
}

void Runtime::make_forwarder(const std::string& name, const Actor& actor, MachineId expected) {
  const HandlePtr& handle = all_forwarders_.emplace_back(actor.handle);
  forwarders_.try_emplace(name, handle);
  handle->life = *actor.life;
  handle->forwarder = std::make_shared<Route>(
      *this, name,
      std::make_shared<ActorLocator>(locator_environment_, actor_address(expected, name)));
  for (const Ledger::Message message : actor.mailbox) deliver(name, handle, message);
  for (auto& done : std::exchange(handle->flushes, {})) flush(name, handle, std::move(done));
}

Runtime::HandlePtr Runtime::find_started(const std::string& name) const {
  const auto actor = actors_.find(name);
  if (actor == actors_.end() || actor->second.phase == Phase::starting) return nullptr;
  return actor->second.handle;
}

// As remote::internal::HandlerContext::find_receiver.
Runtime::HandlePtr Runtime::find_receiver(const std::string& name) const {
  if (HandlePtr started = find_started(name)) return started;
  if (forwarders_.contains(name)) return forwarders_.at(name);
  return actors_.contains(name) ? actors_.at(name).handle : nullptr;
}

// The delay is the turn of a forwarder. It also keeps two forwarders with outdated routes from
// taking most of the run time.
constexpr Duration kForwarderDelay = 20ms;

void Runtime::deliver(const std::string& name, const HandlePtr& handle, Ledger::Message message) {
  if (!handle || handle->has_stopped) return ledger_.on_refuse(message);
  if (handle->forwarder) {
    ledger_.on_accept(message, handle->life);
    return after(kForwarderDelay, [handle, message]() mutable {
      static_cast<void>(handle->forwarder->send(message, true));
    });
  }
  Actor& actor = actors_.at(name);
  if (actor.life) ledger_.on_accept(message, *actor.life);
  actor.mailbox.push_back(message);
  handle_mailbox(name);
}

// As internal::flush_local.
void Runtime::flush(const std::string& name, const HandlePtr& handle, Callback<void> done) {
  if (handle && handle->forwarder)
    return after(kForwarderDelay, [handle, done] { handle->forwarder->flush(5s, done); });
  if (handle && !handle->has_stopped && !runs(name))
    return handle->flushes.push_back(std::move(done));
  done({});
}

void Runtime::send_in_order(MachineId to, std::function<void(Runtime&)> task) {
  const auto receiver = workload_.runtimes.find(to);
  if (is_closed_ || receiver == workload_.runtimes.end()) return;
  receiver->second->connections_[id_].push_back(std::move(task));
  send(to, [from = id_](Runtime& peer) {
    auto& connection = peer.connections_.at(from);
    const auto oldest = std::move(connection.front());
    connection.pop_front();
    oldest(peer);
  });
}

}  // namespace sim::moves
