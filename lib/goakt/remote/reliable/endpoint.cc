#include "goakt/remote/reliable/endpoint.h"

#include "goakt/actor/ports/directory.h"
#include "goakt/actor/system.h"
#include "goakt/base/backoff.h"
#include "goakt/base/limits.h"
#include "goakt/remote/wire/serializers.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::reliable {

namespace {

constexpr std::size_t kMaxSearches = 1024;
constexpr Backoff kPublishBackoff{std::chrono::milliseconds(100), std::chrono::seconds(5)};
// Even an idle flow has traffic at each tick of its consumer.
constexpr Duration kSilence = std::chrono::seconds(10);
// A failover takes less time.
constexpr Duration kToleratedWait = std::chrono::seconds(20);

struct FlowTick {};

}  // namespace

class Endpoint::Controller final : public Actor {
  Task<> start(const PostStart&, ReceiveContext& ctx) {
    ctx.schedule(FlowTick(), tick_of(self_->delivery()), "tick");
    for (unsigned failures = 1;; ++failures) {
      const Status published = co_await publish_controller(ctx, *self_);
      if (published) break;
      note_error(published.error());
      const Status slept = co_await ctx.sleep(kPublishBackoff.after(failures));
      if (!slept) co_return;
    }
    step(ctx, [&] { self_->on_published(ctx); });
  }

  void on_command(const wire::DeliveryCommand&, ReceiveContext& ctx) {
    step(ctx, [&] {
      const auto found = self_->peers_.find(ctx.sender());
      const Peer* const sender = found == self_->peers_.end() ? nullptr : &found->second;
      if (sender != nullptr) self_->heard_at_ = self_->now();
      self_->on_command(ctx, sender, ctx.take<wire::DeliveryCommand>());
    });
  }

  void on_tick(const FlowTick&, ReceiveContext& ctx) {
    step(ctx, [&] {
      self_->note_progress();
      self_->on_tick(ctx);
    });
  }

  void on_proceed(const Proceed&, ReceiveContext& ctx) {
    step(ctx, [] {});
  }

  void on_terminated(const Terminated&, ReceiveContext& ctx) {
    step(ctx, [&] {
      const auto ended = std::ranges::find(self_->peers_, ctx.sender(),
                                           [](const auto& item) { return item.second.actor; });
      if (ended == self_->peers_.end()) return;
      self_->on_terminated(ctx, ended->second);
      self_->forget_peer(ctx, ended->second.name);
    });
  }

  Task<> on_search(const Search& search, ReceiveContext& ctx) {
    if (!begin(search)) co_return;
    const Task<Result<Peer>> lookup = search.candidate
                                          ? verify_consumer(ctx, *self_, search.candidate)
                                          : find_peer(ctx, *self_, self_->delivery().peer);
    Result<Peer> found = co_await lookup;
    if (!found) note_error(found.error());
    step(ctx, [&] {
      self_->searches_.erase(search.candidate);
      if (!self_->needs(search)) return;
      self_->on_searched(ctx, search, found ? &self_->add_peer(ctx, *std::move(found)) : nullptr);
    });
  }

 public:
  static constexpr auto handles =
      handlers(&Controller::start, &Controller::on_command, &Controller::on_tick,
               &Controller::on_proceed, &Controller::on_terminated, &Controller::on_search);

  explicit Controller(std::shared_ptr<Endpoint> endpoint) : self_(std::move(endpoint)) {}

  Status post_stop(Context& ctx) override {
    if (const auto& directory = self_->runtime_.ports().directory)
      directory->release(ctx.actor_name());
    return {};
  }

 private:
  template <class Input>
  void step(ReceiveContext& ctx, const Input& input) {
    MutexLock lock(self_->mutex_);
    input();
    self_->proceed(ctx);
  }

  bool begin(const Search& search) {
    MutexLock lock(self_->mutex_);
    return self_->needs(search) && self_->may_search(search.candidate) &&
           self_->searches_.insert(search.candidate).second;
  }

  void note_error(const Error& error) {
    MutexLock lock(self_->mutex_);
    self_->status_.lookup_error = error.message();
  }

  const std::shared_ptr<Endpoint> self_;
};

Endpoint::Endpoint(Place place)
    : status_{place.name, place.delivery.role, place.delivery.peer},
      place_(std::move(place)),
      runtime_(place_.system),
      heard_at_(now()) {}

void Endpoint::enter(Phase phase, const Pid& actor) {
  MutexLock lock(mutex_);
  if (phase == phase_ && phase != Phase::running) return;
  // The controller's first step waits for the mutex.
  const bool is_first = phase_ == Phase::created && phase == Phase::running;
  if (is_first) start_controller(actor);
  phase_ = phase;
  if (!controller_) return;  // The actor has not started, or the system is stopping.
  on_phase();
  lock.unlock();
  Flows& flows = Flows::of(place_.system);
  if (is_first) flows.add(shared_from_this());
  if (phase != Phase::ended) return tell_controller(Message::make<Proceed>());
  flows.remove(*this);
  internal::stop_controller(controller_);
}

void Endpoint::start_controller(const Pid& actor) {
  actor_ = actor;
  incarnation_ = actor.incarnation_id();
  internal::ActorSpec spec = internal::spec_of_class<Controller>();
  spec.object = std::make_unique<Controller>(shared_from_this());
  controller_ =
      internal::spawn_controller(place_.system, controller_name(side_of(delivery()), incarnation_),
                                 std::move(spec))
          .value_or(Pid());
}

FlowStatus Endpoint::status() const {
  MutexLock lock(mutex_);
  FlowStatus status = status_;
  status.peers = peers_.size();
  status.unconfirmed = unconfirmed();
  if (peers_.empty() || (now() - heard_at_) / 3 > std::max(kSilence / 3, tick_of(delivery())))
    status.alone_since = heard_at_;
  status.standstill = describe_standstill(status);
  return status;
}

void Endpoint::require_database() {
  MutexLock lock(mutex_);
  status_.needs_database = true;
}

void Endpoint::note_progress() {
  const bool has_advanced =
      std::exchange(confirmed_at_tick_, status_.confirmed) != status_.confirmed;
  if (unconfirmed() == 0)
    holding_since_.reset();
  else if (has_advanced || !holding_since_)
    holding_since_ = now();
}

std::string Endpoint::describe_standstill(const FlowStatus& status) const {
  using Role = Delivery::Role;
  const auto is_long = [this](std::optional<TimePoint> since) {
    return since && now() - *since > kToleratedWait;
  };
  const auto waits_for = [this](const std::string& what) {
    return name() + " has waited for " + what + " for more than 20 seconds";
  };
  if (is_long(status.alone_since))
    return waits_for(status.role == Role::work_producer ? "a worker"
                     : status.role == Role::producer    ? "its consumer " + status.peer
                                                        : "its producer " + status.peer) +
           (status.lookup_error.empty() ? "" : ": " + status.lookup_error);
  if (!is_long(holding_since_) || status.confirmed != confirmed_at_tick_) return {};
  if (status.role == Role::producer) return waits_for("a confirmation from " + status.peer);
  // The job of a worker may take any time, as long as it does not fail.
  return status.attempt_error.empty() ? "" : waits_for("its handler to accept a message");
}

const wire::Serializers& Endpoint::serializers() const {
  static const wire::Serializers of_protobuf;
  return network() != nullptr ? network()->serializers() : of_protobuf;
}

void Endpoint::tell_controller(Message message) const {
  static_cast<void>(runtime_.tell(controller_, std::move(message), controller_));
}

bool Endpoint::may_search(const Pid& candidate) const {
  return !searches_.contains(candidate) &&
         !at_limit(Limit::flow_searches, searches_.size() >= kMaxSearches);
}

// The window of the peer limits these messages, and a refused one would cost a whole tick.
void Endpoint::send_to_peer(const Address& controller, wire::DeliveryCommand command) const {
  if (const auto to = controllers_.find(controller.text()); to != controllers_.end())
    runtime_.tell_urgently(to->second, Message::of(std::move(command)), controller_);
}

// The endpoint is watched, because GoAkt refuses watches of actors with reserved names.
const Peer& Endpoint::add_peer(ReceiveContext& ctx, Peer peer) {
  status_.lookup_error.clear();
  if (const auto known = peers_.find(peer.controller); known != peers_.end()) return known->second;
  forget_peer(ctx, peer.name);
  ctx.watch(peer.actor);
  controllers_.emplace(peer.address.text(), peer.controller);
  const Pid controller = peer.controller;
  return peers_.emplace(controller, std::move(peer)).first->second;
}

void Endpoint::forget_peer(ReceiveContext& ctx, std::string_view name) {
  const auto found =
      std::ranges::find_if(peers_, [&](const auto& item) { return item.second.name == name; });
  if (found == peers_.end()) return;
  ctx.unwatch(found->second.actor);
  controllers_.erase(found->second.address.text());
  peers_.erase(found);
}

void Endpoint::report_failure(const Error& error) {
  if (!status_.failure.empty()) return;
  status_.failure = error.message();
  runtime_.options().logger.error("reliable delivery has failed; restart the endpoint to repair it",
                                  {{"actor", name()}, {"reason", status_.failure}});
  const FlowFailed notice{actor_.path(), runtime_.clock().wall(), status_.failure};
  static_cast<void>(runtime_.tell(actor_, Message::of(notice), controller_));
  runtime_.publish(notice);
}

}  // namespace goakt::reliable
