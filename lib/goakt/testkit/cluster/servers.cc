#include "goakt/testkit/cluster/servers.h"

#include "goakt/cluster/store/io/etcd_store.h"
#include "goakt/testkit/memory_engine.h"

#include <chrono>
#include <optional>
#include <string>
#include <utility>

namespace goakt::testkit {

namespace {

// Runs `request` at the other end of the channel, unless the call has timed out before.
template <class T, class Request>
void call_server(World& world, Channel& channel, Duration timeout, Callback<T> done,
                 Request request) {
  // Empty when the call has ended. Only the channel owns it, so it is gone after a crash.
  const auto open = std::make_shared<Callback<T>>(std::move(done));
  channel.send([&channel, open, request] {
    if (!*open) return;
    channel.send([open, result = Result<T>(request())]() mutable {
      if (*open) std::exchange(*open, nullptr)(std::move(result));
    });
  });
  world.after(timeout, [weak = std::weak_ptr(open)] {
    if (const auto late = weak.lock(); late && *late)
      std::exchange(*late, nullptr)(fail(ErrorCode::request_timeout));
  });
}

}  // namespace

class Servers::EtcdClient final : public etcd::Api {
 public:
  EtcdClient(Servers& servers, std::shared_ptr<Channel> channel)
      : servers_(servers), etcd_(servers.etcd_), channel_(std::move(channel)) {}

  void get(std::string key, Callback<std::optional<etcd::KeyValue>> done) override {
    call(std::move(done), [this, key] { return etcd_.get(key); });
  }

  void list_after(std::string prefix, std::string after, std::size_t count,
                  Callback<std::vector<etcd::KeyValue>> done) override {
    call(std::move(done), [=, this] { return etcd_.list(prefix, after, count); });
  }

  void commit(etcd::Transaction transaction, Callback<etcd::TransactionResult> done) override {
    call(std::move(done), [this, transaction] { return etcd_.commit(transaction); });
  }

  void grant(std::chrono::seconds ttl, Callback<etcd::LeaseId> done) override {
    call(std::move(done), [this, ttl] { return etcd_.grant(ttl); });
  }

  void keep_key_alive(std::string key, etcd::LeaseId lease, Callback<etcd::Renewal> done) override {
    call(std::move(done), [this, key, lease] {
      return etcd::Renewal{etcd_.keep_alive(lease),
                           etcd_.get(key).value_or(etcd::KeyValue()).lease};
    });
  }

  void revoke(etcd::LeaseId lease, Callback<void> done) override {
    call(std::move(done), [this, lease] { return etcd_.revoke(lease); });
  }

  etcd::Watch watch(std::string prefix, bool only_deletions,
                    etcd::WatchListener& listener) override {
    const auto watcher = std::make_shared<Watcher>();
    const auto notify = [this, weak = std::weak_ptr(watcher)](auto call_listener) {
      channel_->send([weak, call_listener] {
        if (!weak.expired()) call_listener();
      });
    };
    watcher->on_event = [=, &listener](const etcd::Event& event) {
      if (!event.entry.key.starts_with(prefix) || (only_deletions && !event.deleted)) return;
      notify([event, &listener] {
        if (event.deleted) return listener.on_delete(event.entry.key, event.entry.revision);
        listener.on_put(event.entry);
      });
    };
    servers_.watchers_.push_back(watcher);
    watcher->on_reset = [notify, &listener] { notify([&listener] { listener.on_reset(); }); };
    watcher->on_reset();
    return watcher;
  }

 private:
  template <class T, class Request>
  void call(Callback<T> done, Request request) {
    call_server(servers_.world_, *channel_, etcd::Options().timeout, std::move(done),
                [this, request] {
                  etcd_.expire();
                  return request();
                });
  }

  Servers& servers_;
  EtcdModel& etcd_;
  const std::shared_ptr<Channel> channel_;
};

class Servers::DatabasePool final : public storage::Pool {
 public:
  DatabasePool(std::shared_ptr<Channel> channel, std::unique_ptr<storage::Connection> connection)
      : connection_(std::move(connection)), channel_(std::move(channel)) {}

  void run(std::function<void(storage::Connection&)> request, std::function<void()> done) override {
    if (is_closed_) return;
    channel_->send([this, request = std::move(request), done = std::move(done)] {
      request(*connection_);
      channel_->send([this, done] {
        if (!is_closed_) done();
      });
    });
  }

  void close() override { is_closed_ = true; }

 private:
  const std::unique_ptr<storage::Connection> connection_;
  const std::shared_ptr<Channel> channel_;
  bool is_closed_ = false;
};

Servers::Servers(World& world, const std::shared_ptr<FakeClock>& clock)
    : world_(world), clock_(clock), etcd_(*clock) {
  etcd_.on_event = [this](const etcd::Event& event) {
    for (const auto& weak : watchers_)
      if (const auto watcher = weak.lock()) watcher->on_event(event);
  };
}

const std::shared_ptr<storage::Engine>& Servers::open_database(
    const storage::EngineOptions& options) {
  if (!engine_) engine_ = storage::open_memory(clock_, options);
  return engine_;
}

void Servers::clear_registry() {
  etcd_.clear();
  for (const auto& weak : watchers_)
    if (const auto watcher = weak.lock()) watcher->on_reset();
}

std::shared_ptr<cluster::Store> Servers::connect_store(std::shared_ptr<Channel> channel) {
  return std::make_shared<cluster::EtcdStore>(
      std::make_unique<EtcdClient>(*this, std::move(channel)), "", *clock_);
}

std::shared_ptr<storage::Pool> Servers::connect_database(
    std::shared_ptr<Channel> channel, std::unique_ptr<storage::Connection> connection) {
  return std::make_shared<DatabasePool>(std::move(channel), std::move(connection));
}

Servers::LeaseExchange Servers::connect_lease(std::shared_ptr<Channel> channel,
                                              std::string_view system) {
  static constexpr std::chrono::seconds kExchangeTimeout{4};  // as with PostgreSQL
  const std::shared_ptr<storage::LeaseConnection> connection =
      engine_->connect_lease(system, kExchangeTimeout);
  return [this, channel = std::move(channel), connection](const storage::LeaseRequest& request,
                                                          Callback<storage::LeaseView> done) {
    call_server(world_, *channel, kExchangeTimeout, std::move(done),
                [connection, request] { return connection->exchange(request); });
  };
}

}  // namespace goakt::testkit
