#include "goakt/actor/grain.h"
#include "goakt/actor/grains/grain_lifecycle.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/deterministic_bytes.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/span.h"
#include "goakt/base/grain_id.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/failed_attempt.h"
#include "goakt/durable/storage/message_body.h"
#include "goakt/durable/storage/recurrence.h"
#include "goakt/durable/storage/stable_id.h"
#include "goakt/durable/storage/wake_ups/prefetch.h"
#include "goakt/durable/transactions/durability.h"
#include "goakt/durable/transactions/durable_grains.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

// How a durable actor handles the durable messages and reminders that it fetches from the database.

namespace goakt::internal {

namespace {

bool is_activity(const storage::DueMessage& due, const storage::MessageBody& body) {
  return storage::is_row_of<storage::work::Activity>(due.reminder) &&
         storage::work::Activity::is_unfinished(body.message);
}

// An event passes for a due message whose number is its negative position in the feed.
bool is_event(const storage::DueMessage& due) {
  return due.number < 0;
}

bool fetches_due_messages(const storage::Request& request) {
  const auto* verify = std::get_if<storage::Verify>(&request);
  return verify != nullptr && verify->limit != 0;
}

// See GrainActivities::unstored_outcome().
bool is_unstored_outcome(const storage::DueMessage& due) {
  return due.number == 0 && !due.reminder.empty();
}

// The row is removed by its name, before the handler's effects can use that name again. After a
// refusal, the outcome becomes a reminder, whose own failures are then counted as usual.
void settle_unstored_outcome(const storage::DueMessage& outcome, bool is_refused,
                             std::vector<storage::Effect>& effects) {
  using Op = storage::Effect::Op;
  if (!is_refused) {
    effects.insert(effects.begin(), storage::Effect{Op::forget, outcome.reminder});
    return;
  }
  const std::chrono::milliseconds delay = storage::retry_delay(0);
  add_replacement(effects, {Op::remind, outcome.reminder, delay.count(), outcome.body});
}

// A recurring reminder that release 2.0 has stored gets its nonce with its next run.
void add_missing_nonce(std::string_view id, const storage::DueMessage& run, storage::Effect& next) {
  Result<storage::MessageBody> body = storage::decode_message_body(run.body);
  if (!body || !body->nonce.empty()) return;
  body->nonce = storage::derived_nonce(storage::message_id(id, run), run.reminder, body->message);
  next.body = encode(*body);
}

// A node that lacks the time zone of a reminder must not complete a run: there would be no next
// one.
Status check_zone_of_run(const storage::DueMessage& due) {
  const auto rule = storage::Recurrence::decode(due.schedule);
  return rule ? rule->check_zone() : Status();
}

// Returns true if the reminder continues with its next run after this attempt has failed.
bool skips_failed_run(const storage::DueMessage& due) {
  const auto rule = storage::Recurrence::decode(due.schedule);
  return rule && rule->skip_after > 0 && due.attempts >= rule->skip_after - 1 && rule->check_zone();
}

// Each run of a reminder has a trace of its own, if it is sampled. Otherwise a reminder that sets
// itself again would extend one trace for ever.
void begin_new_trace(const ActorSystem& system, std::string_view kind,
                     MessageContext::Values& metadata) {
  metadata.erase(std::string(TraceParent::kHeader));
  metadata.erase(std::string(TraceParent::kStateHeader));
  const Span root = Span::of_request(system, "remind " + std::string(kind), {});
  if (const ContextRef& trace = root.context())
    metadata.insert(trace->values.begin(), trace->values.end());
}

}  // namespace

// -- Wake-ups

void Durability::wake(std::uint64_t origin, std::string_view prefetch) {
  std::erase_if(wake_ups_, [](std::uint64_t earlier) { return !is_waiting(earlier); });
  if (origin_kind(origin) == OriginKind::slot) wake_ups_.push_back(origin);
  std::optional<storage::Prefetch> prefetched = storage::decode_prefetch(prefetch);
  const bool has_owed = std::exchange(owes_messages_, true);
  if (!activation_) {
    announced_ = prefetched && !has_owed ? prefetched->message.number : 0;
  } else if (prefetched && activation_->accept(*std::move(prefetched))) {
    owes_messages_ = has_owed || activation_->has_messages_left();
    acknowledge_wake_ups();
  } else {
    activation_->wake();
    advance();
  }
}

void Durability::begin_activation(storage::Loaded& row) {
  const std::int64_t announced = std::exchange(announced_, 0);
  const bool has_announced = row.lone_message && row.lone_message->number == announced;
  // A wake-up may be for a message that was committed after the load had read the queues.
  if ((owes_messages_ || !wake_ups_.empty()) && !has_announced) {
    row.has_due_messages = true;
    row.lone_message.reset();
  }
  activation_.emplace(id_, row, kind_.reads == Reads::verified);
  if (!row.lone_message) return;
  owes_messages_ = true;
  acknowledge_wake_ups();
}

void Durability::on_request_done(const storage::Request& request, bool has_fetched_any) {
  owes_messages_ = (owes_messages_ || has_fetched_any) && activation_->has_messages_left();
  if (fetches_due_messages(request)) acknowledge_wake_ups();
}

void Durability::acknowledge_wake_ups() {
  for (const std::uint64_t origin : std::exchange(wake_ups_, {}))
    complete(origin, Message::make<Ack>().release());
}

// The grain has ended, and no poll would return it for some time.
void Durability::pass_on_wake_ups() {
  if (!owes_messages_) return;
  // Otherwise the next activation would end in the same way, again and again.
  const bool continues = cell_.system->running() && !has_ended_in_vain(cell_);
  if (continues) client_->poller().wake(id_);
  for (const std::uint64_t origin : wake_ups_) {
    if (continues)
      complete(origin, Message::make<Ack>().release());
    else
      complete_with_error(origin,
                          Error(!cell_.system->running()  ? ErrorCode::system_shutting_down
                                : client_->is_available() ? ErrorCode::grain_activation_failure
                                                          : ErrorCode::state_unavailable));
  }
}

// -- Messages

bool Durability::is_due_message_next(bool may_have_mail) {
  return has_due_message() &&
         time_slicer_.is_due_message_next(*activation_, may_have_mail, cell_.system->clock.now());
}

// All actors with a backlog together get all workers but one, and take turns. Otherwise each of
// them would have a slow message in front of every other actor.
void Durability::rest_after_slice() {
  if (!has_due_message()) return;
  System& system = *cell_.system;
  const TimePoint now = system.clock.now();
  const std::optional<Duration> busy = time_slicer_.busy_slice(now);
  if (!busy) return;
  const auto workers = static_cast<Duration::rep>(system.dispatcher.normal().size());
  const Duration cost = *busy / std::max<Duration::rep>(workers - 1, 1);
  auto& used_until = static_cast<DurableGrains&>(*system.hooks.durability).share_used_until;
  TimePoint before = used_until.load(), end;
  do {
    end = std::max(before, now - *busy) + cost;
  } while (!used_until.compare_exchange_weak(before, end));
  if (end <= now) return;
  time_slicer_.rest_until(end);
  system.timers.at(end, [self = pid_of(cell_)] { post(self, [](Cell&) {}); });
}

bool Durability::has_used_due_slice() const {
  return time_slicer_.has_used_due_slice(cell_.system->clock.now());
}

Envelope* Durability::begin_due_message() {
  if (has_unstored_outcome()) return begin_unstored_outcome();
  if (!activation_->has_message()) return begin_event();
  storage::DueMessage due = activation_->take_message();
  if (follower_ && storage::is_row_of<storage::work::Position>(due.reminder)) {
    end_step(follower_->retry(due));
    return nullptr;
  }
  if (storage::is_row_of<storage::work::Expiry>(due.reminder) ||
      expiry_.has_passed(cell_.system->clock)) {
    reload();  // The message stays in its row.
    return nullptr;
  }
  Result<Message> message = storage::decode_message_body(due.body).and_then(
      [&](storage::MessageBody body) -> Result<Message> {
        GOAKT_CHECK(check_zone_of_run(due));
        if (storage::is_row_of<storage::work::Reminder>(due.reminder))
          begin_new_trace(*cell_.system->facade, kind_.name, body.context);
        if (!is_activity(due, body)) return read_stored(std::move(body));
        return use_activities().on_due(due, std::move(body)).map([] { return Message(); });
      });
  if (message && !*message) return nullptr;
  if (!message) {
    storage::Transaction changes;
    settle(due, &message.error(), changes);
    record_failed_attempt(due, message.error(), nullptr, changes);
    end_step(std::move(changes));
    return nullptr;
  }
  // A refusal would count as an attempt, although the message may be innocent.
  if (System& system = *cell_.system;
      system.filters_messages && !system.hooks.quarantine->admit_message(cell_, *message->get())) {
    constexpr auto kCheckInterval = std::chrono::milliseconds(500);
    activation_->put_back(std::move(due));
    hold_off_.start(cell_, kCheckInterval, [] {});
    return nullptr;
  }
  handling_ = Handling{.due_message = std::move(due)};
  return message->release();
}

// Adds the effects that remove a fetched message, or that postpone it after a refusal.
void Durability::settle(const storage::DueMessage& due, const Error* refusal,
                        storage::Transaction& changes) {
  using Op = storage::Effect::Op;
  if (is_unstored_outcome(due))
    return settle_unstored_outcome(due, refusal != nullptr, changes.effects);
  if (is_event(due)) {
    if (follower_) follower_->settle(refusal, changes);
    return;
  }
  const TimePoint now = cell_.system->clock.now();
  const bool is_skipped = refusal != nullptr && skips_failed_run(due);
  if (is_skipped)
    cell_.system->options.logger.log(
        LogLevel::warn, "a run of a reminder has used up its attempts, and is skipped", *refusal,
        {{"actor", GrainId(id_).text()}, {"reminder", due.reminder}});
  if (refusal == nullptr || is_skipped) {
    reminders_.settle(due, Op::done, now);
    expiry_.settle(due, Op::done);
    changes.effects.push_back({Op::done, {}, due.number});
    if (auto next = reminders_.next_run(due, changes.effects, now)) {
      add_missing_nonce(id_, due, *next);
      changes.effects.push_back(std::move(*next));
    }
    return;
  }
  std::vector<storage::Effect> effects =
      storage::effects_of_failure(id_, due, *refusal, expiry_.is_last_attempt(due, now));
  reminders_.settle(due, effects.front().op, now);
  expiry_.settle(due, effects.front().op);
  if (effects.front().op == Op::give_up)
    cell_.system->options.logger.log(
        LogLevel::warn, "a durable message has used up its attempts, and is a dead letter",
        *refusal,
        {{"actor", GrainId(id_).text()}, {"message", id_ + "/" + std::to_string(due.number)}});
  std::ranges::move(effects, std::back_inserter(changes.effects));
}

// -- Ids

std::string Durability::id_of_due_message() const {
  const storage::DueMessage& due = *handling_->due_message;
  // After a restore, an event that was not yet in the feed may get another position.
  if (is_event(due)) return storage::stable_id(GrainId(id_).text() + "\nevent\n" + due.body);
  return storage::message_id(id_, due);
}

// An idempotency key is no cause to derive from: once it has expired, it may begin other work.
std::string Durability::next_nonce(std::string_view name, const Message& message) {
  if (!handling_->due_message) return storage::random_nonce();
  std::unique_ptr<Cause>& cause = handling_->cause;
  if (!cause) cause = std::make_unique<Cause>(Cause{id_of_due_message()});
  const storage::Value content{std::string(message.type_name()), comparable_bytes(message)};
  std::string nonce = storage::derived_nonce(cause->id, name, content);
  const int earlier = cause->uses[nonce]++;
  return earlier == 0 ? nonce : storage::derived_nonce(nonce, std::to_string(earlier), {});
}

// -- Projections

Status Durability::follow_feed(const storage::Loaded& row) {
  if (kind_.followed_types == nullptr) return {};
  const auto upgrade = std::bind_front(&Durability::upgrade_stored, this);
  GOAKT_TRY(follower_, FeedFollower::start({cell_, *client_, *kind_.followed_types, upgrade}, row));
  return {};
}

Envelope* Durability::begin_event() {
  storage::Transaction changes;
  if (Message event = follower_->next_event(changes)) {
    handling_ =
        Handling{.due_message = storage::DueMessage{.number = -follower_->position_of_event(),
                                                    .body = follower_->identity_of_event()}};
    return event.release();
  }
  if (!changes.empty()) end_step(std::move(changes));
  return nullptr;
}

// -- Activities

GrainActivities& Durability::use_activities() {
  GrainActivities::Host& host = *this;
  if (!activities_) activities_ = std::make_shared<GrainActivities>(cell_, host);
  return *activities_;
}

// Whatever needs more than the handler is left to the path of stored messages.
Envelope* Durability::begin_unstored_outcome() {
  const storage::DueMessage& outcome = *activities_->unstored_outcome();
  if (!cell_.system->filters_messages && !expiry_.has_passed(cell_.system->clock)) {
    Result<Message> message = read_stored(*storage::decode_message_body(outcome.body));
    if (message && *message) {
      handling_ = Handling{.due_message = outcome};
      return message->release();
    }
  }
  activities_->store_outcome();
  return nullptr;
}

bool Durability::is_ready_for_outcome() const {
  if (call_ && fetches_due_messages(call_->request)) return false;
  return cell_.masked == 0 && !extension_of(cell_).start && !hold_off_.is_pending() &&
         !owes_messages_ && !activation_->has_messages_left() &&
         activation_->confirmed() >= fetch_after_;
}

bool Durability::has_room() const {
  return !activation_->is_full();
}

bool Durability::is_served() const {
  return activation_ && health();
}

void Durability::after_commit(Action action) {
  gate_.hold(std::move(action));
}

void Durability::fetch_after_commit() {
  fetch_after_ = activation_->last_step() + 1;
  after_commit([this] {
    owes_messages_ = true;
    activation_->wake();
  });
}

// -- Reminders

WallTime Durability::database_time() const {
  return reminders_.database_time(cell_.system->clock.now());
}

std::vector<ReminderInfo> Durability::list_reminders() const {
  const Clock& clock = cell_.system->clock;
  if (!handling_ || (!handling_->due_message && handling_->effects.empty()))
    return reminders_.list(clock.now());
  Reminders after = reminders_;
  if (const auto& due = handling_->due_message) {
    after.settle(*due, storage::Effect::Op::done, clock.now());
    if (const auto next = after.next_run(*due, handling_->effects, clock.now()))
      after.apply({&*next, 1}, clock);
  }
  after.apply(handling_->effects, clock);
  return after.list(clock.now());
}

// -- The time to live

// Restarts the actor before its next message, so that a load decides whether the state has expired.
void Durability::reload() {
  request_stop(pid_of(cell_), StopMode::restart, nullptr);
}

// When a million states expire, their grains must not all stay in memory until they are idle.
void Durability::deactivate_if_unused() {
  if (is_busy()) return;
  has_expired_inactive_ = false;
  if (cell_.processed.load(std::memory_order_relaxed) == 0 && cell_.depth() == 0 &&
      grain_options_of(cell_).deactivate_after.count() > 0)
    cell_.system->hooks.grains->deactivate(cell_);
}

}  // namespace goakt::internal
