// The grains that bench/rivals.py compares with Restate and workerd, and whose use of the database
// bench/whole_calls.py counts.
#include "goakt/activities.h"
#include "goakt/goakt.h"
#include "rivals.pb.h"

#include <array>
#include <chrono>
#include <cstddef>
#include <iterator>
#include <string>
#include <string_view>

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

// Makes three bookings in turn, undoes them if one is refused, and replies with the outcome. Like a
// workflow of Restate, it runs once for each name: a repeated call waits for the same outcome.
class Saga final : public goakt::Durable<Trip> {
  static constexpr std::array kSteps{"flight", "car", "hotel"};

  goakt::Result<goakt::Deferred<Progress>> book(const Book&) {
    if (has_ended()) return progress();
    if (state().callers().empty()) start_step();
    return defer_reply(change().add_callers());
  }

  void done(const Done&) {
    change().mutable_progress()->set_steps(progress().steps() + (progress().failed() ? -1 : 1));
    proceed();
  }

  void accepted(const goakt::ActivityAccepted&) { done(Done()); }

  void failed(const goakt::ActivityFailed&) {
    change().mutable_progress()->set_failed(true);
    proceed();
  }

  void proceed() {
    if (!has_ended()) return start_step();
    for (std::string& caller : *change().mutable_callers()) complete_reply(&caller, progress());
    change().clear_callers();
  }

  void start_step() {
    const auto steps = static_cast<std::size_t>(progress().steps());
    Call call;
    call.set_path(progress().failed() ? std::string("undo/") + kSteps[steps - 1] : kSteps[steps]);
    start<Post>(this, "step", call);
  }

  const Progress& progress() const { return state().progress(); }

  bool has_ended() const {
    return progress().steps() == (progress().failed() ? 0 : std::ssize(kSteps));
  }

 public:
  static constexpr std::string_view kind = "saga";
  static constexpr goakt::Timespan max_deferral = 1h;
  static constexpr auto handles =
      goakt::handlers(&Saga::book, &Saga::done, &Saga::accepted, &Saga::failed);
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
  plugin.grain<rivals::Relay>();
}
