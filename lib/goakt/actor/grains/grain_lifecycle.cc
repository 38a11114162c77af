#include "goakt/actor/grains/grain_lifecycle.h"

#include "goakt/actor/grains/grains.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/spawn.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/timers/own_timers.h"
#include "goakt/base/checked_time.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <memory>
#include <utility>

namespace goakt::internal {

namespace {

constexpr auto kHandlerPollInterval = std::chrono::milliseconds(5);
// A grain that is offered takes no messages for at most this time, so that its handlers can end.
constexpr auto kOfferPatience = std::chrono::seconds(2);

bool has_running_handlers(const Cell& cell) {
  const CellExtension* const x = extension_or_null(cell);
  return x != nullptr && (x->async != nullptr || x->requests != nullptr);
}

void stop_after_handlers(Cell& cell, TimePoint limit) {
  if (cell.has(kStopping)) return;
  System& system = *cell.system;
  if (!has_running_handlers(cell) || system.clock.now() >= limit) {
    // Only a plain stop ends a start that is in progress.
    const bool is_starting = (cell.masked & kMaskStopping) != 0;
    return begin_stop(cell, is_starting ? StopMode::stop : StopMode::passivate, nullptr);
  }
  system.timers.after(kHandlerPollInterval, [grain = pid_of(cell), limit] {
    post(grain, [limit](Cell& in_turn) { stop_after_handlers(in_turn, limit); });
  });
}

// Calls `visit` for the grains of the kind, the latest first, while it returns true.
template <class Visit>
void visit_grains(const GrainKind& kind, Visit visit) {
  Cell& parent = *PidAccess::cell(kind.parent);
  SpinLockGuard lock(parent.system->children_lock(parent));
  for (Cell* cell = parent.first_child; cell != nullptr && visit(*cell);) cell = cell->next_sibling;
}

void begin_deactivation(Cell& cell, Duration grace, bool activates_again) {
  if (cell.has(kStopping)) return;
  cell.masked |= kMaskDeparting;
  const bool is_first = (cell.flags.fetch_or(kPassivating) & kPassivating) == 0;
  if (is_first && activates_again) {
    cell.flags.fetch_or(kDisplaced);
    add_to_mailbox(cell, Message::make<ActivateGrain>().release());
  }
  stop_after_handlers(cell, time_after(cell.system->clock.now(), grace));
}

// Returns true if the grain has something that ends with its activation. Call it in its turn.
bool has_attachments(Cell& cell) {
  if (cell.behaviour != grain_kind_of(cell).behaviour) return true;
  const CellExtension* const x = extension_or_null(cell);
  if (x != nullptr && ((x->timers && !x->timers->empty()) || x->subscriptions ||
                       !x->watched.empty() || x->named_watches))
    return true;
  SpinLockGuard lock(cell.system->children_lock(cell));
  return cell.first_child != nullptr;
}

// Returns about `limit` grains with empty mailboxes that `may_leave`. Each call continues where the
// last has ended, so that grains which cannot move do not hide the others. Call it in the turn of
// the kind's parent.
std::vector<Pid> next_idle_grains(const GrainKind& kind, std::size_t limit,
                                  const std::function<bool(const GrainId&)>& may_leave) {
  const Cell* const parent = PidAccess::cell(kind.parent);
  std::vector<Pid> grains;
  const auto take = [&](Cell& cell) {
    if (cell.parent != parent || cell.depth() != 0 || !may_leave(grain_id_of(cell))) return false;
    grains.push_back(pid_of(cell));
    return true;
  };
  const std::uint64_t begin = kind.offer_cursor;
  kind.offer_cursor = parent->system->names.scan(begin, limit, take);
  if (begin != 0 && grains.size() < limit)
    kind.offer_cursor = parent->system->names.scan(0, limit - grains.size(), take);
  return grains;
}

// Call it in the grain's turn. With `may_be_busy`, the grain need not have caught up with its
// database.
bool may_be_rebalanced(Cell& cell, bool may_be_busy = false) {
  // A deactivation would make dead letters of a stash, but that of a durable grain is part of its
  // mailbox.
  const CellExtension* const x = extension_or_null(cell);
  const bool has_stash = x != nullptr && !x->stash.empty() && !(may_be_busy && cell.has(kDurable));
  const int harmless = may_be_busy ? kMaskUnconfirmed : 0;
  if ((cell.masked & ~harmless) != 0 || cell.has(kStopping | kPassivating) ||
      has_running_handlers(cell) || has_stash)
    return false;
  return grain_kind_of(cell).factory.options.rebalancing == Rebalancing::always ||
         !has_attachments(cell);
}

// Requires that the offer has set kMaskDeparting. Unlike a drain, it never cancels a handler: the
// grain stays instead.
void leave_after_handlers(Cell& cell, TimePoint limit,
                          std::function<void(const GrainId&)> on_leaving) {
  if (cell.has(kPassivating)) return;  // The mask now belongs to that deactivation.
  System& system = *cell.system;
  if (has_running_handlers(cell) && system.clock.now() < limit) {
    system.timers.after(kHandlerPollInterval, [grain = pid_of(cell), limit, on_leaving] {
      post(grain, [=](Cell& in_turn) { leave_after_handlers(in_turn, limit, on_leaving); });
    });
    return;
  }
  cell.masked &= static_cast<std::uint8_t>(~kMaskDeparting);
  if (!may_be_rebalanced(cell, /*may_be_busy=*/true)) return;
  on_leaving(grain_id_of(cell));
  begin_deactivation(cell, Duration::zero(), /*activates_again=*/true);
}

GrainEnd end_of_grain(const Cell& cell) {
  if (cell.has(kDisplaced)) return GrainEnd::displaced;
  if (cell.has(kPassivating)) return GrainEnd::deactivated;
  if (!cell.system->running()) return GrainEnd::displaced;
  if (has_ended_in_vain(cell)) return GrainEnd::start_failed;
  const CellExtension* const x = extension_or_null(cell);
  const bool lacks_database =
      x != nullptr && x->stop_error && x->stop_error->is(ErrorCode::state_unavailable);
  return lacks_database ? GrainEnd::displaced : GrainEnd::deactivated;
}

}  // namespace

const GrainKind& grain_kind_of(const Cell& cell) {
  return *cell.kind->grain;
}

Result<Pid> create_grain(const GrainKind& kind, const GrainId& id) {
  Cell& parent = *PidAccess::cell(kind.parent);
  if (!parent.system->running()) return fail(ErrorCode::system_shutting_down);
  // Lanes keep the order for each cell only, and the next activation has another one.
  SpawnRequest request{&parent, GrainIdParts(id).escaped_name, kind.factory.make(),
                       kind.spawn_options, kGrain | kDirectTell | kArrived};
  request.spec.kind = kind.factory.kind;
  GOAKT_TRY(const Pid grain, create_unstarted(*parent.system, std::move(request)));
  ++kind.active;
  ++kind.activations;
  return grain;
}

bool has_ended_in_vain(const Cell& cell) {
  return cell.processed.load(std::memory_order_relaxed) == 0 && !cell.has(kPassivating);
}

void request_deactivation(const Pid& grain, Duration grace) {
  post(grain, [grace](Cell& cell) { deactivate_in_turn(cell, grace); });
}

void deactivate_in_turn(Cell& cell, Duration grace) {
  begin_deactivation(cell, grace, /*activates_again=*/false);
}

void displace_grain(const Pid& grain, Duration grace) {
  post(grain, [grace](Cell& cell) {
    begin_deactivation(cell, grace,
                       grain_kind_of(cell).factory.options.eager || has_movable_timer(cell));
  });
}

void reactivate_grain(const Pid& grain, Duration grace) {
  post(grain, [grace](Cell& cell) { begin_deactivation(cell, grace, /*activates_again=*/true); });
}

std::vector<Pid> some_grains(const GrainKind& kind, std::size_t limit) {
  std::vector<Pid> grains;
  visit_grains(kind, [&](Cell& cell) {
    if (!cell.has(kStopping | kPassivating)) grains.push_back(pid_of(cell));
    return grains.size() < limit;
  });
  return grains;
}

void offer_grains(const GrainKind& kind, std::size_t count,
                  std::function<bool(const GrainId&)> may_leave,
                  std::function<void(const GrainId&)> on_leaving) {
  struct Offer {
    std::function<bool(const GrainId&)> may_leave;
    std::function<void(const GrainId&)> on_leaving;
    std::atomic<std::size_t> taken{0};
  };

  if (kind.factory.options.rebalancing == Rebalancing::never) return;
  const auto offer = std::make_shared<Offer>();
  offer->may_leave = std::move(may_leave);
  offer->on_leaving = std::move(on_leaving);
  post(kind.parent, [&kind, count, offer](Cell&) {
    // Only a grain's own turn can tell whether it may leave, so more are asked than are needed.
    for (const Pid& grain : next_idle_grains(kind, 2 * count + 32, offer->may_leave))
      post(grain, [count, offer](Cell& cell) {
        if (!may_be_rebalanced(cell) || offer->taken++ >= count) return;
        offer->on_leaving(grain_id_of(cell));
        begin_deactivation(cell, Duration::zero(), /*activates_again=*/true);
      });
  });
}

void offer_grain(const Pid& grain, std::function<void(const GrainId&)> on_leaving) {
  post(grain, [on_leaving = std::move(on_leaving)](Cell& cell) {
    if (grain_kind_of(cell).factory.options.rebalancing == Rebalancing::never ||
        (cell.masked & kMaskDeparting) != 0)
      return;
    cell.masked |= kMaskDeparting;
    leave_after_handlers(cell, time_after(cell.system->clock.now(), kOfferPatience), on_leaving);
  });
}

void Grains::deactivate(Cell& cell) {
  request_deactivation(pid_of(cell), system_.options.ask_timeout);
}

void Grains::take_mailbox(Cell& cell, Envelope* closed_inbox) {
  CellExtension* const x = extension_or_null(cell);
  // The next activation would end in the same way, again and again.
  const bool is_futile = has_ended_in_vain(cell);
  const Error why = x != nullptr && x->stop_error ? x->stop_error->clone() : Error(ErrorCode::dead);
  // A handler has seen what it has stashed. The stash of a durable actor is part of its mailbox.
  if (x != nullptr && !cell.has(kDurable))
    while (Envelope* const message = x->stash.pop_front()) dead_letter(cell, message, why);
  // A tell has just missed an activation that would have waited for the database with it.
  const bool keeps_tells = cell.has(kDurable) && why.is(ErrorCode::state_unavailable);
  std::vector<Message> mailbox;
  drain_mailbox(cell, closed_inbox, [&](Envelope* message) {
    const bool is_tell = origin_kind(message->origin) != OriginKind::slot;
    const bool follows_grain =
        !is_exempt(*message->type) || message->type == &message_type<FlushGrain>();
    if ((!is_futile || (keeps_tells && is_tell)) && follows_grain) {
      message->next = nullptr;
      return static_cast<void>(mailbox.emplace_back(message));
    }
    fail_ask(*message, why.clone());
    dead_letter(cell, message, why);
  });
  if (!mailbox.empty()) take_back(grain_id_of(cell), std::move(mailbox));
}

void Grains::release(Cell& cell) {
  System& system = *cell.system;
  const GrainId id = grain_id_of(cell);
  // In this order, because the name is claimed again only when the table no longer has the cell.
  if (system.ports.grains) system.ports.grains->release(id, end_of_grain(cell), has_leftovers(id));
  system.names.erase(cell);
  --grain_kind_of(cell).active;
  resume(id);
}

}  // namespace goakt::internal
