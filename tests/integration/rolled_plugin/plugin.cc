// The actors of the tests of rolls. A site has the descendants "device",
// "device/sensor" and "pool", which is a router. Its sender numbers the messages for each of them.

#include <goakt/actor/router.h>
#include <goakt/goakt.h>

#include <google/protobuf/empty.pb.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>

namespace {

using namespace std::chrono_literals;
using goakt::ReceiveContext;
using google::protobuf::Empty;
using google::protobuf::Struct;
using Numbered = google::protobuf::Int64Value;
using Routed = google::protobuf::Int32Value;
using Alarm = google::protobuf::UInt64Value;
using Path = google::protobuf::StringValue;
using Burst = google::protobuf::UInt32Value;
using Switch = google::protobuf::BoolValue;

// An actor whose state is a set of named counts, which the test reads.
class Counting : public goakt::Actor {
 public:
  std::optional<std::string> save_snapshot() const override { return counts_.SerializeAsString(); }

  goakt::Status restore_snapshot(std::string_view snapshot) override {
    if (counts_.ParseFromString(std::string(snapshot))) return {};
    return goakt::fail("rolled.Damaged", "the snapshot cannot be parsed");
  }

  Struct counts(const Empty&) const { return counts_; }

 protected:
  // Returns the count before the addition.
  std::int64_t add(const std::string& name, std::int64_t amount = 1) {
    google::protobuf::Value& count = (*counts_.mutable_fields())[name];
    const auto before = static_cast<std::int64_t>(count.number_value());
    count.set_number_value(static_cast<double>(before + amount));
    return before;
  }

 private:
  Struct counts_;
};

class Routee final : public goakt::Actor {
  void pass_on(const Routed& m, ReceiveContext& ctx) { ctx.tell(ctx.parent().parent(), Routed(m)); }

 public:
  static constexpr auto handles = goakt::handlers(&Routee::pass_on);
};

class Level final : public Counting {
  void begin(const goakt::PostStart&, ReceiveContext& ctx) {
    const std::string name(ctx.self().name());
    if (name == "sensor") return;
    const bool is_site = name != "device";
    if (!ctx.spawn<Level>(is_site ? "device" : "sensor", {.long_lived = true})) add("failedSpawns");
    if (is_site && !ctx.spawn<goakt::Router<Routee>>("pool", {.long_lived = true},
                                                     goakt::RouterOptions{.size = 2}))
      add("failedSpawns");
  }

  // No PostStart sets these timers again, and several are pending at any time.
  void take(const Numbered& m, ReceiveContext& ctx) {
    if (add("numbered") != m.value()) add("disordered");
    if (m.value() % 20 != 0) return;
    Alarm alarm;
    alarm.set_value(static_cast<std::uint64_t>(add("timersSet")));
    ctx.schedule_once(alarm, 1s, std::to_string(m.value()));
  }

  // The routees keep no order among themselves. The sums show a loss that a duplicate would hide.
  void take_routed(const Routed& m) {
    add("routed");
    add("routedSum", m.value());
  }

  void ring(const Alarm& m) {
    add("timersFired");
    add("timersSum", static_cast<std::int64_t>(m.value()));
  }

  Burst fill_device(const Burst& m, ReceiveContext& ctx) {
    const std::string device = std::string(ctx.self().name()) + "/device";
    Numbered numbered;
    for (; numbered.value() < m.value(); numbered.set_value(numbered.value() + 1))
      ctx.tell(device, Numbered(numbered));
    return m;
  }

  Path watch(const Path& m, ReceiveContext& ctx) {
    ctx.watch(m.value());
    return m;
  }

  void mourn(const goakt::Terminated&) { add("terminated"); }

  Struct read(const Empty& m) const { return counts(m); }

 public:
  static constexpr auto handles =
      goakt::handlers(&Level::begin, &Level::take, &Level::take_routed, &Level::ring, &Level::watch,
                      &Level::fill_device, &Level::mourn, &Level::read);
};

// Its name is that of its site, after "to-".
class Sender final : public Counting {
  Switch set(const Switch& m, ReceiveContext& ctx) {
    if (m.value())
      ctx.schedule(Alarm(), 20ms, "round");
    else
      ctx.cancel_schedule("round");
    return m;
  }

  // It never waits, so it has tells on their way whenever it or its site moves.
  void send_round(const Alarm&, ReceiveContext& ctx) {
    const std::string site = std::string(ctx.self().name()).substr(3);
    const std::array<std::string, 3> paths = {site, site + "/device", site + "/device/sensor"};
    for (int i = 0; i < 2; ++i) {
      Numbered numbered;
      numbered.set_value(add("sent"));
      for (const std::string& path : paths) ctx.tell(path, Numbered(numbered));
      Routed routed;
      routed.set_value(static_cast<std::int32_t>(numbered.value()));
      ctx.tell(site + "/pool", routed);
    }
  }

  Struct read(const Empty& m) const { return counts(m); }

 public:
  static constexpr auto handles = goakt::handlers(&Sender::set, &Sender::send_round, &Sender::read);
};

// The fault of this release, for tests/integration/test_roll_judgement.py.
bool has_fault(std::string_view name) {
  const char* const fault = std::getenv("ROLLED_FAULT");
  return fault != nullptr && name == fault;
}

// It counts its calls. Only the kind with `kIsFaulty` has the fault.
template <bool kIsFaulty>
class Calls final : public Counting {
  static bool fails(std::string_view name) { return kIsFaulty && has_fault(name); }

  void call(const Numbered& m, ReceiveContext& ctx) {
    if (fails("throw") || fails("outage") || (fails("flaky") && m.value() % 5 == 0))
      throw std::runtime_error("the total is wrong");
    if (fails("refuse") && m.value() % 10 != 0)
      return ctx.reject(goakt::fail("rolled.SoldOut", "nothing is left").value());
    if (fails("hang")) std::this_thread::sleep_for(1h);
    add("calls");
    ctx.response(Numbered(m));
  }

  Struct read(const Empty& m) const { return counts(m); }

 public:
  goakt::Status pre_start(goakt::Context&) override {
    if (fails("start")) return goakt::fail("rolled.Unconfigured", "a setting is missing");
    return {};
  }

  goakt::Status restore_snapshot(std::string_view snapshot) override {
    if (fails("snapshot")) return goakt::fail("rolled.Damaged", "the format is unknown");
    return Counting::restore_snapshot(snapshot);
  }

  static constexpr auto handles = goakt::handlers(&Calls::call, &Calls::read);
};

}  // namespace

GOAKT_PLUGIN("rolled", plugin) {
  plugin.actor<Level>("rolled.site", {.long_lived = true});
  plugin.actor<Sender>("rolled.sender", {.long_lived = true});
  const auto resumes = std::make_shared<goakt::Supervisor>();
  resumes->any_error(goakt::Directive::resume);
  plugin.actor<Calls<true>>("rolled.faulty", {.long_lived = true, .supervisor = resumes});
  plugin.actor<Calls<true>>("rolled.fragile", {.long_lived = true});
  const auto restarts = std::make_shared<goakt::Supervisor>();
  restarts->any_error(goakt::Directive::restart);
  plugin.actor<Calls<true>>("rolled.restarting", {.long_lived = true, .supervisor = restarts});
  plugin.actor<Calls<false>>("rolled.sound", {.long_lived = true, .supervisor = resumes});
}
