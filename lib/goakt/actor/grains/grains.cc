#include "goakt/actor/grains/grains.h"

#include "goakt/actor/grains/grain_admission.h"
#include "goakt/actor/grains/grain_eviction.h"
#include "goakt/actor/grains/grain_lifecycle.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/spawn.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ports/departure.h"
#include "goakt/actor/ports/forwarders.h"
#include "goakt/actor/ports/remote_cell.h"
#include "goakt/base/limits.h"
#include "goakt/base/text.h"
#include "goakt/base/thread_role.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <optional>
#include <utility>

namespace goakt::internal {

namespace {

// Its turns begin the activations of grains of one kind. The first one is also their parent.
struct Activator final : Actor {
  void receive(ReceiveContext& ctx) override { ctx.unhandled(); }
};

// A grain that a thread has sent a message to.
struct RecentGrain {
  std::uint64_t pool = 0;  // unlike the address of a system, it is not used again
  GrainId id;
  Pid actor;
};

// They spare the senders of one grain a common lock. Null until the thread has found a grain.
constinit thread_local RecentGrain* recent_grains = nullptr;
constexpr std::size_t kRecentGrains = 1'024;

void remember_grain(std::uint64_t pool, const GrainId& id, const Pid& actor) {
  thread_local std::vector<RecentGrain> owned(kRecentGrains);
  recent_grains = owned.data();
  RecentGrain& last = owned[id.hash() % kRecentGrains];
  last.pool = pool;
  last.id = id;
  last.actor = actor;
}

bool accepts_messages(const Pid& actor) {
  return actor && PidAccess::cell(actor)->accepts(PidAccess::generation(actor));
}

// The same, unless new messages wait for a flush.
bool takes_new_messages(const Pid& actor) {
  if (!actor) return false;
  const Cell& cell = *PidAccess::cell(actor);
  return (cell.flags.load(std::memory_order_acquire) & (kAcceptMask | kArrived)) == kRunning &&
         cell.is(PidAccess::generation(actor));
}

bool has_expired(const Message& message) {
  return is_expired_ask(*message.get());
}

// Returns the indexes of a durable kind.
Result<std::shared_ptr<const IndexSet>> check_grain_factory(const System& system,
                                                            const GrainFactory& factory) {
  const SpawnOptions& options = factory.options.actor;
  const auto invalid = [&](const std::string& why) {
    return fail(ErrorCode::invalid_argument, "the kind of grain \"" + factory.kind + "\" " + why);
  };
  if (!GrainId(factory.kind, "0").validate())
    return invalid("must have letters, digits, '.', '-' and '_' only");
  GOAKT_CHECK(check_grain_options(factory.options));
  GOAKT_CHECK(system.dispatcher.find_pool(factory.options.actor.dispatcher));
  const ActorSpec example = factory.make();
  const auto& durable = example.durable;
  if (!durable) return nullptr;
  const auto takes_events = [](const Behaviour::Entry& handler) {
    return handler.type->name.starts_with("Recorded<");
  };
  if (durable->followed_types == nullptr &&
      std::ranges::any_of(example.behaviour->entries, takes_events))
    return invalid(
        "has a handler for goakt::Recorded, but its class does not derive from goakt::Projection");
  return system.hooks.durability->admit(factory.kind, *durable, options);
}

}  // namespace

// -- Kinds

Status register_grain_factory(ActorSystem& system, GrainFactory factory) {
  return grains_of(System::of(system)).add_kind(std::move(factory));
}

Status Grains::add_kind(GrainFactory factory) {
  if (!system_.running()) return fail(ErrorCode::actor_system_not_started);
  MutexLock lock(kinds_mutex_);
  if (find_kind(factory.kind) != nullptr)
    return fail(ErrorCode::grain_kind_conflict,
                "the kind of grain \"" + factory.kind + "\" is registered already");
  GOAKT_TRY(std::shared_ptr<const IndexSet> index_set, check_grain_factory(system_, factory));
  SpawnOptions& options = factory.options.actor;
  SpawnOptions of_cells = options;
  of_cells.long_lived = factory.options.deactivate_after.count() == 0;
  // These are read from the kind, so that they take no memory in each cell.
  of_cells.supervisor = nullptr;
  of_cells.role.clear();
  factory.kind = GrainId(factory.kind, "0").kind();
  if (!options.supervisor) {
    auto restarts = std::make_shared<Supervisor>();
    // Without a limit, a grain that fails at each start would restart for ever.
    restarts->any_error(Directive::restart).retry(3, std::chrono::seconds(1));
    options.supervisor = std::move(restarts);
  }

  GOAKT_TRY(const Pid parent, spawn_activator(std::string(GrainId::kPathPrefix) + factory.kind));
  std::vector<Pid> activators{parent};
  // Constructors that block leave half of the workers to other kinds and actors.
  while (!system_.dispatcher.seeded() &&
         activators.size() < system_.dispatcher.normal().size() / 2) {
    GOAKT_TRY(const Pid further,
              spawn_activator("GoAktActivator-" + std::to_string(++further_activators_)));
    activators.push_back(further);
  }
  owned_kinds_.reset(new GrainKind{std::move(factory), std::move(of_cells), parent,
                                   std::move(activators), std::move(owned_kinds_)});
  const ActorSpec example = owned_kinds_->factory.make();
  KindInfo& info = system_.kind(*example.type, example.class_name, owned_kinds_->factory.kind,
                                example.exposure, example.state);
  info.grain = owned_kinds_.get();
  info.grain_options = &owned_kinds_->factory.options;
  owned_kinds_->info = &info;
  owned_kinds_->behaviour = example.behaviour;
  owned_kinds_->durable = example.durable;
  owned_kinds_->indexes = std::move(index_set);
  first_kind_.store(owned_kinds_.get(), std::memory_order_release);
  system_.hooks.notify(&Feature::on_grain_kind, kinds());
  return {};
}

Result<Pid> Grains::spawn_activator(const std::string& name) {
  SpawnRequest request{system_.user, name, spec_of<Activator>({}), {}, kSystemActor};
  request.spec.kind = "goakt.system";
  return spawn_actor(system_, std::move(request));
}

const GrainKind* Grains::find_kind(std::string_view name) const {
  const GrainKind* kind = kinds();
  while (kind != nullptr && !equal_ignoring_case(kind->factory.kind, name)) kind = kind->next.get();
  return kind;
}

// -- Messages

Pid Grains::find(const GrainId& id) const {
  const GrainKind* const kind = find_kind(GrainIdParts(id).kind);
  if (kind == nullptr || !id.validate()) return {};
  const auto found =
      system_.names.find_child(*PidAccess::cell(kind->parent), GrainIdParts(id).escaped_name);
  return PidAccess::make(found.cell, found.generation);
}

Pid Grains::find_active(const GrainId& id) const {
  const std::uint64_t pool = system_.dispatcher.normal().id();
  if (GOAKT_LIKELY(recent_grains != nullptr)) {
    const RecentGrain& last = recent_grains[id.hash() % kRecentGrains];
    if (GOAKT_LIKELY(last.pool == pool && last.id == id && takes_new_messages(last.actor)))
      return last.actor;
  }
  const Pid actor = find(id);
  if (!takes_new_messages(actor)) return {};
  remember_grain(pool, id, actor);
  return actor;
}

Status Grains::send(const GrainId& id, Message message, Refused then) {
  const auto now = [&]() -> Status {
    if (const Pid actor = find_active(id)) return deliver(actor, message.release(), then);
    return route(id, std::move(message), GrainSource::this_node, then, /*uses_cache=*/true);
  };
  return emit(now, [&] { return Outgoing{id, std::move(message)}; });
}

Duration Grains::activation_timeout(const GrainId& id) const {
  const GrainKind* const kind = find_kind(GrainIdParts(id).kind);
  return kind != nullptr ? kind->factory.options.activation_timeout
                         : GrainOptions().activation_timeout;
}

bool Grains::is_known_elsewhere(const GrainId& id) const {
  const auto& directory = system_.ports.grains;
  return directory && id.validate() && directory->cached(id).actor != nullptr;
}

Status Grains::route(const GrainId& id, Message message, GrainSource source) {
  return route(id, std::move(message), source, Refused::dead_letter, /*uses_cache=*/true);
}

Status Grains::route(const GrainId& id, Message message, GrainSource source, Refused then,
                     bool uses_cache) {
  const auto refused = [&](Error error) {
    return reject(id, std::move(message), std::move(error), then);
  };
  GrainDirectory* const directory = system_.ports.grains.get();
  if (Status valid = id.validate(); !valid) return refused(std::move(valid).error());
  if (GOAKT_UNLIKELY(id.has_datacenter())) {
    auto resolved =
        directory != nullptr ? directory->resolve_datacenter(id) : GrainDirectory::no_datacenters();
    if (!resolved) return refused(std::move(resolved).error());
    if (!resolved->has_datacenter())
      return route(*resolved, std::move(message), source, then, uses_cache);
  }
  if (directory == nullptr && find_kind(GrainIdParts(id).kind) == nullptr)
    return refused(Error(ErrorCode::grain_not_registered));
  const bool locates_here = may_locate_here();
  const NonBlockingScope non_blocking;
  Shard& shard = shard_of(id);
  CachedActor cached = uses_cache && directory != nullptr ? directory->cached(id) : CachedActor();
  // A tell that a former node passed on could be overtaken, so it waits for a confirmation.
  const bool may_return = source == GrainSource::this_node && RemoteAccess::is_ask(*message.get());
  if (!cached.is_confirmed && !may_return) cached = {};
  for (;;) {
    if (!system_.running()) return refused(Error(ErrorCode::system_shutting_down));
    MutexLock lock(shard.mutex);
    const Pid actor = find(id);
    const auto queue = shard.queues.find(id);
    const bool has_queue = queue != shard.queues.end();
    const auto owner = std::exchange(cached.actor, nullptr);
    const GrainTrails::Trail* const trail = owner ? shard.trails.find(id) : nullptr;
    const bool has_moved = trail != nullptr && trail->to->host_port() != owner->address.host_port();
    // After the end of a flush, the messages that it has held still wait for the grain's turn.
    const bool is_arriving = RemoteAccess::held_grain(actor).has_value();
    const bool must_wait = is_arriving && source != GrainSource::left_over;
    // A grain that is ending still waits for the leftovers of its predecessor.
    if (!must_wait && (accepts_messages(actor) || (is_arriving && !needs_activation(message)))) {
      lock.unlock();
      if (answer_flush(message)) return {};
      Status sent = deliver_early(actor, message);
      if (sent || !message) return sent;
      if (sent.error().code() != ErrorCode::dead) return refused(std::move(sent).error());
    } else if (owner && !actor && !has_queue && !has_moved) {
      const auto sending = note_departure(shard, id, owner->address, message, source);
      lock.unlock();
      if (!cached.is_confirmed) return ask_unconfirmed(*owner, std::move(message));
      return send_or_dead_letter(
          system_, *owner->route, owner->address, message.release(),
          source == GrainSource::this_node ? std::nullopt : std::optional(source));
    } else if (Status admitted = admit_lookup(system_, find_kind(GrainIdParts(id).kind), message);
               !admitted) {
      lock.unlock();
      return refused(std::move(admitted).error());
    } else if (at_limit(Limit::grain_messages, !has_room_to_wait(shard, id, message))) {
      lock.unlock();
      return refused(
          Error(ErrorCode::mailbox_full).with_hint("too many messages are waiting for grains"));
    } else {
      ++waiting_;
      // A grain that is ending cannot wait for its tells to itself.
      auto hold = actor && actor == sender_of(message.get()->origin)
                      ? SentTells::Hold()
                      : moves_of(system_).sent_tells.hold(message);
      Queue& joined = shard.queues[id];
      const bool stays = is_held(id, joined, message, source);
      const bool is_flushing = joined.is_flushing();
      joined.messages.push_back({std::move(message), source, std::move(hold)});
      lock.unlock();
      if (stays) return {};
      // A flush may be waiting for it.
      if (is_flushing && is_arriving) open_mailbox_soon(id, actor);
      resume(id, locates_here);
      return {};
    }
  }
}

Status Grains::ask_unconfirmed(const RemoteActor& owner, Message ask) {
  const auto locate_again = [this](const Address& former, Message returned) {
    const GrainId id = GrainId::from_path(former.qualified_name()).value_or(GrainId());
    static_cast<void>(route(id, std::move(returned), GrainSource::this_node, Refused::dead_letter,
                            /*uses_cache=*/false));
  };
  Status sent = owner.route->deliver_or_return(owner.address, ask, locate_again);
  if (sent) return sent;
  fail_ask(*ask.get(), sent.error().clone());
  dead_letter(system_, owner.address.text(), ask.release(), sent.error());
  return sent;
}

Status Grains::reject(const GrainId& id, Message message, Error error, Refused then) {
  fail_ask(*message.get(), error.clone());
  dead_letter(system_, system_.address_prefix() + id.path(), message.release(), error, then);
  return unexpected(std::move(error));
}

std::vector<Grains::Waiting> Grains::take_waiting(Shard& shard, const GrainId& id,
                                                  const ActivationCause* cause) {
  const auto found = shard.queues.find(id);
  if (found == shard.queues.end()) return {};
  Queue& queue = found->second;
  std::vector<Waiting> messages = std::exchange(queue.messages, {});
  const std::size_t count = messages.size();
  const auto is_over = [](const Waiting& one) { return has_expired(one.message); };
  if (const std::size_t expired = std::erase_if(messages, is_over))
    system_.expired_asks.fetch_add(expired, std::memory_order_relaxed);
  if (cause != nullptr || queue.is_flushing()) {
    for (Waiting& one : std::exchange(messages, {})) {
      const bool stays = is_held(id, queue, one.message, one.source) ||
                         (cause != nullptr &&
                          cause_of_activation(one.message).message_type != cause->message_type);
      (stays ? queue.messages : messages).push_back(std::move(one));
    }
  }
  waiting_ -= count - queue.messages.size();
  return messages;
}

void Grains::take_back(const GrainId& id, std::vector<Message> mailbox) {
  if (mailbox.empty()) return;
  waiting_ += mailbox.size();
  std::vector<Waiting> messages;
  messages.reserve(mailbox.size());
  for (Message& message : mailbox) {
    auto hold = moves_of(system_).sent_tells.hold(message);
    messages.push_back({std::move(message), GrainSource::left_over, std::move(hold)});
  }
  Shard& shard = shard_of(id);
  MutexLock lock(shard.mutex);
  std::vector<Waiting>& queue = shard.queues[id].messages;
  std::ranges::move(queue, std::back_inserter(messages));
  queue = std::move(messages);
}

bool Grains::has_waiting_messages() const {
  const MutexLock lock(arrivals_mutex_);
  return waiting_ != 0 || !next_arrivals_.empty();
}

void Grains::set_next_cause(const GrainId& id, ActivationCause cause) {
  Shard& shard = shard_of(id);
  MutexLock lock(shard.mutex);
  shard.queues[id].next_cause = std::move(cause);
}

void Grains::on_actors_stopped(TimePoint) {
  for (Shard& shard : shards_) {
    MutexLock lock(shard.mutex);
    auto queues = std::exchange(shard.queues, {});
    lock.unlock();
    for (auto& [id, queue] : queues)
      for (Waiting& waiting : queue.messages)
        static_cast<void>(
            reject(id, std::move(waiting.message), Error(ErrorCode::system_shutting_down)));
  }
}

// -- Finding the receiver of a queue

bool Grains::may_locate_here() const {
  // Without a directory, locate() runs the constructor.
  return system_.ports.grains && this_thread.worker == nullptr &&
         thread_role == ThreadRole::application && !system_.dispatcher.seeded();
}

void Grains::resume(const GrainId& id, bool locates_here) {
  Shard& shard = shard_of(id);
  MutexLock lock(shard.mutex);
  const auto queue = shard.queues.find(id);
  if (queue == shard.queues.end() || queue->second.is_locating) return;
  const auto may_leave = [&](const Waiting& one) {
    return !is_held(id, queue->second, one.message, one.source);
  };
  // The end of a flush calls this again.
  if (queue->second.is_flushing() &&
      (find(id) || std::ranges::none_of(queue->second.messages, may_leave)))
    return;
  // The mailbox of a grain that has set a cause is yet to come.
  if (queue->second.messages.empty() && !(queue->second.next_cause && find(id)))
    return static_cast<void>(shard.queues.erase(queue));
  // An actor that is starting takes the messages, and one that is stopping calls this again.
  if (find(id)) return;
  queue->second.is_locating = true;
  lock.unlock();
  LookupBacklog& backlog = backlog_of(id);
  if (!backlog.begin(id)) return;
  // Many callers would contend for the registry, and each would send its own request. An activator
  // begins their lookups in one turn, so that the requests travel together.
  constexpr std::size_t kFewLookups = 4;
  if (locates_here && backlog.in_flight() <= kFewLookups)
    locate(id, backlog);
  else
    begin_to_locate(id, backlog);
}

Pid Grains::activator_of(const GrainId& id) const {
  const GrainKind* const kind = find_kind(GrainIdParts(id).kind);
  if (kind == nullptr) return pid_of(*system_.system_guardian);
  return kind->activators[id.hash() % kind->activators.size()];
}

LookupBacklog& Grains::backlog_of(const GrainId& id) {
  const GrainKind* const kind = find_kind(GrainIdParts(id).kind);
  return kind != nullptr ? kind->backlog : foreign_backlog_;
}

bool Grains::has_room_to_wait(Shard& shard, const GrainId& id, const Message& message) {
  const std::size_t waiting = waiting_;
  const auto queue = shard.queues.find(id);
  const std::size_t length = queue == shard.queues.end() ? 0 : queue->second.messages.size();
  // The queues of a kind with a backlog of lookups count as one.
  const bool has_backlog = !backlog_of(id).empty();
  if (!system_.backlogs.admits(has_backlog ? waiting : length, *message.get())) return false;
  return waiting < kMaxWaiting ||
         (length < kShortQueue && waiting < kMaxWaiting + kReservedWaiting && !has_backlog);
}

void Grains::begin_to_locate(const GrainId& id, LookupBacklog& backlog) {
  post(activator_of(id), [this, id, &backlog](Cell&) { locate(id, backlog); });
}

void Grains::locate(const GrainId& id, LookupBacklog& backlog) {
  Shard& shard = shard_of(id);
  MutexLock lock(shard.mutex);
  std::optional<ActivationCause> cause;
  if (const auto queue = shard.queues.find(id); queue != shard.queues.end()) {
    const std::vector<Waiting>& messages = queue->second.messages;
    const auto first = std::ranges::find_if(messages, [](const Waiting& one) {
      return !has_expired(one.message) && needs_activation(one.message);
    });
    if (first != messages.end())
      cause =
          std::exchange(queue->second.next_cause, {}).value_or(cause_of_activation(first->message));
  }
  if (!cause)
    for (const Waiting& flush : take_waiting(shard, id)) follow_trail(shard, id, flush.message);
  lock.unlock();
  if (!cause) return on_located(id, backlog, {}, GrainDirectory::Owner());
  const auto& directory = system_.ports.grains;
  if (!directory)
    return on_located(id, backlog, *cause,
                      activate(id, *cause).map([](const Pid&) { return GrainDirectory::Owner(); }));
  directory->locate(
      id, *cause, [this, id, &backlog, cause = *cause](Result<GrainDirectory::Owner> owner) {
        post(activator_of(id), [this, id, &backlog, cause, owner = std::move(owner)](Cell&) {
          on_located(id, backlog, cause, owner);
        });
      });
}

void Grains::pass_on(const RemoteActor& owner, Waiting waiting) {
  Message& message = waiting.message;
  // A node that stops waits for these as for the messages of actors that have moved, unless their
  // sender stops with it.
  const Pid sender = sender_of(message.get()->origin);
  if (!sender.is_local() || sender.is_system())
    forwarders_of(system_).note_message(message.get()->origin);
  static_cast<void>(
      send_or_dead_letter(system_, *owner.route, owner.address, message.release(), waiting.source));
}

void Grains::on_located(const GrainId& id, LookupBacklog& backlog, const ActivationCause& cause,
                        const Result<GrainDirectory::Owner>& owner) {
  // Messages that arrive meanwhile join the queue, because they must not overtake these. A sender
  // that is faster than this loop must not keep it for ever, so the rest is located again.
  constexpr int kRounds = 8;
  // If only a newer member could have taken the first message, this node can still serve the rest.
  const GrainKind* const kind =
      owner || cause.message_type.empty() ? nullptr : find_kind(GrainIdParts(id).kind);
  const bool fails_one_type =
      !owner &&
      (is_refusal_of_message(owner.error()) ||
       (kind != nullptr && (cause.needs_newer || !kind_handles(*kind, cause.message_type))));
  Shard& shard = shard_of(id);
  MutexLock lock(shard.mutex);
  // A grain that has been activated here during the lookup takes the messages itself.
  for (int rounds = !owner ? 1 : *owner ? kRounds : 0; rounds > 0 && !find(id); --rounds) {
    if (owner) flush_if_moved(shard, id, &**owner);
    std::vector<Waiting> messages = take_waiting(shard, id, fails_one_type ? &cause : nullptr);
    if (messages.empty()) break;
    std::shared_ptr<const void> sending;
    if (owner)
      for (Waiting& one : messages)
        sending = note_departure(shard, id, (*owner)->address, one.message, one.source);
    lock.unlock();
    for (Waiting& waiting : messages) {
      if (owner)
        pass_on(**owner, std::move(waiting));
      else
        static_cast<void>(reject(id, std::move(waiting.message), owner.error().clone()));
    }
    lock.lock();
  }
  if (const auto queue = shard.queues.find(id); queue != shard.queues.end())
    queue->second.is_locating = false;
  lock.unlock();
  if (const auto next = backlog.finish()) begin_to_locate(*next, backlog);
  resume(id);
}

// -- Activations

Result<Pid> Grains::activate(const GrainId& id, const ActivationCause& cause,
                             const std::optional<Address>& predecessor) {
  const GrainKind& kind = *find_kind(GrainIdParts(id).kind);
  GOAKT_CHECK(admit_activation(kind, id, cause));
  GOAKT_TRY(const Pid actor, create_grain(kind, id));
  Cell& cell = *PidAccess::cell(actor);
  if (predecessor) await_leftovers(id, *predecessor);
  open_mailbox(id, cell);
  release_turn(cell);
  keep_within_limit(kind);
  return actor;
}

void Grains::open_mailbox_soon(const GrainId& id, const Pid& actor) {
  Shard& shard = shard_of(id);
  MutexLock lock(shard.mutex);
  const auto queue = shard.queues.find(id);
  if (queue != shard.queues.end() && std::exchange(queue->second.opening, actor) == actor) return;
  lock.unlock();
  // If the grain ends first, its end resumes the queue.
  post(actor, [this, id](Cell& cell) { open_mailbox(id, cell); });
}

void Grains::open_mailbox(const GrainId& id, Cell& cell) {
  const Pid actor = pid_of(cell);
  Shard& shard = shard_of(id);
  MutexLock lock(shard.mutex);
  for (;;) {
    flush_if_moved(shard, id, nullptr);
    std::vector<Waiting> messages = take_waiting(shard, id);
    if (messages.empty()) break;
    lock.unlock();
    // They have been accepted, so they may exceed the capacity of the mailbox.
    for (Waiting& waiting : messages) {
      Message& message = waiting.message;
      if (message.type().is_control)
        post_control(cell, PidAccess::generation(actor), message.release(), nullptr);
      else if (!answer_flush(message))
        add_to_mailbox(cell, message.release());
    }
    lock.lock();
  }
  const auto queue = shard.queues.find(id);
  if (queue != shard.queues.end()) queue->second.opening = {};
  if (queue != shard.queues.end() && queue->second.is_flushing())
    cell.flags.fetch_or(kArrived, std::memory_order_relaxed);
  else if (cell.has(kArrived))
    cell.flags.fetch_and(~std::uint32_t{kArrived}, std::memory_order_release);
  if (is_starting(actor)) {
    cell.flags.fetch_xor(kStarting | kRunning, std::memory_order_release);
    if (const auto observed = shard.observers.find(id); observed != shard.observers.end())
      observed->second(actor);
  }
  lock.unlock();
  resume(id);
}

bool Grains::observe(const GrainId& id, Observer observer) {
  Shard& shard = shard_of(id);
  MutexLock lock(shard.mutex);
  const auto [entry, is_new] = shard.observers.try_emplace(id, std::move(observer));
  if (const Pid actor = find(id); is_new && accepts_messages(actor)) entry->second(actor);
  return is_new;
}

void Grains::stop_observing(const GrainId& id) {
  Shard& shard = shard_of(id);
  MutexLock lock(shard.mutex);
  shard.observers.erase(id);
}

}  // namespace goakt::internal
