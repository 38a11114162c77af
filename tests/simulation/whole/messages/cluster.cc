#include "tests/simulation/whole/messages/cluster.h"

#include "goakt/actor/ports/remote.h"
#include "goakt/remote/wire/fields.h"
#include "tests/simulation/whole/history.h"
#include "tests/simulation/whole/messages/situations.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

namespace sim::messages {

using namespace std::chrono_literals;
using goakt::Pid;
using goakt::ReceiveContext;

namespace {

// The slow actors get messages while the faults begin. The bystanders get them until an actor that
// was taken over must serve them again.
constexpr Duration kBusyTime = 12s;
constexpr Duration kLoadTime = 36s;
// For the messages that remain when all faults have ended.
constexpr Duration kDrainTime = 30s;
constexpr Duration kAskTimeout = 2s;

constexpr std::string_view kTellType = "sim.tell";

// The kinds of slow actors.
constexpr std::array<std::pair<const char*, goakt::Overflow>, 4> kPolicies{{
    {"block", goakt::Overflow::block},
    {"drop-new", goakt::Overflow::drop_new},
    {"drop-old", goakt::Overflow::drop_old},
    {"fail", goakt::Overflow::fail},
}};

template <class M>
void add_message(goakt::Plugin& plugin, std::string_view name) {
  plugin.message<M>(
      name,
      [](const M& message) -> goakt::Result<std::string> { return std::to_string(message.id); },
      [](std::string_view text) -> goakt::Result<M> { return M{std::stoul(std::string(text))}; });
}

std::string name_of(const char* role, Machine node) {
  return role + ("-" + std::to_string(node));
}

std::string_view name_in(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

Pid handle_of(goakt::testkit::Process& process, const std::string& name) {
  const goakt::Result<Pid> actor = process.kit().system().actor_of(name);
  if (!actor) process.kit().fail("cannot find " + name + ": " + actor.error().message());
  return *actor;
}

}  // namespace

Cluster::Cluster(std::uint64_t seed, std::ostream* history)
    : history_(history),
      site_(seed, {.log = logger_of(history)}, std::bind_front(&Cluster::load_plugin, this)) {
  site_.run->run_cluster = std::bind_front(&World::run_until, &world_);
  world_.set_connection_faults(faults_);
}

Cluster::~Cluster() {
  if (history_ != nullptr) faults_->print(*history_, ledger_.start());
  for (const auto& process : processes_) process->crash();
  world_.close();
  site_.run->failures.clear();
}

void Cluster::run() {
  nodes_.resize(world_.random().chance(0.2) ? 4 : 3);
  for (Machine node = 0; node < nodes_.size(); ++node) start_node(node);
  for (Machine node = 0; node < nodes_.size(); ++node) {
    paces_[name_of("slow", node)] = draw_pace();
    const std::size_t policy = world_.random().chance(0.5) ? 0 : world_.random().below(4);
    spawn(node, name_of("slow", node), kPolicies[policy].first);
    spawn(node, name_of("idle", node), "idle");
  }
  load_begin_ = now();
  for (Machine node = 0; node < nodes_.size(); ++node) {
    add_sender(node, name_of("sender", node));
    add_watch(node);
  }
  if (world_.random().chance(0.25)) add_flood();
  keep_inspecting();
  faults_->plan(nodes_.size(), kLoadTime);
  if (const auto fault = faults_->of_node(); fault && fault->kind == Fault::Kind::crash) {
    run_until(fault->begin);
    ledger_.on_crash(fault->node);
    nodes_[fault->node]->crash();
    run_until(fault->end);
    ledger_.on_restart(fault->node);
    start_node(fault->node);
    add_sender(fault->node, name_of("new-sender", fault->node));
  }
  run_until(load_begin_ + kLoadTime + 1s);
  for (const TimePoint limit = now() + kDrainTime; now() < limit && ledger_.find_unfinished();)
    run_until(now() + 1s);
  ledger_.finish();
}

void Cluster::run_until(TimePoint time) {
  world_.run_until([] { return false; }, std::max(time - now(), Duration::zero()));
  nodes_.front()->kit().run();  // throws if an actor has failed
}

// -- Nodes

void Cluster::load_plugin(goakt::Plugin& plugin) {
  add_message<Tell>(plugin, kTellType);
  add_message<Ask>(plugin, "sim.ask");
  const auto add_kind = [&](const char* kind, goakt::SpawnOptions options) {
    options.long_lived = true;
    plugin.actor<Party>(kind, std::move(options), &ledger_, &paces_, starting_);
  };
  add_kind("idle", {});
  add_kind("resident", {.relocatable = false});
  add_kind("watcher", {.mailbox = goakt::Mailbox::bounded(kCapacity), .relocatable = false});
  for (const auto& [kind, overflow] : kPolicies)
    add_kind(kind, {.mailbox = goakt::Mailbox::bounded(kCapacity, overflow)});
}

void Cluster::start_node(Machine node) {
  starting_ = node;
  Process& process = *processes_.emplace_back(std::make_unique<Process>(site_, node));
  if (const goakt::Status started = process.start(); !started)
    throw goakt::TestFailure("a node has not started: " + started.error().message());
  nodes_[node] = &process;
  for (Process* other : nodes_)
    if (other != nullptr && other->is_up()) other->update_members();
  const auto report = [this, node](const goakt::DeadLetter& letter) {
    if (letter.type == kTellType || letter.type == goakt::message_type<Tell>().name)
      ledger_.on_dead_letter(node, name_in(letter.sender), name_in(letter.receiver), letter.reason);
  };
  // A node accepts messages while it waits for its session.
  for (const goakt::DeadLetter& letter : process.kit().dead_letters()) report(letter);
  // A filter sees each event at once.
  const auto filter = [report](const goakt::Event& event) {
    if (const auto* letter = std::get_if<goakt::DeadLetter>(&event)) report(*letter);
    return false;
  };
  static_cast<void>(process.kit().system().subscribe({.filter = filter}));
}

Cluster::Actor Cluster::spawn(Machine node, const std::string& name, const std::string& kind) {
  Process* const process = nodes_[node];
  return {process, process->kit().spawn_on(name, kind, {.placement = goakt::Placement::local})};
}

void Cluster::keep_inspecting() {
  for (Machine node = 0; node < nodes_.size(); ++node)
    if (nodes_[node]->is_up() && nodes_[node]->is_paused()) ledger_.on_pause(node);
  for (Machine node = 0; node < nodes_.size(); ++node)
    if (nodes_[node]->is_up())
      if (const auto leader = nodes_[node]->kit().system().cluster_state().leader)
        ledger_.on_leader(node, leader->address);
  world_.after(250ms, [this] { keep_inspecting(); });
}

// -- The workload

Pace Cluster::draw_pace() {
  Pace pace{.each = up_to(world_, 60ms)};
  if (world_.random().chance(0.4)) {
    pace.stuck_from = now() + up_to(world_, kBusyTime);
    pace.stuck_until = pace.stuck_from + up_to(world_, 7s);
  }
  return pace;
}

void Cluster::after(Duration delay, const Actor& actor, std::function<void(ReceiveContext&)> job) {
  world_.after(delay, [actor, job = std::move(job)] {
    if (!actor.process->is_up()) return;
    goakt::Message message = goakt::Message::of(Job{job});
    const goakt::RemoteAccess runtime(actor.process->kit().system());
    goakt::Reservation place;
    static_cast<void>(runtime.tell_if_room(actor.pid, message, {}, place));
  });
}

void Cluster::add_sender(Machine node, const std::string& name) {
  const Actor sender = spawn(node, name, "resident");
  // Later, the actors may be between two nodes.
  const bool can_have_handles = sender.process == processes_[node].get();
  for (Machine home = 0; home < nodes_.size(); ++home)
    for (const std::string& receiver : {name_of("idle", home), name_of("slow", home)}) {
      Pid handle;
      if (can_have_handles && world_.random().chance(0.3))
        handle = handle_of(*sender.process, receiver);
      keep_sending(sender, ledger_.add_flow(name, receiver, node, bool(handle)), handle);
    }
}

void Cluster::keep_sending(const Actor& sender, Ledger::Flow& flow, const Pid& handle) {
  const bool is_slow = flow.receiver.starts_with("slow");
  const Duration elapsed = now() - load_begin_;
  const Duration pause = up_to(world_, is_slow ? 5s : elapsed < kBusyTime ? 1s : 4s);
  if (elapsed + pause >= (is_slow ? kBusyTime : kLoadTime)) return;
  after(pause, sender, [=, this, &flow](ReceiveContext& ctx) {
    send(ctx, flow, handle, 1 + world_.random().below(is_slow ? 4 * kCapacity : 2));
    if (world_.random().chance(0.2)) {
      const Ledger::Id id = ledger_.on_send(flow, true);
      goakt::Ref to = flow.receiver;
      if (handle) to = handle;
      ctx.system().ask_async<Ask>(to, Ask{id}, kAskTimeout, [this, id](goakt::Result<Ask> reply) {
        ledger_.on_ask_end(id, reply ? std::optional(reply->id) : std::nullopt);
      });
    }
    keep_sending(sender, flow, handle);
  });
}

void Cluster::send(ReceiveContext& ctx, Ledger::Flow& flow, const Pid& handle,
                   std::uint64_t tells) {
  for (; tells > 0; --tells) {
    const Tell tell{ledger_.on_send(flow, false)};
    if (handle)
      ctx.tell(handle, tell);
    else
      ctx.tell(flow.receiver, tell);
  }
}

// Only a full frame is sent before the previous one is acknowledged. Its tell for the slow actor
// then arrives while earlier ones are on their way back.
void Cluster::add_flood() {
  constexpr std::uint64_t kTellsPerFrame = 256;
  const Actor sender = spawn(0, "flood", "resident");
  const Pid slow = handle_of(*sender.process, "slow-1"),
            idle = handle_of(*sender.process, "idle-1");
  Ledger::Flow& to_slow = ledger_.add_flow("flood", "slow-1", 0, true);
  Ledger::Flow& to_idle = ledger_.add_flow("flood", "idle-1", 0, true);
  after(up_to(world_, 1s), sender, [=, this, &to_slow, &to_idle](ReceiveContext& ctx) {
    for (int frame = 0; frame < 2; ++frame) {
      send(ctx, to_slow, slow, 2 * kCapacity);
      send(ctx, to_idle, idle, kTellsPerFrame - 2 * kCapacity);
    }
  });
}

void Cluster::add_watch(Machine node) {
  const Machine next = (node + 1) % nodes_.size();
  const std::string watcher_name = name_of("watcher", node);
  const std::string mortal_name = name_of("mortal", next);
  paces_[watcher_name] = draw_pace();
  const Actor watcher = spawn(node, watcher_name, "watcher");
  const Actor mortal = spawn(next, mortal_name, "resident");
  const Pid to_mortal = handle_of(*watcher.process, mortal_name);
  const Pid to_watcher = handle_of(*mortal.process, watcher_name);
  Ledger::Flow& flow = ledger_.add_flow(mortal_name, watcher_name, next, true);
  after(up_to(world_, 5s), watcher, [=, this, &flow](ReceiveContext& ctx) {
    ledger_.on_watch(flow);
    ctx.watch(to_mortal);
  });
  after(up_to(world_, kBusyTime), mortal, [=, this, &flow](ReceiveContext& ctx) {
    send(ctx, flow, to_watcher, 1 + world_.random().below(4 * kCapacity));
    ledger_.on_last_tell(flow, goakt::RemoteHandles(ctx.system()).remote_watchers() > 0);
    ctx.shutdown();
  });
}

}  // namespace sim::messages
