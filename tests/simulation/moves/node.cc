#include "tests/simulation/moves/node.h"

#include "goakt/cluster/core/uncertain_move.h"
#include "tests/simulation/moves/cluster.h"

#include <utility>

namespace sim::moves {

using namespace std::chrono_literals;
using namespace goakt::cluster;

Node::Node(Cluster& cluster, MachineId id)
    : cluster_(cluster),
      world_(cluster.world),
      id_(id),
      clock_(world_, id),
      store_(world_, id, Cluster::kStore, cluster.disk, cluster.can_watch) {
  RegistryOptions options{.node = address_of(id), .birthdate = clock_.wall()};
  options.on_suspended = [this] { is_suspended_ = true; };
  options.on_resumed = [this] {
    is_suspended_ = false;
    for (const auto& [name, actor] : actors_) handle_mailbox(name);
  };
  options.on_lost = [this](const std::string& name) { actors_.erase(name); };
  registry_ = Registry::create(store_, clock_, std::move(options));
}

Node::~Node() {
  is_closed_ = true;
  registry_->close();
  store_.close();
}

std::string Node::address_of(MachineId id) {
  return "10.0.0." + std::to_string(id) + ":3320";
}

MachineId Node::machine_of(std::string_view address) {
  return static_cast<MachineId>(address.at(address.find(':') - 1) - '0');
}

// -- Actors and messages

ActorRecord Node::new_record(const std::string& name) {
  const goakt::Uuid incarnation(1, world_.random()());
  return {.address = *Address::parse("goakt://sys@" + address_of(id_) + "/" + name, incarnation),
          .kind = "kind",
          .relocatable = true};
}

void Node::spawn(const std::string& name) {
  if (actors_.contains(name)) return;
  registry_->claim(new_record(name), [this, name](const Status& claimed) {
    if (!claimed) return;
    cluster_.on_start(name, 0, Cluster::Start::spawn);
    moved_.erase(name);
    actors_[name] = {};
  });
}

bool Node::handles_messages(const std::string& name) const {
  const auto actor = actors_.find(name);
  return !is_suspended_ && actor != actors_.end() && !actor->second.is_moving;
}

void Node::tell(const std::string& name, std::uint64_t messages) {
  if (actors_.contains(name)) return receive(name, messages);
  registry_->resolve(name, [this, name, messages](const goakt::Result<Address>& address) {
    if (!address && !moved_.contains(name)) return cluster_.on_refused(name, messages);
    if (address && address->host_port() == address_of(id_)) registry_->forget(*address);
    send(address ? machine_of(address->host_port()) : moved_.at(name),
         [name, messages](Node& owner) { owner.receive(name, messages); });
  });
}

void Node::receive(const std::string& name, std::uint64_t messages) {
  if (actors_.contains(name)) {
    actors_.at(name).mailbox += messages;
    handle_mailbox(name);
  } else if (starting_[name] != 0) {
    after(50ms, [this, name, messages] { receive(name, messages); });
  } else if (moved_.contains(name)) {
    tell(name, messages);
  } else {
    cluster_.on_refused(name, messages);
  }
}

void Node::handle_mailbox(const std::string& name) {
  if (!handles_messages(name)) return;
  Actor& actor = actors_.at(name);
  cluster_.on_handled(name, actor.count, actor.mailbox);
  actor.count += std::exchange(actor.mailbox, 0);
}

// -- Operations

void Node::operate(Planner planner) {
  planner_ = std::move(planner);
  progress_.emplace(3);
  continue_operation();
}

void Node::continue_operation() {
  using Kind = MoveProgress::Step::Kind;
  const MoveProgress::Step step = progress_->next(clock_.now());
  if (step.kind == Kind::done) return progress_.reset();
  if (step.kind == Kind::plan) progress_->set_plan(planner_(*progress_), clock_.now());
  if (step.kind != Kind::move)
    return after(step.kind == Kind::wait ? step.until - clock_.now() : 10ms,
                 [this] { continue_operation(); });
  const MoveBatch& batch = step.batch;
  const auto results = std::make_shared<std::vector<Status>>(batch.names.size());
  const auto open = std::make_shared<std::size_t>(batch.names.size());
  for (std::size_t i = 0; i < batch.names.size(); ++i)
    call(
        machine_of(batch.from), 5s,
        [batch, i](Node& source, const Done& done) {
          source.move(batch.names[i], machine_of(batch.to), done);
        },
        [=, this](bool has_moved) {
          if (!has_moved) (*results)[i] = goakt::fail(goakt::ErrorCode::request_timeout);
          if (--*open != 0) return;
          progress_->finish(batch, *results, clock_.now());
          continue_operation();
        });
}

void Node::move(const std::string& name, MachineId target, const Done& done) {
  if (!handles_messages(name)) return done(false);
  const auto begun = registry_->begin_move(name);
  if (!begun) return done(false);
  actors_.at(name).is_moving = true;
  call(
      target, 2s,
      [name, moving = *begun, snapshot = actors_.at(name).count](Node& there, const Done& respond) {
        there.take_over(name, moving, snapshot, respond);
      },
      [=, this, moving = *begun](bool has_started) {
        if (!has_started) return settle(name, moving, done);
        finish_move(name, target);
        done(true);
      });
}

void Node::take_over(const std::string& name, const MovingName& moving, std::uint64_t snapshot,
                     const Done& done) {
  if (actors_.contains(name) || cluster_.has_trouble()) return done(false);
  ++starting_[name];
  registry_->take_over(new_record(name), moving, [=, this](const Status& taken) {
    if (taken && cluster_.fails_to_start(name))
      return after(cluster_.up_to(4s), [=, this] {
        --starting_[name];
        registry_->give_back(name);
        done(false);
      });
    --starting_[name];
    if (taken) {
      cluster_.on_start(name, snapshot, Cluster::Start::on_target);
      moved_.erase(name);
      actors_[name] = {.count = snapshot};
    }
    done(taken.has_value());
  });
}

void Node::settle(const std::string& name, const MovingName& moving, const Done& done) {
  UncertainMove uncertain;
  uncertain.registry = registry_;
  uncertain.name = moving;
  uncertain.after = [this](Duration delay, std::function<void()> task) {
    after(delay, std::move(task));
  };
  uncertain.has_started = [this, name](const Address& actor, Done answer) {
    call(
        machine_of(actor.host_port()), 2s,
        [name](Node& owner, const Done& respond) { respond(owner.actors_.contains(name)); },
        std::move(answer));
  };
  uncertain.done = [this, name, done](const std::optional<Address>& address) {
    if (address) {
      finish_move(name, machine_of(address->host_port()));
    } else {
      cluster_.on_start(name, actors_.at(name).count, Cluster::Start::on_source);
      actors_.at(name).is_moving = false;
      handle_mailbox(name);
      announce(name);
    }
    done(address.has_value());
  };
  goakt::cluster::settle(std::move(uncertain));
}

void Node::finish_move(const std::string& name, MachineId target) {
  registry_->forget_name(name);
  moved_[name] = target;
  if (const auto held = actors_.extract(name).mapped().mailbox; held != 0) tell(name, held);
  announce(name);
}

void Node::announce(const std::string& name) {
  for (const MachineId member : cluster_.running())
    if (!cluster_.has_trouble())
      send(member, [name](Node& other) { other.registry_->forget_name(name); });
}

// -- The machine

void Node::send(MachineId to, std::function<void(Node&)> packet) {
  if (!is_closed_) world_.send(id_, to, cluster_.mail.add(std::move(packet)));
}

void Node::call(MachineId to, Duration timeout, std::function<void(Node&, Done)> handler,
                Done done) {
  const Done once = [open = std::make_shared<Done>(std::move(done))](bool result) {
    if (*open) std::exchange(*open, nullptr)(result);
  };
  after(timeout, [once] { once(false); });
  send(to, [handler, once, from = id_, process = std::weak_ptr(registry_)](Node& peer) {
    const Done respond = [&peer, once, from, process](bool result) {
      if (peer.cluster_.has_trouble()) return;
      peer.send(from, [once, result, process](Node& caller) {
        if (process.lock() == caller.registry_) once(result);
      });
    };
    peer.after(peer.cluster_.has_trouble() ? peer.cluster_.up_to(8s) : 0s,
               [&peer, handler, respond] { handler(peer, respond); });
  });
}

void Node::after(Duration delay, std::function<void()> task) {
  timers_.emplace(clock_.now() + delay, std::move(task));
}

void Node::tick() {
  after(registry_->tick_interval(), [this] { tick(); });
  store_.tick();
  registry_->tick();
}

void Node::start_registry() {
  registry_->start([this](const Status& started) {
    if (!started) after(1s, [this] { start_registry(); });
  });
}

void Node::start(TimePoint) {
  tick();
  start_registry();
}

void Node::packet_received(TimePoint, MachineId, std::string_view bytes) {
  std::string received(bytes);
  cluster_.mail.open(received, *this);
}

void Node::stream_opened(TimePoint, StreamId stream) {
  store_.opened(stream);
}

void Node::stream_received(TimePoint, StreamId stream, std::string_view bytes) {
  store_.received(stream, bytes);
}

void Node::stream_closed(TimePoint, StreamId stream, const std::string&) {
  store_.closed(stream);
}

void Node::advance(TimePoint now) {
  while (timers_.begin()->first <= now) timers_.extract(timers_.begin()).mapped()();
}

}  // namespace sim::moves
