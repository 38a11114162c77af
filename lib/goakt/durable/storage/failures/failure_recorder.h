#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/async/executor.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/durable/storage/engine.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace goakt::storage {

// Logs the failures of this node's grains and stores them in the database, at a cost that does not
// depend on how often the grains fail.
//
// It has at most one database request in flight, and pauses after each one. If the same failure
// recurs in the meantime, only its count increases. Waiting failures are written in the order in
// which their grains failed. Thread-safe.
class GOAKT_INTERNAL_API FailureRecorder {
 public:
  static constexpr auto kPause = std::chrono::milliseconds(250);
  static constexpr std::size_t kMaxRowsOfRequest = 128;
  // Beyond these numbers of different failures, further ones are dropped.
  static constexpr std::size_t kMaxWaiting = 4'096;
  static constexpr std::size_t kMaxWaitingOfGrain = 16;

  // The services that a FailureRecorder needs from the storage::Client that owns it.
  struct Host {
    Logger logger;
    Executor timers;
    bool has_threads;  // Otherwise the frames of stacks are named on the calling thread.
    // Runs the request on a thread that may block, and then the callback.
    std::function<void(std::function<Status(Connection&)>, Callback<void>)> send;
  };

  explicit FailureRecorder(Host host) : host_(std::move(host)) {}

  // Never waits for the database. Failure::stack and Failure::place are derived from `stack`.
  void record(const std::string& id, Failure failure, std::span<void* const> stack, WallTime at);
  // Drops the failures of a grain whose state is being removed, also those in flight.
  void forget(const std::string& id);

  // Waits until the failures that are being prepared have been passed to Host::send.
  void close() { namer_.finish(); }

 private:
  struct Waiting {
    FailureRow row;
    std::int64_t digest;  // without the place
    std::vector<void*> stack;
  };

  std::vector<Waiting> take_next() GOAKT_REQUIRES(mutex_);
  void send_next();
  void store(std::vector<Waiting> failures);

  const Host host_;
  Mutex mutex_;
  // By the id of the grain, and in the order of their last occurrences.
  std::map<std::string, std::vector<Waiting>> waiting_ GOAKT_GUARDED_BY(mutex_);
  std::deque<std::string> line_ GOAKT_GUARDED_BY(mutex_);  // those that have any, once
  std::size_t size_ GOAKT_GUARDED_BY(mutex_) = 0;          // of all those failures
  bool is_sending_ GOAKT_GUARDED_BY(mutex_) = false;       // send_next() will be called
  // Naming frames reads files, for which neither an actor nor a connection of theirs may wait.
  BlockingPool namer_{"goakt-stacks", 1};  // last, because its task uses the others
};

}  // namespace goakt::storage
