#include "discovery/nats/nats_provider.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/config/node_keys.h"
#include "goakt/remote/wire/nats_message.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

namespace goakt::discovery {

namespace {

using namespace std::chrono_literals;
using wire::NatsMessage;
using Kind = NatsMessage::Kind;

// If no other node responds for this long, there are probably none.
constexpr Duration kMaxResponseGap = 150ms;
// How soon a lost connection is noticed. Until it is replaced, other nodes do not find this one.
constexpr Duration kLossCheckInterval = 250ms;
constexpr std::size_t kMaxResponses = 10'000;

// Returns false if a new connection may help: it reads certificates and credentials again, and the
// server may permit it more.
bool is_temporary(const Error& error) {
  return !error.is(ErrorCode::connection_lost) && !error.is(ErrorCode::permission_denied);
}

class NatsProvider final : public Provider {
 public:
  NatsProvider(Self self, NatsOptions options)
      : self_(std::move(self)), options_(std::move(options)) {
    options_.client.client_name = self_.address;
  }

  std::string_view name() const override { return "nats"; }

  Status publish(Duration timeout) override;
  Result<std::vector<std::string>> find(Duration timeout) override;
  void wait_for_change(Duration timeout) override;
  Status remove(Duration timeout) override;
  Status check(Duration timeout) override;
  void cancel() override;

 private:
  Result<nats::Client> connect(Duration timeout) const;
  // Replaces the connection.
  Status join(Duration timeout);
  void on_message(const nats::Message& message);
  void on_response(const nats::Message& message);

  Status check_cancelled() {
    MutexLock lock(mutex_);
    if (is_cancelled_) return fail(ErrorCode::request_canceled);
    return {};
  }

  Status send(Kind kind, const std::string& subject, const std::string& reply_to = {}) {
    return client_->publish(subject, NatsMessage{kind, self_.address}.encode(), reply_to);
  }

  // Cannot be cancelled, so it does not wait longer than for a new connection.
  Status flush(Duration timeout) {
    return client_->flush(std::min<Duration>(timeout, options_.client.server_timeout));
  }

  const Self self_;
  NatsOptions options_;

  Mutex mutex_;
  CondVar changed_;
  bool is_cancelled_ GOAKT_GUARDED_BY(mutex_) = false;
  // A node has started since the last find().
  bool has_newcomer_ GOAKT_GUARDED_BY(mutex_) = false;
  std::set<std::string> responses_ GOAKT_GUARDED_BY(mutex_);
  TimePoint last_response_ GOAKT_GUARDED_BY(mutex_);

  std::optional<nats::Client> client_;
  std::optional<nats::Subscription> subscription_;
};

Status NatsProvider::publish(Duration timeout) {
  GOAKT_CHECK(check_cancelled());
  if (client_) {
    Status flushed = flush(timeout);
    const bool is_lost = client_->is_closed() || (!flushed && !is_temporary(flushed.error()));
    if (!is_lost) return flushed;
  }
  GOAKT_CHECK(join(timeout));
  return flush(timeout);
}

Status NatsProvider::check(Duration timeout) {
  GOAKT_TRY(nats::Client client, connect(timeout));
  GOAKT_TRY(const nats::Subscription subscription,
            client.subscribe(options_.subject, [](const nats::Message&) {}));
  return client.flush(timeout);
}

Result<nats::Client> NatsProvider::connect(Duration timeout) const {
  nats::Options options = options_.client;
  const auto share = std::chrono::floor<std::chrono::milliseconds>(timeout) /
                     static_cast<int>(std::max<std::size_t>(options.servers.size(), 1));
  options.server_timeout = std::min(options.server_timeout, share);
  return nats::Client::connect(options,
                               client_ ? client_->other_servers(options) : nats::Options());
}

Status NatsProvider::join(Duration timeout) {
  // The previous connection remains if this fails: it may know further servers.
  GOAKT_TRY(nats::Client client, connect(timeout));
  subscription_.reset();
  client_ = std::move(client);
  auto subscription = client_->subscribe(
      options_.subject, [this](const nats::Message& message) { on_message(message); });
  if (!subscription) {
    client_.reset();
    return unexpected(std::move(subscription).error());
  }
  subscription_ = std::move(*subscription);
  return send(Kind::joined, options_.subject);
}

void NatsProvider::on_message(const nats::Message& message) {
  const auto decoded = NatsMessage::decode(message.data);
  if (!decoded) return;
  if (decoded->kind == Kind::request && !message.reply_to.empty()) {
    // The node will ask again if the response is lost.
    [[maybe_unused]] const Status sent = send(Kind::response, message.reply_to);
  } else if (decoded->kind == Kind::joined && decoded->address != self_.address) {
    MutexLock lock(mutex_);
    has_newcomer_ = true;
    changed_.notify_all();
  }
}

void NatsProvider::on_response(const nats::Message& message) {
  const auto decoded = NatsMessage::decode(message.data);
  if (!decoded || decoded->kind != Kind::response) return;
  MutexLock lock(mutex_);
  if (!at_limit(Limit::discovered_addresses, responses_.size() >= kMaxResponses))
    responses_.insert(decoded->address);
  last_response_ = SystemClock::instance().now();
  changed_.notify_all();
}

Result<std::vector<std::string>> NatsProvider::find(Duration timeout) {
  GOAKT_CHECK(check_cancelled());
  if (!client_) return fail(ErrorCode::connection_lost, "there is no connection to NATS");
  {
    MutexLock lock(mutex_);
    responses_.clear();
    has_newcomer_ = false;
  }
  const TimePoint deadline = SystemClock::instance().now() + timeout;
  const std::string inbox = nats::Client::make_inbox();
  GOAKT_TRY(const nats::Subscription subscription,
            client_->subscribe(inbox, [this](const auto& message) { on_response(message); }));
  GOAKT_CHECK(send(Kind::request, options_.subject, inbox));

  // Start response_time when our own reply arrives, so that a slow server does not shorten it.
  MutexLock lock(mutex_);
  changed_.wait_for(lock, std::min<Duration>(timeout, 2 * options_.client.server_timeout),
                    [this]() GOAKT_REQUIRES(mutex_) {
                      return is_cancelled_ || responses_.contains(self_.address);
                    });
  const TimePoint end = std::min(deadline, SystemClock::instance().now() + options_.response_time);
  while (!is_cancelled_ && responses_.contains(self_.address)) {
    const TimePoint limit =
        responses_.size() < 2 ? end : std::min(end, last_response_ + kMaxResponseGap);
    if (SystemClock::instance().now() >= limit) break;
    changed_.wait_until(lock, limit);
  }
  if (is_cancelled_) return fail(ErrorCode::request_canceled);
  if (!responses_.contains(self_.address))
    return fail(ErrorCode::request_timeout,
                "NATS has not delivered a request and its response in time");
  return std::vector<std::string>(responses_.begin(), responses_.end());
}

void NatsProvider::wait_for_change(Duration timeout) {
  const TimePoint end = time_after(SystemClock::instance().now(), timeout);
  while (!client_ || !client_->is_closed()) {
    const TimePoint now = SystemClock::instance().now();
    MutexLock lock(mutex_);
    if (has_newcomer_ || is_cancelled_ || now >= end) return;
    changed_.wait_until(lock, std::min(end, now + kLossCheckInterval));
  }
}

Status NatsProvider::remove(Duration timeout) {
  if (!client_) return {};
  subscription_.reset();
  Status removed = send(Kind::leaving, options_.subject);
  if (removed) removed = flush(timeout);
  client_.reset();
  return removed;
}

void NatsProvider::cancel() {
  MutexLock lock(mutex_);
  is_cancelled_ = true;
  changed_.notify_all();
}

}  // namespace

std::unique_ptr<Provider> make_nats(Self self, NatsOptions options) {
  return std::make_unique<NatsProvider>(std::move(self), std::move(options));
}

std::unique_ptr<Provider> nats_from_settings(const Self& self, const config::Settings& settings) {
  NatsOptions options;
  options.client = nats::options_from_settings(settings);
  options.subject = settings.get(config::kDiscoveryNatsSubject);
  if (options.subject.empty()) options.subject = "goakt." + self.system;
  return make_nats(self, std::move(options));
}

}  // namespace goakt::discovery
