#include "discovery/etcd/etcd_provider.h"

#include "goakt/base/host_port.h"
#include "goakt/base/mutex.h"
#include "goakt/config/etcd.h"
#include "goakt/config/node_keys.h"
#include "goakt/net/etcd/etcd_client.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

namespace goakt::discovery {

namespace {

class EtcdProvider final : public Provider, etcd::WatchListener {
 public:
  EtcdProvider(Self self, EtcdOptions options)
      : self_(std::move(self)),
        prefix_(self_.system + "/"),
        key_(prefix_ + self_.address),
        ttl_(std::max(options.ttl, std::chrono::seconds(1))),
        client_(std::move(options.client)) {}

  std::string_view name() const override { return "etcd"; }

  Status publish(Duration timeout) override;
  Result<std::vector<std::string>> find(Duration timeout) override;
  void wait_for_change(Duration timeout) override;
  Status remove(Duration timeout) override;
  void cancel() override;

 private:
  template <class T>
  using Start = std::function<void(Callback<T>)>;

  // Starts a call of the client and waits for its result.
  template <class T>
  Result<T> wait_for(Duration timeout, const Start<T>& start) {
    const auto result = std::make_shared<std::optional<Result<T>>>();
    start([this, result](Result<T> outcome) {
      MutexLock lock(mutex_);
      *result = std::move(outcome);
      changed_.notify_all();
    });
    MutexLock lock(mutex_);
    changed_.wait_for(lock, timeout, [&]() GOAKT_REQUIRES(mutex_) {
      return result->has_value() || (is_cancelled_ && !is_removing_);
    });
    if (*result) return std::move(**result);
    return fail(is_cancelled_ ? ErrorCode::request_canceled : ErrorCode::request_timeout,
                "etcd has not responded in time");
  }

  void on_reset() override { note_change(); }

  void on_put(const etcd::KeyValue&) override { note_change(); }

  void on_delete(const std::string&, etcd::Revision) override { note_change(); }

  void note_change() {
    MutexLock lock(mutex_);
    has_changed_ = true;
    changed_.notify_all();
  }

  const Self self_;
  const std::string prefix_;
  const std::string key_;
  const std::chrono::seconds ttl_;
  // 0: none.
  etcd::LeaseId lease_ = 0;
  bool is_written_ = false;

  Mutex mutex_;
  CondVar changed_;
  bool is_cancelled_ GOAKT_GUARDED_BY(mutex_) = false;
  bool is_removing_ GOAKT_GUARDED_BY(mutex_) = false;
  // Records may have changed since the last find().
  bool has_changed_ GOAKT_GUARDED_BY(mutex_) = false;

  // Destroyed first, because their threads use the other members.
  etcd::Client client_;
  etcd::Watch watch_;
};

Status EtcdProvider::publish(Duration timeout) {
  if (lease_ != 0) {
    const auto renewed =
        wait_for<bool>(timeout, [this](auto done) { client_.keep_alive(lease_, std::move(done)); });
    const bool is_lost = renewed ? !*renewed : renewed.error().is(ErrorCode::address_not_found);
    if (!renewed && !is_lost) return unexpected(renewed.error().clone());
    if (is_lost) lease_ = 0;
  }
  if (lease_ == 0) {
    is_written_ = false;
    GOAKT_TRY(lease_, wait_for<etcd::LeaseId>(
                          timeout, [this](auto done) { client_.grant(ttl_, std::move(done)); }));
  }
  if (is_written_) return {};
  const etcd::Transaction record{
      .conditions = {}, .writes = {{.key = key_, .value = self_.address, .lease = lease_}}};
  GOAKT_CHECK(wait_for<etcd::TransactionResult>(
      timeout, [&](auto done) { client_.commit(record, std::move(done)); }));
  is_written_ = true;
  return {};
}

Result<std::vector<std::string>> EtcdProvider::find(Duration timeout) {
  if (!watch_) watch_ = client_.watch(prefix_, false, *this);
  {
    MutexLock lock(mutex_);
    has_changed_ = false;
  }
  GOAKT_TRY(const auto records, wait_for<std::vector<etcd::KeyValue>>(timeout, [this](auto done) {
              client_.list(prefix_, std::move(done));
            }));
  std::vector<std::string> addresses;
  for (const etcd::KeyValue& record : records)
    // Other programs may have keys with the same prefix.
    if (parse_host_port(record.value)) addresses.push_back(record.value);
  // The record may have been deleted. One with another lease is that of a predecessor at this
  // address, and will expire.
  is_written_ = std::ranges::any_of(records, [this](const etcd::KeyValue& record) {
    return record.key == key_ && record.value == self_.address && record.lease == lease_;
  });
  return addresses;
}

void EtcdProvider::wait_for_change(Duration timeout) {
  // The lease must be renewed before it ends.
  const Duration renewal = ttl_ / 3;
  MutexLock lock(mutex_);
  changed_.wait_for(lock, std::min(timeout, renewal),
                    [this]() GOAKT_REQUIRES(mutex_) { return has_changed_ || is_cancelled_; });
}

Status EtcdProvider::remove(Duration timeout) {
  watch_.reset();
  if (lease_ == 0) return {};
  {
    MutexLock lock(mutex_);
    is_removing_ = true;
  }
  return wait_for<void>(timeout, [this](auto done) { client_.revoke(lease_, std::move(done)); });
}

void EtcdProvider::cancel() {
  MutexLock lock(mutex_);
  is_cancelled_ = true;
  changed_.notify_all();
}

}  // namespace

std::unique_ptr<Provider> make_etcd(Self self, EtcdOptions options) {
  return std::make_unique<EtcdProvider>(std::move(self), std::move(options));
}

std::unique_ptr<Provider> etcd_from_settings(const Self& self, const config::Settings& settings) {
  const auto server = config::etcd_connection(settings, config::kDiscoveryEtcdConnection);
  const etcd::Credentials user{server.username, server.password};
  EtcdOptions options;
  options.client.endpoints = server.endpoints;
  options.client.credentials = [user] { return user; };
  options.client.tls = {
      .ca_file = server.ca_file, .cert_file = server.cert_file, .key_file = server.key_file};
  options.client.timeout = settings.get(config::kDiscoveryEtcdTimeout);
  options.client.endpoint_timeout = settings.get(config::kDiscoveryEtcdTimeout);
  options.ttl = std::chrono::ceil<std::chrono::seconds>(settings.get(config::kClusterEtcdTtl));
  return make_etcd(self, std::move(options));
}

}  // namespace goakt::discovery
