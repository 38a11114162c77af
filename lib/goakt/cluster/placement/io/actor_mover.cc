#include "goakt/cluster/placement/io/actor_mover.h"

#include "goakt/actor/move.h"
#include "goakt/actor/remote.h"
#include "goakt/actor/system.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/base/mutex.h"
#include "goakt/base/pending_call.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/cluster/names/uncertain_move.h"
#include "goakt/cluster/placement/host.h"
#include "goakt/remoting/client.h"
#include "goakt/remoting/peer.h"

#include <algorithm>
#include <cstddef>
#include <future>
#include <optional>
#include <thread>
#include <utility>

namespace goakt::cluster {

// One call of move(). An actor whose move is uncertain keeps it alive after the call has returned.
class ActorMover::Batch : public std::enable_shared_from_this<Batch> {
 public:
  Batch(ActorSystem& system, Cluster cluster,
        std::shared_ptr<const ActorLocator::Environment> environment,
        const std::vector<std::string>& names, NodeMeta target, const MoveOptions& options)
      : runtime_(system),
        cluster_(std::move(cluster)),
        environment_(std::move(environment)),
        registry_(*environment_->registry),
        names_(names),
        target_(std::move(target)),
        options_(options),
        outcomes_(names.size()) {}

  std::vector<Status> run() {
    const auto cancellers = stop_actors();
    // Those that have stopped do not wait for slower ones.
    const TimePoint stop_limit = time_after(now() + kQuestionTime, options_.grace);
    for (;;) {
      while (!await_stopped() && now() < stop_limit)
        if (options_.is_cancelled())
          for (const auto& cancel : cancellers) cancel();
      auto stopped = take_stopped();
      if (!stopped) break;
      transfer(*std::move(stopped));
    }
    std::vector<Status> outcomes = await_outcomes();
    for (auto& response : announce(names_)) static_cast<void>(response.get());
    return outcomes;
  }

 private:
  static constexpr Duration kQuestionTime = std::chrono::seconds(2);
  // Longer than the session of a target that has failed lasts.
  static constexpr Duration kSettleTime = std::chrono::seconds(15);
  // How long actors that have stopped wait for more, to share a request.
  static constexpr Duration kGatherTime = std::chrono::milliseconds(3);
  static constexpr Duration kCancelCheckInterval = std::chrono::milliseconds(50);
  // Snapshots are not added to a request beyond this size.
  static constexpr std::size_t kRequestBytes = 256 * 1024;

  // An actor that has been stopped for its move.
  struct Stopped {
    std::size_t index = 0;  // in names_
    Pid actor;
    ActorSnapshot snapshot;
    MovingName name = {};
  };

  static TimePoint now() { return SystemClock::instance().now(); }

  remoting::Peer peer(const NodeMeta& node, Duration timeout) const {
    return remoting::Peer(*cluster_.client, node.host, node.remoting_port, timeout);
  }

  // Whatever can be known before the actor stops, because one without a snapshot loses its state.
  Result<Pid> find_movable(const std::string& name,
                           const Result<std::vector<std::string>>& kinds) const {
    const Pid actor = runtime_.find({}, name);
    if (!actor || actor.is_system()) return unexpected(errors::actor_not_found(name));
    if (Status movable = registry_.check_move(name); !movable) {
      if (movable.error().is(ErrorCode::actor_not_found) && actor.is_running())
        return fail(ErrorCode::relocation_in_progress, "the actor is moving already");
      return unexpected(std::move(movable).error());
    }
    if (!kinds) return unexpected(kinds.error().clone());
    if (!Host{.status = {}, .kinds = *kinds}.can_run(actor.kind(), {}))
      return fail(ErrorCode::type_not_registered,
                  target_.peers_address() + " does not have the kind " + actor.kind());
    return actor;
  }

  // Returns the results of begin_move().
  std::vector<std::function<void()>> stop_actors() {
    std::vector<std::function<void()>> cancellers;
    const auto kinds = peer(target_, options_.start_timeout).kinds().get();
    for (std::size_t i = 0; i < names_.size(); ++i) {
      auto found = find_movable(names_[i], kinds);
      if (!found) {
        set_outcome(i, unexpected(std::move(found).error()));
        continue;
      }
      {
        MutexLock lock(mutex_);
        ++stopping_;
      }
      cancellers.push_back(begin_move(
          *found, options_.grace,
          [self = shared_from_this(), i, actor = *found](Result<ActorSnapshot> snapshot) {
            self->on_stopped(i, actor, std::move(snapshot));
          }));
    }
    return cancellers;
  }

  void on_stopped(std::size_t index, const Pid& actor, Result<ActorSnapshot> snapshot) {
    MutexLock lock(mutex_);
    if (snapshot && is_too_late_) {
      cancel_move(actor);
      snapshot = fail(ErrorCode::request_timeout);
    }
    if (snapshot)
      stopped_.push_back({index, actor, *std::move(snapshot)});
    else if (snapshot.error().is(ErrorCode::dead))  // It has ended by itself.
      outcomes_[index] = unexpected(errors::actor_not_found(names_[index]));
    else
      outcomes_[index] = unexpected(std::move(snapshot).error());
    --stopping_;
    changed_.notify_all();
  }

  // Waits for a short time. Returns true if an actor has stopped, or none will.
  bool await_stopped() {
    MutexLock lock(mutex_);
    return changed_.wait_for(lock, kCancelCheckInterval, [this]() GOAKT_REQUIRES(mutex_) {
      return stopping_ == 0 || !stopped_.empty();
    });
  }

  // Returns the actors for the next request, or nothing if no more will stop.
  std::optional<std::vector<Stopped>> take_stopped() {
    MutexLock lock(mutex_);
    changed_.wait_for(lock, kGatherTime,
                      [this]() GOAKT_REQUIRES(mutex_) { return stopping_ == 0; });
    is_too_late_ = stopped_.empty();
    if (stopped_.empty()) return std::nullopt;
    std::vector<Stopped> taken;
    for (std::size_t bytes = 0; !stopped_.empty(); stopped_.pop_back()) {
      bytes += stopped_.back().snapshot ? stopped_.back().snapshot->size() : 0;
      if (bytes > kRequestBytes && !taken.empty()) break;
      taken.push_back(std::move(stopped_.back()));
    }
    return taken;
  }

  void transfer(std::vector<Stopped> stopped) {
    std::vector<Stopped> actors;
    for (Stopped& one : stopped) {
      if (auto name = registry_.begin_move(names_[one.index])) {
        one.name = *std::move(name);
        actors.push_back(std::move(one));
      } else {
        stay(one, std::move(name).error());
      }
    }
    if (actors.empty()) return;
    std::vector<Status> started =
        target_.goaktd ? start_on_goaktd(actors) : start_on_go_node(actors);
    for (std::size_t i = 0; i < actors.size(); ++i) {
      if (started[i])
        forward(actors[i], address_on_target(actors[i]));
      else
        settle_move(actors[i], std::move(started[i]).error());
    }
  }

  Address address_on_target(const Stopped& one) const {
    return one.name.record.address.on_node(target_.remoting_address()).value_or(Address());
  }

  std::vector<Status> start_on_goaktd(const std::vector<Stopped>& actors) const {
    std::vector<remoting::Peer::Moving> moving;
    for (const auto& [index, actor, snapshot, name] : actors)
      moving.push_back({names_[index], {snapshot, name.encoded, name.store, name.version}});
    return peer(target_, options_.start_timeout)
        .take_over(actors[0].name.record.owner.node, moving);
  }

  // GoAkt refuses a name that has a record, and may write its own after it has responded.
  std::vector<Status> start_on_go_node(const std::vector<Stopped>& actors) const {
    const auto key_of = [this](const Stopped& one) {
      return std::string(kActorPrefix) + names_[one.index];
    };
    std::vector<std::future<Result<std::string>>> responses;
    for (const Stopped& one : actors) {
      begin_call<StoreWrite>([&](auto done) {
        cluster_.store->remove(key_of(one), one.name.version, std::move(done));
      }).wait_for(kQuestionTime);
      responses.push_back(
          peer(target_, options_.start_timeout).spawn_again(one.name.record.encode()));
    }
    const auto is_recorded = [&](const Stopped& one) {
      const auto get = [&](auto done) { cluster_.store->get(key_of(one), std::move(done)); };
      const auto entry = begin_call<std::optional<StoreEntry>>(get).get();
      return entry && *entry;
    };
    std::vector<Status> started;
    for (auto& response : responses) started.push_back(response.get().map([](const auto&) {}));
    const TimePoint limit = now() + kQuestionTime;
    for (std::size_t i = 0; i < actors.size(); ++i)
      while (started[i] && now() < limit && !is_recorded(actors[i]))
        std::this_thread::sleep_for(kGatherTime);
    return started;
  }

  void settle_move(const Stopped& one, Error error) {
    const auto done =
        [self = shared_from_this(), one,
         why = std::make_shared<Error>(std::move(error))](const std::optional<Address>& address) {
          self->announce({self->names_[one.index]});
          if (address) return self->forward(one, *address);
          self->stay(one, why->clone());
        };
    settle({environment_, one.name, done});
  }

  void stay(const Stopped& one, Error why) {
    cancel_move(one.actor);
    set_outcome(one.index, unexpected(std::move(why)));
  }

  void forward(const Stopped& one, const Address& address) {
    auto route = cluster_.directory->route_after_move(one.actor, address);
    if (!route) return set_outcome(one.index, {});  // this node has stopped
    const bool is_on_target = address.host_port() == target_.remoting_address();
    std::string text =
        "to " + (is_on_target ? target_.peers_address() : std::string(address.host_port()));
    if (one.snapshot && !(is_on_target && target_.goaktd)) text += ", without its snapshot";
    cluster_.on_moved(names_[one.index], std::move(text));
    finish_move(one.actor, address.text(), std::move(route),
                [self = shared_from_this(), index = one.index] { self->set_outcome(index, {}); });
  }

  // Until a member has looked up the names again, this node forwards its messages.
  std::vector<std::future<Status>> announce(const std::vector<std::string>& names) const {
    std::vector<std::future<Status>> responses;
    for (const NodeMeta& member : cluster_.peers())
      if (member.goaktd) responses.push_back(peer(member, kQuestionTime).forget_names(names));
    return responses;
  }

  void set_outcome(std::size_t index, Status outcome) {
    MutexLock lock(mutex_);
    outcomes_[index] = std::move(outcome);
    changed_.notify_all();
  }

  std::vector<Status> await_outcomes() {
    MutexLock lock(mutex_);
    changed_.wait_for(lock, kSettleTime, [this]() GOAKT_REQUIRES(mutex_) {
      return std::all_of(outcomes_.begin(), outcomes_.end(),
                         [](const auto& known) { return known.has_value(); });
    });
    std::vector<Status> outcomes;
    for (std::optional<Status>& known : outcomes_) {
      if (known)
        outcomes.push_back(*std::move(known));
      else
        outcomes.push_back(
            fail(ErrorCode::request_timeout,
                 "it is not known yet whether the actor has moved; its messages wait "
                 "until the target or the store of names responds"));
    }
    return outcomes;
  }

  const RemoteAccess runtime_;
  const Cluster cluster_;
  const std::shared_ptr<const ActorLocator::Environment> environment_;
  Registry& registry_;
  const std::vector<std::string> names_;
  const NodeMeta target_;
  const MoveOptions options_;

  Mutex mutex_;
  CondVar changed_;
  std::size_t stopping_ GOAKT_GUARDED_BY(mutex_) = 0;
  std::vector<Stopped> stopped_ GOAKT_GUARDED_BY(mutex_);
  // run() takes no more actors.
  bool is_too_late_ GOAKT_GUARDED_BY(mutex_) = false;
  std::vector<std::optional<Status>> outcomes_ GOAKT_GUARDED_BY(mutex_);
};

ActorMover::ActorMover(ActorSystem& system, Cluster cluster)
    : system_(system), cluster_(std::move(cluster)) {}

std::vector<Status> ActorMover::move(const std::vector<std::string>& names, const NodeMeta& target,
                                     const MoveOptions& options) {
  ++running_;
  std::vector<Status> outcomes(names.size());
  if (auto environment = cluster_.directory->locator_environment(); environment && !is_closed_)
    outcomes =
        std::make_shared<Batch>(system_, cluster_, std::move(environment), names, target, options)
            ->run();
  else
    for (Status& outcome : outcomes) outcome = fail(ErrorCode::system_shutting_down);
  --running_;
  return outcomes;
}

bool ActorMover::close(Duration timeout) {
  constexpr Duration kQuietPeriod = std::chrono::milliseconds(500);
  is_closed_ = true;
  Clock& clock = SystemClock::instance();
  const TimePoint limit = time_after(clock.now(), timeout);
  while (running_ != 0 || cluster_.directory->holds_messages() ||
         is_forwarding(system_, kQuietPeriod)) {
    if (clock.now() >= limit) return false;
    clock.sleep_for(kQuietPeriod / 20);
  }
  return true;
}

}  // namespace goakt::cluster
