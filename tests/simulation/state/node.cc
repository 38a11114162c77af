#include "tests/simulation/state/node.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/grains/grain_directory.h"
#include "goakt/actor/internal/ask.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/system.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "tests/simulation/state/actors.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>
#include <variant>
#include <vector>

namespace sim::state {

using namespace std::chrono_literals;

namespace {

goakt::GrainOptions random_options(Scene& scene) {
  using goakt::Directive;
  const auto supervisor = std::make_shared<goakt::Supervisor>();
  supervisor->any_error(
      scene.one_of({Directive::restart, Directive::restart, Directive::resume, Directive::stop}));
  if (scene.chance(0.3)) supervisor->exponential_backoff(10ms, 200ms);
  return {.deactivate_after = scene.trouble(0.2) ? 500ms : 0ms,
          .actor = {.supervisor = supervisor}};
}

goakt::GrainId grain_id(ActorIndex actor) {
  return goakt::GrainId(id_of(actor));
}

}  // namespace

// Leads to the owner of an actor. It passes on wake-ups, and refuses all other messages.
class Node::Route final : public goakt::RemoteRoute {
 public:
  Route(Node& node, ActorIndex actor) : node_(node), actor_(actor) {}

  Status deliver(const goakt::Address&, goakt::Envelope* envelope) override {
    goakt::Message message(envelope);
    if (const auto* wake_up = message.as<goakt::internal::WakeUp>())
      node_.pass_on_(actor_, envelope->origin, wake_up->prefetch);
    else
      goakt::RemoteAccess(*node_.system_)
          .reject(id_of(actor_), std::move(message), goakt::Error(ErrorCode::dead));
    return {};
  }

  void watch(const goakt::Address&, const goakt::Pid&, std::function<void(Status)>) override {}

  void unwatch(const goakt::Address&, const goakt::Pid&) override {}

  void command(const goakt::Address&, goakt::RemoteCommand, Duration,
               std::function<void(Status)>) override {}

 private:
  Node& node_;
  const ActorIndex actor_;
};

// Takes the place of a registry.
class Node::Directory final : public goakt::GrainDirectory {
 public:
  explicit Directory(Node& node) : node_(node) {}

  void locate(const goakt::GrainId& id, const goakt::ActivationCause&,
              std::function<void(Result<Owner>)> done) override {
    if (id.escaped() == kProjectionId) {
      if (node_.scene_.projection->host != node_.machine_)
        return done(goakt::fail(ErrorCode::dead));
      const goakt::GrainAccess grains(*node_.system_);
      return done(grains.activate(id).map([](const goakt::Pid&) { return Owner(); }));
    }
    const ActorIndex actor = index_of(id.escaped());
    if (node_.may_activate_(actor))
      done(node_.activate(actor).map([] { return Owner(); }));
    else
      done(Owner(goakt::RemoteActor{goakt::Address(), std::make_shared<Route>(node_, actor)}));
  }

  goakt::CachedActor cached(const goakt::GrainId&) override { return {}; }

  void forget(const goakt::GrainId&) override {}

  void activate_here(const goakt::GrainId&, const goakt::ActivationCause&,
                     std::function<void(Result<goakt::Pid>)> done) override {
    done(goakt::fail(ErrorCode::dead));
  }

  void release(const goakt::GrainId&, goakt::GrainEnd, bool) override {}

 private:
  Node& node_;
};

class Node::Clock final : public goakt::Clock {
 public:
  explicit Clock(Node& node) : node_(node) {}

  TimePoint now() const noexcept override {
    return node_.scene_.world.local_now(node_.machine_) + node_.since_crash_.value_or(0s);
  }

  std::int64_t coarse_ms() const noexcept override { return now().time_since_epoch() / 1ms; }

  goakt::WallTime wall() const noexcept override {
    return goakt::WallTime(now().time_since_epoch());
  }

  void sleep_for(Duration duration) override { node_.sleep(duration); }

 private:
  Node& node_;
};

Node::Node(Scene& scene, Database& database, MachineId machine, Id process, PassOn pass_on,
           MayActivate may_activate)
    : scene_(scene),
      database_(database),
      machine_(machine),
      process_(process),
      pass_on_(std::move(pass_on)),
      may_activate_(std::move(may_activate)),
      pool_(database.connect(machine)) {}

Node::~Node() = default;

void Node::start(TimePoint now) {
  log("starts");
  goakt::SystemOptions options;
  options.workers = 1;
  options.throughput_budget = scene_.one_of({1U, 4U, 32U});
  options.dead_letters_kept = 0;
  options.state = {.connections = scene_.one_of<std::size_t>({1, 2, 4}),
                   .timeout = scene_.timeout,
                   .max_size = Scene::kMaxSize,
                   .pool = pool_};
  options.clock = std::make_shared<Clock>(*this);
  options.seed = scene_.world.random()();
  system_ = *goakt::RemoteAccess::create_system("sim", std::move(options),
                                                {.grains = std::make_shared<Directory>(*this)});
  const auto observe = [this](const goakt::Event& event) {
    on_event(event);
    return false;
  };
  scene_.ledger.require(system_->subscribe({.filter = observe}) && system_->start(), "lifecycle",
                        "a system has not started");
  observer_ = spawn_observer(*system_, scene_);
  register_kinds();
  goakt::state_client(*system_)->start_polling();
  next_turn_ = now;
}

void Node::register_kinds() {
  scene_.ledger.require(register_errand(*system_, scene_).has_value(), "lifecycle",
                        "a kind of activity is refused");
  for (ActorIndex actor = 0; actor < kKinds; ++actor) {
    const goakt::GrainOptions options = random_options(scene_);
    scene_.ledger.require(register_durable(*system_, scene_, actor, observer_, options).has_value(),
                          "lifecycle", "a kind is refused");
  }
  if (scene_.projection)
    scene_.ledger.require(register_projection(*system_, scene_).has_value(), "lifecycle",
                          "the projection is refused");
}

void Node::on_event(const goakt::Event& event) {
  if (const auto* dead = std::get_if<goakt::DeadLetter>(&event))
    if (const auto letter = letter_in(*dead->message)) scene_.ledger.on_dead_letter(*letter);
  if (const auto* started = std::get_if<goakt::ActorStarted>(&event))
    for (ActorIndex actor = 0; actor < scene_.actors; ++actor)
      if (started->actor_path.ends_with(id_of(actor))) activations_[actor].database_up_from.reset();
}

// -- Activations

Status Node::activate(ActorIndex actor) {
  log("activates " + name_of(actor));
  activations_[actor] = {scene_.ledger.position(actor), scene_.world.now(), database_.up_from()};
  GOAKT_CHECK(goakt::GrainAccess(*system_).activate(grain_id(actor)));
  return {};
}

// An activation may wait for its own deadline, and for the request that is in flight then. After
// that, only tells may keep it waiting.
void Node::check_activations() {
  const bool has_waiting = goakt::is_forwarding(*system_, 0s);
  for (ActorIndex actor = 0; actor < scene_.actors; ++actor) {
    if (!pid(actor) && !has_waiting) has_tells_[actor] = false;
    if (const auto& [position, began, up_from] = activations_[actor];
        up_from && pid(actor) && !has_tells_[actor])
      scene_.ledger.require(frozen_until_ > began || std::min(scene_.world.now(), *up_from) <
                                                         began + 4 * scene_.timeout + 1s,
                            "lifecycle", "an activation has waited for the end of an outage");
  }
}

goakt::Pid Node::pid(ActorIndex actor) const {
  return goakt::GrainAccess(*system_).find(grain_id(actor));
}

void Node::deactivate(ActorIndex actor) {
  if (!pid(actor)) return;
  log("deactivates " + name_of(actor));
  goakt::GrainAccess(*system_).deactivate(grain_id(actor), scene_.one_of<Duration>({20ms, 3s}));
}

void Node::end_projection(bool crashes) {
  const goakt::GrainAccess grains(*system_);
  const goakt::GrainId id(kProjectionId);
  if (crashes)
    goakt::discard_activation(grains.find(id));
  else
    grains.deactivate(id, 3s);
}

// -- Calls that block

void Node::stop() {
  log("stops");
  Ledger& ledger = scene_.ledger;
  ledger.require(system_->stop().has_value(), "lifecycle", "a system has not stopped");
  collect_replies();
  ledger.require(is_idle(), "lifecycle", "asks or pending bytes remain after a stop");
}

void Node::crash() {
  log("crashes");
  pool_->close();
  since_crash_ = 0s;
  stop();
}

// Returns early, because the caller may be waiting for a response instead of a timer.
void Node::sleep(Duration duration) {
  if (since_crash_) {
    *since_crash_ += duration;
    return;
  }
  end_blocking();
  World& world = scene_.world;
  world.run_for(std::min(duration, 1ms + world.up_to(20ms)));
  while (is_frozen()) world.run_until(frozen_until_);
}

// The calling thread has run turns, and may have made others ready.
void Node::end_blocking() {
  collect_replies();
  scene_.world.post(machine_, 0s, [] {});
}

// -- Inputs

void Node::freeze(Duration how_long) {
  if (is_frozen()) return;
  log("freezes for " + std::to_string(how_long / 1ms) + " ms");
  frozen_until_ = scene_.world.now() + how_long;
  scene_.world.pause(machine_, how_long);
}

// A retry repeats one of the latest keys, whose first attempt may still be open, or an older one.
Id Node::add_letter(Letter::Kind kind, ActorIndex actor) {
  Letter letter{kind, actor};
  if (!scene_.trouble(scene_.keyed_letters)) return scene_.ledger.add(letter);
  if (const std::vector<Id>& keys = scene_.ledger.keys_of(actor);
      !keys.empty() && scene_.chance(0.5)) {
    const std::size_t latest = std::min(keys.size(), scene_.one_of<std::size_t>({1, 4, 50}));
    letter.key = keys[keys.size() - 1 - scene_.below(latest)];
  }
  return scene_.ledger.add_keyed(letter);
}

void Node::ask(ActorIndex actor) {
  send_ask(add_letter(Letter::Kind::ask, actor));
}

void Node::order(ActorIndex actor, std::vector<Id> sends) {
  send_ask(scene_.ledger.add(
      Letter{.kind = Letter::Kind::ask, .to = actor, .script = {.sends = std::move(sends)}}));
}

void Node::send_ask(Id letter) {
  const ActorIndex actor = scene_.ledger.letter(letter).to;
  has_replied_[actor] = false;
  const std::size_t position =
      pid(actor) ? activations_[actor].position : scene_.ledger.position(actor);
  auto& runtime = goakt::internal::System::of(*system_);
  goakt::Message message = message_of(scene_, letter);
  if (!runtime.running()) return;
  const auto slot = goakt::internal::open_blocking_ask(runtime, *message.get(), 24h);
  if (!slot) return;
  // An error is the reply.
  static_cast<void>(goakt::internal::deliver(runtime, grain_id(actor), message.release()));
  scene_.ledger.on_sent(letter, process_);
  const TimePoint expiry = scene_.trouble(0.1) ? scene_.world.now() + 100ms : TimePoint::max();
  const auto drop = [](goakt::internal::ReplySlot* open) { goakt::internal::drop_slot(*open); };
  asks_.push_back({letter, {*slot, drop}, expiry, position});
}

void Node::tell(ActorIndex actor) {
  const Id letter = add_letter(Letter::Kind::tell, actor);
  has_tells_[actor] = true;
  if (system_->tell(grain_id(actor), message_of(scene_, letter)))
    scene_.ledger.on_sent(letter, process_);
}

void Node::wake(ActorIndex actor) {
  goakt::wake_durable(*system_, id_of(actor));
}

void Node::receive_wake_up(ActorIndex actor, std::string prefetch,
                           std::function<void(std::optional<ErrorCode>)> done) {
  goakt::RemoteAccess(*system_).ask_async(
      grain_id(actor), goakt::Message::make<goakt::internal::WakeUp>(std::move(prefetch)), {},
      db::kWakeInterval, [done = std::move(done)](const Result<goakt::Message>& reply) {
        done(reply ? std::nullopt : std::optional(reply.error().code()));
      });
}

bool Node::has_open_ask(ActorIndex actor) const {
  return std::ranges::any_of(
      asks_, [&](const Ask& ask) { return scene_.ledger.letter(ask.letter).to == actor; });
}

bool Node::is_idle() const {
  return asks_.empty() && goakt::state_client(*system_)->metrics().pending_bytes == 0;
}

// -- Turns

std::optional<TimePoint> Node::wakeup() const {
  const TimePoint next = std::min(next_turn_.value_or(TimePoint::max()),
                                  goakt::internal::System::of(*system_).timers.next());
  return next == TimePoint::max() ? std::nullopt : std::optional(next);
}

// Turns take time, so that requests, responses and messages come between them.
void Node::advance(TimePoint now) {
  next_turn_.reset();
  if (!system_->run_until_idle(1 + scene_.below(4))) next_turn_ = now + scene_.world.up_to(1ms);
  collect_replies();
  check_activations();
}

void Node::run(TimePoint now, const std::function<void()>& task) {
  task();
  if (!next_turn_) next_turn_ = now + scene_.world.up_to(1ms);
}

void Node::collect_replies() {
  asks_.remove_if([&](Ask& ask) {
    using goakt::internal::ReplySlot;
    if (ReplySlot::state_of(ask.slot->word) == ReplySlot::done) {
      Result<goakt::Message> reply = goakt::internal::take_reply(*ask.slot.release());
      const Id author = author_of(reply);
      const Status result = std::move(reply).map([](const goakt::Message&) {});
      const ActorIndex actor = scene_.ledger.letter(ask.letter).to;
      has_replied_[actor] = result.has_value();
      if (!result && result.error().is(ErrorCode::state_unreadable))
        scene_.ledger.require(scene_.ledger.was_unreadable(actor, ask.position), "start",
                              "a readable state is reported as unreadable to ask", ask.letter);
      scene_.ledger.on_result(ask.letter, result, author);
      return true;
    }
    if (scene_.world.now() < ask.expiry) return false;
    scene_.ledger.on_expiry(ask.letter);
    return true;
  });
}

void Node::log(const std::string& text) {
  scene_.ledger.log("node " + std::to_string(machine_) + " " + text);
}

}  // namespace sim::state
