#include "tests/simulation/names/store.h"

#include <algorithm>

namespace sim::names {

using namespace std::chrono_literals;

namespace {

constexpr Duration kCallTimeout = 5s;
constexpr Duration kExpiryInterval = 500ms;

// Every engine does this: a write that is repeated after a lost connection counts as applied if it
// finds its own value.
std::function<void(Result<StoreWrite>)> repeated(bool is_repeated, std::string value,
                                                 std::function<void(Result<StoreWrite>)> respond) {
  if (!is_repeated) return respond;
  return [value = std::move(value), respond = std::move(respond)](Result<StoreWrite> written) {
    if (written && written->entry.version != 0 && written->entry.value == value)
      written->applied = true;
    respond(std::move(written));
  };
}

}  // namespace

// -- the server

StoreServer::StoreServer(World& world, MachineId id, Disk& disk)
    : world_(world), id_(id), disk_(disk) {
  watch_ = disk.store.watch({}, WatchedChanges::removals, [this](const StoreChange& change) {
    if (change.kind != StoreChange::Kind::removed) return;
    disk_.removals.push_back(change);
    publish();
  });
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

void StoreServer::subscribe(StreamId stream, std::size_t next) {
  clients_[stream].next_removal = next;
  publish();
}

void StoreServer::publish() {
  for (auto& [stream, client] : clients_) {
    if (!client.next_removal) continue;
    for (auto& next = *client.next_removal; next < disk_.removals.size(); ++next)
      respond(stream, [index = next, change = disk_.removals[next]](StoreClient& to) {
        to.on_removal(index, change);
      });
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

StoreClient::StoreClient(World& world, MachineId self, MachineId server, Disk& disk, bool can_watch)
    : world_(world), self_(self), server_(server), disk_(disk), can_watch_(can_watch) {}

void StoreClient::connect(Connection& connection) {
  if (connection.stream != 0) return;
  connection = {.stream = ++last_stream_};
  world_.open_stream(self_, connection.stream, server_);
}

void StoreClient::opened(StreamId stream) {
  if (stream == calls_connection_.stream) {
    calls_connection_.is_open = true;
    for (const auto& [number, call] : calls_) call.send();
  } else if (stream == watch_connection_.stream) {
    watch_connection_.is_open = true;
    subscribe();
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
  for (Connection* connection : {&calls_connection_, &watch_connection_})
    if (connection->stream == stream) *connection = {};
}

void StoreClient::tick() {
  connect(calls_connection_);
  if (on_change_) connect(watch_connection_);
  end_calls(world_.local_now(self_));
}

void StoreClient::close() {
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
void StoreClient::call(Callback<T> done, Request request) {
  const std::uint64_t number = ++last_call_;
  const auto reply = std::make_shared<Callback<T>>(std::move(done));
  const auto finish = [number, reply](StoreClient& client, Result<T>& result) {
    if (client.calls_.erase(number) != 0) (*reply)(std::move(result));
  };
  const auto serve = [request, finish](StoreServer& server, StreamId stream, bool is_repeated) {
    request(server.store(), is_repeated, [=, &server](Result<T> result) {
      const auto shared = std::make_shared<Result<T>>(std::move(result));
      server.run_now_or_later([=, &server] {
        server.respond(stream, [=](StoreClient& client) { finish(client, *shared); });
      });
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

void StoreClient::get(std::string key, Callback<std::optional<StoreEntry>> done) {
  call(std::move(done), [=](MemoryStore& store, bool, auto respond) { store.get(key, respond); });
}

void StoreClient::create(std::string key, std::string value, Duration ttl,
                         Callback<StoreWrite> done) {
  if (ttl != Duration::zero())
    done = [this, now = world_.local_now(self_), done = std::move(done)](auto written) {
      if (written && written->applied) last_renewal_ = now;
      done(std::move(written));
    };
  call(std::move(done), [=](MemoryStore& store, bool is_repeated, auto respond) {
    store.create(key, value, ttl, repeated(is_repeated, value, respond));
  });
}

void StoreClient::replace(std::string key, std::string value, Expected expected,
                          Callback<StoreWrite> done) {
  call(std::move(done), [=](MemoryStore& store, bool is_repeated, auto respond) {
    store.replace(key, value, expected, repeated(is_repeated, value, respond));
  });
}

void StoreClient::remove(std::string key, Expected expected, Callback<StoreWrite> done) {
  call(std::move(done),
       [=](MemoryStore& store, bool, auto respond) { store.remove(key, expected, respond); });
}

void StoreClient::renew(std::string key, Callback<bool> done) {
  done = [this, now = world_.local_now(self_), done = std::move(done)](auto exists) {
    if (exists && *exists) last_renewal_ = now;
    done(std::move(exists));
  };
  call(std::move(done), [=](MemoryStore& store, bool, auto respond) { store.renew(key, respond); });
}

void StoreClient::list(std::string prefix, Callback<std::vector<StoreEntry>> done) {
  call(std::move(done),
       [=](MemoryStore& store, bool, auto respond) { store.list(prefix, respond); });
}

void StoreClient::increment(std::string key, Callback<std::uint64_t> done) {
  call(std::move(done),
       [=](MemoryStore& store, bool, auto respond) { store.increment(key, respond); });
}

std::unique_ptr<StoreWatch> StoreClient::watch(std::string, WatchedChanges,
                                               std::function<void(const StoreChange&)> on_change) {
  if (!can_watch_) return nullptr;
  on_change_ = std::move(on_change);
  return std::make_unique<StoreWatch>();
}

void StoreClient::subscribe() {
  world_.write_stream(self_, watch_connection_.stream,
                      disk_.requests.add([disk = &disk_, next = next_removal_](StoreServer& server,
                                                                               StreamId stream) {
                        const bool continues = next && *next >= disk->first_removal;
                        const std::size_t from = continues ? *next : disk->removals.size();
                        server.respond(stream, [from](StoreClient& client) {
                          client.next_removal_ = from;
                          client.on_change_({});
                        });
                        server.subscribe(stream, from);
                      }));
}

void StoreClient::on_removal(std::size_t index, const StoreChange& change) {
  next_removal_ = index + 1;
  on_change_(change);
}

}  // namespace sim::names
