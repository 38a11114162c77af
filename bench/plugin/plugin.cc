// The grains that bench/rivals.py compares with Restate and workerd, and whose use of the database
// bench/whole_calls.py counts.
#include "goakt/activities.h"
#include "goakt/goakt.h"
#include "goakt/streams.h"
#include "rivals.pb.h"

#include <array>
#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

using namespace std::chrono_literals;

namespace rivals {

class Counter final : public goakt::Durable<Total> {
  Total add(const Add& m) {
    change().set_total(state().total() + m.n());
    return state();
  }

  Total get(const Get&) const { return state(); }

 public:
  static constexpr std::string_view kind = "counter";
  static constexpr auto handles = goakt::handlers(&Counter::add, &Counter::get);
  static constexpr auto exposes = goakt::messages<Add, Get>();
};

struct Settings {
  std::string service = "http://127.0.0.1:9900";
};

struct Post {
  static constexpr std::string_view kind = "post";
  goakt::Configured<Settings> settings;

  goakt::Task<goakt::Result<Done>> run(const Call& call, goakt::ActivityContext& ctx) {
    const std::string url = settings->service + "/" + call.path();
    return ctx.http().post<Done>(url, Book(), {{"Idempotency-Key", ctx.id()}});
  }
};

// Makes three bookings in turn, undoes them if one is refused, and records the outcome as an event.
class Saga final : public goakt::Durable<Progress> {
  static constexpr std::array kSteps{"flight", "car", "hotel"};

  goakt::Status book(const Book&) {
    proceed();
    return {};
  }

  void done(const Done&) {
    change().set_steps(state().steps() + (state().failed() ? -1 : 1));
    proceed();
  }

  void accepted(const goakt::ActivityAccepted&) { done(Done()); }

  void failed(const goakt::ActivityFailed&) {
    change().set_failed(true);
    proceed();
  }

  void proceed() {
    const auto steps = static_cast<std::size_t>(state().steps());
    if (steps == (state().failed() ? 0 : kSteps.size())) return record(state());
    Call call;
    call.set_path(state().failed() ? std::string("undo/") + kSteps[steps - 1] : kSteps[steps]);
    start<Post>(this, "step", call);
  }

 public:
  static constexpr std::string_view kind = "saga";
  static constexpr auto handles =
      goakt::handlers(&Saga::book, &Saga::done, &Saga::accepted, &Saga::failed);
};

// Starts the saga with the same name, and replies with its outcome. The saga itself cannot hold a
// reply until its activities have ended.
class Front final : public goakt::Actor {
  goakt::Task<goakt::Result<Progress>> book(const Book& m, goakt::ReceiveContext& ctx) {
    const goakt::GrainOf<Saga> saga(ctx.grain().name());
    auto once = goakt::with_key("book", m);
    GOAKT_CO_CHECK(co_await ctx.ask(saga, std::move(once), 20s));
    auto events = goakt::stream::history<Saga>(ctx.grain().name());
    const goakt::StoredEvent* outcome = co_await events.next(ctx);
    if (!outcome) co_return goakt::fail("rivals.Ended", "the history has ended");
    co_return *outcome->message.as<Progress>();
  }

 public:
  static constexpr std::string_view kind = "front";
  static constexpr auto handles = goakt::handlers(&Front::book);
  static constexpr auto exposes = goakt::messages<Book>();
};

// Passes a baton on in a durable message. The last relay reports its arrival to the service.
class Relay final : public goakt::Durable<Total> {
  goakt::Status pass(const Baton& baton) {
    change().set_total(state().total() + 1);
    if (baton.sends_left() == 0) {
      start<Post>(this, "arrival", Call());
    } else {
      Baton next;
      next.set_sends_left(baton.sends_left() - 1);
      send<Relay>(std::to_string(next.sends_left()), next);
    }
    return {};
  }

  void done(const Done&) {}

  void accepted(const goakt::ActivityAccepted&) {}

  void failed(const goakt::ActivityFailed&) {}

 public:
  static constexpr std::string_view kind = "relay";
  static constexpr auto handles =
      goakt::handlers(&Relay::pass, &Relay::done, &Relay::accepted, &Relay::failed);
  static constexpr auto exposes = goakt::messages<Baton>();
};

}  // namespace rivals

GOAKT_PLUGIN("rivals", plugin) {
  const auto settings = plugin.settings<rivals::Settings>(
      "rivals", {{"service", &rivals::Settings::service, {.doc = "URL of the booking service"}}});
  plugin.activity<rivals::Post>({.timeout = 10s, .attempts = 0}, settings);
  plugin.grain<rivals::Counter>();
  plugin.grain<rivals::Saga>();
  plugin.grain<rivals::Front>();
  plugin.grain<rivals::Relay>();
}
