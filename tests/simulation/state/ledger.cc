#include "tests/simulation/state/ledger.h"

#include "goakt/durable/activities/activity.h"
#include "goakt/durable/durable.h"
#include "goakt/durable/storage/delivery_failed.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/expiry.h"
#include "goakt/durable/storage/message_body.h"
#include "goakt/durable/storage/recurrence.h"
#include "tests/simulation/state/races.h"

#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdlib>
#include <functional>
#include <limits>
#include <ostream>
#include <utility>

namespace sim::state {

using namespace std::chrono_literals;

namespace {

constexpr std::size_t kAllRows = std::numeric_limits<std::size_t>::max();

// Letters and events have the encoding of this type.
Id number_in(const db::Value& value) {
  google::protobuf::UInt64Value number;
  return number.ParseFromString(value.bytes) ? number.value() : 0;
}

// The clock of the database is that of the world; see MachineClock.
TimePoint time_in_world(goakt::WallTime time) {
  return TimePoint(time - goakt::WallTime(1'700'000'000s));
}

std::string describe(const Run& run) {
  std::string text = "life " + std::to_string(run.life) + ", letter " + std::to_string(run.letter) +
                     ", sees " + std::to_string(run.saw);
  if (run.erases) text += ", erases";
  if (run.writes) text += ", writes";
  if (run.records) text += ", records";
  if (!run.cancels.empty()) text += ", cancels " + run.cancels;
  for (const Id letter : run.sends) text += ", sends " + std::to_string(letter);
  if (run.refusal) text.append(", fails: ").append(error_text(*run.refusal));
  return text;
}

}  // namespace

Id run_in(const db::Value& state) {
  // A StringValue begins with its tag and its length.
  return state.bytes.size() < 2 ? 0 : std::strtoull(state.bytes.c_str() + 2, nullptr, 10);
}

Ledger::Ledger(const World& world, db::Engine& engine)
    : world_(world), connection_(engine.connect()) {}

// -- Callers

Id Ledger::add(Letter letter) {
  letters_.push_back(std::move(letter));
  return letters_.size();
}

Id Ledger::add_keyed(Letter letter) {
  if (letter.key == 0) letter.key = actors_[letter.to].keys.emplace_back(letters_.size() + 1);
  if (const Id last = keys_[letter.key].last_run; last != 0) {
    const RunRecord& run = runs_[last - 1];
    if (!run.refusal && run.has_changes() && !run.is_committed) count(Race::retry_before_commit);
  }
  log("letter " + std::to_string(letters_.size() + 1) + " has key " + std::to_string(letter.key));
  return add(std::move(letter));
}

void Ledger::on_sent(Id letter, Id process) {
  process_of_[letter] = process;
}

void Ledger::on_result(Id id, const Status& result, Id author) {
  Letter& ask = letters_[id - 1];
  log("ask " + std::to_string(id) + ": " + (result ? "ok" : result.error().message()));
  const auto is = [&](ErrorCode code) { return !result && result.error().is(code); };
  if (is(ErrorCode::state_conflict) || is(ErrorCode::state_unavailable)) {
    ask.is_never_applied = true;
    require(!ask.has_output, "errors", "the error denies the output of ask", id);
    return require(!ask.is_applied, "errors", "the error denies the commit of ask", id);
  }
  if (is(ErrorCode::state_outcome_unknown) || is(ErrorCode::system_shutting_down)) return;
  if (ask.key != 0 && author != 0) use_key(ask.key, author);
  // The activation has not begun, or has ended before it could handle the ask.
  if (ask.run == 0 && (is(ErrorCode::dead) || is(ErrorCode::grain_activation_failure) ||
                       is(ErrorCode::init_failure) || is(ErrorCode::state_unreadable))) {
    ask.is_never_applied = true;
    return;
  }
  if (ask.key != 0 && ask.run == 0) return check_replay(id, result, author);
  if (ask.run == 0) return require(false, "errors", "no handler has run for ask", id);
  const RunRecord& run = runs_[ask.run - 1];
  // While the system stops, the target of a forward may stop first.
  require(run.refusal ? is(*run.refusal) : result || (run.forwards && is(ErrorCode::dead)),
          "errors", "wrong result of ask", id);
  check_output(ask.run);
}

bool Ledger::is_read(Id id) const {
  const RunRecord& run = runs_[id - 1];
  const Letter& handled = letter(run.letter);
  return handled.kind == Letter::Kind::ask && !handled.has_side_effect && !run.has_changes() &&
         !run.refusal && (has_const_handler(handled.key) || run.forwards);
}

void Ledger::use_key(Id key, Id run) {
  require(letter(runs_[run - 1].letter).key == key, "keys", "another key has the result of run",
          run);
  if (const Id user = keys_[key].used_by; is_read(run))
    return require(user == 0 || user > run, "keys", "a used key is ignored by run", run);
  const Id earlier = std::exchange(keys_[key].used_by, run);
  require(earlier == 0 || earlier == run, "keys", "a key is used again by run", run);
}

void Ledger::check_replay(Id id, const Status& result, Id author) {
  require(author == 0 || !is_read(author), "keys", "a read is replayed to ask", id);
  const Id first = keys_[letter(id).key].used_by;
  if (first == 0) return require(false, "keys", "no run has used the key of ask", id);
  const RunRecord& run = runs_[first - 1];
  const auto is = [&](ErrorCode code) { return !result && result.error().is(code); };
  require(run.refusal    ? author != 0 && is(*run.refusal)
          : run.forwards ? is(ErrorCode::no_reply)
                         : author != 0 && result,
          "keys", "another result than the first is replayed to ask", id);
  require(run.is_committed || run.refusal || !run.has_changes(), "durability",
          "a replay shows uncommitted state of run", first);
  if (actors_[letter(id).to].loaded > run.time) count(Race::replay_after_load);
}

void Ledger::on_expiry(Id letter) {
  letters_[letter - 1].has_expired = true;
}

void Ledger::on_dead_letter(Id id) {
  letters_[id - 1].is_dead_letter = true;
  require(!letter(id).is_durable(), "messages", "a dead letter was made of letter", id);
}

void Ledger::on_output(Id id) {
  const RunRecord& run = runs_[id - 1];
  require(!run.refusal || !run.has_changes(), "rollback", "output has left of run", id);
  require(std::exchange(lives_[run.life - 1].last_output, id) < id, "order",
          "later output has overtaken that of run", id);
  check_output(id);
}

void Ledger::check_output(Id id) {
  const RunRecord& run = runs_[id - 1];
  require(!without_outcome_.contains(run.before != 0 ? run.before : run.letter), "activities",
          "an outcome that may still change is shown by run", id);
  if (run.before != 0) {
    letters_[run.before - 1].has_output = true;
    require(!letter(run.before).is_never_applied, "errors", "an error has denied the output of ask",
            run.before);
  }
  const ActorIndex actor = lives_[run.life - 1].actor;
  require(has_had(actor, run.saw, 0) && (run.is_committed || run.refusal || !run.has_changes()),
          "durability", "output shows uncommitted state of run", id);
  require(has_cached_reads(actor) || run.may_be_outdated || has_had(actor, run.saw, run.position),
          "linearizable", "output shows outdated state of run", id);
}

// -- Actors and operators

bool Ledger::has_had(ActorIndex actor, Id state, std::size_t position) const {
  const auto states = std::span(actors_[actor].history).subspan(position);
  return std::find(states.rbegin(), states.rend(), state) != states.rend();
}

bool Ledger::was_unreadable(ActorIndex actor, std::size_t position) const {
  return std::ranges::any_of(std::span(actors_[actor].history).subspan(position),
                             [&](Id run) { return run != 0 && runs_[run - 1].is_unreadable; });
}

Id Ledger::on_start(ActorIndex actor, Id saw, std::size_t position) {
  const Id life = add_life(actor, saw);
  require(has_had(actor, saw, position) && (saw == 0 || !runs_[saw - 1].is_unreadable), "start",
          "another state than the stored one begins life", life);
  return life;
}

Id Ledger::add_life(ActorIndex actor, Id saw) {
  lives_.push_back({actor, saw});
  log(name_of(actor) + " begins life " + std::to_string(lives_.size()));
  return lives_.size();
}

void Ledger::on_attempt(Id id, const std::string& activity_id) {
  Letter& activity = letters_[id - 1];
  log("an attempt of letter " + std::to_string(id) + " begins");
  require(activity.is_stored, "activities", "an attempt precedes the commit of letter", id);
  const std::string earlier = std::exchange(activity.activity_id, activity_id);
  require(earlier.empty() || earlier == activity_id, "activities", "another id has letter", id);
  if (!earlier.empty()) count(Race::repeated_attempt);
}

void Ledger::on_handler(Id id, const std::string& request_id, bool is_failure) {
  const Letter& handled = letter(id);
  const bool is_new_id = used_request_ids_.insert(request_id).second;
  if (!handled.recurs) {
    const auto [first, is_first] = request_ids_.emplace(
        std::pair(handled.key != 0 ? handled.key : id, is_failure), request_id);
    require(is_first == is_new_id && first->second == request_id, "request ids",
            "the wrong id has letter", id);
  }
  if (without_outcome_.contains(id)) count(Race::unstored_outcome);
  if (handled.is_durable()) return;
  require(handled.run == 0, "errors", "a second handler runs for letter", id);
  require(!handled.has_expired, "errors", "a handler runs after the expiry of ask", id);
  require(std::exchange(actors_[handled.to].last_handled[process_of_.at(id)], id) < id, "order",
          "a later one has overtaken letter", id);
}

Id Ledger::add(Run run) {
  const Id id = runs_.size() + 1;
  Life& life = lives_[run.life - 1];
  log(name_of(life.actor) + " run " + std::to_string(id) + ": " + describe(run));
  require(run.saw == life.state, "rollback", "the accepted state is not seen by run", id);
  if (run.before != 0 && run.saw != 0 && has_time_to_live(life.actor))
    require(
        runs_[run.saw - 1].life != run.life || world_.now() < runs_[run.saw - 1].time + kTimeToLive,
        "expiry", "an expired state is seen by run", id);
  if (run.letter != 0) {
    letters_[run.letter - 1].run = id;
    if (const Id key = letter(run.letter).key; key != 0) keys_[key].last_run = id;
    letters_[run.letter - 1].has_failed |= run.refusal.has_value();
  }
  if (!run.refusal && run.has_changes()) {
    life.uncommitted.push_back(id);
    life.state = run.writes ? id : run.erases ? 0 : life.state;
  }
  runs_.push_back({std::move(run), world_.now(), position(life.actor)});
  return id;
}

// -- The database

Ledger::Actor& Ledger::actor_of(std::string_view id) {
  return actors_[index_of(id)];
}

void Ledger::on_loads(std::span<const std::string_view> ids, const std::vector<db::Loaded>& rows) {
  require(std::ranges::adjacent_find(ids, std::greater_equal()) == ids.end(), "batches",
          "loads are out of order");
  for (std::size_t i = 0; i < ids.size(); ++i) {
    log("load of " + std::string(ids[i]));
    if (ids[i] == kProjectionId) continue;
    Actor& actor = actor_of(ids[i]);
    if (!actor.token && actor.loaded != TimePoint()) count(Race::row_created_again);
    require(actor.tokens.insert(rows[i].token.to_string()).second, "fencing",
            "a token is valid a second time");
    actor.token = rows[i].token;
    actor.version = rows[i].version;
    actor.loaded = world_.now();
    if (!actor.expiry || *actor.expiry > world_.now()) continue;
    actor.is_delayed = is_work_owed(index_of(ids[i]));
    if (actor.is_delayed)
      count(Race::delayed_expiry);
    else
      expire(index_of(ids[i]));
  }
}

// No run has faults for so long that owed work is given up.
bool Ledger::is_work_owed(ActorIndex actor) const {
  const TimePoint end = *actors_[actor].expiry;
  const auto rows = *connection_->list_messages({.id = id_of(actor), .limit = kAllRows});
  return std::ranges::any_of(rows, [&](const db::MessageRow& row) {
    if (row.is_dead_letter || row.message.key.kind == db::RowKind::expiry) return false;
    const Letter& work = letter(letter_in(row));
    const TimePoint due = time_in_world(row.due);
    return work.is_activity || row.message.attempts > 0 || due < end ||
           (due == end && work.kind == Letter::Kind::reminder);
  });
}

// The load has fenced all who could renew the state, and no later one may return it to an actor.
void Ledger::expire(ActorIndex index) {
  log("the state of " + name_of(index) + " has expired");
  count(Race::expiry);
  Actor& actor = actors_[index];
  actor.expiry.reset();
  actor.expired = actor.history.back();
  actor.history.push_back(0);
  cancel_reminders(index, {});
}

void Ledger::check_fence(const db::Save& save, bool is_saved, TimePoint sent) {
  log("save of " + save.id + ", version " + std::to_string(save.version) +
      (is_saved ? "" : ", is refused"));
  Actor& actor = actor_of(save.id);
  require(is_saved == (actor.token == save.token && save.version >= actor.version), "fencing",
          "a save has the wrong result");
  if (actor.token != save.token) {
    count(Race::two_activations);
    if (sent < actor.loaded) count(Race::load_meets_save);
  }
  if (!is_saved) return;
  if (std::exchange(actor.version, save.version) == save.version) count(Race::repeated_save);
  if (!save.effects.empty() && save.effects.front().op == db::Effect::Op::release)
    actor.token.reset();
}

void Ledger::on_saves(std::span<const db::Save* const> saves, const std::vector<db::Saved>& saved,
                      TimePoint sent) {
  if (violation_) return;
  if (saves.size() > 1) count(Race::batch_of_several);
  require(std::ranges::adjacent_find(saves, std::greater_equal(), &db::Save::id) == saves.end(),
          "batches", "saves are out of order");
  const std::vector<db::EventRow> events = read_events();
  for (std::size_t i = 0; i < saves.size(); ++i) {
    const std::string& id = saves[i]->id;
    if (id == kProjectionId) continue;
    check_fence(*saves[i], saved[i].has_value(), sent);
    const auto row = *connection_->get_actor(id);
    if (saved[i]) actor_of(id).expired = 0;
    const Id state = row && actor_of(id).expired == 0 ? run_in(row->state) : 0;
    std::vector<Id> stored, expected;
    for (const db::EventRow& event : events)
      if (event.id == id) stored.push_back(number_in(event.event));
    commit_up_to(state, expected);
    if (!stored.empty()) commit_up_to(stored.back(), expected);
    require(state == actor_of(id).history.back(), "atomicity", "wrong state", state);
    require(stored == expected, "atomicity", "wrong events were added");
  }
  const std::set<Id> stored = read_messages();
  require(stored == std::set<Id>(waiting_.begin(), waiting_.end()), "atomicity",
          "wrong messages are waiting");
}

void Ledger::commit_up_to(Id newest, std::vector<Id>& events) {
  if (newest == 0) return;
  require(!runs_[newest - 1].refusal, "rollback", "the database has changes of run", newest);
  auto& open = lives_[runs_[newest - 1].life - 1].uncommitted;
  for (; !open.empty() && open.front() <= newest; open.pop_front()) {
    commit(open.front());
    if (runs_[open.front() - 1].records) events.push_back(open.front());
  }
}

void Ledger::commit(Id id) {
  RunRecord& run = runs_[id - 1];
  const ActorIndex actor = lives_[run.life - 1].actor;
  std::vector<Id>& history = actors_[actor].history;
  log("run " + std::to_string(id) + " is committed");
  require(run.saw == history.back(), "atomicity", "another state was seen by run", id);
  run.is_committed = true;
  history.push_back(run.writes ? id : run.erases ? 0 : run.saw);
  if (run.letter != 0) consume(run.letter, run);
  if (run.letter != 0 && letter(run.letter).key != 0) use_key(letter(run.letter).key, id);

  if (run.erases || run.writes) actors_[actor].is_delayed = false;
  if (run.erases) actors_[actor].expiry.reset();
  if (run.writes && has_time_to_live(actor)) actors_[actor].expiry = world_.now() + kTimeToLive;
  if (run.erases) cancel_reminders(actor, {});
  if (!run.cancels.empty()) cancel_reminders(actor, run.cancels);
  for (const Id sent : run.sends) {
    Letter& added = letters_[sent - 1];
    if (added.kind == Letter::Kind::reminder) cancel_reminders(actor, added.reminder);
    added.due = world_.now() + added.delay;
    added.is_stored = true;
    waiting_.push_back(sent);
  }
}

void Ledger::cancel_reminders(ActorIndex actor, const std::string& name) {
  std::erase_if(waiting_, [&](Id waiting) {
    const Letter& other = letter(waiting);
    return other.to == actor && other.kind == Letter::Kind::reminder &&
           (name.empty() || other.reminder == name);
  });
}

void Ledger::consume(Id id, const RunRecord& run) {
  Letter& handled = letters_[id - 1];
  require(!handled.is_never_applied, "errors", "an error has denied the commit of ask", id);
  require(!std::exchange(handled.is_applied, true), "messages", "second effect of letter", id);
  if (!handled.is_durable()) return;
  const auto place = std::ranges::find(waiting_, id);
  if (place == waiting_.end()) return require(false, "reminders", "effect of cancelled letter", id);
  require(run.time >= handled.due, "reminders", "early effect of letter", id);
  require(!is_idle_ || handled.script.may_be_late || world_.now() < handled.due + 1s, "punctual",
          "late effect of letter", id);
  const auto is_overtaken = [&](Id earlier) {
    const Letter& other = letter(earlier);
    return handled.kind == Letter::Kind::message && other.kind == handled.kind &&
           other.from == handled.from && other.to == handled.to && !other.has_failed;
  };
  require(std::none_of(waiting_.begin(), place, is_overtaken), "messages",
          "an earlier one was overtaken by letter", id);
  if (!handled.recurs) waiting_.erase(place);
}

std::vector<db::EventRow> Ledger::read_events() {
  std::vector<db::EventRow> events = connection_->list_events({{}, last_event_, kAllRows})->rows;
  for (const db::EventRow& event : events) {
    require(event.position == ++last_event_, "feed", "a position is missing");
    const std::int64_t last = std::exchange(last_numbers_[event.id], event.number);
    require(event.number > last, "feed", "the numbers of a history do not increase");
    const bool begins_history =
        connection_->list_events({event.id, event.number - 1, 0})->before == db::EventCursor();
    require(begins_history || event.number == last + 1, "feed", "a history has a gap");
  }
  return events;
}

// Also notes the next runs and the notices that the save has added.
std::set<Id> Ledger::read_messages() {
  std::set<Id> stored;
  without_outcome_.clear();
  std::array<std::optional<TimePoint>, kMaxActors> expiries;
  const auto rows = *connection_->list_messages({.limit = kAllRows});
  for (const db::MessageRow& row : rows) {
    if (row.id == kProjectionId) continue;
    if (actor_of(row.id).expired != 0 && !row.message.key.is_sent()) continue;
    if (row.message.key.kind == db::RowKind::expiry) {
      require(!std::exchange(expiries[index_of(row.id)], time_in_world(row.due)), "expiry",
              "a state has two expiries");
      continue;
    }
    const Id id = letter_in(row);
    require(stored.insert(id).second, "messages", "two rows have letter", id);
    require(index_of(row.id) == letter(id).to, "messages", "wrong receiver of letter", id);
    if (letter(id).recurs) check_recurrence(id, row);
    if (!letter(id).is_activity)
      check_attempts(id, row);
    else if (db::is_unfinished_activity(db::decode_message_body(row.message.body)->message))
      without_outcome_.insert(id);
  }
  for (ActorIndex actor = 0; actor < kMaxActors; ++actor)
    require(actors_[actor].is_delayed
                ? expiries[actor] >= actors_[actor].expiry &&
                      expiries[actor] <= world_.now() + db::Expiry::kLongestDelay
                : expiries[actor] == actors_[actor].expiry,
            "expiry", "a state has the wrong expiry");
  return stored;
}

Id Ledger::letter_in(const db::MessageRow& row) const {
  const db::Value message = db::decode_message_body(row.message.body)->message;
  if (goakt::StoredActivity activity; message.type == activity.GetTypeName())
    return activity.ParseFromString(message.bytes) ? number_in({{}, activity.request().value()})
                                                   : 0;
  if (goakt::ActivityFailed failed; message.type == failed.GetTypeName())
    return failed.ParseFromString(message.bytes) ? number_in({{}, failed.request().value()}) : 0;
  goakt::DeliveryFailed notice;
  if (message.type != notice.GetTypeName()) return number_in(message);
  static_cast<void>(notice.ParseFromString(message.bytes));
  return letter(number_in({{}, notice.message().value()})).notice;
}

// From here on, the letter stands for the run that is stored.
void Ledger::check_recurrence(Id id, const db::MessageRow& row) {
  Letter& reminder = letters_[id - 1];
  const TimePoint planned = time_in_world(db::Recurrence::decode(row.message.schedule)->planned);
  const TimePoint previous = std::exchange(reminder.planned, planned).value_or(planned);
  if (!std::exchange(reminder.is_applied, false))
    return require(planned == previous, "recurrence", "a run was lost of letter", id);
  require(planned > previous && (planned - previous) % reminder.delay == 0s &&
              planned <= world_.now() + reminder.delay && time_in_world(row.due) == planned,
          "recurrence", "the next run has the wrong time for letter", id);
  if (planned > previous + reminder.delay) count(Race::missed_runs);
  reminder.due = std::max(planned, world_.now());
}

void Ledger::check_attempts(Id id, const db::MessageRow& row) {
  const Letter& message = letter(id);
  const bool is_given_up =
      message.max_attempts > 0 && row.message.attempts >= message.max_attempts + message.retries;
  require(row.is_dead_letter == is_given_up, "attempts", "wrong number of attempts of letter", id);
  if (!is_given_up) return;
  if (!notices_.insert(message.notice).second) {
    if (message.retries > 0) count(Race::dead_letter_fails_again);
    return;
  }
  log("letter " + std::to_string(id) + " is a dead letter");
  letters_[message.notice - 1].due = world_.now();
  waiting_.push_back(message.notice);
}

void Ledger::retry_dead_letters() {
  const auto rows = *connection_->list_messages({.only_dead_letters = true, .limit = kAllRows});
  for (const db::MessageRow& row : rows) {
    // The retry would be owed to a state that the ledger has ended, but that is still stored.
    if (actor_of(row.id).expired != 0) continue;
    const Id id = letter_in(row);
    log("an operator retries letter " + std::to_string(id));
    ++letters_[id - 1].retries;
    require(*connection_->retry_message(row), "attempts", "there is no row for letter", id);
  }
}

void Ledger::on_verify(const db::Verify& verify, bool is_verified) {
  log("verify of " + verify.id + (is_verified ? "" : " is refused"));
  if (verify.id == kProjectionId) return;
  require(is_verified == (actor_of(verify.id).token == verify.token), "fencing",
          "a verify has the wrong result");
}

void Ledger::on_prune() {
  log("prune");
  for (Actor& actor : actors_)
    if (actor.history.back() == 0 && actor.expired == 0) actor.token.reset();
}

// -- The end

void Ledger::check_tells() {
  for (const auto& [id, process] : process_of_) {
    const Letter& tell = letter(id);
    if (tell.kind != Letter::Kind::tell || tell.is_applied || tell.is_dead_letter) continue;
    if (tell.key != 0 && tell.run == 0 && keys_[tell.key].last_run != 0) continue;  // a repetition
    require(tell.run != 0 && (tell.has_failed || !runs_[tell.run - 1].has_changes()),
            "dead letters", "there is no trace of tell", id);
  }
}

void Ledger::require(bool holds, const char* invariant, const char* what, Id number) {
  if (holds || violation_) return;
  violation_.emplace(invariant, what + (number == 0 ? "" : " " + std::to_string(number)) + " at " +
                                    world_.time_text());
}

void Ledger::log(const std::string& text) {
  if (!violation_) log_.push_back(world_.time_text() + ": " + text);
}

void Ledger::print_history(std::ostream& out) const {
  for (const std::string& line : log_) out << line << "\n";
}

}  // namespace sim::state
