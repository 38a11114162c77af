#include "tests/simulation/failover/moves/runtime.h"

#include "goakt/base/errors.h"
#include "goakt/cluster/timing.h"
#include "tests/simulation/addresses.h"
#include "tests/simulation/failover/moves/actor_names.h"
#include "tests/simulation/failover/moves/workload.h"

#include <algorithm>
#include <chrono>
#include <sstream>
#include <string_view>
#include <utility>

namespace sim::moves {

using namespace std::chrono_literals;
using goakt::Address;
using goakt::ErrorCode;
using goakt::Result;
using goakt::Status;
using goakt::cluster::ActorLocator;
namespace wire = goakt::wire;

namespace {

// An internalpb.Actor with an empty field `singleton`.
constexpr std::string_view kSingletonOptions{"\x1a\0", 2};

// Calls start(i, Callback<void>) for each of `count` operations, and `done` when all have ended.
template <class Start>
void start_all(std::size_t count, const Start& start, goakt::Callback<std::vector<Status>> done) {
  const auto results = std::make_shared<std::vector<Status>>(count);
  const auto open = std::make_shared<std::size_t>(count);
  for (std::size_t i = 0; i < count; ++i)
    start(i, [=](Status result) {
      (*results)[i] = std::move(result);
      if (--*open == 0) done(std::move(*results));
    });
}

}  // namespace

// The snapshot of an actor is its life and its count.
class Runtime::Movable final : public goakt::cluster::MovableActor {
 public:
  Movable(Runtime& runtime, std::string name) : runtime_(runtime), name_(std::move(name)) {}

  std::string kind() const override { return "kind"; }

  bool is_running() const override { return true; }

  void stop(Duration, Callback<Snapshot> done) override {
    runtime_.after(runtime_.world_.up_to(5ms), [&runtime = runtime_, name = name_, done] {
      if (runtime.is_paused() || !runtime.runs(name))
        return done(goakt::fail(ErrorCode::suspended));
      Actor& actor = runtime.actors_.at(name);
      actor.phase = Phase::moving;
      done(std::to_string(*actor.life) + " " + std::to_string(actor.count));
    });
  }

  void cancel_stop() override {}

  void resume() override {
    runtime_.log("keeps " + name_);
    const Actor& actor = runtime_.actors_.at(name_);
    runtime_.ledger_.on_return(*actor.life, actor.count);
    runtime_.run(name_);
  }

  void forward(const Address& address, Callback<void> done) override {
    runtime_.finish_move(name_, machine_at(address.host_port()));
    done({});
  }

 private:
  Runtime& runtime_;
  const std::string name_;
};

template <class T, class Handler>
void Runtime::call(MachineId to, Duration timeout, Handler handler, Callback<T> done) {
  const Callback<T> once = [open =
                                std::make_shared<Callback<T>>(std::move(done))](Result<T> result) {
    if (*open) std::exchange(*open, nullptr)(std::move(result));
  };
  after(timeout, [once] { once(goakt::fail(ErrorCode::request_timeout)); });
  send(to, [handler, once, from = id_, process = std::weak_ptr(registry_)](Runtime& peer) {
    const Callback<T> respond = [&peer, once, from, process](Result<T> result) {
      if (peer.workload_.has_trouble()) return;
      peer.send(from, [once, process,
                       shared = std::make_shared<Result<T>>(std::move(result))](Runtime& caller) {
        if (process.lock() == caller.registry_) once(std::move(*shared));
      });
    };
    peer.after(peer.workload_.has_trouble() ? peer.world_.up_to(8s) : 0s,
               [&peer, handler, respond] { handler(peer, respond); });
  });
}

Runtime::Runtime(Workload& workload, MachineId id, goakt::cluster::Store& store,
                 goakt::Clock& clock, goakt::cluster::RegistryOptions options,
                 ActorLocator::Members members)
    : workload_(workload),
      world_(workload.world),
      ledger_(workload.ledger),
      id_(id),
      sender_(ledger_.new_sender()),
      pause_{clock},
      registry_(goakt::cluster::Registry::create(
          store, clock, std::bind_front(&Runtime::after, this),
          std::bind_front(&Runtime::after, this), with_callbacks(std::move(options)))),
      locator_environment_(std::make_shared<ActorLocator::Environment>(ActorLocator::Environment{
          registry_, clock, std::move(members), std::bind_front(&Runtime::has_actor, this),
          [&workload](const Address& actor) {
            return workload.lost_connections[machine_at(actor.host_port())];
          }})),
      mover_(std::bind_front(&Runtime::after, this), store, *this, mover_node()) {
  ledger_.on_exit(id_);
  workload_.runtimes[id_] = this;
}

void Runtime::close() {
  is_closed_ = true;
  mover_.close();
  registry_->close();
  for (const HandlePtr& handle : all_forwarders_) handle->forwarder.reset();
  workload_.runtimes.erase(id_);
  report_failure();
  for (const auto& [name, actor] : actors_)
    if (actor.phase != Phase::starting) ledger_.on_end(*actor.life, id_);
  ledger_.on_exit(id_);
  workload_.end_process(id_);
}

goakt::cluster::RegistryOptions Runtime::with_callbacks(goakt::cluster::RegistryOptions options) {
  options.on_singleton = [this](const auto& record) { singletons_->set_own(record); };
  options.on_deadline = [this](TimePoint deadline) {
    pause_.session_deadline = deadline;
    handle_mailboxes();
  };
  options.on_suspended = [this] {
    log("has lost its session");
    is_suspended_ = true;
    ledger_.on_suspended(id_);
  };
  options.on_resumed = [this] {
    log("has a session again");
    is_suspended_ = false;
    for (const auto& [name, actor] : actors_)
      if (actor.phase == Phase::running) ledger_.on_name_regained(*actor.life);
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

void Runtime::spawn(const std::string& name, Callback<void> done) {
  if (is_cordoned_) return done(goakt::fail(ErrorCode::no_eligible_node));
  if (!actors_.try_emplace(name).second) return done(goakt::fail(ErrorCode::actor_already_exists));
  registry_->serve(
      [this, name, done](Status claimed) {
        if (is_closed_) return;
        if (claimed) {
          log("starts " + name);
          actors_.at(name).life = ledger_.on_spawn(name);
          run(name);
          // The response to a claim can arrive after the session has been lost.
          if (is_suspended_) ledger_.on_suspended(id_);
        } else {
          discard(name);
        }
        done(std::move(claimed));
      },
      &goakt::cluster::Claims::claim, new_record(name));
}

void Runtime::spawn_on(MachineId node, const std::string& name, Callback<void> done) {
  if (node == id_) return spawn(name, std::move(done));
  const auto handler = [name](Runtime& peer, const Callback<void>& respond) {
    peer.spawn(name, respond);
  };
  call<void>(node, goakt::cluster::kRemoteSpawnTimeout, handler, std::move(done));
}

void Runtime::run(const std::string& name) {
  Actor& actor = actors_.at(name);
  actor.phase = Phase::running;
  if (forwarders_.erase(name) != 0) ledger_.excuse_order(name);
  for (const auto& done : std::exchange(actor.handle->flushes, {})) after({}, [done] { done({}); });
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
  registry_->serve(nullptr, &goakt::cluster::Claims::offer, name);
}

void Runtime::discard(const std::string& name) {
  const auto actor = actors_.extract(name);
  if (actor.mapped().phase != Phase::starting) ledger_.on_end(*actor.mapped().life, id_);
  for (const Ledger::Message message : actor.mapped().mailbox) ledger_.on_refuse(message);
  actor.mapped().handle->has_stopped = true;
  actor.mapped().handle->flushes.clear();
}

void Runtime::set_resolver_deadline(TimePoint deadline) {
  pause_.resolver_deadline = deadline;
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
    registry_->serve(nullptr, &goakt::cluster::Claims::release, named.first,
                     goakt::cluster::Claims::Reason::node_stopping);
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

bool Runtime::has_report_of(const Runtime& other) const {
  const auto current = other.singletons_->report();
  const auto received = reports_.find(other.id_);
  return current.sequence == 0 ||
         (received != reports_.end() && received->second == current.encoded);
}

// -- Messages

// As cluster::ActorDirectory and LocalActors::has_actor do.
void Runtime::has_actor(const Address& actor, goakt::Callback<bool> done) {
  const auto ask = [name = std::string(actor.name())](Runtime& node,
                                                      const Callback<bool>& respond) {
    const auto local = node.actors_.find(name);
    if (local == node.actors_.end()) return respond(false);
    if (local->second.phase == Phase::starting || node.is_paused())
      return respond(goakt::fail(ErrorCode::relocation_in_progress));
    respond(true);
  };
  const MachineId node = machine_at(actor.host_port());
  if (node == id_) return ask(*this, done);
  call<bool>(node, 2s, ask, std::move(done));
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
  const auto move = [batch](Runtime& source, const Callback<std::vector<Status>>& respond) {
    source.mover_.move(batch.names, {{.id = batch.to, .remoting = NodeAddress(batch.to)}},
                       {.start_timeout = 2s}, respond);
  };
  call<std::vector<Status>>(machine_at(batch.from), 5s, move, [this, batch](auto moved) {
    std::vector<Status> results =
        moved ? *std::move(moved) : std::vector<Status>(batch.names.size());
    if (!moved)
      for (Status& result : results) result = goakt::fail(ErrorCode::request_timeout);
    progress_->finish(batch, results, world_.local_now(id_));
    continue_operation();
  });
}

goakt::cluster::Mover::Node Runtime::mover_node() {
  const auto find = [this](const std::string& name) -> std::unique_ptr<Movable> {
    const auto actor = actors_.find(name);
    if (actor == actors_.end() || actor->second.phase == Phase::starting) return nullptr;
    return std::make_unique<Movable>(*this, name);
  };
  const auto others = [this] {
    std::vector<NodeAddress> nodes = locator_environment_->members.present();
    std::erase(nodes, NodeAddress(address_of(id_)));
    return nodes;
  };
  return {.names = locator_environment_, .find = find, .goaktd_peers = others};
}

void Runtime::arrive(const wire::TakeOver::Actor& arriving, const Callback<void>& done) {
  const MovingName moving{*goakt::cluster::ActorRecord::decode(arriving.record), arriving.store,
                          arriving.version, arriving.record};
  const std::string name(moving.record.address.name());
  Actor snapshot{.life = 0};
  std::istringstream(*arriving.snapshot) >> *snapshot.life >> snapshot.count;
  if (is_cordoned_ || workload_.has_trouble() || !actors_.try_emplace(name, snapshot).second)
    return done(goakt::fail(ErrorCode::init_failure));
  if (forwarders_.contains(name)) forwarders_.at(name)->life = *snapshot.life;
  const auto finish_start = [=, this] {
    const bool fails = may_fail_to_start(name) && workload_.has_trouble();
    log((fails ? "cannot start " : "continues ") + name);
    if (fails) {
      registry_->serve(nullptr, &goakt::cluster::Claims::release, name,
                       goakt::cluster::Claims::Reason::start_failed);
      abandon_arrival(name, moving);
    } else {
      run(name);
    }
    done(fails ? goakt::fail(ErrorCode::init_failure) : Status());
  };
  registry_->serve(
      [=, this](const Status& taken) {
        if (is_closed_) return;
        if (taken) return after(workload_.has_trouble() ? world_.up_to(8s) : 0s, finish_start);
        log("cannot take over " + name + ": " + taken.error().message());
        abandon_arrival(name, moving);
        done(goakt::fail(ErrorCode::init_failure));
      },
      &goakt::cluster::Claims::take_over, new_record(name), moving);
}

void Runtime::abandon_arrival(const std::string& name, const MovingName& moving) {
  const Actor actor = std::move(actors_.extract(name).mapped());
  make_forwarder(name, actor, machine_at(moving.record.address.host_port()));
}

void Runtime::finish_move(const std::string& name, MachineId target) {
  log("forwards " + name + " to " + std::to_string(target));
  const Actor actor = std::move(actors_.extract(name).mapped());
  ledger_.on_forward(*actor.life, id_);
  make_forwarder(name, actor, target);
}

// -- Requests to other nodes

void Runtime::begin(const goakt::HostPort& node, std::shared_ptr<wire::AnyCall> open,
                    Duration timeout) {
  const MachineId to = machine_at(node.host);
  // The other node calls handler(its runtime, the request, the callback for the response).
  const auto serve = [&]<class Request>(const wire::OpenCall<Request>& typed, auto handler) {
    const auto handle = [handler, request = typed.request](Runtime& peer, const auto& respond) {
      handler(peer, request, respond);
    };
    call<typename Request::Response>(to, timeout, handle, typed.done);
  };
  if (const auto* load = open->as<wire::GetLoad>())
    return serve(*load, [](Runtime& peer, const auto&, const auto& respond) {
      if (peer.is_cordoned_) return respond(goakt::fail(ErrorCode::no_eligible_node));
      respond(peer.actors_.size());
    });
  if (const auto* kinds = open->as<wire::GetKinds>())
    return serve(*kinds, [](Runtime&, const auto&, const auto& respond) {
      respond(std::vector<std::string>{"kind"});
    });
  if (const auto* relocation = open->as<wire::Relocate>())
    return serve(*relocation, [](Runtime& peer, const auto& request, const auto& respond) {
      peer.relocate(request.actors, respond);
    });
  if (const auto* move = open->as<wire::TakeOver>()) {
    for (const wire::TakeOver::Actor& actor : move->request.actors) {
      log("moves " + actor.name + " to " + std::to_string(to));
      ledger_.on_move(*actors_.at(actor.name).life, to);
    }
    return serve(*move, [](Runtime& peer, const auto& request, const auto& respond) {
      const auto start = [&](std::size_t i, Callback<void> started) {
        peer.arrive(request.actors[i], started);
      };
      start_all(request.actors.size(), start, respond);
    });
  }
  if (const auto* forget = open->as<wire::ForgetNames>()) {
    if (workload_.has_trouble()) return open->finish(goakt::fail(ErrorCode::connection_lost));
    return serve(*forget, [](Runtime& peer, const auto& request, const auto& respond) {
      for (const std::string& name : request.names)
        peer.registry_->run(&goakt::cluster::Lookup::forget_name, name);
      respond(Status());
    });
  }
  if (const auto* report = open->as<wire::ReportSingletons>())
    return serve(*report, [from = id_](Runtime& peer, const auto& request, const auto& respond) {
      peer.singletons_->receive(request.report);
      peer.reports_[from] = request.report;
      respond(Status());
    });
  open->finish(goakt::fail(ErrorCode::peer_not_found, "the simulation has no Go nodes"));
}

void Runtime::relocate(const std::vector<std::string>& records,
                       const Callback<std::vector<wire::NotRelocated>>& respond) {
  std::vector<std::string> names;
  for (const std::string& record : records)
    names.emplace_back(goakt::cluster::ActorRecord::decode(record)->address.name());
  const auto start = [&](std::size_t i, Callback<void> started) { spawn(names[i], started); };
  start_all(names.size(), start, [names, respond](const auto& results) {
    std::vector<wire::NotRelocated> failures;
    for (std::size_t i = 0; i < names.size(); ++i)
      if (const Status& one = results->at(i);
          !one && !one.error().is(ErrorCode::actor_already_exists))
        failures.push_back({names[i], one.error().message()});
    respond(std::move(failures));
  });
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

void Runtime::log(const std::string& text) {
  workload_.log(std::to_string(id_) + " " + text);
}

}  // namespace sim::moves
