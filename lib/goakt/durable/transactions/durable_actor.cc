#include "goakt/actor/message/deterministic_bytes.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/names.h"
#include "goakt/base/random.h"
#include "goakt/durable/activities/grain_activities.h"
#include "goakt/durable/durable.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/message_body.h"
#include "goakt/durable/storage/recurrence.h"
#include "goakt/durable/storage/stable_id.h"
#include "goakt/durable/transactions/durability.h"

#include <google/protobuf/timestamp.pb.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace goakt::internal {

namespace {

using Op = storage::Effect::Op;

void check_row_name(std::string_view name, std::string_view of) {
  if (!names::check_user_actor(name))
    throw Error(ErrorCode::invalid_argument,
                "\"" + std::string(name) + "\" is not a valid name of " + std::string(of));
}

int checked_attempts(int attempts, std::string_view function) {
  if (attempts >= 1) return attempts;
  throw Error(
      ErrorCode::invalid_argument,
      std::string(function) + " is " + std::to_string(attempts) + ", and must be at least 1");
}

// The metadata of one request does not apply to all runs of a recurring reminder.
std::string body_of_runs(storage::MessageBody body) {
  body.context.clear();
  body.http_request_id = {};
  return encode(body);
}

}  // namespace

void Durability::add_effect(storage::Effect effect) {
  handling_->effects.push_back(std::move(effect));
}

// An idempotency key is no cause to derive from: once it has expired, it may begin other work.
std::string Durability::next_nonce(std::string_view name, const Message& message) {
  if (!handling_->due) return storage::random_nonce();
  std::unique_ptr<Cause>& cause = handling_->cause;
  if (!cause) cause = std::make_unique<Cause>(Cause{due_.id_of(*handling_->due)});
  const storage::Value content{std::string(message.type_name()), comparable_bytes(message)};
  std::string nonce = storage::derived_nonce(cause->id, name, content);
  const int earlier = cause->uses[nonce]++;
  return earlier == 0 ? nonce : storage::derived_nonce(nonce, std::to_string(earlier), {});
}

std::vector<ReminderInfo> Durability::list_reminders() const {
  const Clock& clock = cell_.system->clock;
  if (!handling_) return due_.reminders().list(clock.now());
  return due_.reminders().list_after(std::get_if<storage::DueMessage>(due_source()),
                                     handling_->effects, clock);
}

storage::MessageBody Durability::body_of(std::string_view name, const Message& message,
                                         int max_attempts) {
  storage::MessageBody body{value_of(message), id_, {}, max_attempts, next_nonce(name, message)};
  if (const ContextRef& context = handling_->context) {
    body.context = context->values;
    body.http_request_id = context->http_request_id;
  }
  return body;
}

storage::Value value_of(const Message& message) {
  auto bytes = message.serialize();
  if (!bytes) throw std::move(bytes).error();
  if (auto parsed = Message::parse(message.type_name(), *bytes); !parsed)
    throw std::move(parsed).error();
  return {std::string(message.type_name()), std::move(*bytes)};
}

void DurableActor::mark_changed() {
  Durability::of_handler(*this).write_state(false);
}

void DurableActor::mark_erased() {
  Durability& durability = Durability::of_handler(*this);
  durability.write_state(true);
  durability.add_effect({Op::forget});
}

AttemptLimit DurableActor::limit_of(int attempts) {
  AttemptLimit limit;
  limit.count_ = checked_attempts(attempts, "max_attempts");
  return limit;
}

RunLimit DurableActor::skipping_limit(int attempts) {
  RunLimit limit;
  limit.skip_after_ = checked_attempts(attempts, "skip_after");
  return limit;
}

void DurableActor::add_send(const GrainId& to, const Message& message, AttemptLimit limit) {
  if (Status valid = to.validate(); !valid) throw std::move(valid).error();
  if (to.has_datacenter())
    throw Error(ErrorCode::invalid_grain_identity,
                "a durable message cannot name a datacenter, as " + to.to_string() + " does")
        .with_hint(
            "for a grain of the same store, leave out the datacenter; for another store, start an "
            "activity that asks the grain with the activity's id as the idempotency key");
  add_send(to.kind(), to.name(), message, limit);
}

void DurableActor::add_send(std::string_view kind, std::string_view name, const Message& message,
                            AttemptLimit limit) {
  Durability& durability = Durability::of_handler(*this);
  if (Status valid = GrainId(kind, name).validate(); !valid) throw std::move(valid).error();
  std::string receiver = std::string(kind).append("/").append(name);
  std::string body = encode(durability.body_of(receiver, message, limit.count_));
  durability.add_effect({Op::send, std::move(receiver), 0, std::move(body)});
}

void DurableActor::add_to_outbox(std::string_view outbox, const Message& message) {
  check_row_name(outbox, "an outbox");
  add_send(kOutboxKind, outbox, message, {});
}

void DurableActor::add_reminder(std::string_view name, Duration delay, const Message& message,
                                AttemptLimit limit) {
  Durability& durability = Durability::of_handler(*this);
  // Such a delay may have been shortened, and a reminder must not be early.
  if (delay >= kLongestTimespan) delay = Duration::max();
  const auto milliseconds =
      std::chrono::ceil<std::chrono::milliseconds>(std::max(delay, Duration::zero()));
  std::string body = encode(durability.body_of(name, message, limit.count_));
  remove_reminder(name);
  durability.add_effect({Op::remind, std::string(name), milliseconds.count(), std::move(body)});
}

void DurableActor::add_reminder_at(std::string_view name, const google::protobuf::Timestamp& time,
                                   const Message& message, AttemptLimit limit) {
  using std::chrono::milliseconds;
  Durability& durability = Durability::of_handler(*this);
  const Duration wanted =
      saturated_sum(std::chrono::seconds(time.seconds()), Duration(time.nanos()));
  // A due time in the past would count as a backlog of that age.
  const milliseconds due =
      std::max(std::chrono::ceil<milliseconds>(wanted),
               std::chrono::floor<milliseconds>(durability.database_time().time_since_epoch()));
  std::string body = encode(durability.body_of(name, message, limit.count_));
  remove_reminder(name);
  durability.add_effect({Op::remind_at, std::string(name), due.count(), std::move(body)});
}

void DurableActor::add_interval_reminder(std::string_view name, Duration interval,
                                         const Message& message, RunLimit limit) {
  Durability& durability = Durability::of_handler(*this);
  auto first = storage::Recurrence::every(interval, durability.database_time());
  if (!first) throw std::move(first).error();
  first->skip_after = limit.skip_after_;
  std::string body = body_of_runs(durability.body_of(name, message, limit.attempts_.count_));
  remove_reminder(name);
  // By a delay, because database_time() can be too early.
  durability.add_effect(
      {Op::remind, std::string(name), first->interval.count(), std::move(body), first->encode()});
}

Status DurableActor::add_cron_reminder(std::string_view name, std::string_view expression,
                                       Zone zone, const Message& message, RunLimit limit) {
  Durability& durability = Durability::of_handler(*this);
  GOAKT_TRY(storage::Recurrence first,
            storage::Recurrence::of_cron(expression, zone, durability.database_time()));
  first.skip_after = limit.skip_after_;
  std::string body = body_of_runs(durability.body_of(name, message, limit.attempts_.count_));
  remove_reminder(name);
  durability.add_effect({Op::remind_at, std::string(name), first.planned.time_since_epoch().count(),
                         std::move(body), first.encode()});
  return {};
}

std::vector<ReminderInfo> DurableActor::list_reminders() const {
  if (durability_ == nullptr)
    throw Error(
        ErrorCode::invalid_argument,
        "reminders() cannot be called in the constructor; call it in pre_start or in a handler");
  return durability_->list_reminders();
}

void DurableActor::remove_reminder(std::string_view name) {
  Durability& durability = Durability::of_handler(*this);
  check_row_name(name, "a reminder");
  durability.add_effect({Op::forget, std::string(name)});
}

void DurableActor::add_activity(std::string_view name, std::string_view kind,
                                const Message& request) {
  Durability& durability = Durability::of_handler(*this);
  const storage::RowKey activity{storage::RowKind::activity, std::string(name)};
  storage::MessageBody body = durability.body_of(storage::label_of(activity), request, 0);
  body.message = new_activity(kind, std::exchange(body.nonce, {}), std::move(body.message));
  remove_activity(name);
  durability.due().use_activities();
  durability.add_effect(storage::add_row(activity, Duration::zero(), encode(body)));
}

void DurableActor::remove_activity(std::string_view name) {
  Durability& durability = Durability::of_handler(*this);
  check_row_name(name, "an activity");
  durability.add_effect(storage::remove_row({storage::RowKind::activity, std::string(name)}));
}

std::string_view DurableActor::ended_activity() const {
  const DueSource* const source = durability_ ? durability_->due_source() : nullptr;
  const auto* const outcome = std::get_if<UnstoredOutcome>(source);
  const auto* const row = outcome ? &outcome->row : std::get_if<storage::DueMessage>(source);
  if (row == nullptr || row->key.kind != storage::RowKind::activity) return {};
  return row->key.name;
}

void DurableActor::add_deferral(std::string& handle) {
  Durability::of_handler(*this).use_deferred_replies().defer(handle);
}

bool DurableActor::add_completion(std::string& handle, Result<Message> result) {
  Durability& durability = Durability::of_handler(*this);
  return !handle.empty() && durability.use_deferred_replies().complete(handle, std::move(result));
}

void DurableActor::add_event(const Message& event) {
  Durability& durability = Durability::of_handler(*this);
  auto [type, bytes] = value_of(event);
  const auto tag = static_cast<std::uint32_t>(Rng::local()());
  durability.add_effect({Op::event, std::move(type), tag, std::move(bytes)});
}

}  // namespace goakt::internal
