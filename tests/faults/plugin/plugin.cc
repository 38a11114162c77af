// The actors of the fault suite. They write the history that tests/faults/checker.py reads.

#include <goakt/goakt.h>

#include <google/protobuf/empty.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstdlib>
#include <fcntl.h>
#include <string>
#include <string_view>
#include <unistd.h>

namespace {

// All processes of a machine have the same steady clock, which is also Python's time.monotonic().
std::string nanoseconds_now() {
  const auto time = std::chrono::steady_clock::now().time_since_epoch();
  return std::to_string(std::chrono::nanoseconds(time).count());
}

// Identifies the call that has spawned an actor, also after a move or a relocation.
class Origin final : public goakt::Dependency {
 public:
  std::string id() const override { return "origin"; }

  std::string type_name() const override { return "faults.Origin"; }

  goakt::Result<std::string> marshal() const override { return text; }

  goakt::Status unmarshal(std::string_view bytes) override {
    text = bytes;
    return {};
  }

  std::string text;
};

// Appends a line to the file $FAULTS_HISTORY for each message. Its timer reveals an instance to
// which no node sends anything.
class Witness final : public goakt::Actor {
  struct Tick {};

  void begin(const goakt::PostStart&, goakt::ReceiveContext& ctx) {
    record(ctx);
    ctx.schedule(Tick{}, std::chrono::milliseconds(200), "tick");
  }

  void tick(const Tick&, goakt::ReceiveContext& ctx) { record(ctx); }

  google::protobuf::StringValue identify(const google::protobuf::Empty&,
                                         goakt::ReceiveContext& ctx) {
    record(ctx);
    google::protobuf::StringValue reply;
    reply.set_value(instance_);
    return reply;
  }

  void record(goakt::ReceiveContext& ctx) const {
    const std::string time = nanoseconds_now();
    static const int file = ::open(std::getenv("FAULTS_HISTORY"), O_WRONLY | O_APPEND | O_CLOEXEC);
    const std::string line = time + " " + std::string(ctx.self().name()) + " " +
                             dynamic_cast<const Origin&>(*ctx.dependency("origin")).text + " " +
                             instance_ + "\n";
    if (::write(file, line.data(), line.size()) < 0) std::abort();
  }

  const std::string instance_ = std::string(std::getenv("FAULTS_NODE")) + "/" + nanoseconds_now();

 public:
  // Each object is meant to be a new instance.
  static constexpr bool is_stateless = true;
  static constexpr auto handles =
      goakt::handlers(&Witness::begin, &Witness::tick, &Witness::identify);
  static constexpr auto exposes = goakt::messages<google::protobuf::Empty>();
};

}  // namespace

GOAKT_PLUGIN("faults", plugin) {
  plugin.dependency<Origin>();
  plugin.actor<Witness>("faults.witness");
}
