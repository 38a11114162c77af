#include "goakt/cluster/gossip/io/memberlist_service.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/random.h"
#include "goakt/cluster/gossip/io/addresses.h"
#include "goakt/cluster/gossip/io/internal/connection_watch.h"
#include "goakt/cluster/gossip/io/internal/net_transport.h"
#include "goakt/cluster/gossip/memberlist.h"
#include "goakt/net/connect.h"
#include "goakt/net/loop.h"
#include "goakt/net/port_check.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace goakt::gossip {

using namespace std::chrono_literals;

namespace {

constexpr auto kKeepAliveInterval = 1s;

}  // namespace

// Implements MemberlistService on an event loop with its own thread. The public functions are
// thread-safe, and all other functions run on the loop's thread. The loop stops before this object
// is destroyed, so tasks on the loop may refer to the object.
class MemberlistService::Impl final : private Delegate {
 public:
  explicit Impl(MemberlistServiceOptions options) : options_(std::move(options)) {}

  Status start(Config config);
  void stop();

  template <class Call>
  void call(Call call, Done done) {
    loop().post([this, call = std::move(call), done = std::move(done)]() mutable {
      if (!memberlist_) return;
      const auto id = call(*memberlist_);
      if (done) calls_.emplace(id, std::move(done));
      execute_outputs();
    });
  }

  std::vector<MemberInfo> members() const {
    MutexLock lock(mutex_);
    return members_;
  }

  GossipStats stats();
  void keep_alive(std::map<net::Endpoint, std::string> greetings,
                  std::function<void(std::set<net::Endpoint>)> done);

  // Runs the task on the loop's thread and waits for it. Returns false, without running it, if the
  // service has stopped.
  bool run_and_wait(const std::function<void(Memberlist&)>& task);

  const net::Endpoint& local() const { return transport_.local(); }

  const net::Loop& loop() const { return loop_; }

  const MemberlistServiceOptions& options() const { return options_; }

 private:
  Status open(Config config);
  void execute_outputs();
  void arm_timer();
  void on_timer();

  Status check_member(const std::string& name, std::string_view meta) override {
    return options_.check_member ? options_.check_member(name, meta) : Status();
  }

  void execute(SendPacket& packet) { transport_.execute(packet); }

  void execute(OpenStream& open) { transport_.execute(open); }

  void execute(WriteStream& write) { transport_.execute(write); }

  void execute(CloseStream& close) { transport_.execute(close); }

  void report_change(const std::vector<MemberEvent>& events);
  // Keeps connections to the members that this one observes.
  void observe(const std::vector<MemberInfo>& members);
  // Chooses the connections for packets over TCP, and the timings of probes that these allow.
  void adapt_transport();

  void execute(const UserData& data) {
    if (options_.on_data) options_.on_data(data.bytes);
  }

  void execute(const UserRequest& request) {
    if (options_.on_request) return options_.on_request(request);
    memberlist_->stream_closed(NetTransport::now(), request.stream);
  }

  void execute(const StreamRejected& rejected) {
    if (options_.on_rejected) options_.on_rejected(rejected);
  }

  void execute(const CallDone& done) {
    if (const auto call = calls_.extract(done.call)) call.mapped()(done);
  }

  void execute(const MemberEvent&) {}  // See report_change().

  const MemberlistServiceOptions options_;
  // As it was at the start.
  Config config_;
  std::optional<Memberlist> memberlist_;
  std::map<CallId, Done> calls_;
  // The deadline for which the timer is set.
  std::optional<TimePoint> armed_;
  std::uint64_t revision_ = 0;  // of the table that on_change has got
  mutable Mutex mutex_;
  std::vector<MemberInfo> members_ GOAKT_GUARDED_BY(mutex_);
  std::atomic<bool> stopped_ = false;
  net::LoopThread loop_{{.name = "goakt-gossip"}};
  NetTransport transport_{loop_, options_, [this] { execute_outputs(); }};
  std::optional<net::Timer> timer_;
  std::optional<ConnectionWatch> connections_;
  // Those of keep_alive(), by their addresses as text.
  std::optional<ConnectionWatch> kept_alive_;
};

Status MemberlistService::Impl::start(Config config) {
  Completion<> started;
  loop().post([&] { started.finish(open(std::move(config))); });
  return started.wait();
}

Status MemberlistService::Impl::open(Config config) {
  GOAKT_CHECK(transport_.listen());
  if (config.advertise.ip.empty()) config.advertise = from_net(transport_.local());
  config.bind_port = transport_.local().port();
  GOAKT_CHECK(config.validate());
  config_ = config;
  memberlist_.emplace(std::move(config), static_cast<Delegate&>(*this), Rng::entropy());
  transport_.attach(*memberlist_);
  timer_.emplace(loop());
  net::ConnectOptions idle{.tls = options_.client_tls};
  idle.handshake_grace = idle.timeout;  // A second attempt would add to the work of a busy member.
  if (options_.observed_at)
    connections_.emplace(loop(), idle, [this](const std::string& member) {
      memberlist_->connection_lost(NetTransport::now(), member);
      execute_outputs();
    });
  idle.connection.keep_alive = kKeepAliveInterval;
  // The kernel checks this when the second keepalive is due.
  idle.connection.delivery_timeout = Duration(kKeepAliveInterval) * 3 / 2;
  kept_alive_.emplace(loop(), idle, [](const std::string&) {});
  memberlist_->start(NetTransport::now());
  execute_outputs();
  return {};
}

void MemberlistService::Impl::stop() {
  if (stopped_.exchange(true)) return;
  loop().post([this] {
    if (memberlist_) {
      memberlist_->stop(NetTransport::now());
      execute_outputs();
    }
    timer_.reset();
    connections_.reset();
    kept_alive_.reset();
    transport_.close();
  });
  loop_.stop();
}

bool MemberlistService::Impl::run_and_wait(const std::function<void(Memberlist&)>& task) {
  Completion<bool> done;
  // The loop runs all tasks that it has accepted, even if it is stopped in the meantime.
  if (!loop().post([&] {
        if (memberlist_) task(*memberlist_);
        done.finish(memberlist_.has_value());
      }))
    return false;
  return done.wait().value_or(false);
}

static std::vector<MemberStatus> statuses_of(const MemberTable& table) {
  const auto steady = NetTransport::now();
  const auto wall = SystemClock::instance().wall();
  std::vector<MemberStatus> statuses;
  for (const auto& member : table) {
    const auto age = std::chrono::duration_cast<WallTime::duration>(steady - member->changed);
    statuses.push_back({*member, wall - age});
  }
  return statuses;
}

GossipStats MemberlistService::Impl::stats() {
  GossipStats stats;
  run_and_wait([&](const Memberlist& memberlist) {
    stats.members = statuses_of(memberlist.membership().table());
    stats.counters = memberlist.counters();
    stats.health = memberlist.health();
    stats.queued = memberlist.membership().queue().size();
  });
  std::sort(stats.members.begin(), stats.members.end(),
            [](const MemberStatus& a, const MemberStatus& b) { return a.name < b.name; });
  return stats;
}

void MemberlistService::Impl::keep_alive(std::map<net::Endpoint, std::string> greetings,
                                         std::function<void(std::set<net::Endpoint>)> done) {
  loop().post([this, greetings = std::move(greetings), done = std::move(done)] {
    if (!kept_alive_) return;
    std::map<std::string, ConnectionWatch::Target> targets;
    for (const auto& [address, greeting] : greetings)
      targets[address.to_string()] = {address, greeting};
    kept_alive_->set_members(targets);
    std::set<net::Endpoint> open;
    for (const auto& [text, target] : targets)
      if (kept_alive_->is_connected(text)) open.insert(target.address);
    done(std::move(open));
  });
}

void MemberlistService::Impl::execute_outputs() {
  // Executing an output may give the memberlist an input, which may produce more outputs.
  for (;;) {
    auto outputs = memberlist_->take_outputs();
    std::vector<MemberEvent> events;
    for (auto& output : outputs)
      if (auto* const event = std::get_if<MemberEvent>(&output))
        events.push_back(std::move(*event));
    report_change(events);
    if (outputs.empty()) break;
    for (auto& output : outputs) std::visit([this](auto& one) { execute(one); }, output);
  }
  arm_timer();
}

void MemberlistService::Impl::arm_timer() {
  const auto due = memberlist_->wakeup();
  if (!timer_ || due == armed_) return;
  armed_ = due;
  if (due)
    timer_->start(std::max<Duration>(*due - NetTransport::now(), Duration::zero()),
                  [this] { on_timer(); });
  else
    timer_->cancel();
}

void MemberlistService::Impl::on_timer() {
  // The loop first reads what waits in the sockets. If the process was suspended, that may contain
  // refutations of suspicions that have timed out.
  loop().post([this] {
    if (!timer_) return;
    armed_.reset();
    memberlist_->advance(NetTransport::now());
    execute_outputs();
  });
}

void MemberlistService::Impl::report_change(const std::vector<MemberEvent>& events) {
  if (!events.empty()) {
    auto present = memberlist_->members();
    if (connections_) observe(present);
    if (options_.packets_over_tcp && options_.keeps_connections) adapt_transport();
    MutexLock lock(mutex_);
    members_.swap(present);
  }
  const MemberTable& table = memberlist_->membership().table();
  const bool has_changed = std::exchange(revision_, table.revision()) != table.revision();
  if ((has_changed || !events.empty()) && options_.on_change)
    options_.on_change(statuses_of(table), events);
}

void MemberlistService::Impl::observe(const std::vector<MemberInfo>& members) {
  std::map<std::string, ConnectionWatch::Target> addresses;
  std::vector<std::string> names;
  for (const auto& member : members) {
    const auto address = options_.observed_at(member);
    if (!address) continue;
    addresses[member.name] = {*address, options_.observer_greeting};
    names.push_back(member.name);
  }
  std::map<std::string, ConnectionWatch::Target> observed;
  for (const auto& name : CrashDetector::observed_by(memberlist_->config().name, std::move(names)))
    observed.insert(addresses.extract(name));
  connections_->set_members(observed);
}

void MemberlistService::Impl::adapt_transport() {
  std::set<net::Endpoint> addresses;
  bool are_all_kept = true;
  // Members that were declared dead still get packets. If they are only short of CPU time, a
  // handshake for each one would keep them from recovering.
  for (const auto& member : memberlist_->membership().table()) {
    const auto address = to_net(member->endpoint);
    if (address && options_.keeps_connections(*member))
      addresses.insert(*address);
    else if (member->is_present())
      are_all_kept = false;
  }
  transport_.keep_connections_to(addresses);
  memberlist_->probe_like(are_all_kept ? config_ : Config::goakt(true));
}

Result<std::unique_ptr<MemberlistService>> MemberlistService::start(
    Config config, MemberlistServiceOptions options) {
  auto impl = std::make_unique<Impl>(std::move(options));
  if (auto started = impl->start(std::move(config)); !started) {
    impl->stop();
    return unexpected(std::move(started).error());
  }
  return std::unique_ptr<MemberlistService>(new MemberlistService(std::move(impl)));
}

MemberlistService::MemberlistService(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

MemberlistService::~MemberlistService() {
  stop();
}

void MemberlistService::stop() {
  impl_->stop();
}

void MemberlistService::join(std::vector<net::Endpoint> addresses, Done done) {
  impl_->call(
      [addresses = std::move(addresses)](Memberlist& memberlist) {
        std::vector<Endpoint> raw;
        for (const auto& address : addresses) raw.push_back(from_net(address));
        return memberlist.join(NetTransport::now(), std::move(raw));
      },
      std::move(done));
}

void MemberlistService::leave(Duration timeout, Done done) {
  impl_->call(
      [timeout](Memberlist& memberlist) { return memberlist.leave(NetTransport::now(), timeout); },
      std::move(done));
}

void MemberlistService::update(std::string meta, Duration timeout, Done done) {
  impl_->call(
      [meta = std::move(meta), timeout](Memberlist& memberlist) {
        return memberlist.update(NetTransport::now(), meta, timeout);
      },
      std::move(done));
}

void MemberlistService::send(std::string member, std::string bytes, Done done) {
  impl_->call(
      [member = std::move(member), bytes = std::move(bytes)](Memberlist& memberlist) {
        return memberlist.send(NetTransport::now(), member, bytes);
      },
      std::move(done));
}

void MemberlistService::send_to(const net::Endpoint& to, std::string bytes, Done done) {
  impl_->call(
      [to, bytes = std::move(bytes)](Memberlist& memberlist) {
        return memberlist.send_to(NetTransport::now(), from_net(to), bytes);
      },
      std::move(done));
}

void MemberlistService::send_best_effort_to(const net::Endpoint& to, std::string bytes) {
  impl_->call(
      [to, bytes = std::move(bytes)](Memberlist& memberlist) {
        memberlist.send_best_effort_to(NetTransport::now(), from_net(to), bytes);
        return CallId();
      },
      {});
}

void MemberlistService::announce_to(const net::Endpoint& to) {
  impl_->call(
      [to](Memberlist& memberlist) {
        memberlist.announce_to(NetTransport::now(), from_net(to));
        return CallId();
      },
      {});
}

void MemberlistService::declare_dead(std::string member) {
  impl_->call(
      [member = std::move(member)](Memberlist& memberlist) {
        memberlist.declare_dead(NetTransport::now(), member);
        return CallId();
      },
      {});
}

void MemberlistService::ask(const net::Endpoint& to, std::string bytes, Duration timeout,
                            Done done) {
  impl_->call(
      [to, timeout, bytes = std::move(bytes)](Memberlist& memberlist) {
        return memberlist.ask(NetTransport::now(), from_net(to), bytes, timeout);
      },
      std::move(done));
}

void MemberlistService::respond(StreamId stream, std::string bytes) {
  impl_->call(
      [stream, bytes = std::move(bytes)](Memberlist& memberlist) {
        memberlist.respond(NetTransport::now(), stream, bytes);
        return CallId();
      },
      {});
}

void MemberlistService::mute(bool is_muted) {
  impl_->call(
      [is_muted](Memberlist& memberlist) {
        memberlist.mute(is_muted);
        return CallId();
      },
      {});
}

void MemberlistService::try_connect(const net::Endpoint& to, Duration timeout,
                                    std::function<void(Status)> done) {
  net::try_connect(impl_->loop(), to, timeout, std::move(done));
}

void MemberlistService::check_port(const net::Endpoint& to, std::optional<std::int64_t> process,
                                   Duration timeout, std::function<void(Status)> done) {
  net::check_port(impl_->loop(), {to, process, timeout, impl_->options().client_tls},
                  std::move(done));
}

void MemberlistService::keep_alive(std::map<net::Endpoint, std::string> greetings,
                                   std::function<void(std::set<net::Endpoint>)> done) {
  impl_->keep_alive(std::move(greetings), std::move(done));
}

std::vector<MemberInfo> MemberlistService::members() const {
  return impl_->members();
}

GossipStats MemberlistService::stats() const {
  return impl_->stats();
}

const net::Endpoint& MemberlistService::local() const noexcept {
  return impl_->local();
}

}  // namespace goakt::gossip
