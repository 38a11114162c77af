#include "tests/simulation/names/store.h"

#include <algorithm>
#include <chrono>

namespace sim::names {

using namespace std::chrono_literals;

namespace {

constexpr Duration kCallTimeout = 5s;
constexpr Duration kExpiryInterval = 500ms;

}  // namespace

// -- the server

StoreServer::StoreServer(World& world, MachineId id, Disk& disk)
    : world_(world), id_(id), disk_(disk) {
  disk.store.on_revision = [this, alive = std::weak_ptr(alive_)] {
    if (alive.lock()) publish();
  };
}

void StoreServer::run_now_or_later(std::function<void()> step) {
  if (!world_.random().chance(disk_.slow)) return step();
  const auto delay = std::chrono::milliseconds(
      world_.random().below(world_.random().chance(0.5) ? 5'000 : 20'000));
  world_.after(delay, [alive = std::weak_ptr(alive_), step = std::move(step)] {
    if (alive.lock()) step();
  });
}

void StoreServer::respond(StreamId stream, std::function<void(StoreClient&)> response) {
  if (clients_.contains(stream))
    world_.write_stream(id_, stream, disk_.responses.add(std::move(response)));
}

void StoreServer::subscribe(StreamId stream, Subscription watch) {
  const etcd::WatchResponse created{.revision = store().revision(), .created = true};
  respond(stream, [created](StoreClient& client) { client.on_watch_response(created); });
  if (watch.next == 0) watch.next = created.revision + 1;
  clients_[stream].watch = std::move(watch);
  publish();
}

void StoreServer::publish() {
  for (auto& [stream, client] : clients_) {
    auto& watch = client.watch;
    if (!watch) continue;
    const auto response = store().changes(watch->next, watch->prefix, watch->only_deletions);
    watch->next = std::max(watch->next, store().revision() + 1);
    if (response.canceled) watch.reset();
    if (response.canceled || !response.events.empty())
      respond(stream, [response](StoreClient& to) { to.on_watch_response(response); });
  }
}

StreamId StoreServer::stream_accepted(TimePoint, MachineId, Port) {
  clients_[++last_stream_] = {};
  return last_stream_;
}

void StoreServer::stream_received(TimePoint, StreamId stream, std::string_view bytes) {
  std::string& received = clients_[stream].received;
  received += bytes;
  disk_.requests.open(received, *this, stream);
}

void StoreServer::stream_closed(TimePoint, StreamId stream, const std::string&) {
  clients_.erase(stream);
}

void StoreServer::advance(TimePoint now) {
  disk_.store.expire();
  next_expiry_ = now + kExpiryInterval;
}

// -- the client

class StoreClient::Requests final : public etcd::Api {
 public:
  explicit Requests(StoreClient& client) : client_(client) {}

  void get(std::string key, goakt::Callback<std::optional<etcd::KeyValue>> done) override {
    client_.call(std::move(done), [key](EtcdModel& store, bool) { return store.get(key); });
  }

  void list_after(std::string prefix, std::string after, std::size_t count,
                  goakt::Callback<std::vector<etcd::KeyValue>> done) override {
    client_.call(std::move(done),
                 [=](EtcdModel& store, bool) { return store.list(prefix, after, count); });
  }

  void commit(etcd::Transaction transaction,
              goakt::Callback<etcd::TransactionResult> done) override {
    client_.call(std::move(done), [transaction](EtcdModel& store, bool is_repeated) {
      auto result = store.commit(transaction);
      if (result) result->is_repeated = is_repeated;
      return result;
    });
  }

  void grant(std::chrono::seconds ttl, goakt::Callback<etcd::LeaseId> done) override {
    client_.call(std::move(done), [ttl](EtcdModel& store, bool) { return store.grant(ttl); });
  }

  void keep_key_alive(std::string key, etcd::LeaseId lease,
                      goakt::Callback<etcd::Renewal> done) override {
    client_.call(std::move(done), [key, lease](EtcdModel& store, bool) {
      return etcd::Renewal{store.keep_alive(lease),
                           store.get(key).value_or(etcd::KeyValue()).lease};
    });
  }

  void revoke(etcd::LeaseId lease, goakt::Callback<void> done) override {
    client_.call(std::move(done), [lease](EtcdModel& store, bool) { return store.revoke(lease); });
  }

  etcd::Watch watch(std::string prefix, bool only_deletions,
                    etcd::WatchListener& listener) override {
    client_.close_watch();
    const auto watcher = std::make_shared<Watcher>(
        Watcher{std::move(prefix), only_deletions, etcd::WatchCursor(listener)});
    client_.watcher_ = watcher;
    return watcher;
  }

 private:
  StoreClient& client_;
};

StoreClient::StoreClient(World& world, MachineId self, MachineId server, Disk& disk, bool can_watch)
    : EtcdStore(std::make_unique<Requests>(*this), ""),
      world_(world),
      self_(self),
      server_(server),
      disk_(disk),
      can_watch_(can_watch) {}

void StoreClient::connect(Connection& connection) {
  if (connection.stream != 0) return;
  connection = {.stream = ++last_stream_};
  world_.open_stream(self_, connection.stream, server_);
}

void StoreClient::opened(StreamId stream) {
  if (stream == calls_connection_.stream) {
    calls_connection_.is_open = true;
    for (const auto& [number, call] : calls_) call.send();
  } else if (const auto watcher = watcher_.lock(); watcher && stream == watch_connection_.stream) {
    const StoreServer::Subscription watch{watcher->prefix, watcher->only_deletions,
                                          watcher->cursor.next()};
    const auto request = [watch](StoreServer& server, StreamId from) {
      server.subscribe(from, watch);
    };
    world_.write_stream(self_, stream, disk_.requests.add(request));
  }
}

void StoreClient::received(StreamId stream, std::string_view bytes) {
  for (Connection* connection : {&calls_connection_, &watch_connection_}) {
    if (connection->stream != stream) continue;
    connection->received += bytes;
    disk_.responses.open(connection->received, *this);
  }
}

void StoreClient::closed(StreamId stream) {
  if (const auto watcher = watcher_.lock(); watcher && stream == watch_connection_.stream)
    watcher->cursor.interrupt();
  for (Connection* connection : {&calls_connection_, &watch_connection_})
    if (connection->stream == stream) *connection = {};
}

void StoreClient::tick() {
  connect(calls_connection_);
  if (!watcher_.expired()) connect(watch_connection_);
  end_calls(world_.local_now(self_));
}

void StoreClient::close() {
  calls_connection_ = {};  // The callbacks may make further calls.
  end_calls(TimePoint::max());
}

void StoreClient::end_calls(TimePoint now) {
  std::vector<std::function<void()>> late;
  std::erase_if(calls_, [&](auto& item) {
    if (now < item.second.limit) return false;
    late.push_back(std::move(item.second.time_out));
    return true;
  });
  for (const auto& time_out : late) time_out();
}

template <class T, class Request>
void StoreClient::call(goakt::Callback<T> done, Request request) {
  const std::uint64_t number = ++last_call_;
  const auto reply = std::make_shared<goakt::Callback<T>>(std::move(done));
  const auto finish = [number, reply](StoreClient& client, Result<T>& result) {
    if (client.calls_.erase(number) != 0) (*reply)(std::move(result));
  };
  const auto serve = [request, finish](StoreServer& server, StreamId stream, bool is_repeated) {
    server.store().expire();
    const auto result = std::make_shared<Result<T>>(request(server.store(), is_repeated));
    server.run_now_or_later([=, &server] {
      server.respond(stream, [=](StoreClient& client) { finish(client, *result); });
    });
  };
  Call& call = calls_[number];
  call.limit = world_.local_now(self_) + kCallTimeout;
  call.time_out = [reply] { (*reply)(goakt::fail(ErrorCode::request_timeout)); };
  call.send = [this, serve, attempts = 0]() mutable {
    const bool is_repeated = attempts++ > 0;
    auto message = disk_.requests.add([=](StoreServer& server, StreamId stream) {
      server.run_now_or_later([=, &server] { serve(server, stream, is_repeated); });
    });
    world_.write_stream(self_, calls_connection_.stream, std::move(message));
  };
  if (calls_connection_.is_open) call.send();
}

void StoreClient::create(std::string key, std::string value, Duration ttl,
                         goakt::Callback<StoreWrite> done) {
  if (ttl != Duration::zero())
    done = [this, now = world_.local_now(self_), done = std::move(done)](auto written) {
      if (written && written->applied) last_renewal_ = now;
      done(std::move(written));
    };
  EtcdStore::create(std::move(key), std::move(value), ttl, std::move(done));
}

void StoreClient::put_guarded(std::string key, std::string value, goakt::cluster::Expected expected,
                              std::string guard, goakt::Callback<StoreWrite> done) {
  EtcdStore::put_guarded(std::move(key), std::move(value), std::move(expected),
                         can_watch_ ? std::move(guard) : std::string(), std::move(done));
}

void StoreClient::renew(std::string key, goakt::Callback<bool> done) {
  done = [this, now = world_.local_now(self_), done = std::move(done)](auto exists) {
    if (exists && *exists) last_renewal_ = now;
    done(std::move(exists));
  };
  EtcdStore::renew(std::move(key), std::move(done));
}

std::unique_ptr<StoreWatch> StoreClient::watch(std::string prefix, WatchedChanges changes,
                                               std::function<void(const StoreChange&)> on_change) {
  if (!can_watch_) return nullptr;
  return EtcdStore::watch(std::move(prefix), changes, std::move(on_change));
}

void StoreClient::on_watch_response(const etcd::WatchResponse& response) {
  const auto watcher = watcher_.lock();
  if (!watcher || watcher->cursor.handle(response)) return;
  close_watch();
  connect(watch_connection_);
}

void StoreClient::close_watch() {
  world_.close_stream(self_, watch_connection_.stream);
  closed(watch_connection_.stream);
}

}  // namespace sim::names
