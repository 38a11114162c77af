#include "tests/simulation/state/node.h"

#include "goakt/actor/cluster/move.h"
#include "goakt/actor/durability/state_access.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/remote/remote.h"
#include "goakt/actor/system.h"
#include "goakt/state/client.h"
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

goakt::SpawnOptions random_options(Scene& scene) {
  using goakt::Directive;
  const auto supervisor = std::make_shared<goakt::Supervisor>();
  supervisor->any_error(
      scene.one_of({Directive::restart, Directive::restart, Directive::resume, Directive::stop}));
  if (scene.chance(0.3)) supervisor->exponential_backoff(10ms, 200ms);
  goakt::SpawnOptions options{.supervisor = supervisor};
  if (scene.trouble(0.1)) options.passivation = goakt::Passivation::time_based(500ms);
  if (scene.trouble(0.1)) options.passivation = goakt::Passivation::messages_count_based(10);
  return options;
}

// Refuses the messages that follow an actor to its new node, which makes dead letters of them.
class DeadEnd final : public goakt::RemoteRoute {
 public:
  explicit DeadEnd(Ledger& ledger) : ledger_(ledger) {}

  Status deliver(const goakt::Address&, goakt::Envelope* message) override {
    // The event of this dead letter has only the type of the message.
    if (const auto letter = letter_in(goakt::Message(message))) ledger_.on_dead_letter(*letter);
    return goakt::fail(ErrorCode::dead);
  }

  void watch(const goakt::Address&, const goakt::Pid&, std::function<void(Status)> done) override {
    done({});
  }

  void unwatch(const goakt::Address&, const goakt::Pid&) override {}

  void command(const goakt::Address&, goakt::RemoteCommand, Duration,
               std::function<void(Status)> done) override {
    if (done) done({});
  }

 private:
  Ledger& ledger_;
};

}  // namespace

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

Node::Node(Scene& scene, Database& database, MachineId machine, Id process, Wake wake_remote)
    : scene_(scene),
      database_(database),
      machine_(machine),
      process_(process),
      wake_remote_(std::move(wake_remote)),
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
                   .wake_remote = wake_remote_,
                   .pool = pool_};
  options.clock = std::make_shared<Clock>(*this);
  options.seed = scene_.world.random()();
  system_ = *goakt::ActorSystem::create("sim", std::move(options));
  const auto note_dead_letter = [this](const goakt::Event& event) {
    if (const auto* dead = std::get_if<goakt::Deadletter>(&event))
      if (const auto letter = letter_in(*dead->message)) scene_.ledger.on_dead_letter(*letter);
    return false;
  };
  scene_.ledger.require(system_->subscribe({.filter = note_dead_letter}) && system_->start(),
                        "lifecycle", "a system has not started");
  observer_ = spawn_observer(*system_, scene_);
  next_turn_ = now;
}

// -- Calls that block

void Node::spawn(ActorIndex actor) {
  log("spawns " + name_of(actor));
  Ledger& ledger = scene_.ledger;
  const std::size_t position = ledger.position(actor);
  const TimePoint began = scene_.world.now();
  const TimePoint up_from = database_.up_from();
  const goakt::SpawnOptions options = random_options(scene_);
  const Result<goakt::Pid> pid = spawn_durable(*system_, scene_, actor, observer_, options);
  end_blocking();
  // It may wait for a stop, for its own deadline, and for the request that is in flight then.
  ledger.require(frozen_until_ > began ||
                     std::min(scene_.world.now(), up_from) < began + 4 * scene_.timeout + 1s,
                 "lifecycle", "a spawn has waited for the end of an outage");
  if (pid) {
    if (std::exchange(actors_[actor], *pid) != *pid) is_long_lived_[actor] = !options.passivation;
    return;
  }
  const goakt::Error& error = pid.error();
  log("has not spawned " + name_of(actor) + ": " + error.message());
  ledger.require(error.is(ErrorCode::state_unreadable)
                     ? ledger.was_unreadable(actor, position)
                     : error.is(ErrorCode::state_unavailable) || error.is(ErrorCode::init_failure),
                 "start", "a spawn has the wrong error");
}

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

void Node::move(ActorIndex actor) {
  const goakt::Pid pid = actors_[actor];
  if (!pid || scene_.is_calm) return;
  log("moves " + name_of(actor));
  ++moves_;
  const auto on_stopped = [this, actor, pid](const Result<goakt::ActorSnapshot>& snapshot) {
    scene_.world.post(machine_, scene_.world.up_to(500ms),
                      [this, actor, pid, has_stopped = snapshot.has_value()] {
                        --moves_;
                        if (has_stopped) end_move(actor, pid);
                      });
  };
  goakt::begin_move(pid, scene_.one_of<Duration>({20ms, 3s}), on_stopped);
}

void Node::end_move(ActorIndex actor, const goakt::Pid& pid) {
  const bool has_moved = scene_.chance(0.5);
  log((has_moved ? "has moved " : "keeps ") + name_of(actor));
  if (!has_moved) return goakt::cancel_move(pid);
  goakt::finish_move(pid, "goakt://sim@elsewhere:1/" + name_of(actor),
                     std::make_shared<DeadEnd>(scene_.ledger), [] {});
}

bool Node::has(ActorIndex actor) const {
  return system_->actor_exists(name_of(actor));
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
  const Id letter = add_letter(Letter::Kind::ask, actor);
  has_replied_[actor] = false;
  if (!actors_[actor]) return;
  auto reply = goakt::AskFuture::ask(actors_[actor], message_of(scene_, letter), 24h);
  if (!reply) return;
  scene_.ledger.on_sent(letter, process_);
  const TimePoint expiry = scene_.trouble(0.1) ? scene_.world.now() + 100ms : TimePoint::max();
  asks_.push_back({letter, std::move(*reply), expiry});
}

void Node::tell(ActorIndex actor) {
  const Id letter = add_letter(Letter::Kind::tell, actor);
  if (actors_[actor] && actors_[actor].tell(message_of(scene_, letter)))
    scene_.ledger.on_sent(letter, process_);
}

void Node::wake(std::string_view id) {
  goakt::wake_durable(*system_, id);
}

bool Node::is_idle() const {
  return asks_.empty() && goakt::state_client(*system_)->metrics().pending_bytes == 0;
}

// -- Turns

std::optional<TimePoint> Node::wakeup() const {
  const TimePoint next =
      std::min(next_turn_.value_or(TimePoint::max()), internal::System::of(*system_).timers.next());
  return next == TimePoint::max() ? std::nullopt : std::optional(next);
}

// Turns take time, so that requests, responses and messages come between them.
void Node::advance(TimePoint now) {
  next_turn_.reset();
  if (!system_->run_until_idle(1 + scene_.below(4))) next_turn_ = now + scene_.world.up_to(1ms);
  collect_replies();
}

void Node::run(TimePoint now, const std::function<void()>& task) {
  task();
  if (!next_turn_) next_turn_ = now + scene_.world.up_to(1ms);
}

void Node::collect_replies() {
  asks_.remove_if([&](Ask& ask) {
    if (ask.reply.ready()) {
      Result<goakt::Message> reply = ask.reply.get();
      const Id author = author_of(reply);
      const Status result = std::move(reply).map([](const goakt::Message&) {});
      has_replied_[scene_.ledger.letter(ask.letter).to] = result.has_value();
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
