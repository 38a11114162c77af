#include "goakt/actor/ports/remote.h"

#include "goakt/actor/internal/ask.h"
#include "goakt/actor/internal/cell/name_table.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ports/ask_group.h"
#include "goakt/actor/ports/remote_cell.h"
#include "goakt/actor/ports/remote_watches.h"
#include "goakt/base/names.h"
#include "goakt/base/thread_role.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

namespace goakt {

using internal::Cell;

RemoteAccess::RemoteAccess(ActorSystem& system)
    : facade_(system), system_(internal::System::of(system)) {}

void RemoteAccess::name_kind(const std::type_info& actor_class, std::string_view kind) const {
  system_.name_kind(actor_class, kind);
}

Pid RemoteAccess::root_guardian() const {
  return system_.root == nullptr ? Pid() : internal::pid_of(*system_.root);
}

Pid RemoteAccess::user_guardian() const {
  return system_.user == nullptr ? Pid() : internal::pid_of(*system_.user);
}

Pid RemoteAccess::system_guardian() const {
  return system_.system_guardian == nullptr ? Pid() : internal::pid_of(*system_.system_guardian);
}

void RemoteAccess::set_placer(std::shared_ptr<Placer> placer) const {
  remotes_of(system_).placer = std::move(placer);
}

const SystemOptions& RemoteAccess::options() const {
  return system_.options;
}

const ClusterPorts& RemoteAccess::ports() const {
  return system_.ports;
}

Clock& RemoteAccess::clock() const {
  return system_.clock;
}

std::string RemoteAccess::prefix() const {
  return system_.address_prefix();
}

Pid RemoteAccess::find(std::string_view parent, std::string_view name) const {
  Pid found;
  system_.names.visit(name, [&](const Cell& cell) {
    if (cell.has(internal::kStarting)) return;
    if (is_top_level(cell) ? parent.empty() : !parent.empty() && internal::is_below(cell, parent))
      found = internal::pid_of(const_cast<Cell&>(cell));
  });
  return found;
}

Pid RemoteAccess::find_starting(std::string_view name) const {
  const auto found = system_.names.find_child(*system_.user, name);
  const Pid actor = internal::PidAccess::make(found.cell, found.generation);
  return internal::is_starting(actor) ? actor : Pid();
}

Result<bool> RemoteAccess::has_actor(std::string_view name) const {
  // In the order in which an actor passes these states.
  if (find_starting(name)) return fail(ErrorCode::relocation_in_progress);
  const auto slash = name.starts_with(GrainId::kPathPrefix) ? name.find('/') : name.npos;
  const Pid actor =
      slash == name.npos ? find({}, name) : find(name.substr(0, slash), name.substr(slash + 1));
  if (!actor) return false;
  if (are_actors_paused()) return fail(ErrorCode::relocation_in_progress);
  return true;
}

Result<Pid> RemoteAccess::make_pid(Address address, std::shared_ptr<RemoteRoute> route) const {
  const std::string_view name = address.name();
  if (name.empty() || name.size() > names::kMaxLength)
    return fail(ErrorCode::invalid_argument, "invalid actor name in the address " + address.text());
  return internal::make_remote_handle(system_, {std::move(address), std::move(route)});
}

std::shared_ptr<const RemoteActor> RemoteAccess::pin(const Pid& pid) {
  return internal::remote_actor(pid);
}

bool RemoteAccess::renew(const Pid& pid) {
  if (!pid.is_local()) return internal::mark_used(pid);
  const Cell& cell = *internal::PidAccess::cell(pid);
  return !cell.has(internal::kDeparting) && cell.accepts(internal::PidAccess::generation(pid));
}

void RemoteAccess::append_path(const Pid& pid, std::string& out) {
  if (const auto remote = internal::remote_actor(pid))
    out += remote->address.text();
  else if (pid.is_local() && !internal::name_view(pid).empty())
    internal::append_path(*internal::PidAccess::cell(pid), out);
}

bool RemoteAccess::tell_if_room(const Pid& to, Message& message, const Pid& from) const {
  const internal::NonBlockingScope non_blocking;
  message.get()->origin = internal::origin_of_actor(from);
  return internal::deliver_if_room_or_dead_letter(system_, to, message);
}

void RemoteAccess::flush_tells() const {
  system_.dispatcher.normal().drain_lanes();
}

void RemoteAccess::reject_tell(std::string to, Message message, const Pid& from,
                               const Error& error) const {
  message.get()->origin = internal::origin_of_actor(from);
  reject(std::move(to), std::move(message), error);
}

Status RemoteAccess::tell(RefView to, Message message, const Pid& from) const {
  const internal::NonBlockingScope non_blocking;
  message.get()->origin = internal::origin_of_actor(from);
  return internal::deliver(system_, to, message.release());
}

void RemoteAccess::tell_urgently(const Pid& to, Message message, const Pid& from) const {
  message.get()->origin = internal::origin_of_actor(from);
  if (const auto remote = pin(to)) return forward(*remote, std::move(message), true);
  static_cast<void>(tell(to, std::move(message), from));
}

namespace {

// An error is the reply.
void deliver_opened_ask(internal::System& system, RefView to, Message message,
                        std::uint64_t origin) {
  const Pid* const actor = to.handle();
  if (actor != nullptr && message.is<PoisonPill>())
    return static_cast<void>(actor->tell(std::move(message)));  // no reply
  if (!message) return;
  message.get()->origin = origin;
  const internal::NonBlockingScope non_blocking;
  Status sent = actor != nullptr && internal::is_starting(*actor)
                    ? internal::deliver_early(*actor, message)
                    : internal::deliver(system, to, message.release());
  if (!sent) internal::complete_with_error(origin, std::move(sent).error());
}

}  // namespace

void RemoteAccess::ask(RefView to, Message message, const Pid& from, TimePoint limit,
                       RemoteAskHandler& handler) const {
  internal::System& system = system_;  // when the reply arrives, the handler may delete this object
  const Pid sender = from ? from : facade_.no_sender();
  internal::ReplySlot* const acquired = internal::acquire_slot();
  if (acquired == nullptr) return handler.on_reply(unexpected(internal::too_many_asks()));
  internal::ReplySlot& slot = *acquired;
  slot.asker.store(internal::PidAccess::cell(sender), std::memory_order_relaxed);
  slot.asker_generation.store(internal::PidAccess::generation(sender), std::memory_order_relaxed);
  slot.waiter = &handler;
  slot.notify = [](internal::ReplySlot& done, std::uint64_t, Cell&, std::uint32_t) {
    auto& waiting = *static_cast<RemoteAskHandler*>(done.waiter);
    if (waiting.group_ != nullptr) internal::clear_ask_group(done);
    Result<Message> reply = internal::take_reply(done);
    waiting.system_->timers.cancel(waiting.timer_);
    waiting.on_reply(std::move(reply));
  };
  internal::set_ask_deadline(slot, limit);
  const std::uint64_t origin = internal::origin_of(slot);
  handler.system_ = &system_;
  // Keep the slot closed for replies until the timer is stored. Afterwards the first reply wins,
  // which may be that of the timer, and the handler may no longer exist.
  const std::uint64_t word = slot.word.load(std::memory_order_relaxed);
  slot.word.store((word & ~std::uint64_t{0xff}) | internal::ReplySlot::writing,
                  std::memory_order_relaxed);
  const auto time_out = [origin] {
    internal::complete_with_error(origin, Error(ErrorCode::request_timeout));
  };
  handler.timer_ = system_.timers.at(limit, time_out);
  std::optional<ErrorCode> refusal;
  if (const AskGroup* const group = handler.group_) {
    internal::set_ask_group(slot, group);
    if (group->is_closed()) refusal = group->why_closed();
  }
  slot.word.store(word, std::memory_order_release);
  if (refusal) return static_cast<void>(internal::complete_with_error(origin, Error(*refusal)));
  if (system.clock.now() < limit) return deliver_opened_ask(system, to, std::move(message), origin);
  // The timer may have fired while the slot was closed.
  system.expired_asks.fetch_add(1, std::memory_order_relaxed);
  time_out();
}

void RemoteAccess::forward(const Pid& to, Message message, bool was_held) const {
  if (was_held)
    internal::deliver_held(system_, to, std::move(message));
  else
    internal::deliver_or_dead_letter(system_, to, message.release());
  // The next message of the same sender may be delivered by another thread.
  if (to.is_local()) system_.dispatcher.normal().flush_lane();
}

void RemoteAccess::forward(const RemoteActor& to, Message message, bool was_held) const {
  static_cast<void>(
      internal::route_or_dead_letter(system_, *to.route, to.address, message.release(), was_held));
}

void RemoteAccess::reject(std::string to, Message message, const Error& error) const {
  internal::fail_ask(*message.get(), error.clone());
  internal::dead_letter(system_, std::move(to), message.release(), error.message());
}

Pid RemoteAccess::add_system_actor(std::string_view name, std::unique_ptr<Actor> object,
                                   const Behaviour& behaviour) const {
  return internal::pid_of(system_.add_system_actor(name, std::move(object), behaviour));
}

void* RemoteAccess::replica(const std::function<std::shared_ptr<void>()>& make) const {
  std::call_once(system_.replica_created, [&] { system_.replica = make(); });
  return system_.replica.get();
}

std::vector<Pid> RemoteAccess::top_level_actors() const {
  std::vector<Pid> actors;
  system_.names.scan(0, SIZE_MAX, [&](Cell& cell) {
    const bool is_taken =
        !cell.has(internal::kSystemActor | internal::kInternal) && cell.parent == system_.user;
    if (is_taken) actors.push_back(internal::pid_of(cell));
    return is_taken;
  });
  return actors;
}

void RemoteAccess::pause_actors_at(TimePoint time) const {
  system_.pause.begin_at(time);
}

bool RemoteAccess::are_actors_paused() const {
  return system_.pause.has_begun();
}

bool RemoteAccess::prepare_wait(const std::function<bool()>& is_ready, Duration timeout) const {
  return !system_.dispatcher.seeded() || system_.run_until(is_ready, timeout);
}

void RemoteAccess::at(TimePoint time, std::function<void()> task) const {
  system_.timers.at(time, std::move(task));
}

void RemoteAccess::run_in(ThreadPool pool, std::function<void()> task) const {
  system_.dispatcher.submit(pool, std::move(task));
}

void RemoteAccess::post(std::function<void()> task) const {
  // The pool destroys its job in any case: after its turn, or when it has stopped.
  std::shared_ptr<void> finally(nullptr, [task = std::move(task)](void*) {
    // In the latter case this may be a control thread, whose limits protect nothing any more.
    const ThreadRole outer = std::exchange(thread_role, ThreadRole::shared);
    task();
    thread_role = outer;
  });
  run_in(ThreadPool::delivery, [finally = std::move(finally)] {});
}

void RemoteAccess::publish(Event event) const {
  system_.publish([&] { return std::move(event); });
}

Error RemoteAccess::report_timeout(RefView to, std::string_view type, Duration timeout) const {
  return internal::report_ask_timeout(system_, to, type, timeout);
}

void RemoteAccess::record_dead_letter(std::string_view sender, std::string_view receiver,
                                      std::string_view type, std::string_view reason) const {
  const std::string no_sender = sender.empty() ? internal::path_of(*system_.no_sender) : "";
  internal::dead_letter(system_, sender.empty() ? no_sender : sender, receiver, type, reason);
}

void RemoteAccess::watch(const Pid& actor, const Pid& watcher) const {
  internal::send_watch(actor, watcher);
}

std::size_t RemoteAccess::remote_watchers() const {
  return remotes_of(system_).watches.remote_watchers();
}

void RemoteAccess::unwatch(const Pid& actor, const Pid& watcher) const {
  internal::send_unwatch(actor, watcher);
}

Pid RemoteAccess::sender_of(const Envelope& message) const {
  if (message.origin == 0) return {};
  const Pid sender = internal::sender_of(message.origin);
  return sender == facade_.no_sender() ? Pid() : sender;
}

bool RemoteAccess::is_ask(const Envelope& message) {
  return internal::origin_kind(message.origin) == internal::OriginKind::slot;
}

std::optional<TimePoint> RemoteAccess::ask_limit(const Envelope& message) const {
  return internal::ask_deadline(message.origin, system_.clock);
}

void RemoteAccess::answer(std::uint64_t origin, Result<Message> answer) {
  if (answer)
    internal::complete(origin, answer->release());
  else
    internal::complete_with_error(origin, std::move(answer).error());
}

std::string RemoteAccess::role_of(const Pid& pid) {
  const auto* x = internal::extension_or_null(*internal::PidAccess::cell(pid));
  return x == nullptr ? std::string() : x->role;
}

Passivation RemoteAccess::passivation_of(const Pid& pid) {
  const Cell& cell = *internal::PidAccess::cell(pid);
  if (const auto* x = internal::extension_or_null(cell); x != nullptr && x->passivation)
    return *x->passivation;
  const auto timeout = cell.system->options.passivation_timeout;
  if (cell.has(internal::kLongLived | internal::kSystemActor) || timeout.count() <= 0)
    return Passivation::long_lived();
  return Passivation::time_based(timeout);
}

SpawnOnOptions RemoteAccess::options_of(const Pid& pid) {
  SpawnOnOptions options{
      .actor = {.passivation = passivation_of(pid), .relocatable = pid.is_relocatable()}};
  const auto* x = internal::extension_or_null(*internal::PidAccess::cell(pid));
  if (x == nullptr) return options;
  options.singleton = x->singleton;
  options.actor.supervisor = x->supervisor;
  options.actor.stashing = x->stashing;
  options.actor.reentrancy = x->reentrancy;
  options.actor.dependencies = x->dependencies;
  options.actor.init_timeout = x->init_timeout;
  options.actor.role = x->role;
  if (x->flow) options.actor.delivery = x->flow->delivery();
  return options;
}

}  // namespace goakt
