#include "tests/simulation/moves/runtime.h"

#include "goakt/cluster/names/uncertain_move.h"
#include "tests/simulation/addresses.h"
#include "tests/simulation/moves/actor_names.h"
#include "tests/simulation/moves/workload.h"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

namespace sim::moves {

using namespace std::chrono_literals;
using goakt::Address;
using goakt::Status;
using goakt::cluster::ActorLocator;

namespace {

// An internalpb.Actor with an empty field `singleton`.
constexpr std::string_view kSingletonOptions{"\x1a\0", 2};
// cluster::NameResolver::kRelocationTimeout
constexpr Duration kLookupTimeout = 3s;

Address actor_address(MachineId node, const std::string& name, goakt::Uuid incarnation = {}) {
  return *Address::parse("goakt://sys@" + address_of(node) + "/" + name, incarnation);
}

}  // namespace

Runtime::Runtime(Workload& workload, MachineId id, goakt::cluster::Store& store,
                 goakt::Clock& clock, goakt::cluster::RegistryOptions options,
                 ActorLocator::Members members)
    : workload_(workload),
      world_(workload.world),
      ledger_(workload.ledger),
      id_(id),
      registry_(goakt::cluster::Registry::create(store, clock, with_callbacks(std::move(options)))),
      locator_environment_(std::make_shared<ActorLocator::Environment>(ActorLocator::Environment{
          registry_, clock, std::move(members), std::bind_front(&Runtime::after, this),
          std::bind_front(&Runtime::has_actor, this), [&workload](const Address& actor) {
            return workload.lost_connections[machine_at(actor.host_port())];
          }})) {
  ledger_.on_exit(id_);
  workload_.runtimes[id_] = this;
}

void Runtime::close() {
  is_closed_ = true;
  registry_->close();
  workload_.runtimes.erase(id_);
  report_failure();
  for (const auto& [name, actor] : actors_)
    if (actor.phase != Phase::starting) ledger_.on_end(*actor.life, id_);
  ledger_.on_exit(id_);
  workload_.end_process(id_);
}

goakt::cluster::RegistryOptions Runtime::with_callbacks(goakt::cluster::RegistryOptions options) {
  options.on_suspended = [this] {
    log("has lost its session");
    report_failure();
    is_suspended_ = true;
  };
  options.on_resumed = [this] {
    log("has a session again");
    is_suspended_ = false;
    handle_mailboxes();
  };
  options.on_lost = [this](const std::string& name) {
    log("has lost " + name);
    if (!actors_.contains(name)) return;
    if (const auto life = actors_.at(name).life) ledger_.on_name_lost(*life);
    stop(name);
  };
  return options;
}

void Runtime::report_failure() {
  ledger_.on_failure(id_);
  for (const auto& [name, actor] : actors_)
    if (actor.life) ledger_.excuse(*actor.life);
}

// -- Actors

goakt::cluster::ActorRecord Runtime::new_record(const std::string& name) {
  const goakt::Uuid incarnation(1, world_.random()());
  goakt::cluster::ActorRecord record{
      .address = actor_address(id_, name, incarnation), .kind = "kind", .relocatable = true};
  if (needs_role(name)) record.role = "role";
  if (is_singleton(name)) record.options = kSingletonOptions;
  return record;
}

void Runtime::spawn(const std::string& name) {
  if (is_cordoned_ || !actors_.try_emplace(name).second) return;
  registry_->claim(new_record(name), [this, name](const Status& claimed) {
    if (is_closed_) return;
    if (!claimed) return discard(name);
    log("starts " + name);
    actors_.at(name).life = ledger_.on_spawn(name);
    run(name);
  });
}

void Runtime::run(const std::string& name) {
  Actor& actor = actors_.at(name);
  actor.phase = Phase::running;
  forwarders_.erase(name);
  ledger_.on_run(*actor.life, id_);
  for (const Ledger::Message message : actor.mailbox) ledger_.on_accept(message, *actor.life);
  if (!actor.must_stop) return handle_mailbox(name);
  ledger_.excuse(*actor.life);
  stop(name);
}

void Runtime::stop(const std::string& name) {
  Actor& actor = actors_.at(name);
  actor.must_stop = true;
  if (actor.phase == Phase::moving) ledger_.on_stop(*actor.life, id_);
  if (actor.phase != Phase::running) return;
  discard(name);
  registry_->offer(name, [](const auto&) {});
}

void Runtime::discard(const std::string& name) {
  const auto actor = actors_.extract(name);
  if (actor.mapped().phase != Phase::starting) ledger_.on_end(*actor.mapped().life, id_);
  for (const Ledger::Message message : actor.mapped().mailbox) ledger_.on_refuse(message);
}

void Runtime::set_split_off(bool is_split_off) {
  is_split_off_ = is_split_off;
  handle_mailboxes();
}

void Runtime::give_up_actors() {
  report_failure();
  for (const auto& named : std::map(actors_)) stop(named.first);
}

void Runtime::hand_over_actors() {
  report_failure();
  for (const auto& named : std::map(actors_)) {
    discard(named.first);
    registry_->hand_over(named.first);
  }
}

bool Runtime::runs(const std::string& name) const {
  const auto actor = actors_.find(name);
  return actor != actors_.end() && actor->second.phase == Phase::running;
}

bool Runtime::is_idle() const {
  return !progress_ && std::ranges::all_of(actors_, [](const auto& named) {
    return named.second.phase == Phase::running;
  });
}

// -- Messages

void Runtime::tell(const std::string& name) {
  const Ledger::Message message = ledger_.on_send(name, id_);
  const bool uses_former_handle = forwarders_.contains(name) && world_.random().chance(0.5);
  if (uses_former_handle) return receive(name, message);
  route(name, message, kLookupTimeout);
}

Runtime::ForwarderPtr Runtime::new_forwarder(const std::string& name, Ledger::Life life,
                                             MachineId expected) {
  return std::make_shared<Forwarder>(Forwarder{
      life, std::make_shared<ActorLocator>(locator_environment_, actor_address(expected, name))});
}

// As cluster::NamedRoute does for a forwarder.
void Runtime::forward(const std::string& name, const ForwarderPtr& forwarder,
                      Ledger::Message message) {
  const auto local = actors_.find(name);
  if (forwarder->waiting.empty() && local != actors_.end() &&
      local->second.phase != Phase::starting)
    return receive(name, message);
  forwarder->waiting.push_back(message);
  if (forwarder->waiting.size() > 1) return;
  forwarder->locator->locate([=, this](const goakt::Result<Address>& actor) {
    if (is_closed_) return;
    if (!actor) log("cannot forward to " + name + ": " + actor.error().message());
    for (const Ledger::Message held : std::exchange(forwarder->waiting, {})) {
      if (actor)
        transmit(name, held, machine_at(actor->host_port()));
      else
        ledger_.on_give_up(held);
    }
  });
}

// As cluster::ActorQueries and RemoteAccess::has_actor do.
void Runtime::has_actor(const Address& actor, goakt::cluster::Registry::Callback<bool> done) {
  const auto ask = [name = std::string(actor.name())](Runtime& node, const Answer& respond) {
    const auto local = node.actors_.find(name);
    if (local == node.actors_.end()) return respond(false);
    if (local->second.phase == Phase::starting || node.is_paused()) return respond(std::nullopt);
    respond(true);
  };
  const Answer on_answer = [done = std::move(done)](std::optional<bool> answer) {
    if (!answer) return done(goakt::fail(goakt::ErrorCode::request_timeout));
    done(*answer);
  };
  const MachineId node = machine_at(actor.host_port());
  if (node == id_) return ask(*this, on_answer);
  call(node, 2s, ask, on_answer);
}

// As cluster::NamedRoute does for other senders.
void Runtime::route(const std::string& name, Ledger::Message message, Duration time_left) {
  const auto local = actors_.find(name);
  if (local != actors_.end() && local->second.phase != Phase::starting)
    return receive(name, message);
  registry_->resolve(name, [=, this](const goakt::Result<Address>& address) {
    if (is_closed_) return;
    const bool is_here = address && machine_at(address->host_port()) == id_;
    if (address && !is_here) return transmit(name, message, machine_at(address->host_port()));
    if (is_here) registry_->forget(*address);
    const bool is_relocated =
        is_here || address.error().is(goakt::ErrorCode::relocation_in_progress);
    const bool is_starting = actors_.contains(name);
    if (!is_starting && (!is_relocated || time_left <= 0s)) return ledger_.on_give_up(message);
    after(100ms,
          [=, this] { route(name, message, is_starting ? kLookupTimeout : time_left - 100ms); });
  });
}

void Runtime::transmit(const std::string& name, Ledger::Message message, MachineId to) {
  ledger_.on_transmit(message, to);
  send(to, [=](Runtime& owner) { owner.receive(name, message); });
}

// As remoting::internal::LocalNode::find_receiver does.
void Runtime::receive(const std::string& name, Ledger::Message message) {
  const auto local = actors_.find(name);
  if (local != actors_.end() && local->second.phase != Phase::starting) {
    ledger_.on_accept(message, *local->second.life);
    local->second.mailbox.push_back(message);
    handle_mailbox(name);
  } else if (forwarders_.contains(name)) {
    const ForwarderPtr forwarder = forwarders_.at(name);
    ledger_.on_accept(message, forwarder->life);
    // Without a delay, two forwarders with outdated routes would take most of the run time.
    after(20ms, [=, this] { forward(name, forwarder, message); });
  } else if (local != actors_.end()) {
    if (local->second.life) ledger_.on_accept(message, *local->second.life);
    local->second.mailbox.push_back(message);
  } else {
    ledger_.on_refuse(message);
  }
}

void Runtime::handle_mailbox(const std::string& name) {
  if (is_paused() || !runs(name)) return;
  Actor& actor = actors_.at(name);
  for (const Ledger::Message message : std::exchange(actor.mailbox, {}))
    ledger_.on_handle(message, *actor.life, actor.count++);
}

void Runtime::handle_mailboxes() {
  for (const auto& named : actors_) handle_mailbox(named.first);
}

// -- Operations

void Runtime::operate(Planner planner) {
  if (progress_) return;
  planner_ = std::move(planner);
  progress_.emplace(3);
  continue_operation();
}

void Runtime::continue_operation() {
  using Step = goakt::cluster::MoveProgress::Step;
  const TimePoint now = world_.local_now(id_);
  const Step step = progress_->next(now);
  if (step.kind == Step::Kind::done) return progress_.reset();
  if (step.kind == Step::Kind::plan) progress_->set_plan(planner_(*progress_), now);
  if (step.kind != Step::Kind::move)
    return after(step.kind == Step::Kind::wait ? step.until - now + 1ms : 1ms,
                 [this] { continue_operation(); });
  const goakt::cluster::MoveBatch& batch = step.batch;
  const auto results = std::make_shared<std::vector<Status>>(batch.names.size());
  const auto open = std::make_shared<std::size_t>(batch.names.size());
  for (std::size_t i = 0; i < batch.names.size(); ++i)
    call(
        machine_at(batch.from), 5s,
        [batch, i](Runtime& source, const Answer& done) {
          source.move(batch.names[i], machine_at(batch.to), done);
        },
        [=, this](std::optional<bool> has_moved) {
          if (has_moved != true) (*results)[i] = goakt::fail(goakt::ErrorCode::request_timeout);
          if (--*open != 0) return;
          progress_->finish(batch, *results, world_.local_now(id_));
          continue_operation();
        });
}

void Runtime::move(const std::string& name, MachineId target, const Done& done) {
  if (is_paused() || !runs(name)) return done(false);
  const auto begun = registry_->begin_move(name);
  if (!begun) return done(false);
  log("moves " + name + " to " + std::to_string(target));
  Actor& actor = actors_.at(name);
  actor.phase = Phase::moving;
  ledger_.on_move(*actor.life, target);
  call(
      target, 2s,
      [name, moving = *begun, snapshot = Actor{.life = actor.life, .count = actor.count}](
          Runtime& there, const Answer& respond) {
        there.take_over(name, moving, snapshot, respond);
      },
      [=, this, moving = *begun](std::optional<bool> has_started) {
        if (has_started != true) return settle(name, moving, done);
        finish_move(name, target);
        done(true);
      });
}

void Runtime::take_over(const std::string& name, const MovingName& moving, const Actor& snapshot,
                        const Done& done) {
  if (is_cordoned_ || workload_.has_trouble() || !actors_.try_emplace(name, snapshot).second)
    return done(false);
  if (forwarders_.contains(name)) forwarders_.at(name)->life = *snapshot.life;
  const auto finish_start = [=, this] {
    const bool fails = may_fail_to_start(name) && workload_.has_trouble();
    log((fails ? "cannot start " : "continues ") + name);
    if (fails) {
      registry_->give_back(name);
      abandon_arrival(name, moving);
    } else {
      run(name);
    }
    done(!fails);
  };
  registry_->take_over(new_record(name), moving, [=, this](const Status& taken) {
    if (is_closed_) return;
    if (taken) return after(workload_.has_trouble() ? world_.up_to(8s) : 0s, finish_start);
    log("cannot take over " + name + ": " + taken.error().message());
    abandon_arrival(name, moving);
    done(false);
  });
}

void Runtime::abandon_arrival(const std::string& name, const MovingName& moving) {
  const Actor actor = std::move(actors_.extract(name).mapped());
  const MachineId source = machine_at(moving.record.address.host_port());
  forwarders_.try_emplace(name, new_forwarder(name, *actor.life, source));
  for (const Ledger::Message message : actor.mailbox) receive(name, message);
}

void Runtime::settle(const std::string& name, const MovingName& moving, const Done& done) {
  const auto on_settled = [this, name, done](const std::optional<Address>& address) {
    if (address) {
      finish_move(name, machine_at(address->host_port()));
    } else {
      log("keeps " + name);
      ledger_.on_return(*actors_.at(name).life, actors_.at(name).count);
      run(name);
      announce(name);
    }
    done(address.has_value());
  };
  goakt::cluster::settle({locator_environment_, moving, on_settled});
}

void Runtime::finish_move(const std::string& name, MachineId target) {
  log("forwards " + name + " to " + std::to_string(target));
  registry_->end_move(name);
  const Actor actor = std::move(actors_.extract(name).mapped());
  const ForwarderPtr forwarder = forwarders_[name] = new_forwarder(name, *actor.life, target);
  ledger_.on_forward(*actor.life, id_);
  for (const Ledger::Message message : actor.mailbox) forward(name, forwarder, message);
  announce(name);
}

void Runtime::announce(const std::string& name) {
  for (const auto& member : workload_.runtimes)
    if (!workload_.has_trouble())
      send(member.first, [name](Runtime& other) { other.registry_->forget_name(name); });
}

// -- The machine

void Runtime::after(Duration delay, std::function<void()> task) {
  world_.post(id_, delay, std::move(task));
}

void Runtime::send(MachineId to, std::function<void(Runtime&)> task) {
  if (is_closed_) return;
  world_.transmit(id_, to, [&workload = workload_, to, task = std::move(task)] {
    task(*workload.runtimes.at(to));
  });
}

void Runtime::call(MachineId to, Duration timeout, std::function<void(Runtime&, Answer)> handler,
                   Answer done) {
  const Answer once = [open =
                           std::make_shared<Answer>(std::move(done))](std::optional<bool> result) {
    if (*open) std::exchange(*open, nullptr)(result);
  };
  after(timeout, [once] { once(std::nullopt); });
  send(to, [handler, once, from = id_, process = std::weak_ptr(registry_)](Runtime& peer) {
    const Answer respond = [&peer, once, from, process](std::optional<bool> result) {
      if (peer.workload_.has_trouble()) return;
      peer.send(from, [once, result, process](Runtime& caller) {
        if (process.lock() == caller.registry_) once(result);
      });
    };
    peer.after(peer.workload_.has_trouble() ? peer.world_.up_to(8s) : 0s,
               [&peer, handler, respond] { handler(peer, respond); });
  });
}

void Runtime::log(const std::string& text) {
  workload_.log(std::to_string(id_) + " " + text);
}

}  // namespace sim::moves
