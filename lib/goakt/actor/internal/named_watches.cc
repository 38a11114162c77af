#include "goakt/actor/internal/named_watches.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/internal/watch.h"
#include "goakt/actor/messages.h"
#include "goakt/base/checked_time.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace goakt::internal {

namespace {

NamedWatches* named_watches_or_null(const Cell& cell) {
  const CellExtension* const x = extension_or_null(cell);
  return x == nullptr ? nullptr : x->named_watches.get();
}

void post_notice(const Pid& to, Message notice, std::uint64_t origin) {
  notice.get()->origin = origin;
  post_control(*PidAccess::cell(to), PidAccess::generation(to), notice.release(), nullptr);
}

}  // namespace

void NamedWatches::add(Cell& cell, const Ref& target) {
  if (const Pid* const actor = target.handle()) {
    if (by_target_.contains(target)) return;
    const auto known = by_actor_.find(*actor);
    if (known == by_actor_.end()) return watch(cell, *actor);
    if (std::ranges::count(known->second, target) == 0) known->second.push_back(target);
  } else if (by_target_.try_emplace(target, Watch{lookups_ + 1}).second) {
    look_up(cell, target, ++lookups_);
  }
}

void NamedWatches::look_up(Cell& cell, const Ref& target, std::uint64_t lookup) {
  System& system = *cell.system;
  const auto report = [watcher = pid_of(cell), target, lookup](const Pid& actor) {
    post(watcher, [target, lookup, actor](Cell& in_turn) {
      NamedWatches* const watches = named_watches_or_null(in_turn);
      if (watches == nullptr) return;
      const auto waiting = watches->by_target_.find(target);
      if (waiting != watches->by_target_.end() && waiting->second.lookup == lookup)
        watches->on_found(in_turn, target, actor);
    });
  };
  if (const std::string* const name = target.name()) {
    const auto done = [report, &system, watcher = pid_of(cell), target](const Result<Pid>& actor) {
      // The actor may be alive, so operators should see why it counts as ended.
      if (!actor && !actor.error().is(ErrorCode::actor_not_found))
        dead_letter(system, watcher.path(), path_of(system, target), message_type<NoMessage>().name,
                    actor.error());
      report(actor ? *actor : Pid());
    };
    if (system.hooks.names) return system.hooks.names->find_async(*name, done);
    return done(find_by_name(system, *name, NameUse::lookup));
  }
  // The reply names the grain without its datacenter, so it could not be told from a local one.
  if (target.grain()->has_datacenter()) {
    dead_letter(system, pid_of(cell).path(), path_of(system, target),
                message_type<NoMessage>().name,
                Error(ErrorCode::invalid_argument,
                      "a grain cannot be watched by an id that names a datacenter"));
    return report(Pid());
  }
  Message question = Message::make<WatchGrain>();
  question.get()->origin = origin_of_actor(pid_of(cell));
  if (!deliver(system, target, question.release())) return report(Pid());
  // The message may be lost with an activation or a node that ends. Giving up earlier would report
  // the end of a grain that is still starting.
  const Duration start = system.hooks.grains->activation_timeout(*target.grain());
  system.timers.at(time_after(time_after(system.clock.now(), start), system.options.ask_timeout),
                   [report] { report(Pid()); });
}

void NamedWatches::on_found(Cell& cell, const Ref& target, const Pid& actor,
                            std::string_view activation) {
  const auto waiting = by_target_.find(target);
  if (waiting == by_target_.end() || waiting->second.actor) return;
  const Pid self = pid_of(cell);
  if (!actor || actor == self) {
    by_target_.erase(waiting);
    if (actor) return;
    const System& system = *cell.system;
    Terminated notice{path_of(system, target), system.clock.wall(), {}, target};
    return post_notice(self, Message::of(std::move(notice)), 0);
  }
  waiting->second.actor = actor;
  std::vector<Ref>& targets = by_actor_[actor];
  if (targets.empty() && extension_of(cell).watched.contains(actor)) targets.emplace_back(actor);
  targets.push_back(target);
  watch(cell, actor, activation);
}

void NamedWatches::remove(Cell& cell, const Ref& target) {
  Pid actor;
  if (const auto known = by_target_.extract(target))
    actor = known.mapped().actor;
  else if (target.handle() != nullptr)
    actor = *target.handle();
  const auto known = by_actor_.find(actor);
  if (known == by_actor_.end()) return unwatch(cell, actor);
  std::vector<Ref>& targets = known->second;
  std::erase(targets, target);
  if (targets.empty()) unwatch(cell, actor);
  if (targets.empty() || (targets.size() == 1 && targets[0] == Ref(actor))) by_actor_.erase(known);
}

void NamedWatches::adopt(Cell& cell, const Watched& watched) {
  const auto& [target, actor] = watched;
  if (actor == pid_of(cell) || by_target_.contains(target)) return;
  std::vector<Ref>& targets = by_actor_[actor];
  if (targets.empty() && extension_of(cell).watched.contains(actor)) targets.emplace_back(actor);
  // The old and the new handle of an actor are one watch.
  if (target.handle() != nullptr && std::ranges::count(targets, Ref(actor)) != 0) return;
  if (target != Ref(actor)) by_target_.emplace(target, Watch{0, actor});
  targets.push_back(target);
  watch(cell, actor);
}

std::vector<Watched> NamedWatches::list(const Cell& cell) const {
  std::vector<Watched> all;
  for (const auto& [target, known] : by_target_) all.push_back({target, known.actor});
  for (const Pid& actor : extension_or_null(cell)->watched.list())
    if (const auto known = by_actor_.find(actor);
        known == by_actor_.end() || std::ranges::count(known->second, Ref(actor)) != 0)
      all.push_back({actor, actor});
  return all;
}

std::vector<Ref> NamedWatches::take(const Pid& ended) {
  const auto known = by_actor_.extract(ended);
  if (!known) return {};
  for (const Ref& target : known.mapped()) by_target_.erase(target);
  return std::move(known.mapped());
}

void NamedWatches::clear() {
  by_target_.clear();
  by_actor_.clear();
}

// A lookup may activate a grain, so it is output of the handler, and so is its end. The gate opens
// in the actor's turn.
void watch_address(Cell& cell, const Ref& target) {
  if (target.handle() == nullptr)
    return emit([&cell, target] {
      CellExtension& x = extension_of(cell);
      if (!x.named_watches) x.named_watches = std::make_unique<NamedWatches>();
      x.named_watches->add(cell, target);
    });
  NamedWatches* const watches = named_watches_or_null(cell);
  watches != nullptr ? watches->add(cell, target) : watch(cell, *target.handle());
}

void unwatch_address(Cell& cell, const Ref& target) {
  if (target.handle() == nullptr)
    return emit([&cell, target] {
      if (NamedWatches* const watches = named_watches_or_null(cell)) watches->remove(cell, target);
    });
  NamedWatches* const watches = named_watches_or_null(cell);
  watches != nullptr ? watches->remove(cell, target) : unwatch(cell, *target.handle());
}

std::vector<Watched> watches_of(const Cell& cell) {
  if (extension_or_null(cell) == nullptr) return {};
  const NamedWatches* const watches = named_watches_or_null(cell);
  return watches != nullptr ? watches->list(cell) : NamedWatches().list(cell);
}

void continue_watch(Cell& cell, const Watched& watched) {
  CellExtension& x = extension_of(cell);
  if (!x.named_watches) x.named_watches = std::make_unique<NamedWatches>();
  x.named_watches->adopt(cell, watched);
}

bool accept_terminated(Cell& cell, Envelope& notice) {
  Terminated& terminated = *static_cast<Terminated*>(notice.value());
  if (terminated.actor) return true;  // Its watch has ended already.
  const Pid ended = sender_of(notice.origin);
  const bool has_moved = !terminated.moved_to.empty();
  if (has_moved && !extension_of(cell).watched.contains(ended)) return false;
  if (!end_watch(cell, ended)) return false;
  NamedWatches* const watches = named_watches_or_null(cell);
  const std::vector<Ref> targets = watches != nullptr ? watches->take(ended) : std::vector<Ref>();
  if (const Pid moved =
          has_moved ? cell.system->hooks.moves->find_moved(cell, terminated.moved_to) : Pid()) {
    if (targets.empty()) continue_watch(cell, {ended, moved});
    for (const Ref& target : targets) continue_watch(cell, {target, moved});
    return false;
  }
  for (std::size_t i = 1; i < targets.size(); ++i) {
    terminated.actor = targets[i];
    post_notice(pid_of(cell), Message::of(terminated), notice.origin);
  }
  terminated.actor = targets.empty() ? Ref(ended) : targets[0];
  return true;
}

bool handle_grain_lookup(Cell& cell, const Envelope& message) {
  const bool is_question = message.type == &message_type<WatchGrain>();
  if (!is_question && message.type != &message_type<WatchGrainReply>()) return false;
  const Pid sender = sender_of(message.origin);
  if (!sender) return true;
  if (is_question) {
    const Pid self = pid_of(cell);
    post_notice(sender, Message::make<WatchGrainReply>(activation_of(self)), origin_of_actor(self));
  } else if (NamedWatches* const watches = named_watches_or_null(cell)) {
    if (const auto grain = GrainId::from_text(sender.path()))
      watches->on_found(cell, *grain, sender, message.as<WatchGrainReply>()->activation);
  }
  return true;
}

void fail_grain_lookup(const Pid& watcher, std::string_view grain) {
  const auto id = GrainId::from_text(grain);
  if (!id || !watcher.is_local()) return;
  post(watcher, [target = Ref(*id)](Cell& cell) {
    if (NamedWatches* const watches = named_watches_or_null(cell))
      watches->on_found(cell, target, Pid());
  });
}

}  // namespace goakt::internal
