#include "goakt/cluster/placement/mover.h"

#include "goakt/base/assert.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/cluster/go/go_records.h"
#include "goakt/cluster/go/go_requests.h"
#include "goakt/cluster/placement/foreign_member.h"
#include "goakt/cluster/placement/host.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <map>
#include <utility>

namespace goakt::cluster {

namespace {

// Actors are not added to a request beyond this size.
constexpr std::size_t kMoveBytesPerRequest = std::size_t{256} * 1024;

// Returns true if the target has certainly not started the actor.
bool is_refused_by_target(const Error& error) {
  return error.is(ErrorCode::init_failure) || error.is(ErrorCode::unreachable) ||
         error.is(ErrorCode::remote_send_failure) || error.is(ErrorCode::remoting_disabled);
}

}  // namespace

// An actor that has stopped for its move.
struct Mover::Stopped {
  MovableActor::Snapshot snapshot;
  PackedTree tree;
  // Those of PackedTree::descendants, which are moved into the request.
  MovableActor::Paths paths;
  // The target can lose something that this node does not know of.
  bool has_more_than_snapshot = false;

  // Returns the losses of a move whose response, with those on the target, has not arrived.
  std::vector<Loss> losses_without_response(const std::string& name) const {
    std::vector<Loss> losses = tree.losses;
    if (has_more_than_snapshot)
      losses.push_back({name, Loss::Kind::unknown, "the report of the target has not arrived"});
    return losses;
  }

  // Lets it continue here, and returns the result of its move.
  static MoveResult resume(MovableActor& actor, Error why) {
    actor.resume();
    return unexpected(std::move(why));
  }
};

// One call of move(). An actor whose move is uncertain keeps it after the call has ended.
struct Mover::Batch {
  // An actor that waits for the next request.
  struct Waiting {
    wire::TakeOver::Actor actor;
    coro::Waiters<std::vector<Loss>> started = {};
  };

  Batch(coro::Strand& strand, Member to, MoveOptions how, std::size_t size)
      : target(std::make_shared<Host>(Host{std::move(to)})),
        foreign(ForeignMember::from_id(target->id)),
        options(std::move(how)),
        outcomes(size),
        undecided(size),
        all_stopped(strand),
        all_decided(strand) {}

  // Returns the actors of the next request.
  std::vector<Waiting> take_waiting(std::size_t max_bytes) {
    std::vector<Waiting> taken;
    for (std::size_t bytes = 0; !waiting.empty(); waiting.pop_front()) {
      const wire::TakeOver::Actor& actor = waiting.front().actor;
      bytes += actor.record.size() + actor.store.size() + actor.belongings.bytes();
      if (actor.snapshot) bytes += actor.snapshot->size();
      for (const Descendant& descendant : actor.descendants) bytes += descendant.bytes();
      if (bytes > max_bytes && !taken.empty()) break;
      taken.push_back(std::move(waiting.front()));
    }
    GOAKT_ASSERT(!taken.empty());
    return taken;
  }

  // An actor without an outcome is in at most one phase, and waits for a request only as part of
  // its transfer. await_outcomes() relies on these counts.
  void assert_counts() const {
    GOAKT_ASSERT(undecided <= outcomes.size());
    GOAKT_ASSERT(stopping.size() + transferring <= undecided);
    GOAKT_ASSERT(waiting.size() <= transferring);
  }

  const NodeAddress& node() const { return target->address(); }

  NodeAddress source;
  // The reviews share it. It does not change once they have begun.
  const std::shared_ptr<Host> target;
  // Set if the target belongs to another cluster, with the reasons why that cannot take a name.
  const std::optional<ForeignMember> foreign;
  std::map<std::string, Error> obstacles;
  // An error if the target has not told its kinds.
  Status kinds_queried;
  const MoveOptions options;

  // The actors that are finishing their work.
  std::vector<MovableActor*> stopping;
  std::deque<Waiting> waiting;
  bool is_sending = false;
  // The number of actors whose request has not been answered.
  std::size_t transferring = 0;

  std::vector<std::optional<MoveResult>> outcomes;
  std::size_t undecided;
  coro::Notification all_stopped;
  coro::Notification all_decided;
};

Mover::Mover(Executor executor, Store& store, wire::RpcClient& peers, Node node)
    : node_(std::move(node)),
      strand_(std::make_shared<coro::Strand>(node_.names->clock, std::move(executor))),
      store_(store),
      peers_(peers) {}

Mover::~Mover() {
  close();
}

void Mover::close() {
  strand_->close();
}

void Mover::move(std::vector<std::string> names, Member target, MoveOptions options,
                 Callback<std::vector<MoveResult>> done) {
  strand_->serve<std::vector<MoveResult>>(std::move(done), [&] {
    return move_batch(std::move(names), std::move(target), std::move(options));
  });
}

// -- A batch

coro::Task<Result<std::vector<MoveResult>>> Mover::move_batch(std::vector<std::string> names,
                                                              Member target, MoveOptions options) {
  const auto batch =
      std::make_shared<Batch>(*strand_, std::move(target), std::move(options), names.size());
  // The target may come from a peer, which must not be able to send a snapshot to any address.
  const auto& others = node_.names->others;
  if (batch->foreign && !(others && others->has_node(batch->foreign->node())))
    co_return fail(ErrorCode::peer_not_found,
                   batch->foreign->node() + " is no known member of another datacenter");
  auto response =
      peers_.call(batch->node(), wire::GetKinds(), batch->options.start_timeout).on(*strand_);
  if (auto kinds = co_await response)
    batch->target->kinds = *std::move(kinds);
  else
    batch->kinds_queried = unexpected(std::move(kinds).error());
  if (batch->foreign && batch->kinds_queried) co_await check_foreign_names(*batch, names);

  for (std::size_t i = 0; i < names.size(); ++i)
    strand_->start(record_outcome(batch, names[i], batch->outcomes[i]));
  co_await await_outcomes(*batch);
  co_await announce(std::move(names));

  std::vector<MoveResult> outcomes;
  for (std::optional<MoveResult>& known : batch->outcomes) {
    if (known)
      outcomes.push_back(*std::move(known));
    else
      outcomes.push_back(fail(ErrorCode::request_timeout,
                              "it is not known yet whether the actor has moved; its messages wait "
                              "until the target or the actor registry responds"));
  }
  co_return std::move(outcomes);
}

coro::Task<> Mover::await_outcomes(Batch& batch) {
  const TimePoint stop_deadline =
      time_after(strand_->now() + kMoveQuestionTimeout, batch.options.grace);
  while (batch.transferring != 0 || (!batch.stopping.empty() && strand_->now() < stop_deadline)) {
    co_await batch.all_decided.wait_for(kMoveCancelInterval);
    batch.assert_counts();
    if (!batch.stopping.empty() && batch.options.is_cancelled())
      for (MovableActor* const actor : batch.stopping) actor->cancel_stop();
  }
  if (batch.undecided != 0) co_await batch.all_decided.wait_for(kMoveSettleTime);
}

coro::Task<> Mover::record_outcome(BatchPtr batch, std::string name,
                                   std::optional<MoveResult>& outcome) {
  GOAKT_ASSERT(!outcome.has_value());
  outcome = co_await move_actor(batch, name);
  if (--batch->undecided == 0) batch->all_decided.set();
  batch->assert_counts();
}

coro::Task<> Mover::send_waiting(BatchPtr batch) {
  GOAKT_ASSERT(!batch->is_sending);
  // A GoAkt (Go) node does not know this request.
  GOAKT_ASSERT(batch->target->abilities.moves_actors);
  batch->is_sending = true;
  while (!batch->waiting.empty()) {
    // Those that have stopped do not wait long for slower ones.
    if (!batch->stopping.empty()) co_await batch->all_stopped.wait_for(kMoveGatherTime);
    std::vector<Batch::Waiting> sent =
        batch->take_waiting(std::min(kMoveBytesPerRequest, peers_.max_batch_bytes()));
    wire::TakeOver request{.source = batch->source.text(),
                           .overrides_cordon = batch->options.overrides_cordon,
                           .is_foreign = batch->foreign.has_value()};
    for (Batch::Waiting& one : sent) request.actors.push_back(std::move(one.actor));
    auto response =
        peers_.call(batch->node(), std::move(request), batch->options.start_timeout).on(*strand_);
    const auto started = co_await response;
    for (std::size_t i = 0; i < sent.size(); ++i) {
      if (started)
        sent[i].started.finish(*strand_, started->at(i));
      else
        sent[i].started.finish(*strand_, unexpected(started.error().clone()));
    }
  }
  batch->is_sending = false;
}

coro::Task<> Mover::announce(std::vector<std::string> names) {
  std::vector<coro::Pending<Status>> responses;
  for (const NodeAddress& node : node_.peers_to_notify())
    responses.push_back(
        peers_.call(node, wire::ForgetNames{names}, kMoveQuestionTimeout).on(*strand_));
  for (auto& response : responses) static_cast<void>(co_await response);
}

// -- One actor

coro::Task<MoveResult> Mover::move_actor(BatchPtr batch, std::string name) {
  GOAKT_CO_TRY(const auto actor, find_movable(*batch, name));
  auto stopped = co_await stop(*batch, name, *actor);
  if (!stopped && stopped.error().is(ErrorCode::dead))  // It has ended by itself.
    co_return unexpected(errors::actor_not_found(name));
  if (!stopped) co_return unexpected(std::move(stopped).error());
  if (batch->foreign) co_return co_await emigrate(batch, name, *actor, *stopped);
  const bool has_snapshot = stopped->snapshot.has_value();
  if (!batch->target->abilities.moves_actors && actor->carries_messages())
    co_return Stopped::resume(
        *actor,
        Error(ErrorCode::request_timeout,
              "the producer has unconfirmed messages, which a GoAkt (Go) node cannot take"));

  auto moving = registry().run(&Claims::begin_move, name);
  if (!moving) co_return Stopped::resume(*actor, std::move(moving).error());

  Address address = moving->record.address.on_node(batch->node().text()).value_or(Address());
  ++batch->transferring;
  Result<std::vector<Loss>> started = co_await transfer(batch, *moving, *stopped);
  --batch->transferring;
  if (!started) {
    GOAKT_CO_TRY(const std::optional<Address> elsewhere, co_await settle(*moving));
    strand_->start(announce({name}));
    if (!elsewhere) co_return Stopped::resume(*actor, std::move(started).error());
    address = *elsewhere;
  }

  const bool is_on_target = NodeAddress::of(address) == batch->node();
  std::vector<Loss> losses = started ? *std::move(started) : stopped->losses_without_response(name);
  if (!is_on_target) {
    losses = {{name, Loss::Kind::state, "another node has started it, without its tree"}};
    for (const std::string& path : std::exchange(stopped->paths, {}))
      losses.push_back({path, Loss::Kind::child, "another node has started its top-level actor"});
  }
  std::string text =
      "to " + (is_on_target ? batch->target->name : std::string(address.host_port()));
  if (has_snapshot && !(is_on_target && batch->target->abilities.moves_actors))
    text += ", without its snapshot";
  node_.on_moved(name, std::move(text));
  if (is_on_target && !batch->target->abilities.moves_actors) node_.on_handed_out(name);
  registry().run(&Claims::end_move, name);
  auto forwarding = forward(*actor, address, std::move(stopped->paths), std::move(losses));
  co_return co_await forwarding;
}

coro::Task<MoveResult> Mover::forward(MovableActor& actor, Address address,
                                      MovableActor::Paths descendants, std::vector<Loss> losses) {
  auto forwarded = strand_->call<std::vector<Loss>>(
      std::bind_front(&MovableActor::forward, &actor, std::move(address), std::move(descendants)));
  GOAKT_CO_TRY(const std::vector<Loss> left_behind, co_await forwarded);
  losses.insert(losses.end(), left_behind.begin(), left_behind.end());
  co_return MoveResult(Status(), shorten(std::move(losses)));
}

Result<std::unique_ptr<MovableActor>> Mover::find_movable(const Batch& batch,
                                                          const std::string& name) {
  auto actor = node_.find(name);
  if (!actor) return unexpected(errors::actor_not_found(name));
  if (auto movable = registry().run(&Claims::find_movable, name); !movable) {
    if (movable.error().is(ErrorCode::actor_not_found) && actor->is_running())
      return fail(ErrorCode::relocation_in_progress, "the actor is moving already");
    return unexpected(std::move(movable).error());
  }
  if (!batch.kinds_queried) return unexpected(batch.kinds_queried.error().clone());
  if (const auto obstacle = batch.obstacles.find(name); obstacle != batch.obstacles.end())
    return unexpected(obstacle->second.clone());
  if (!batch.target->can_run(actor->kind(), {}))
    return fail(ErrorCode::type_not_registered,
                batch.target->name + " does not have the kind " + actor->kind());
  return actor;
}

coro::Task<Result<Mover::Stopped>> Mover::stop(Batch& batch, const std::string& name,
                                               MovableActor& actor) {
  // The review runs on another thread, and after a timeout it may outlive the batch.
  const auto stopped = std::make_shared<Stopped>();
  const bool is_last_resort = batch.options.may_lose_children.contains(name);
  const MovableActor::Review review =
      [stopped, target = batch.target, max_bytes = peers_.max_batch_bytes(), is_last_resort,
       requires_lossless = batch.options.requires_lossless,
       accepts_losses = batch.options.accepts_losses](const MovingTree& tree) -> Status {
    GOAKT_TRY(stopped->tree, pack_tree(tree, *target, max_bytes, is_last_resort));
    std::vector<Loss>& losses = stopped->tree.losses;
    std::vector<Loss> refused = losses;
    std::erase_if(refused, [&](const Loss& loss) {
      return !requires_lossless &&
             (accepts_losses || is_last_resort || !loss.concerns_state() || loss.is_way_back);
    });
    if (!refused.empty())
      return fail(ErrorCode::invalid_argument, "the move would lose " + describe_losses(refused));
    // More may arrive, so they are counted when they are forwarded.
    std::erase_if(losses, [](const Loss& loss) { return loss.kind == Loss::Kind::messages; });
    for (const Descendant& descendant : stopped->tree.descendants)
      stopped->paths.insert(descendant.path);
    const Belongings& belongings = stopped->tree.belongings;
    stopped->has_more_than_snapshot =
        !requires_lossless &&
        (is_last_resort || !belongings.timers.empty() || !belongings.schedules.empty() ||
         std::ranges::any_of(stopped->tree.descendants, [](const Descendant& one) {
           return !one.belongings.timers.empty() || !one.belongings.schedules.empty();
         }));
    return {};
  };
  // No actor is stopped for a move that is known to fail.
  GOAKT_ASSERT(batch.kinds_queried.has_value() && !batch.obstacles.contains(name));
  batch.stopping.push_back(&actor);
  batch.assert_counts();
  auto stopping = strand_->call<MovableActor::Snapshot>(
      std::bind_front(&MovableActor::stop, &actor, batch.options.grace, is_last_resort, review));
  auto snapshot = co_await stopping;
  const std::size_t erased = std::erase(batch.stopping, &actor);
  GOAKT_ASSERT(erased == 1);
  if (batch.stopping.empty()) batch.all_stopped.set();
  if (!snapshot) co_return unexpected(std::move(snapshot).error());
  stopped->snapshot = *std::move(snapshot);
  co_return std::move(*stopped);
}

coro::Task<Result<std::vector<Loss>>> Mover::transfer(BatchPtr batch, const MovingName& moving,
                                                      Stopped& stopped) {
  const std::string name(moving.record.address.name());
  GOAKT_ASSERT(batch->transferring != 0);
  std::vector<Loss> losses = stopped.tree.losses;
  if (!batch->target->abilities.moves_actors) {
    auto start = start_on_go_node(
        store_, name, moving.encoded,
        spawn_on_go_node(peers_, batch->node(), moving.encoded,
                         /*may_run_elsewhere=*/false, batch->options.start_timeout));
    GOAKT_CO_CHECK(co_await start);
    co_return std::move(losses);
  }
  batch->source = moving.record.owner.node;
  batch->waiting.push_back(
      {{name, moving.encoded, moving.store, moving.version, std::move(stopped.snapshot),
        std::move(stopped.tree.descendants), std::move(stopped.tree.belongings),
        batch->options.may_lose_children.contains(name), batch->options.requires_lossless}});
  auto started = batch->waiting.back().started.add();
  if (!batch->is_sending) strand_->start(send_waiting(batch));
  GOAKT_CO_TRY(const std::vector<Loss> on_target, co_await started);
  losses.insert(losses.end(), on_target.begin(), on_target.end());
  co_return std::move(losses);
}

coro::Task<Result<std::optional<Address>>> Mover::settle(const MovingName& moving) {
  const std::string name(moving.record.address.name());
  for (;;) {
    Status taken = co_await registry().call(&Claims::take_back, moving);
    if (taken.has_value()) co_return std::optional<Address>();
    if (taken.error().is(ErrorCode::system_shutting_down))
      co_return unexpected(std::move(taken).error());
    if (taken.error().is(ErrorCode::actor_already_exists)) {
      // Another node has the name, but its start of the actor may still fail.
      registry().run(&Lookup::forget_name, name);
      const auto owner = co_await registry().call(&Lookup::resolve, name);
      if (owner && owner->host_port() != moving.record.address.host_port()) {
        auto question = strand_->call<bool>(std::bind_front(node_.names->has_actor, *owner));
        const auto has_started = co_await question;
        if (has_started.value_or(false)) co_return std::optional<Address>(*owner);
      }
    }
    co_await strand_->sleep(kMoveSettleInterval);
  }
}

// -- To another datacenter

coro::Task<> Mover::check_foreign_names(Batch& batch, const std::vector<std::string>& names) {
  std::vector<coro::Pending<Result<Address>>> lookups;
  for (const std::string& name : names)
    lookups.push_back(
        peers_.call(batch.node(), wire::FindActor{name}, batch.options.start_timeout).on(*strand_));
  for (std::size_t i = 0; i < names.size(); ++i) {
    auto& lookup = lookups[i];
    Result<Address> found = co_await lookup;
    if (found)
      batch.obstacles.emplace(names[i], errors::actor_already_exists(names[i]));
    else if (!found.error().is(ErrorCode::address_not_found))
      batch.obstacles.emplace(names[i], std::move(found).error());
  }
}

coro::Task<MoveResult> Mover::emigrate(BatchPtr batch, std::string name, MovableActor& actor,
                                       Stopped& stopped) {
  GOAKT_ASSERT(batch->foreign.has_value());
  auto moving = registry().run(&Claims::find_movable, name);
  if (!moving) co_return Stopped::resume(actor, std::move(moving).error());

  const Address address = batch->foreign->address_of(name);
  ++batch->transferring;
  Result<std::vector<Loss>> started = co_await transfer(batch, *moving, stopped);
  --batch->transferring;
  if (!started && !is_refused_by_target(started.error())) {
    const Result<bool> is_there = co_await has_arrived(address);
    if (is_there.value_or(false)) started = stopped.losses_without_response(name);
    // The messages cannot wait for a datacenter that may be lost.
    if (!is_there)
      started = fail(ErrorCode::request_timeout,
                     "the target has stopped responding; the actor continues here, and a copy of "
                     "it may run there");
  }
  if (!started) co_return Stopped::resume(actor, std::move(started).error());

  node_.on_moved(name, "to " + batch->target->name);
  node_.on_handed_out(name);
  auto forwarding = forward(actor, address, std::move(stopped.paths), *std::move(started));
  MoveResult result = co_await forwarding;
  // The messages wait until the record is gone. After an error, the registry tries again.
  static_cast<void>(co_await registry().call(&Claims::release, name, Claims::Reason::stopped));
  co_return std::move(result);
}

coro::Task<Result<bool>> Mover::has_arrived(Address actor) {
  const TimePoint deadline = strand_->now() + kDelegationTimeout;
  TimePoint responded_at = strand_->now();
  std::optional<TimePoint> denied_at;
  for (;;) {
    auto question = strand_->call<bool>(std::bind_front(node_.names->has_actor, actor));
    Result<bool> has_actor = co_await question;
    const TimePoint now = strand_->now();
    if (has_actor.value_or(false)) co_return true;
    if (has_actor || has_actor.error().is(ErrorCode::relocation_in_progress)) responded_at = now;
    if (!has_actor)
      denied_at.reset();
    else if (!denied_at)
      denied_at = now;
    if (denied_at && now - *denied_at >= kForeignDenialTime) co_return false;
    if (now - responded_at >= kForeignSettleTime || now >= deadline) co_return std::move(has_actor);
    co_await strand_->sleep(kMoveSettleInterval);
  }
}

}  // namespace goakt::cluster
