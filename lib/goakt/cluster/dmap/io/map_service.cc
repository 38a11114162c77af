#include "goakt/cluster/dmap/io/map_service.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/checked_time.h"
#include "goakt/cluster/dmap/io/internal/server.h"
#include "goakt/cluster/dmap/io/internal/socket_peers.h"
#include "goakt/cluster/dmap/resp.h"
#include "goakt/net/loop.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>
#include <unordered_map>
#include <utility>

namespace goakt::dmap {

namespace {

// The shortest time between two ticks.
constexpr Duration kTickInterval = std::chrono::milliseconds(50);

TimePoint deadline_after(Duration timeout) {
  return time_after(SystemClock::instance().now(), timeout);
}

Result<Reply> decode_reply(std::string_view bytes) {
  Reply reply;
  if (!parse_reply(bytes, reply)) return fail(ErrorCode::invalid_response);
  return reply;
}

}  // namespace

// Implements MapService on an event loop with its own thread. The public functions are thread-safe,
// and all other functions run on the loop's thread. The loop stops before this object is destroyed,
// so tasks on the loop may refer to the object.
class MapService::Impl {
 public:
  explicit Impl(const MapServiceOptions& options)
      : config_(options.config),
        loop_({.name = "goakt-map", .lends_turns = true}),
        server_(loop_, options.max_connections),
        peers_(loop_, options.client_tls) {}

  Status open(const MapServiceOptions& options) {
    return server_.open(options.bind, options.server_tls);
  }

  const net::Endpoint& local() const noexcept { return server_.local(); }

  void run(MemberRecord self);
  void call(std::string request, Duration timeout, Peers::Done done);
  MapStatus status();
  void stop();

  SocketPeers& peers() { return peers_; }

  // Blocks until `give_away` has called its `done`.
  void wait_for(void (Member::*give_away)(Duration, std::function<void()>), Duration timeout);

  // Runs the task on the loop's thread. Destroys it instead if the service was not started or has
  // stopped.
  void post(std::function<void(Member&)> task) {
    loop().post([this, task = std::move(task)] {
      if (member_) task(*member_);
    });
  }

 private:
  // A request of this process without a reply.
  struct Call {
    TimePoint deadline;
    Peers::Done done;
  };

  const net::Loop& loop() const noexcept { return loop_; }

  void execute(const std::string& request, Call call);
  void finish(std::uint64_t id, Result<Reply> result);
  void expire_calls();
  void tick();
  void tick_by(TimePoint time);

  const Config config_;
  net::LoopThread loop_;
  Server server_;
  SocketPeers peers_;
  std::optional<Member> member_;
  std::optional<net::Timer> timer_;
  TimePoint last_tick_{};
  TimePoint next_tick_ = TimePoint::max();
  std::unordered_map<std::uint64_t, Call> calls_;
  std::uint64_t last_call_ = 0;
  Arguments arguments_;
  bool is_closed_ = false;
  std::atomic<bool> is_stopped_ = false;
};

void MapService::Impl::run(MemberRecord self) {
  loop().post([this, self = std::move(self)]() mutable {
    member_.emplace(config_, std::move(self), peers_, SystemClock::instance());
    server_.serve(*member_);
    timer_.emplace(loop());
    member_->on_tick_needed([this](TimePoint time) { tick_by(time); });
    tick();
  });
}

void MapService::Impl::tick() {
  last_tick_ = SystemClock::instance().now();
  next_tick_ = TimePoint::max();
  expire_calls();
  member_->tick();
  for (const auto& [id, call] : calls_) tick_by(call.deadline);
}

void MapService::Impl::tick_by(TimePoint time) {
  time = std::max(time, last_tick_ + kTickInterval);
  if (time >= next_tick_ || !timer_) return;
  next_tick_ = time;
  timer_->start(time - SystemClock::instance().now(), [this] { tick(); });
}

void MapService::Impl::call(std::string request, Duration timeout, Peers::Done done) {
  const auto call = std::make_shared<Call>(Call{deadline_after(timeout), std::move(done)});
  if (!loop().post(
          [this, call, request = std::move(request)] { execute(request, std::move(*call)); }))
    call->done(fail(ErrorCode::system_shutting_down));
}

void MapService::Impl::execute(const std::string& request, Call call) {
  if (is_closed_) return call.done(fail(ErrorCode::system_shutting_down));
  if (!member_) return call.done(fail(ErrorCode::unreachable, "the map has not been started"));
  const auto size = parse_request(request, arguments_);
  if (!size || *size != request.size() || arguments_.empty())
    return call.done(fail(ErrorCode::invalid_argument, "invalid request"));
  const auto id = ++last_call_;
  const auto later = [this, id](const std::string& bytes) { finish(id, decode_reply(bytes)); };
  std::string reply;
  if (member_->execute(arguments_, reply, later)) return call.done(decode_reply(reply));
  tick_by(call.deadline);
  calls_.emplace(id, std::move(call));
}

void MapService::Impl::finish(std::uint64_t id, Result<Reply> result) {
  // The call may have timed out.
  if (const auto call = calls_.extract(id)) call.mapped().done(std::move(result));
}

void MapService::Impl::expire_calls() {
  const auto now = SystemClock::instance().now();
  std::vector<std::uint64_t> expired;
  for (const auto& [id, call] : calls_)
    if (call.deadline <= now) expired.push_back(id);
  for (const auto id : expired)
    finish(id, fail(ErrorCode::request_timeout, "the map has not replied in time"));
}

MapStatus MapService::Impl::status() {
  MapStatus status;
  Completion<> done;
  // The loop runs all tasks that it has accepted, even if it is stopped in the meantime.
  if (loop().post([&] {
        if (member_) status = member_->status();
        done.finish({});
      }))
    static_cast<void>(done.wait());
  return status;
}

void MapService::Impl::wait_for(void (Member::*give_away)(Duration, std::function<void()>),
                                Duration timeout) {
  // A service that stops drops the callback, which also ends the wait.
  const auto finished = Completion<>::of([&](Callback<void> done) {
    post([done = std::move(done), give_away, timeout](Member& member) {
      (member.*give_away)(timeout, [done] { done({}); });
    });
  });
  finished->wait_for(timeout);
}

void MapService::Impl::stop() {
  if (is_stopped_.exchange(true)) return;
  loop().post([this] {
    is_closed_ = true;
    timer_.reset();
    server_.close();
    for (auto& [id, call] : std::exchange(calls_, {}))
      call.done(fail(ErrorCode::system_shutting_down));
  });
  loop_.stop();
  member_.reset();
}

Result<std::unique_ptr<MapService>> MapService::open(MapServiceOptions options) {
  auto impl = std::make_unique<Impl>(options);
  GOAKT_CHECK(impl->open(options));
  return std::unique_ptr<MapService>(new MapService(std::move(impl)));
}

MapService::MapService(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

MapService::~MapService() {
  stop();
}

const net::Endpoint& MapService::local() const noexcept {
  return impl_->local();
}

void MapService::run(MemberRecord self) {
  impl_->run(std::move(self));
}

void MapService::set_members(std::vector<MemberRecord> others) {
  impl_->post([others = std::move(others)](Member& member) { member.set_members(others); });
}

void MapService::start() {
  impl_->post([](Member& member) { member.start(); });
}

void MapService::leave(Duration timeout) {
  impl_->wait_for(&Member::leave, timeout);
}

void MapService::hand_over(Duration timeout) {
  impl_->wait_for(&Member::hand_over, timeout);
}

void MapService::call(std::string request, Duration timeout, Peers::Done done) {
  impl_->call(std::move(request), timeout, std::move(done));
}

void MapService::keep_alive(std::set<std::string> addresses,
                            std::function<void(std::set<std::string>)> done) {
  impl_->post([&peers = impl_->peers(), addresses = std::move(addresses),
               done = std::move(done)](Member&) { done(peers.keep_alive(addresses)); });
}

MapStatus MapService::status() const {
  return impl_->status();
}

void MapService::stop() {
  impl_->stop();
}

}  // namespace goakt::dmap
