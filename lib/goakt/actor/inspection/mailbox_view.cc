#include "goakt/actor/inspection/mailbox_view.h"

#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/internal/completion.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/dispatch/arrival_marks.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/mailbox_queues.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"

#include <algorithm>
#include <atomic>
#include <functional>
#include <memory>
#include <unordered_map>
#include <utility>

namespace goakt {

namespace internal {

namespace {

// Runs `task` in the actor's turn. If that has not begun within the timeout, it never does.
template <class T>
Result<T> run_on_mailbox(const Pid& actor, Duration timeout, std::function<T(Cell&)> task) {
  if (!actor) return fail(ErrorCode::dead);
  System& system = System::of(*actor.system());
  // The tells of this thread come first.
  if (this_thread.worker == nullptr) system.dispatcher.normal().flush_lane();
  const auto is_decided = std::make_shared<std::atomic<bool>>(false);
  const auto result = std::make_shared<std::optional<T>>();
  const auto completion = std::make_shared<Completion<>>();
  post(actor, [is_decided, result, task = std::move(task),
               waiter = Waiter(completion, ErrorCode::dead)](Cell& cell) mutable {
    if (is_decided->exchange(true) || cell.has(kMoved)) return;
    const CompletionPtr done = waiter.release();
    if (has_foreign_queue(cell)) {
      done->finish(fail(ErrorCode::invalid_instance,
                        "this mailbox has a queue of the application, which cannot be read"));
      return;
    }
    result->emplace(task(cell));
    done->finish({});
  });
  Status done = await_completion(system, *completion, timeout);
  if (!done && is_decided->exchange(true)) done = completion->wait();
  GOAKT_CHECK(std::move(done));
  return std::move(**result);
}

std::string_view visible_type(const Envelope& envelope) {
  const Envelope& message = message_of(envelope);
  const auto* const unknown = message.as<UnknownMessage>();
  return unknown != nullptr ? std::string_view(unknown->type_name) : message.type->name;
}

WaitingMessage describe_waiting(const Envelope& envelope, bool with_body) {
  const Pid sender = sender_of(envelope.origin);
  return {.type = std::string(visible_type(envelope)),
          .sender = sender ? sender.path() : std::string(),
          .is_ask = is_ask_in_mailbox(envelope),
          .body = with_body ? copy_or_nothing(message_of(envelope)) : Message()};
}

MailboxView view_in_turn(Cell& cell, std::size_t most, bool bodies) {
  mark_taken(cell);
  const std::int64_t now = cell.system->now_ms();
  MailboxView view;
  std::unordered_map<std::string_view, std::uint64_t> types;
  std::size_t dated = 0;
  const auto date = [&](std::int64_t arrived) {
    for (; dated < view.first.size(); ++dated)
      view.first[dated].age = std::chrono::milliseconds(std::max<std::int64_t>(now - arrived, 0));
  };
  const CellExtension* const x = extension_or_null(cell);
  const bool has_ages = x == nullptr || x->queue == nullptr;
  take_from_mailbox(cell, [&](const Envelope& message) {
    ++types[visible_type(message)];
    if (view.first.size() < most) view.first.push_back(describe_waiting(message, bodies));
    if (const auto mark = mark_of(cell, message); mark && has_ages) date(*mark);
    return false;
  });
  if (has_ages) date(now);
  for (const auto& [type, count] : types) view.types.emplace(type, count);
  return view;
}

// Returns how many dead letters can be added before one that could be replayed is dropped.
std::size_t room_for_dead_letters(const System& system) {
  const std::vector<DeadLetter> kept = system.dead_letters.kept({.limit = SIZE_MAX});
  const auto oldest = std::ranges::find_if(
      kept, [](const DeadLetter& letter) { return check_replayable(letter).has_value(); });
  return system.options.dead_letters_kept - static_cast<std::size_t>(kept.end() - oldest);
}

Purge purge_in_turn(Cell& cell, const PurgeOptions& options) {
  const auto is_chosen = [&](const Envelope& message) {
    return !is_exempt(*message.type) &&
           (options.type.empty() || visible_type(message) == options.type);
  };
  const std::size_t room = room_for_dead_letters(*cell.system);
  Purge purge;
  take_from_mailbox(cell, [&](const Envelope& message) {
    if (!is_chosen(message)) return false;
    if (is_ask_in_mailbox(message))
      ++purge.asks;
    else if (purge.replayable < room && would_be_replayable(*cell.system, message))
      ++purge.replayable;
    else
      ++purge.lost;
    return false;
  });
  using Mode = PurgeOptions::Mode;
  purge.is_done =
      options.mode == Mode::accept_losses || (options.mode == Mode::lossless && purge.lost == 0);
  if (!purge.is_done) return purge;

  // Later arrivals have not been counted, so they stay.
  std::uint64_t left = purge.replayable + purge.asks + purge.lost;
  EnvelopeList purged = take_from_mailbox(cell, [&](const Envelope& message) {
    if (left == 0 || !is_chosen(message)) return false;
    --left;
    return true;
  });
  const Error reason(ErrorCode::unhandled, "an operator has purged the mailbox");
  while (Envelope* const message = purged.pop_front()) {
    if (is_ask_in_mailbox(*message)) {
      fail_ask(*message, reason.clone());
      delete_envelope(message);
    } else {
      dead_letter(cell, message, reason);
    }
  }
  return purge;
}

}  // namespace

}  // namespace internal

Result<MailboxView> view_mailbox(const Pid& actor, std::size_t most, bool bodies,
                                 Duration timeout) {
  return internal::run_on_mailbox<MailboxView>(
      actor, timeout,
      [most, bodies](internal::Cell& cell) { return internal::view_in_turn(cell, most, bodies); });
}

Result<Purge> purge_mailbox(const Pid& actor, PurgeOptions options, Duration timeout) {
  return internal::run_on_mailbox<Purge>(actor, timeout,
                                         [options = std::move(options)](internal::Cell& cell) {
                                           return internal::purge_in_turn(cell, options);
                                         });
}

Status hold_messages(const Pid& actor, std::string reason, Duration timeout) {
  if (!actor) return fail(ErrorCode::dead);
  const auto completion = std::make_shared<Completion<>>();
  internal::post(
      actor, [reason = std::move(reason), waiter = internal::Waiter(completion, ErrorCode::dead)](
                 internal::Cell& cell) mutable {
        waiter.release()->finish(internal::hold_messages(cell, reason));
      });
  return internal::await_completion(internal::System::of(*actor.system()), *completion, timeout);
}

}  // namespace goakt
