#include "goakt/actor/router.h"

#include "goakt/actor/held_message.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/hash.h"
#include "goakt/base/limits.h"
#include "goakt/base/random.h"

#include <algorithm>

namespace goakt {

namespace {

// A stop overtakes the mailbox and cancels coroutines, whereas passivation waits for both. So
// routees are spawned with this passivation, which stays paused until they are removed.
constexpr std::chrono::seconds kRemovedRouteeIdleTime{1};
// A routee with a periodic timer is never passivated. It is stopped when two consecutive checks
// find its mailbox empty; the time between them lets its last coroutine end.
constexpr std::chrono::seconds kRemovedRouteeCheckInterval{30};

// These messages have left the router's mailbox, so its capacity does not limit them.
constexpr std::size_t kMaxRaces = 65'536;

// The messages of the router's own timers.
struct CheckRemovedRoutee {
  Pid routee;
  bool was_empty = false;
};

struct ContinueRace {
  std::uint64_t id;
};

std::string race_timer(std::uint64_t id) {
  return "race/" + std::to_string(id);
}

// is_running() and is_suspended() cannot tell, because a restart may end between the two calls.
bool has_ended(const Pid& routee) {
  return routee.is_stopping() || !routee.parent();
}

void check_removed_later(ReceiveContext& ctx, const CheckRemovedRoutee& check) {
  ctx.schedule_once(check, kRemovedRouteeCheckInterval, check.routee.name());
}

void check_removed(ReceiveContext& ctx, const CheckRemovedRoutee& check) {
  if (has_ended(check.routee)) return;
  const bool is_empty = check.routee.mailbox_depth() == 0;
  if (is_empty && check.was_empty) return ctx.stop(check.routee);
  check_removed_later(ctx, {check.routee, is_empty});
}

// Rejects the message if it cannot be copied. ctx.forward would fail the router instead.
bool require_copyable(ReceiveContext& ctx) {
  const MessageType& type = ctx.message_type();
  if (type.copy_construct != nullptr) return true;
  ctx.reject(Error(ErrorCode::invalid_message, "invalid message: " + type.name +
                                                   " is not copyable, and this router sends "
                                                   "each message to several routees"));
  return false;
}

}  // namespace

// A message of ScatterGather or TailChopping that waits for its first successful reply.
struct RouterBase::Race {
  bool is_ask;
  TimePoint deadline;
  Duration interval;  // zero: all routees are asked at once
  std::vector<Pid> unasked;
  std::size_t open_requests;
  HeldMessage held;  // last, because it takes the message out of the context
};

RouterBase::RouterBase(RouterOptions options, SpawnRoutee spawn)
    : options_(std::move(options)), spawn_(std::move(spawn)) {
  using namespace std::chrono_literals;
  SpawnOptions& routee = options_.routee;
  routee.long_lived = false;
  routee.passivation = Passivation::time_based(kRemovedRouteeIdleTime);
  // Otherwise routees would inherit the reentrancy that the router enables for its races.
  if (!routee.reentrancy) routee.reentrancy.emplace();
  if (!routee.supervisor) {
    // With the system's default, each bad message would take a routee out of the pool.
    auto supervisor = std::make_shared<Supervisor>();
    supervisor->any_error(Directive::restart).exponential_backoff(10ms, 1s, 10s);
    routee.supervisor = std::move(supervisor);
  }
}

RouterBase::~RouterBase() = default;

Status RouterBase::pre_start(Context&) {
  const routing::Strategy& strategy = options_.strategy;
  if (options_.size <= 0) return fail(ErrorCode::invalid_router_pool_size);
  if (const auto* hash = std::get_if<routing::ConsistentHash>(&strategy); hash && !hash->key)
    return fail(ErrorCode::consistent_hash_router_misconfigured);
  if (const auto* scatter = std::get_if<routing::ScatterGather>(&strategy);
      scatter && scatter->within.count() <= 0)
    return fail(ErrorCode::scatter_gather_router_misconfigured);
  if (const auto* tail = std::get_if<routing::TailChopping>(&strategy);
      tail && (tail->within.count() <= 0 || tail->interval.count() <= 0))
    return fail(ErrorCode::tail_chopping_router_misconfigured);
  return {};
}

void RouterBase::receive(ReceiveContext& ctx) {
  const bool is_own = ctx.match(
      [&](const PostStart&) {
        Status started = ctx.enable_reentrancy({.mode = ReentrancyMode::allow_all});
        if (started) started = resize(ctx, options_.size);
        if (!started) ctx.err(std::move(started).error());
      },
      [&](const GetRoutees&) {
        forget_stopped(ctx);
        return pool();
      },
      [&](const AdjustRouterPoolSize& m) -> Result<Routees> {
        std::erase_if(routees_, [](const Routee& r) { return has_ended(r.pid); });
        GOAKT_CHECK(resize(ctx, std::max<std::int64_t>(std::ssize(routees_) + m.delta, 1)));
        return pool();
      },
      [&](const Terminated&) { forget_stopped(ctx); },
      [&](const PanicSignal& m) {
        ctx.err(
            Error(ErrorCode::panic, "routee " + ctx.sender().name() + " has failed: " + m.reason));
      },
      [&](const CheckRemovedRoutee& m) { check_removed(ctx, m); },
      [&](const ContinueRace& m) { continue_race(ctx, m.id, Error(ErrorCode::request_timeout)); });
  if (!is_own) route(ctx);
}

Status RouterBase::post_stop(Context&) {
  for (const auto& [id, race] : races_) race->held.reject(Error(ErrorCode::request_canceled));
  races_.clear();
  return {};
}

// -- The pool

Status RouterBase::resize(ReceiveContext& ctx, std::int64_t size) {
  while (std::ssize(routees_) < size) {
    const std::uint64_t id = next_routee_id_++;
    const std::string name = ctx.self().name() + "Routee" + std::to_string(id);
    GOAKT_TRY(const Pid routee, spawn_(ctx, name, options_.routee));
    static_cast<void>(ctx.try_tell(routee, PausePassivation{}));  // It may have stopped already.
    routees_.push_back({routee, Rng(id)()});
  }
  for (; std::ssize(routees_) > size; routees_.pop_back()) {
    static_cast<void>(ctx.try_tell(routees_.back().pid, ResumePassivation{}));
    check_removed_later(ctx, {routees_.back().pid});
  }
  return {};
}

// Reads the state of the routees instead of relying on Terminated, which arrives only after
// post_stop, and never while the router is suspended.
void RouterBase::forget_stopped(ReceiveContext& ctx) {
  std::erase_if(routees_, [](const Routee& r) { return has_ended(r.pid); });
  // Removed routees are children, too, and may still have work.
  if (routees_.empty() && ctx.self().children_count() == 0) ctx.shutdown();
}

Routees RouterBase::pool() const {
  Routees all;
  for (const Routee& routee : routees_) all.pids.push_back(routee.pid);
  return all;
}

// -- Strategies

void RouterBase::route(ReceiveContext& ctx) {
  const routing::Strategy& strategy = options_.strategy;
  // The whole pool is examined only if the choice may be affected, so that RoundRobin is O(1).
  if (!std::holds_alternative<routing::RoundRobin>(strategy) || routees_.empty() ||
      !routees_[cursor_ % routees_.size()].pid.is_running())
    forget_stopped(ctx);
  if (routees_.empty())
    return ctx.reject(Error(ErrorCode::unhandled, "unhandled message: the router has no routee"));

  if (std::holds_alternative<routing::RoundRobin>(strategy)) {
    const std::size_t chosen = first_running(cursor_);
    cursor_ = chosen + 1;
    ctx.forward(routees_[chosen].pid);
  } else if (std::holds_alternative<routing::Random>(strategy)) {
    ctx.forward(random_routee());
  } else if (std::holds_alternative<routing::FanOut>(strategy)) {
    if (!require_copyable(ctx)) return;
    const std::size_t first = first_running(0);  // The first target of forward() answers an ask.
    for (std::size_t i = 0; i < routees_.size(); ++i)
      ctx.forward(routees_[(first + i) % routees_.size()].pid);
  } else if (const auto* hash = std::get_if<routing::ConsistentHash>(&strategy)) {
    const std::string key = hash->key(ctx);
    ctx.forward(key.empty() ? random_routee() : owner_of(key));
  } else if (const auto* scatter = std::get_if<routing::ScatterGather>(&strategy)) {
    start_race(ctx, scatter->within, Duration::zero());
  } else {
    const auto& tail = std::get<routing::TailChopping>(strategy);
    start_race(ctx, tail.within, tail.interval);
  }
}

// If no routee is running, returns the one at `from`: a restarting routee queues the message, and a
// suspended one refuses it with the reason.
std::size_t RouterBase::first_running(std::size_t from) const {
  for (std::size_t i = 0; i < routees_.size(); ++i)
    if (const std::size_t at = (from + i) % routees_.size(); routees_[at].pid.is_running())
      return at;
  return from % routees_.size();
}

// Returns the running routees, or all if none is running, for the reason given at first_running().
std::vector<Pid> RouterBase::candidates() const {
  std::vector<Pid> running = pool().pids;
  std::erase_if(running, [](const Pid& pid) { return !pid.is_running(); });
  return running.empty() ? pool().pids : running;
}

// Rng::local() follows the seed of a TestKit.
Pid RouterBase::random_routee() const {
  const Pid drawn = routees_[Rng::local().below(routees_.size())].pid;
  if (drawn.is_running()) return drawn;
  // Taking the next routee instead would double its load.
  const std::vector<Pid> others = candidates();
  return others[Rng::local().below(others.size())];
}

// Rendezvous hashing: the routee with the highest score for a key owns it. Unlike a ring, that is
// balanced without virtual nodes, and has no table to rebuild when the pool changes.
Pid RouterBase::owner_of(std::string_view key) const {
  const auto score = [hash = stable_hash(key)](const Routee& r) { return Rng(hash ^ r.salt)(); };
  return std::ranges::max(routees_, {}, score).pid;
}

// -- Races

void RouterBase::start_race(ReceiveContext& ctx, Duration within, Duration interval) {
  if (!require_copyable(ctx)) return;
  if (at_limit(Limit::router_messages, races_.size() == kMaxRaces))
    return ctx.reject(
        Error(ErrorCode::mailbox_full).with_hint("too many messages wait for routees"));
  std::vector<Pid> order = candidates();
  std::shuffle(order.begin(), order.end(), Rng::local());
  const std::uint64_t id = next_race_id_++;
  races_[id].reset(new Race{ctx.is_ask(), time_after(ctx.clock().now(), within), interval,
                            std::move(order), 0, HeldMessage(ctx)});
  continue_race(ctx, id, Error(ErrorCode::request_timeout));
}

// Asks further routees, or ends the race with `last_error` if no reply can come any more. All
// requests time out at the deadline, so it needs no timer of its own.
void RouterBase::continue_race(ReceiveContext& ctx, std::uint64_t id, Error last_error) {
  Race& race = *races_.at(id);
  const Duration left = race.deadline - ctx.clock().now();
  if (left.count() <= 0 || (race.is_ask && !race.held.is_open())) race.unasked.clear();
  while (!race.unasked.empty()) {
    // The copy has the context and the idempotency key of the message.
    ctx.request(race.unasked.back(), *race.held.message().copy(), {.timeout = left})
        .then([this, id](Result<Message> reply, ReceiveContext& later) {
          const auto found = races_.find(id);
          if (found == races_.end()) return;  // Another routee was faster.
          if (reply) return end_race(later, id, std::move(reply));
          --found->second->open_requests;
          continue_race(later, id, std::move(reply).error());
        });
    ++race.open_requests;
    race.unasked.pop_back();
    if (race.interval.count() > 0)
      return ctx.schedule_once(ContinueRace{id}, race.interval, race_timer(id));
  }
  if (race.open_requests == 0) end_race(ctx, id, unexpected(std::move(last_error)));
}

// Open requests are not cancelled, because their replies would then be reported as late.
void RouterBase::end_race(ReceiveContext& ctx, std::uint64_t id, Result<Message> outcome) {
  const std::unique_ptr<Race> race = std::move(races_.extract(id).mapped());
  ctx.cancel_schedule(race_timer(id));
  HeldMessage& held = race->held;
  if (race->is_ask) {
    if (outcome)
      held.reply(*std::move(outcome));
    else
      held.reject(std::move(outcome).error());
  } else if (held.sender()) {
    ContextRef context = ContextRef::share(held.message().get()->context);
    if (!outcome)
      outcome = Message::of(StatusFailure{std::move(outcome).error(), std::move(held.message())});
    ctx.tell(held.sender(), std::move(*outcome).with_context(std::move(context)));
  } else if (!outcome) {
    ctx.log().warn("no routee has replied",
                   {{"type", held.message().type_name()}, {"error", outcome.error().message()}});
  }
}

}  // namespace goakt
