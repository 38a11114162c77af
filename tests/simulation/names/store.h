#pragma once

#include "goakt/cluster/store/io/etcd_store.h"
#include "goakt/testkit/cluster/etcd_model.h"
#include "tests/simulation/machine_clock.h"
#include "tests/simulation/world.h"

#include <cstdint>
#include <cstring>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace sim::names {

namespace etcd = goakt::etcd;

using goakt::ErrorCode;
using goakt::Result;
using goakt::cluster::StoreChange;
using goakt::cluster::StoreWatch;
using goakt::cluster::StoreWrite;
using goakt::cluster::WatchedChanges;
using goakt::testkit::EtcdModel;

// Functions that travel through the streams of the simulation. A stream carries only their numbers,
// which saves a serialization of requests and responses.
template <class... Args>
class Mail {
 public:
  // Returns the bytes to send.
  std::string add(std::function<void(Args...)> function) {
    functions_.emplace(++last_, std::move(function));
    std::string bytes(sizeof last_, '\0');
    std::memcpy(bytes.data(), &last_, sizeof last_);
    return bytes;
  }

  // Calls the functions that have arrived completely.
  void open(std::string& received, Args... args) {
    while (received.size() >= sizeof last_) {
      std::uint64_t number = 0;
      std::memcpy(&number, received.data(), sizeof number);
      received.erase(0, sizeof number);
      functions_.extract(number).mapped()(args...);
    }
  }

 private:
  std::uint64_t last_ = 0;
  std::map<std::uint64_t, std::function<void(Args...)>> functions_;
};

class StoreServer;
class StoreClient;

// What the server has on its disk, and what is on the way between it and its clients.
struct Disk {
  Disk(const World& world, MachineId server) : clock(world, server), store(clock) {}

  MachineClock clock;
  EtcdModel store;
  // The probability that a request is delayed, and that its response is.
  double slow = 0;

  Mail<StoreServer&, StreamId> requests;
  Mail<StoreClient&> responses;
};

// Serves the requests and watches of the nodes from the data on its disk.
class StoreServer final : public Machine {
 public:
  struct Subscription {
    std::string prefix;
    bool only_deletions = false;
    // The first revision to report. In a request, 0 means that the watch begins now.
    etcd::Revision next = 0;
  };

  StoreServer(World& world, MachineId id, Disk& disk);

  EtcdModel& store() { return disk_.store; }

  // Runs a step of a request: at once, or after up to 20 s if the store is slow. The request is
  // lost if the server crashes before.
  void run_now_or_later(std::function<void()> step);
  void respond(StreamId stream, std::function<void(StoreClient&)> response);
  void subscribe(StreamId stream, Subscription watch);

  void start(TimePoint now) override { next_expiry_ = now; }

  void packet_received(TimePoint, MachineId, std::string_view) override {}

  StreamId stream_accepted(TimePoint now, MachineId from, Port port) override;

  void stream_opened(TimePoint, StreamId) override {}

  void stream_received(TimePoint now, StreamId stream, std::string_view bytes) override;
  void stream_closed(TimePoint now, StreamId stream, const std::string& why) override;

  std::optional<TimePoint> wakeup() const override { return next_expiry_; }

  void advance(TimePoint now) override;

 private:
  struct Client {
    std::string received;
    // Set if the stream is a watch.
    std::optional<Subscription> watch;
  };

  void publish();

  World& world_;
  const MachineId id_;
  Disk& disk_;
  std::map<StreamId, Client> clients_;
  StreamId last_stream_ = 0;
  TimePoint next_expiry_;
  // Exists as long as the server, for requests that are executed later.
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

// The EtcdStore of a node, with connections to the server in place of those of etcd::Client: one
// for requests, one for the watch.
class StoreClient final : public goakt::cluster::EtcdStore {
 public:
  StoreClient(World& world, MachineId self, MachineId server, Disk& disk, bool can_watch);

  // Inputs of the machine. Streams that do not belong to this client are ignored.
  static bool owns(StreamId stream) { return stream > kFirstStream; }

  void opened(StreamId stream);
  void received(StreamId stream, std::string_view bytes);
  void closed(StreamId stream);
  // Connects again, and lets calls fail that have taken too long.
  void tick();
  // Lets all open calls fail, as the destructor of every engine does.
  void close();

  // When the last renewal was sent that has succeeded.
  TimePoint last_renewal() const { return last_renewal_; }

  // Called by the server's messages on the stream of a watch.
  void on_watch_response(const etcd::WatchResponse& response);

  void create(std::string key, std::string value, Duration ttl,
              goakt::Callback<StoreWrite> done) override;
  // Without a watch, the store resembles the map, which has no transactions either.
  void put_guarded(std::string key, std::string value, goakt::cluster::Expected expected,
                   std::string guard, goakt::Callback<StoreWrite> done) override;
  void renew(std::string key, goakt::Callback<bool> done) override;
  std::unique_ptr<StoreWatch> watch(std::string prefix, WatchedChanges changes,
                                    std::function<void(const StoreChange&)> on_change) override;

 private:
  class Requests;

  static constexpr StreamId kFirstStream = StreamId{1} << 40;

  struct Watcher {
    std::string prefix;
    bool only_deletions = false;
    etcd::WatchCursor cursor;
  };

  struct Connection {
    StreamId stream = 0;
    bool is_open = false;
    std::string received = {};
  };

  struct Call {
    TimePoint limit;
    std::function<void()> send;
    std::function<void()> time_out;
  };

  // `request(store, is_repeated)` runs on the server, and returns the response.
  template <class T, class Request>
  void call(goakt::Callback<T> done, Request request);
  // Lets the calls fail that have taken too long.
  void end_calls(TimePoint now);
  void connect(Connection& connection);
  // Also drops the responses that have arrived but are not handled yet.
  void close_watch();

  World& world_;
  const MachineId self_;
  const MachineId server_;
  Disk& disk_;
  const bool can_watch_;
  Connection calls_connection_;
  Connection watch_connection_;
  StreamId last_stream_ = kFirstStream;
  std::map<std::uint64_t, Call> calls_;
  std::uint64_t last_call_ = 0;
  TimePoint last_renewal_{};
  std::weak_ptr<Watcher> watcher_;
};

}  // namespace sim::names
