#include "goakt/durable/transactions/due_messages.h"

#include "goakt/actor/grains/newer_member.h"
#include "goakt/base/grain_id.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/failed_attempt.h"
#include "goakt/durable/storage/stable_id.h"
#include "goakt/durable/transactions/durable_grains.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <iterator>
#include <utility>
#include <vector>

namespace goakt::internal {

// -- The activation

Status DueMessages::on_load(storage::Loaded& row) {
  if (const auto* const types = grain_.kind.followed_types) {
    const auto upgrade = [this](const storage::Value& stored) {
      return grain_.host.upgrade_stored(stored);
    };
    GOAKT_TRY(follower_, FeedFollower::start({grain_.cell, grain_.client, *types, upgrade}, row));
  }
  reminders_ = Reminders(row, grain_.cell.system->clock.now());
  wake_ups_.on_load(row);
  return {};
}

void DueMessages::on_activation_end() {
  follower_.reset();
  time_slicer_ = {};
  fetch_after_ = 0;
  is_fetching_ = false;
}

void DueMessages::on_request(storage::Activation::Request& request) {
  const auto* const verify = std::get_if<storage::Verify>(&request);
  is_fetching_ = verify != nullptr && verify->limit != 0;
  if (auto* const save = std::get_if<storage::Save>(&request)) {
    expiry_.renew(*save);
    if (follower_) follower_->renew(*save);
  }
}

void DueMessages::on_response(std::optional<WallTime> fetched_at) {
  if (fetched_at) reminders_.observe_clock(*fetched_at, grain_.cell.system->clock.now());
  wake_ups_.on_response(*grain_.activation, std::exchange(is_fetching_, false),
                        fetched_at.has_value());
}

// -- Taking a message

template <class Read>
DueMessages::Next DueMessages::deliver(storage::DueMessage& due, Read read) {
  System& system = *grain_.cell.system;
  Next next;
  if (expiry_.has_passed(system.clock)) {
    GrainExpiry::reload(grain_.cell);  // The message stays in its row.
    return next;
  }
  Result<Message> message = storage::decode_message_body(due.body).and_then(read);
  if (!message) settle(std::move(due), nullptr, &message.error(), next.changes);
  if (!message || !*message) return next;
  // A refusal would count as an attempt, although the message may be innocent.
  if (system.filters_messages &&
      !system.hooks.quarantine->admit_message(grain_.cell, *message->get())) {
    constexpr auto kCheckInterval = std::chrono::milliseconds(500);
    grain_.activation->put_back(std::move(due));
    hold_off_.start(grain_.cell, kCheckInterval, [] {});
    return next;
  }
  return {std::move(*message), DueSource(std::move(due))};
}

DueMessages::Next DueMessages::take() {
  if (has_unstored_outcome()) return take_outcome();
  if (!grain_.activation->has_message()) return take_event();
  storage::DueMessage due = grain_.activation->take_message();
  const auto read = [this](storage::MessageBody body) -> Result<Message> {
    GOAKT_TRY(Message message, read_stored(std::move(body)));
    if (message) GOAKT_CHECK(check_stored_fields(message));
    return message;
  };
  const auto read_run = [&](storage::MessageBody body) -> Result<Message> {
    GOAKT_CHECK(Reminders::begin_run(*grain_.cell.system->facade, grain_.kind.name, due, body));
    return read(std::move(body));
  };
  const auto read_activity = [&](storage::MessageBody body) -> Result<Message> {
    // An outcome can be the response of another service, which may add fields at any time.
    if (!storage::is_unfinished_activity(body.message)) return read_stored(std::move(body));
    return use_activities().on_due(due, std::move(body)).map([] { return Message(); });
  };
  switch (due.key.kind) {
    case storage::RowKind::message:
      break;
    case storage::RowKind::reminder:
      return deliver(due, read_run);
    case storage::RowKind::activity:
      return deliver(due, read_activity);
    case storage::RowKind::expiry:
      GrainExpiry::reload(grain_.cell);
      return {};
    case storage::RowKind::position:
      // If the kind is no projection any more, the row fails like an unreadable message.
      if (follower_) return {.changes = follower_->retry(due)};
  }
  return deliver(due, read);
}

// Whatever needs more than the handler is left to the path of stored messages.
DueMessages::Next DueMessages::take_outcome() {
  const storage::DueMessage& row = *activities_->unstored_outcome();
  const System& system = *grain_.cell.system;
  if (!system.filters_messages && !expiry_.has_passed(system.clock)) {
    Result<Message> message = read_stored(*storage::decode_message_body(row.body));
    if (message && *message) return {std::move(*message), DueSource(UnstoredOutcome{row})};
  }
  activities_->store_outcome();
  return {};
}

DueMessages::Next DueMessages::take_event() {
  Next next;
  next.message = follower_->next_event(next.changes);
  if (next.message) next.source = DueSource(follower_->current_event());
  return next;
}

// -- After the handler

void DueMessages::settle(const DueSource& source, const Message* handled, const Error* refusal,
                         storage::Transaction& changes) {
  std::visit(storage::Overloaded{
                 [&](const storage::DueMessage& row) { settle_row(row, refusal, changes); },
                 [&](const UnstoredOutcome& outcome) {
                   outcome.settle(refusal != nullptr, changes.effects);
                 },
                 [&](const FollowedEvent&) {
                   if (follower_) follower_->settle(refusal, changes);
                 }},
             source);
  if (refusal != nullptr) record_failed_attempt(source, handled, *refusal, changes);
}

void DueMessages::settle_row(const storage::DueMessage& due, const Error* refusal,
                             storage::Transaction& changes) {
  using Op = storage::Effect::Op;
  System& system = *grain_.cell.system;
  const std::string& id = grain_.id;
  const TimePoint now = system.clock.now();
  const bool is_skipped = refusal != nullptr && Reminders::skips_failed_run(due);
  if (is_skipped)
    system.options.logger.log(
        LogLevel::warn, "a run of a reminder has used up its attempts, and is skipped", *refusal,
        {{"actor", GrainId(id).text()}, {"reminder", due.key.name}});
  if (refusal == nullptr || is_skipped) {
    expiry_.settle(due, Op::done);
    changes.effects.push_back({Op::done, {}, due.number});
    return reminders_.end_run(id, due, changes.effects, now);
  }
  std::vector<storage::Effect> effects =
      storage::effects_of_failure(id, due, *refusal, expiry_.is_last_attempt(due, now));
  reminders_.on_failure(due, effects.front().op, now);
  expiry_.settle(due, effects.front().op);
  if (effects.front().op == Op::give_up)
    system.options.logger.log(
        LogLevel::warn, "a durable message has used up its attempts, and is a dead letter",
        *refusal,
        {{"actor", GrainId(id).text()}, {"message", id + "/" + std::to_string(due.number)}});
  std::ranges::move(effects, std::back_inserter(changes.effects));
}

// All actors with a backlog together get all workers but one, and take turns. Otherwise each of
// them would have a slow message in front of every other actor.
void DueMessages::rest_after_slice() {
  if (!has_next()) return;
  System& system = *grain_.cell.system;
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
  system.timers.at(end, [self = pid_of(grain_.cell)] { post(self, [](Cell&) {}); });
}

std::string DueMessages::id_of(const DueSource& source) const {
  const std::string& id = grain_.id;
  return std::visit(
      storage::Overloaded{
          [&](const storage::DueMessage& row) { return storage::message_id(id, row); },
          [&](const UnstoredOutcome& outcome) { return storage::message_id(id, outcome.row); },
          [&](const FollowedEvent& event) {
            return storage::stable_id(GrainId(id).text() + "\nevent\n" + event.id);
          }},
      source);
}

// -- Activities

GrainActivities& DueMessages::use_activities() {
  GrainActivities::Queue& queue = *this;
  if (!activities_)
    activities_ = std::make_shared<GrainActivities>(grain_.cell, grain_.host, queue);
  return *activities_;
}

bool DueMessages::is_ready_for_outcome() const {
  const storage::Activation& activation = *grain_.activation;
  return !is_fetching_ && grain_.cell.masked == 0 && !extension_of(grain_.cell).start &&
         !hold_off_.is_pending() && !wake_ups_.owes_messages() && !activation.has_messages_left() &&
         activation.confirmed() >= fetch_after_;
}

void DueMessages::fetch_after_commit() {
  fetch_after_ = grain_.activation->last_step() + 1;
  grain_.host.after_commit([this] {
    wake_ups_.on_own_row_due();
    grain_.activation->wake();
  });
}

}  // namespace goakt::internal
