#include "tests/simulation/state/actors.h"

#include "goakt/actor/system.h"
#include "goakt/durable/activities/activity.h"
#include "goakt/durable/durable.h"
#include "goakt/durable/storage/activation.h"
#include "goakt/durable/storage/delivery_failed.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/transactions/durability.h"
#include "tests/simulation/state/races.h"

#include <google/protobuf/wrappers.pb.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace sim::state {

using namespace std::chrono_literals;

namespace {

using goakt::Pid;
using goakt::ReceiveContext;
using Number = google::protobuf::UInt64Value;      // a letter or an event
using SlowNumber = google::protobuf::UInt32Value;  // a letter whose handler waits first

constexpr std::string_view kObserver = "observer";
constexpr std::string_view kTopic = "outputs";
constexpr double kSlowLetters = 0.15;
// All letters with one key are the same message, so their numbers are in the context.
constexpr std::string_view kAttempt = "attempt";
constexpr std::string_view kRejectedBy = "rejected by run ";

template <class M>
M wrap(Id id) {
  M message;
  message.set_value(static_cast<decltype(message.value())>(id));
  return message;
}

// Returns the letter of a message with that number and context.
Id letter_of(Id number, const goakt::MessageContext* context) {
  if (context == nullptr || context->idempotency_key.empty()) return number;
  return std::stoull(*context->find(kAttempt));
}

goakt::Error rejection_by(Id run, ErrorCode code) {
  return goakt::Error(code, std::string(kRejectedBy) + std::to_string(run));
}

// Shows the state that a run has seen and left.
struct Output {
  Id run;
};

class Observer final : public goakt::Actor {
 public:
  explicit Observer(Scene* scene) : scene_(*scene) {}

  Status pre_start(goakt::Context& ctx) override {
    ctx.subscribe(kTopic);
    return {};
  }

  void receive(ReceiveContext& ctx) override {
    if (const auto* output = ctx.message<Output>()) scene_.ledger.on_output(output->run);
    ctx.response(goakt::Ack());
  }

 private:
  Scene& scene_;
};

// Calls a service that is slow, fails or refuses. Its request and its result are its letter.
struct Errand {
  static constexpr std::string_view kind = "errand";
  static constexpr Duration kTimeout = 2s;

  // Of one process. Each running attempt holds a copy of the token.
  struct Slots {
    std::size_t limit;
    std::shared_ptr<int> token = std::make_shared<int>();
  };

  goakt::Task<Result<Number>> run(const Number& letter, goakt::ActivityContext& ctx) {
    const std::shared_ptr<int> held = slots->token;
    scene->ledger.require(static_cast<std::size_t>(held.use_count() - 1) <= slots->limit, "slots",
                          "the concurrency is exceeded by letter", letter.value());
    scene->ledger.on_attempt(letter.value(), ctx.id());
    const Duration takes = scene->world.up_to(scene->trouble(0.6) ? kTimeout + 500ms : 10ms);
    const Status slept = co_await ctx.sleep(takes);
    if (!slept || scene->trouble(0.2)) co_return goakt::fail(ErrorCode::connection_lost);
    if (scene->chance(0.1))
      co_return goakt::unexpected(goakt::final_error(goakt::Error(ErrorCode::invalid_message)));
    co_return letter;
  }

  Scene* scene;
  std::shared_ptr<const Slots> slots;
};

class Subject : public goakt::Durable<google::protobuf::StringValue> {
  // Only a const handler can leave a key unused, but each run decides at random whether it writes.
  void handle(const Number& number, ReceiveContext& ctx) const {
    const Id letter = letter_of(number.value(), ctx.context().get());
    ledger_.on_handler(letter, ctx.request_id());
    Subject& self = const_cast<Subject&>(*this);
    self.act(self.plan(letter, false), ctx);
  }

  goakt::Task<> handle_slowly(const SlowNumber& number, ReceiveContext& ctx) {
    const Id letter = letter_of(number.value(), ctx.context().get());
    ledger_.on_handler(letter, ctx.request_id());
    return wait_and_act(letter, ctx);
  }

  goakt::Task<> wait_and_act(Id letter, ReceiveContext& ctx) {
    const goakt::Task<> waiting = wait(letter, ctx);
    co_await waiting;
    const Run run = plan(letter, true);
    const Id id = act(run, ctx);
    if (run.refusal != ErrorCode::invalid_argument) co_return;
    const Status slept = co_await ctx.sleep(1ms);
    ledger_.require(!slept, "rollback", "a handler has waited after a change");
    ctx.reject(rejection_by(id, ErrorCode::invalid_argument));
  }

  void handle_notice(const goakt::DeliveryFailed& notice, ReceiveContext& ctx) {
    Number original;
    static_cast<void>(original.ParseFromString(notice.message().value()));
    const Letter& failed = ledger_.letter(original.value());
    ledger_.require(notice.receiver() == id_of(failed.to), "attempts",
                    "a notice has the wrong receiver of letter", original.value());
    act(plan(failed.notice, false), ctx);
  }

  void handle_acceptance(const goakt::ActivityAccepted&) {
    ledger_.require(false, "activities", "a result was not stored");
  }

  goakt::Task<> handle_failure(const goakt::ActivityFailed& failed, ReceiveContext& ctx) {
    Number letter;
    static_cast<void>(failed.request().UnpackTo(&letter));
    ledger_.require(failed.id() == ledger_.letter(letter.value()).activity_id, "activities",
                    "a failure precedes the first attempt of letter", letter.value());
    ledger_.on_handler(letter.value(), ctx.request_id(), /*is_failure=*/true);
    return wait_and_act(letter.value(), ctx);
  }

 public:
  static constexpr auto handles =
      goakt::handlers(&Subject::handle, &Subject::handle_slowly, &Subject::handle_notice,
                      &Subject::handle_acceptance, &Subject::handle_failure);

  Subject(Scene* scene, Pid observer)
      : scene_(*scene), ledger_(scene->ledger), observer_(observer) {
    for (ActorIndex actor = 0; actor < kMaxActors; ++actor)
      created_at_[actor] = ledger_.position(actor);
  }

  Status pre_start(goakt::Context& ctx) override {
    actor_ = index_of(ctx.grain().name());
    life_ = ledger_.on_start(actor_, seen(), created_at_[actor_]);
    return {};
  }

  goakt::Task<Status> pre_start_async(ReceiveContext& ctx) override {
    if (!scene_.trouble(0.2)) co_return Status();
    const Duration delay = scene_.world.up_to(300ms);
    const Status slept = co_await ctx.sleep(delay);
    if (slept && scene_.chance(0.7)) co_return Status();
    co_return goakt::fail(ErrorCode::init_failure);
  }

  Status post_stop(goakt::Context& ctx) override {
    const goakt::internal::Cell& cell = *goakt::internal::PidAccess::cell(ctx.self());
    if (durability_of(cell)->has_due_message())
      count(cell.has(goakt::internal::kPassivating) ? Race::deactivation_with_messages
                                                    : Race::stop_with_messages);
    // A hook has no request of its own, so its output may be outdated.
    const Run hook{.life = life_, .saw = seen(), .may_be_outdated = true};
    if (scene_.chance(0.5)) static_cast<void>(observer_.tell(Output{ledger_.add(hook)}));
    return {};
  }

 private:
  Id seen() const { return std::strtoull(state().value().c_str(), nullptr, 10); }

  // The handler goes on even if its wait is cancelled.
  goakt::Task<> wait(Id letter, ReceiveContext& ctx) {
    const Output output{ledger_.add(Run{.before = letter, .life = life_, .saw = seen()})};
    const std::size_t how = scene_.below(3);
    if (const Duration takes = ledger_.letter(letter).script.takes; takes.count() > 0) {
      const Status slept = co_await ctx.sleep(takes);
      static_cast<void>(slept);
    } else if (how == 0) {
      ledger_.on_side_effect(letter);
      const auto reply = co_await ctx.ask(observer_, output, 2s);
      static_cast<void>(reply);
    } else if (how == 1) {
      ledger_.on_side_effect(letter);
      const auto task = [&ledger = ledger_, output] { ledger.check_output(output.run); };
      const auto result = co_await ctx.offload(task);
      static_cast<void>(result);
    } else {
      if (scene_.chance(0.5)) {
        ledger_.on_side_effect(letter);
        ctx.tell(observer_, output);
      }
      const Duration delay = scene_.world.up_to(scene_.is_calm ? 2ms : 100ms);
      const Status slept = co_await ctx.sleep(delay);
      static_cast<void>(slept);
    }
  }

  Run plan(Id letter, bool can_wait) {
    const bool is_durable = ledger_.letter(letter).is_durable();
    Run run{.letter = letter, .life = life_, .saw = seen()};
    if (const Script& script = ledger_.letter(letter).script; script.sends || script.throws) {
      run.writes = true;
      run.sends = script.sends.value_or(std::vector<Id>());
      if (script.throws && !ledger_.letter(letter).has_failed) run.refusal = ErrorCode::panic;
      return run;
    }
    // After the faults, a reply must prove that the activation is not fenced, as a cached read does
    // not.
    const bool must_change = is_durable || (scene_.is_calm && has_cached_reads(actor_));
    if (must_change || scene_.chance(0.6)) {
      run.erases = scene_.chance(0.06);
      run.writes = scene_.chance(run.erases ? 0.2 : 0.85);
      run.records = !run.writes || run.erases || scene_.chance(0.4);
      if (scene_.chance(0.15)) run.cancels = scene_.chance(0.3) ? activity_row() : reminder_name();
      if (ledger_.letter(letter).recurs && !scene_.trouble(0.9))
        run.cancels = ledger_.letter(letter).reminder;
      if (!is_durable || scene_.trouble(0.4)) plan_letters(run);
    }
    if (scene_.trouble(scene_.failed_handlers)) {
      run.refusal = scene_.one_of({ErrorCode::invalid_message, ErrorCode::panic});
      if (run.writes && scene_.chance(0.3)) run.refusal = ErrorCode::state_too_large;
      if (can_wait && run.has_changes() && scene_.chance(0.3))
        run.refusal = ErrorCode::invalid_argument;
    }
    run.forwards = !is_durable && scene_.chance(0.1);
    return run;
  }

  void plan_letters(Run& run) {
    const ActorIndex to = scene_.below(scene_.actors);
    const std::size_t messages = scene_.trouble(0.0005)
                                     ? db::Activation::kMaxFetched + 20
                                     : scene_.one_of<std::size_t>({0, 0, 0, 1, 3});
    for (std::size_t i = 0; i < messages; ++i) run.sends.push_back(plan_message(to));
    if (scene_.trouble(0.15)) {
      Letter activity{Letter::Kind::reminder, actor_, actor_, activity_row()};
      activity.is_activity = true;
      run.sends.push_back(ledger_.add(std::move(activity)));
    }
    if (!scene_.chance(0.3)) return;
    const Duration delay = std::chrono::milliseconds(scene_.one_of({0, 0, 100, 2'000}));
    Letter reminder{Letter::Kind::reminder, actor_, actor_, reminder_name(), delay};
    reminder.recurs = delay > 0ms && scene_.trouble(0.5);
    run.sends.push_back(ledger_.add(std::move(reminder)));
  }

  Id plan_message(ActorIndex to) {
    Letter message{Letter::Kind::message, to, actor_};
    if (scene_.trouble(0.3)) {
      message.max_attempts = scene_.one_of({1, 1, 2});
      // A notice has no order among other letters.
      message.notice = ledger_.add(Letter{
          .kind = Letter::Kind::message, .to = actor_, .from = kMaxActors, .has_failed = true});
    }
    return ledger_.add(std::move(message));
  }

  std::string reminder_name() { return scene_.one_of({"first", "second"}); }

  std::string activity_row() {
    return goakt::storage::label_of({goakt::storage::RowKind::activity, reminder_name()});
  }

  Id act(const Run& run, ReceiveContext& ctx) {
    const Id id = ledger_.add(run);
    const bool shows_first = scene_.chance(0.5);
    if (shows_first) show(id, run.letter, ctx);
    make_changes(run, id);
    if (!shows_first) show(id, run.letter, ctx);
    if (run.refusal == ErrorCode::panic) throw std::runtime_error("planned");
    if (run.refusal == ErrorCode::invalid_message)
      ctx.reject(rejection_by(id, *run.refusal));
    else if (run.forwards)
      ctx.forward(observer_);
    else
      ctx.response(wrap<Number>(id));
    return id;
  }

  void make_changes(const Run& run, Id id) {
    if (run.erases) erase();
    if (run.writes) change().set_value(std::to_string(id));
    if (run.refusal == ErrorCode::state_too_large)
      change().mutable_value()->append(Scene::kMaxSize, ' ');
    if (run.records) record(wrap<Number>(id));
    if (const auto key = goakt::storage::key_of_label(run.cancels);
        key.kind == goakt::storage::RowKind::activity)
      cancel_activity(key.name);
    else if (!run.cancels.empty())
      cancel_reminder(run.cancels);
    for (const Id letter : run.sends) {
      if (ledger_.letter(letter).is_activity)
        start_errand(letter);
      else if (ledger_.letter(letter).script.takes.count() > 0 || scene_.chance(kSlowLetters))
        store(ledger_.letter(letter), wrap<SlowNumber>(letter));
      else
        store(ledger_.letter(letter), wrap<Number>(letter));
    }
  }

  template <class M>
  void store(const Letter& letter, const M& message);

  void start_errand(Id letter) {
    start<Errand>(this, goakt::storage::key_of_label(ledger_.letter(letter).reminder).name,
                  wrap<Number>(letter));
  }

  void show(Id run, Id letter, ReceiveContext& ctx) {
    const std::size_t how = scene_.below(8);
    if (how <= 3) ledger_.on_side_effect(letter);
    if (how == 0) ctx.tell(observer_, Output{run});
    if (how == 1) ctx.tell(kObserver, Output{run});
    if (how == 2) static_cast<void>(observer_.tell(Output{run}));
    if (how == 3) ctx.publish(kTopic, Output{run});
  }

  Scene& scene_;
  Ledger& ledger_;
  const Pid observer_;
  std::array<std::size_t, kMaxActors> created_at_{};  // Ledger::position of each actor
  ActorIndex actor_ = 0;
  Id life_ = 0;
};

struct VerifiedSubject final : Subject {
  using Subject::Subject;
  static constexpr std::string_view kind = "verified";
};

// Another version of that kind.
struct IndexedSubject final : Subject {
  using Subject::Subject;
  static constexpr std::string_view kind = "verified";
  static constexpr auto indexes = goakt::indexes("value");
};

struct CachedSubject final : Subject {
  using Subject::Subject;
  static constexpr std::string_view kind = "cached";
  static constexpr goakt::Reads reads = goakt::Reads::cached;
};

struct ExpiringSubject final : Subject {
  using Subject::Subject;
  static constexpr std::string_view kind = "expiring";
  static constexpr Duration time_to_live = kTimeToLive;
  static constexpr auto indexes = goakt::indexes("value");
};

template <class M>
void Subject::store(const Letter& letter, const M& message) {
  goakt::AttemptLimit limit;
  if (letter.max_attempts > 0) limit = max_attempts(this, letter.max_attempts);
  if (letter.recurs)
    remind_every(this, message, letter.delay, letter.reminder);
  else if (letter.kind == Letter::Kind::reminder)
    remind(this, message, letter.delay, letter.reminder);
  else if (has_cached_reads(letter.to))
    send<CachedSubject>(name_of(letter.to), message, limit);
  else if (has_time_to_live(letter.to))
    send<ExpiringSubject>(name_of(letter.to), message, limit);
  else
    send<VerifiedSubject>(name_of(letter.to), message, limit);
}

}  // namespace

Pid spawn_observer(goakt::ActorSystem& system, Scene& scene) {
  return *system.spawn<Observer>(kObserver, {}, &scene);
}

Status register_errand(goakt::ActorSystem& system, Scene& scene) {
  goakt::ActivityOptions options{.timeout = Errand::kTimeout,
                                 .attempts = scene.one_of({0, 1, 3}),
                                 .concurrency = scene.one_of<std::size_t>({1, 8}),
                                 .backoff = {100ms, 1s}};
  if (scene.chance(0.3))
    options.breaker = goakt::CircuitBreaker::Options{.min_requests = 3, .open_timeout = 1s};
  const auto slots = std::make_shared<const Errand::Slots>(Errand::Slots{options.concurrency});
  return system.register_activity<Errand>(options, &scene, slots);
}

Status register_durable(goakt::ActorSystem& system, Scene& scene, ActorIndex actor, Pid observer,
                        const goakt::GrainOptions& options) {
  if (has_cached_reads(actor))
    return system.register_grain<CachedSubject>(options, &scene, observer);
  if (has_time_to_live(actor))
    return system.register_grain<ExpiringSubject>(options, &scene, observer);
  if (scene.chance(0.6)) return system.register_grain<IndexedSubject>(options, &scene, observer);
  return system.register_grain<VerifiedSubject>(options, &scene, observer);
}

goakt::Message message_of(Scene& scene, Id letter) {
  if (const Id key = scene.ledger.letter(letter).key; key != 0) {
    goakt::Message message = has_const_handler(key) ? goakt::Message::of(wrap<Number>(key))
                                                    : goakt::Message::of(wrap<SlowNumber>(key));
    return std::move(message)
        .with_idempotency_key(std::to_string(key))
        .with_context(goakt::make_context({{std::string(kAttempt), std::to_string(letter)}}));
  }
  if (scene.chance(kSlowLetters)) return goakt::Message::of(wrap<SlowNumber>(letter));
  return goakt::Message::of(wrap<Number>(letter));
}

std::optional<Id> letter_in(const goakt::Message& message) {
  if (const auto* number = message.as<Number>())
    return letter_of(number->value(), message.get()->context);
  if (const auto* number = message.as<SlowNumber>())
    return letter_of(number->value(), message.get()->context);
  return {};
}

Id author_of(const Result<goakt::Message>& result) {
  if (result) return result->is<Number>() ? result->as<Number>()->value() : 0;
  const std::string text = result.error().message();
  return text.starts_with(kRejectedBy) ? std::stoull(text.substr(kRejectedBy.size())) : 0;
}

}  // namespace sim::state
