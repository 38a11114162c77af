#include "discovery/common/lan_provider.h"

#include "goakt/base/async/thread.h"
#include "goakt/base/host_port.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <poll.h>
#include <sys/eventfd.h>
#include <thread>
#include <unistd.h>
#include <utility>

namespace goakt::discovery {

namespace {

using namespace std::chrono_literals;

// A node announces itself again soon after its start, because datagrams may be lost.
constexpr Duration kGreetingGaps[] = {300ms, 700ms};
// Limits what a node sends if many others start or ask at the same time.
constexpr Duration kMinGap = 200ms;
// After this time without a new node, there are probably no others.
constexpr Duration kQuietTime = 150ms;
// Anybody on the network can invent nodes.
constexpr std::size_t kMaxNodes = 10'000;

// Owns a Linux eventfd, through which one thread can wake another that is blocked in poll().
class EventFd {
 public:
  EventFd() : descriptor_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {}

  ~EventFd() { ::close(descriptor_); }

  EventFd(const EventFd&) = delete;
  EventFd& operator=(const EventFd&) = delete;

  int descriptor() const { return descriptor_; }

  void wake() const {
    const std::uint64_t one = 1;
    [[maybe_unused]] const ssize_t written = ::write(descriptor_, &one, sizeof one);
  }

 private:
  const int descriptor_;
};

class LanProvider final : public Provider {
 public:
  LanProvider(std::unique_ptr<LanProtocol> protocol, Self self)
      : protocol_(std::move(protocol)), self_(std::move(self)), timing_(protocol_->timing()) {}

  ~LanProvider() override { stop(); }

  std::string_view name() const override { return protocol_->name(); }

  Status publish(Duration timeout) override;
  Result<std::vector<std::string>> find(Duration timeout) override;
  void wait_for_change(Duration timeout) override;
  Status remove(Duration timeout) override;

  Status check(Duration) override {
    return protocol_->open().map([](const auto&) {});
  }

  void cancel() override;

 private:
  static TimePoint now() { return SystemClock::instance().now(); }

  Status greet() const;
  void run();
  bool wait_until(TimePoint time);
  void receive();
  bool remember(const LanMessage& message);
  void stop();

  const std::unique_ptr<LanProtocol> protocol_;
  const Self self_;
  const LanProtocol::Timing timing_;

  Mutex mutex_;
  CondVar changed_;
  bool is_cancelled_ GOAKT_GUARDED_BY(mutex_) = false;
  bool is_stopped_ GOAKT_GUARDED_BY(mutex_) = false;
  // The nodes by their address, and when they are forgotten.
  std::map<std::string, TimePoint> nodes_ GOAKT_GUARDED_BY(mutex_);
  bool has_newcomer_ GOAKT_GUARDED_BY(mutex_) = false;
  TimePoint last_newcomer_ GOAKT_GUARDED_BY(mutex_);
  // The result of the last announcement.
  Status sent_ GOAKT_GUARDED_BY(mutex_);

  // Set by publish().
  std::optional<LanSocket> socket_;
  TimePoint started_;
  const EventFd wake_up_;
  std::thread thread_;

  // Of the thread.
  TimePoint last_announcement_;
  TimePoint next_answer_ = TimePoint::max();
};

Status LanProvider::publish(Duration) {
  MutexLock lock(mutex_);
  if (is_cancelled_) return fail(ErrorCode::request_canceled);
  if (thread_.joinable()) {
    if (sent_) return {};
    return unexpected(sent_.error().clone());
  }
  GOAKT_TRY(socket_, protocol_->open());
  if (Status greeted = greet(); !greeted) {
    socket_.reset();
    return greeted;
  }
  started_ = last_announcement_ = now();
  is_stopped_ = false;
  auto started = start_thread("goakt-discovery", ThreadRole::application, [this] { run(); });
  if (!started) socket_.reset();
  GOAKT_TRY(thread_, std::move(started));
  return {};
}

// Asks the other nodes, and tells them about this one.
Status LanProvider::greet() const {
  if (const std::string question = protocol_->question(); !question.empty())
    GOAKT_CHECK(socket_->send(question));
  return socket_->send(protocol_->announcement());
}

void LanProvider::run() {
  int greetings = 1;
  TimePoint next_greeting = started_ + kGreetingGaps[0];
  while (wait_until(std::min(next_greeting, next_answer_))) {
    receive();
    const TimePoint time = now();
    if (time < next_greeting && time < next_answer_) continue;
    const bool is_greeting = time >= next_greeting;
    Status sent = is_greeting ? greet() : socket_->send(protocol_->announcement());
    last_announcement_ = time;
    next_answer_ = TimePoint::max();
    if (is_greeting) {
      const bool is_early = greetings < static_cast<int>(std::size(kGreetingGaps));
      next_greeting = time + (is_early ? kGreetingGaps[greetings] : timing_.interval);
      ++greetings;
    }
    MutexLock lock(mutex_);
    sent_ = std::move(sent);
  }
}

// Returns when a datagram has arrived or at that time, or with false if the thread must end.
bool LanProvider::wait_until(TimePoint time) {
  const auto delay = std::chrono::ceil<std::chrono::milliseconds>(time - now()).count();
  pollfd sources[] = {{socket_->descriptor(), POLLIN, 0}, {wake_up_.descriptor(), POLLIN, 0}};
  ::poll(sources, std::size(sources), static_cast<int>(std::clamp<std::int64_t>(delay, 0, 60'000)));
  MutexLock lock(mutex_);
  return !is_stopped_;
}

void LanProvider::receive() {
  // Limited, so that a flood does not prevent announcements.
  for (int i = 0; i < 1'000; ++i) {
    const auto datagram = socket_->receive();
    if (!datagram) return;
    const LanMessage message = protocol_->read(*datagram);
    // A node that starts probably does not know this one either.
    const bool has_newcomer = remember(message);
    if ((has_newcomer || message.is_question) && next_answer_ == TimePoint::max())
      next_answer_ = std::max(now(), last_announcement_ + kMinGap);
  }
}

// Returns true if another node has been unknown.
bool LanProvider::remember(const LanMessage& message) {
  const TimePoint time = now();
  bool has_newcomer = false;
  MutexLock lock(mutex_);
  std::erase_if(nodes_, [time](const auto& node) { return node.second <= time; });
  for (const std::string& node : message.nodes) {
    if (message.is_goodbye) {
      nodes_.erase(node);
    } else if (nodes_.contains(node) ||
               !at_limit(Limit::discovered_addresses, nodes_.size() >= kMaxNodes)) {
      const bool is_new = nodes_.insert_or_assign(node, time + 3 * timing_.interval).second;
      has_newcomer |= is_new && node != self_.address;
    }
  }
  if (!has_newcomer) return false;
  has_newcomer_ = true;
  last_newcomer_ = time;
  changed_.notify_all();
  return true;
}

Result<std::vector<std::string>> LanProvider::find(Duration timeout) {
  const TimePoint end = now() + timeout;
  const TimePoint all_have_responded = started_ + timing_.response_time;
  MutexLock lock(mutex_);
  has_newcomer_ = false;
  while (!is_cancelled_) {
    const bool knows_others = nodes_.size() > nodes_.count(self_.address);
    const TimePoint limit = knows_others ? std::min(all_have_responded, last_newcomer_ + kQuietTime)
                                         : all_have_responded;
    if (now() >= limit) break;
    // It is unknown whether this node is alone.
    if (now() >= end) return std::vector<std::string>();
    changed_.wait_until(lock, std::min(limit, end));
  }
  if (is_cancelled_) return fail(ErrorCode::request_canceled);
  std::vector<std::string> addresses;
  for (const auto& [address, forget_at] : nodes_)
    if (forget_at > now()) addresses.push_back(address);
  return addresses;
}

void LanProvider::wait_for_change(Duration timeout) {
  MutexLock lock(mutex_);
  changed_.wait_for(lock, timeout,
                    [this]() GOAKT_REQUIRES(mutex_) { return has_newcomer_ || is_cancelled_; });
}

Status LanProvider::remove(Duration) {
  if (!thread_.joinable()) return {};
  stop();
  const std::string goodbye = protocol_->goodbye();
  Status removed = goodbye.empty() ? Status() : socket_->send(goodbye);
  socket_.reset();
  return removed;
}

void LanProvider::stop() {
  if (!thread_.joinable()) return;
  {
    MutexLock lock(mutex_);
    is_stopped_ = true;
  }
  wake_up_.wake();
  thread_.join();
}

void LanProvider::cancel() {
  MutexLock lock(mutex_);
  is_cancelled_ = true;
  changed_.notify_all();
}

}  // namespace

Status check_lan_address(std::string_view provider, const Self& self) {
  const std::string host = parse_host_port(self.address).value_or(HostPort()).host;
  if (!is_ipv6(host)) return {};
  return unexpected(Error(ErrorCode::invalid_argument,
                          "discovery.providers: " + std::string(provider) +
                              " works only over IPv4, but this node has the IPv6 address " + host)
                        .with_hint("use another provider, such as postgres, static or dns"));
}

std::unique_ptr<Provider> make_lan_provider(std::unique_ptr<LanProtocol> protocol, Self self) {
  return std::make_unique<LanProvider>(std::move(protocol), std::move(self));
}

}  // namespace goakt::discovery
