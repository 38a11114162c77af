#include "goakt/durable/activities/grain_activities.h"

#include "goakt/actor/grains/newer_member.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/assert.h"
#include "goakt/base/backoff.h"
#include "goakt/base/random.h"
#include "goakt/durable/activities/activity.h"
#include "goakt/durable/activities/activity_kinds.h"
#include "goakt/durable/activities/attempt.h"
#include "goakt/durable/activities/error_marks.h"
#include "goakt/durable/durable.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/failed_attempt.h"
#include "goakt/durable/storage/stable_id.h"

#include <algorithm>
#include <chrono>

namespace goakt::internal {

namespace {

using storage::Effect;

constexpr std::string_view kTypeUrlPrefix = "type.googleapis.com/";
// The time for the commits before and after an attempt.
constexpr auto kCommitAllowance = std::chrono::seconds(2);
// A longer attempt renews its row, so that the failure of its node is noticed before its timeout.
constexpr auto kLongestAttemptLease = std::chrono::seconds(10);
// The row of a waiting activity is written ever more rarely, so that a long backlog costs little.
constexpr Backoff kWaitBackoff{std::chrono::seconds(5), std::chrono::minutes(10)};
// A place in the line is lost with its node, which only the end of the lease reveals. The line is
// bounded, so it can afford leases of at most a minute.
constexpr Backoff kLineBackoff{std::chrono::seconds(5), std::chrono::seconds(55)};
// An activity that ends its process without a signal must not do so for ever.
constexpr int kMaxInterruptions = 10;

// Returns a type of the application, such as "pay.Declined", or else the name of the code.
std::string failure_type_of(const Error& error) {
  if (error.code() == ErrorCode::user) return storage::short_utf8(error.type_name());
  return std::string(error_name(error.code()));
}

storage::RowKey key_of_activity(std::string name) {
  return {storage::RowKind::activity, std::move(name)};
}

// Adds the effects that put `row` in the place of the one with its key.
void add_replacement(std::vector<Effect>& effects, Effect row) {
  effects.push_back(storage::remove_row(row.row_key()));
  effects.push_back(std::move(row));
}

}  // namespace

storage::Value new_activity(std::string_view kind, std::string_view nonce, storage::Value request) {
  StoredActivity stored;
  stored.set_kind(std::string(kind));
  stored.set_id(storage::activity_id(nonce));
  stored.mutable_request()->set_type_url(std::string(kTypeUrlPrefix) + request.type);
  stored.mutable_request()->set_value(std::move(request.bytes));
  return storage::unfinished_activity(stored.SerializeAsString());
}

// The row is removed by its name, before the handler's effects can use that name again. After a
// refusal, the outcome is stored, and its further failures are counted as those of any message.
void UnstoredOutcome::settle(bool is_refused, std::vector<Effect>& effects) const {
  if (!is_refused) {
    effects.insert(effects.begin(), storage::remove_row(row.key));
    return;
  }
  add_replacement(effects, storage::add_row(row.key, storage::retry_delay(0), row.body));
}

// It has a ticket while it waits, and an attempt, with its slot, until the outcome arrives.
struct GrainActivities::Entry {
  ~Entry() {
    if (attempt) attempt->cancel();
  }

  Effect row_with(storage::Value message, Duration delay, std::string nonce = {}) const {
    return storage::add_row(key_of_activity(name), delay,
                            encode(storage::MessageBody{std::move(message), sender, context, 0,
                                                        std::move(nonce), http_request_id}));
  }

  Effect row(Duration delay) const {
    return row_with(storage::unfinished_activity(stored.SerializeAsString()), delay);
  }

  // If an activity is repeated after a restore, its notice may have another count of attempts or
  // another wording. It is still the same notice, and a compensation must keep its id.
  Effect row_of_outcome(storage::Value message) const {
    const bool is_notice = message.type == ActivityFailed::descriptor()->full_name() ||
                           message.type == ActivityAccepted::descriptor()->full_name();
    const storage::Value only_type{message.type, {}};
    std::string nonce = storage::derived_nonce(
        stored.id(), storage::label_of(key_of_activity(name)), is_notice ? only_type : message);
    return row_with(std::move(message), Duration::zero(), std::move(nonce));
  }

  // Returns the row for the time that this node needs to take the next step.
  Effect leased_row() {
    if (stored.running())
      return row(
          std::min<Duration>(kind->options().timeout + kCommitAllowance, kLongestAttemptLease));
    const auto waits = static_cast<unsigned>(stored.waits());
    stored.set_waits(stored.waits() + 1);
    return row((ticket ? kLineBackoff : kWaitBackoff).jittered(waits, Rng::local()));
  }

  storage::Value failure_notice(const Error& error) const {
    ActivityFailed notice;
    notice.set_error(storage::stored_error(error.message()));
    notice.set_error_type(failure_type_of(error));
    notice.set_attempts(stored.attempts());
    return with_activity(std::move(notice));
  }

  storage::Value acceptance_notice(const Error& error) const {
    ActivityAccepted notice = acceptance_in(error);
    notice.set_reason(storage::stored_error(error.message()));
    return with_activity(std::move(notice));
  }

  template <class Notice>
  storage::Value with_activity(Notice notice) const {
    notice.set_name(name);
    notice.set_kind(stored.kind());
    notice.set_id(stored.id());
    *notice.mutable_request() = stored.request();
    return {std::string(notice.GetTypeName()), notice.SerializeAsString()};
  }

  std::string name;
  std::uint64_t serial = 0;  // distinguishes it from other entries of that name
  std::string sender;
  MessageContext::Values context;
  HttpRequestId http_request_id;
  StoredActivity stored;
  ActivityKind* kind = nullptr;
  std::unique_ptr<ActivityKind::Ticket> ticket;
  std::shared_ptr<Attempt> attempt;
};

GrainActivities::GrainActivities(Cell& cell, Host& host, Queue& queue)
    : cell_(cell), host_(host), queue_(queue) {}

GrainActivities::~GrainActivities() = default;

// -- Rows

// The error says why this node cannot run the activity.
Result<std::unique_ptr<GrainActivities::Entry>> GrainActivities::read(const std::string& name,
                                                                      storage::MessageBody body) {
  auto entry = std::make_unique<Entry>();
  entry->name = name;
  entry->serial = ++serials_;
  entry->sender = std::move(body.sender);
  entry->context = std::move(body.context);
  entry->http_request_id = body.http_request_id;
  const StoredActivity& stored = entry->stored;
  if (!entry->stored.ParseFromString(body.message.bytes))
    return fail(ErrorCode::state_unreadable, "the stored activity is corrupt");
  entry->kind = ActivityKinds::of(*cell_.system).find(stored.kind());
  if (entry->kind == nullptr)
    return fail(ErrorCode::type_not_registered, "the node of the grain has no kind of activity \"" +
                                                    stored.kind() +
                                                    "\"; register it with plugin.activity<A>()");
  const std::string& expected = entry->kind->factory()->request->name;
  if (const std::string& url = stored.request().type_url(); !url.ends_with("/" + expected))
    return fail(ErrorCode::invalid_message, "the kind of activity \"" + stored.kind() +
                                                "\" takes " + expected + ", not " + url);
  return entry;
}

void GrainActivities::replace_row(const std::string& name, std::optional<Effect> row,
                                  const storage::DueMessage* fetched) {
  storage::Transaction changes;
  if (fetched != nullptr) changes.effects.push_back({Effect::Op::done, {}, fetched->number});
  if (row)
    add_replacement(changes.effects, *std::move(row));
  else
    changes.effects.push_back(storage::remove_row(key_of_activity(name)));
  host_.add_step(std::move(changes));
}

void GrainActivities::on_effects(std::vector<Effect>& effects) {
  for (Effect& effect : effects) {
    if (effect.op == Effect::Op::forget) cancel(effect);
    if (effect.op != Effect::Op::remind || effect.kind != storage::RowKind::activity) continue;
    Result<storage::MessageBody> body = storage::decode_message_body(effect.body);
    GOAKT_ASSERT(body.has_value());
    if (!storage::is_unfinished_activity(body->message)) continue;
    // If this node cannot run it, the row stays due, and on_due() reports that.
    if (auto entry = read(effect.key, *std::move(body))) effect = admit(*std::move(entry));
  }
}

void GrainActivities::cancel(const Effect& removal) {
  if (removal.forgets_all())
    entries_.clear();
  else if (removal.kind == storage::RowKind::activity)
    entries_.erase(removal.key);
  if (unstored_outcome_ && forgets(removal, unstored_outcome_->key)) {
    uncommitted_outcomes_.push_back(*std::exchange(unstored_outcome_, std::nullopt));
    host_.after_commit([this] { uncommitted_outcomes_.erase(uncommitted_outcomes_.begin()); });
  }
}

Status GrainActivities::on_due(const storage::DueMessage& due, storage::MessageBody body) {
  if (const auto known = entries_.find(due.key.name); known != entries_.end()) {
    replace_row(due.key.name, known->second->leased_row(), &due);
    return {};
  }
  Result<std::unique_ptr<Entry>> entry = read(due.key.name, std::move(body));
  if (leaves_for_newer_member(entry)) return {};
  if (!entry) return unexpected(std::move(entry).error());

  StoredActivity& stored = (*entry)->stored;
  if (const Result<Message> request =
          Message::parse((*entry)->kind->factory()->request->name, stored.request().value()))
    GOAKT_CHECK(check_stored_fields(*request));
  if (stored.running()) stored.set_interruptions(stored.interruptions() + 1);
  stored.set_running(false);
  if (stored.interruptions() < kMaxInterruptions || (*entry)->kind->options().attempts == 0) {
    replace_row(due.key.name, admit(*std::move(entry)), &due);
    return {};
  }
  const Error error =
      Error::user("interrupted", std::to_string(kMaxInterruptions) +
                                     " attempts in a row were interrupted, for example by a crash");
  record_failure(**entry, error);
  queue_.fetch_after_commit();
  replace_row(due.key.name, (*entry)->row_of_outcome((*entry)->failure_notice(error)), &due);
  return {};
}

// A newer version of the application may have the kind, or know more fields of the request.
bool GrainActivities::leaves_for_newer_member(const Result<std::unique_ptr<Entry>>& entry) {
  if (!has_newer_member(cell_, {})) return false;
  if (entry) {
    const Result<Message> request = Message::parse((*entry)->kind->factory()->request->name,
                                                   (*entry)->stored.request().value());
    if (request && !has_unknown_fields(*request)) return false;
  }
  if (!check_newer_member_is_ready(cell_, {})) return false;
  leave_for_newer_member(cell_, {});
  return true;
}

// -- Attempts

// Returns a function for any thread, which passes its argument to receive().
template <class What>
auto GrainActivities::reporter_for(const Entry& entry) {
  return [grain = pid_of(cell_), weak = weak_from_this(), name = entry.name,
          serial = entry.serial](What what) {
    post(grain, [weak, update = Update{name, serial, std::move(what)}](Cell&) mutable {
      if (const auto self = weak.lock()) self->receive(std::move(update));
    });
  };
}

void GrainActivities::receive(Update update) {
  Entry* const entry = addressee_of(update);
  if (entry == nullptr) return;
  entry->attempt.reset();  // Its slot must not wait until the outcome can be stored.
  updates_.push_back(std::move(update));
  proceed();
}

// Returns null if the activity has been cancelled or replaced.
GrainActivities::Entry* GrainActivities::addressee_of(const Update& update) const {
  const auto found = entries_.find(update.name);
  if (found == entries_.end() || found->second->serial != update.serial) return nullptr;
  return found->second.get();
}

Effect GrainActivities::admit(std::unique_ptr<Entry> added) {
  watch_for_stall();
  Entry& entry = *added;
  SlotPtr slot = entry.kind->take_slot();
  if (!slot)
    entry.ticket = entry.kind->wait_for_slot(entry.stored.request().value().size(),
                                             reporter_for<SlotPtr>(entry));
  // If the line is full, the activity waits in the database alone.
  if (slot || entry.ticket) entries_.insert_or_assign(entry.name, std::move(added));
  return slot ? begin_attempt(entry, std::move(slot)) : entry.leased_row();
}

Effect GrainActivities::begin_attempt(Entry& entry, SlotPtr slot) {
  StoredActivity& stored = entry.stored;
  stored.set_attempts(stored.attempts() + 1);
  stored.set_running(true);
  stored.set_waits(0);
  AttemptInfo info{stored.id(), entry.name, grain_id_of(cell_), stored.attempts()};
  if (!entry.context.empty()) info.context = make_context(entry.context);
  entry.ticket.reset();
  entry.attempt = std::make_shared<Attempt>(*cell_.system, std::move(slot), std::move(info),
                                            stored.request().value(), reporter_for<Outcome>(entry));
  const auto start = [weak = std::weak_ptr(entry.attempt)] {
    if (const auto attempt = weak.lock()) attempt->start();
  };
  host_.after_commit(start);
  return entry.leased_row();
}

void GrainActivities::end_attempt(Entry& entry, Outcome outcome) {
  if (outcome && outcome->type.empty()) return replace_row(entry.name, std::nullopt);
  if (outcome) return conclude(entry, *std::move(outcome));
  const Error& error = outcome.error();
  if (!is_postponement(error)) record_failure(entry, error);
  if (is_accepted_error(error)) return conclude(entry, entry.acceptance_notice(error));
  const ActivityOptions& options = entry.kind->options();
  StoredActivity& stored = entry.stored;
  if (!is_postponement(error)) stored.set_failures(stored.failures() + 1);
  if (is_final_error(error) || (options.attempts != 0 && stored.failures() >= options.attempts))
    return conclude(entry, entry.failure_notice(error));
  stored.set_error(storage::stored_error(error.message()));
  stored.set_running(false);
  stored.set_interruptions(0);
  const auto earlier = static_cast<unsigned>(stored.attempts() - 1);
  // The backoff spreads the activities to which a service has named the same time.
  const Duration pause = retry_after_in(error) + options.backoff.jittered(earlier, Rng::local());
  replace_row(entry.name, entry.row(pause));
}

void GrainActivities::record_failure(const Entry& entry, const Error& error) {
  HttpDetails http = http_details_in(error);
  const bool is_accepted = is_accepted_error(error);
  if (is_accepted && http.status == 0) http.status = acceptance_in(error).status();
  const ContextRef context =
      make_context(entry.context, {.http_request_id = entry.http_request_id});
  host_.record_failure(
      {.kind = storage::Failure::Kind::activity,
       .name = entry.name,
       .message_type = entry.kind->factory()->request->name,
       .attempt = entry.stored.attempts(),
       .error_type = std::string(is_accepted ? storage::Failure::kAcceptedErrorType : ""),
       .http_request = std::move(http.request),
       .http_status = http.status,
       .http_body = std::move(http.body)},
      error, context.get());
}

void GrainActivities::conclude(const Entry& entry, storage::Value message) {
  store_outcome();  // An earlier one must not be overtaken.
  Effect row = entry.row_of_outcome(std::move(message));
  // The interruption may have been a crash in the handler of an outcome. So this one waits for a
  // poll, which leaves the trace that IsolatedRetries needs if the process ends again.
  if (entry.stored.interruptions() != 0) return replace_row(entry.name, std::move(row));
  unstored_outcome_ =
      storage::DueMessage{.key = key_of_activity(entry.name), .body = std::move(row.body)};
  if (entry.stored.attempts() > 1 || is_suspended_ || !queue_.is_ready_for_outcome())
    store_outcome();
}

void GrainActivities::add_outcome_to(storage::Transaction& changes) {
  storage::DueMessage outcome = *std::exchange(unstored_outcome_, std::nullopt);
  add_replacement(changes.effects,
                  storage::add_row(outcome.key, Duration::zero(), std::move(outcome.body)));
  queue_.fetch_after_commit();
}

void GrainActivities::store_outcome() {
  if (!unstored_outcome_) return;
  storage::Transaction changes;
  add_outcome_to(changes);
  host_.add_step(std::move(changes));
}

void GrainActivities::proceed() {
  while (!updates_.empty() && !is_suspended_ && host_.has_room()) {
    Update update = std::move(updates_.front());
    updates_.pop_front();
    store(std::move(update));
  }
}

void GrainActivities::store(Update update) {
  Entry* const entry = addressee_of(update);
  if (entry == nullptr) return;
  if (SlotPtr* const slot = std::get_if<SlotPtr>(&update.what))
    return replace_row(update.name, begin_attempt(*entry, std::move(*slot)));
  const auto ended = entries_.extract(update.name);
  end_attempt(*ended.mapped(), std::get<Outcome>(std::move(update.what)));
}

void GrainActivities::watch_for_stall() {
  if (std::exchange(is_watched_, true)) return;
  System& system = *cell_.system;
  system.timers.after(system.options.state.timeout,
                      [grain = pid_of(cell_), weak = weak_from_this()] {
                        post(grain, [weak](Cell&) {
                          if (const auto self = weak.lock()) self->check_for_stall();
                        });
                      });
}

// A grain that cannot commit, as when its row is locked, must not keep slots from other grains.
void GrainActivities::check_for_stall() {
  is_watched_ = false;
  if (!host_.is_served()) {
    std::erase_if(entries_, [](const auto& named) {
      const Entry& entry = *named.second;
      return entry.ticket || (entry.attempt && !entry.attempt->has_started());
    });
    std::erase_if(updates_,
                  [this](const Update& update) { return addressee_of(update) == nullptr; });
  }
  if (!entries_.empty()) watch_for_stall();
}

// -- Restarts and stops of the grain

void GrainActivities::suspend(bool restarts) {
  is_suspended_ = true;
  store_outcome();
  if (!restarts) hand_back();
}

// The attempts that this interrupts count neither as failures nor as interruptions.
void GrainActivities::hand_back() {
  for (Update& update : std::exchange(updates_, {}))
    if (std::holds_alternative<Outcome>(update.what)) store(std::move(update));
  for (const auto& [name, entry] : std::exchange(entries_, {})) {
    if (!host_.has_room()) break;  // The other rows become due by themselves.
    entry->stored.set_running(false);
    queue_.fetch_after_commit();
    replace_row(name, entry->row(Duration::zero()));
  }
}

void GrainActivities::on_activation_end(std::optional<Version> saved) {
  is_suspended_ = true;
  saved_ = saved;
  unstored_outcome_.reset();
  uncommitted_outcomes_.clear();
  if (!saved) entries_.clear();
}

// The changes of a handler may be at fault, which is no reason to call the service again.
void GrainActivities::on_rejected_save(Version saved) {
  std::vector<storage::DueMessage> outcomes = std::exchange(uncommitted_outcomes_, {});
  on_activation_end(std::nullopt);
  saved_ = saved;
  uncommitted_outcomes_ = std::move(outcomes);
}

// Attempts outlast a restart, which every exception of a handler may cause.
void GrainActivities::resume(Version loaded) {
  if (saved_ != loaded) on_activation_end(std::nullopt);
  is_suspended_ = false;
  for (storage::DueMessage& outcome : std::exchange(uncommitted_outcomes_, {})) {
    unstored_outcome_ = std::move(outcome);
    store_outcome();
  }
  proceed();
}

}  // namespace goakt::internal
