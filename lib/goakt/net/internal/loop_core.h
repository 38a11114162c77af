#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/net/function.h"
#include "goakt/net/internal/block_pool.h"
#include "goakt/net/loop.h"

#include <array>
#include <atomic>
#include <memory>
#include <string>
#include <thread>
#include <unordered_set>
#include <vector>

namespace goakt::net::internal {

struct Reactor;

// An object that must be closed before its loop can stop: a connection, listener, timer, ...
class LoopResource {
 public:
  LoopResource() = default;
  LoopResource(const LoopResource&) = delete;
  LoopResource& operator=(const LoopResource&) = delete;

  // Called on the loop's thread. Must remove the object from LoopCore::resources before it returns.
  virtual void on_loop_stop() = 0;

 protected:
  ~LoopResource() = default;
};

// The state of a Loop. Shared with the loop's resources, so that they may outlive the loop; post()
// and post_cleanup() then return false.
struct LoopCore : std::enable_shared_from_this<LoopCore> {
  explicit LoopCore(const LoopOptions& options);
  ~LoopCore();

  static std::shared_ptr<LoopCore> start(const LoopOptions& options);

  // Runs a task of a user on the loop's thread. Returns false as soon as the loop is stopping,
  // because tasks that post further tasks could delay the end forever. Thread-safe.
  bool post(Function<void()> task);
  // Runs a task that a handle posts when it is destroyed. Returns false only after the thread has
  // finished, when no other thread accesses the resource any more. Thread-safe.
  bool post_cleanup(Function<void()> task);
  // Runs the task after the current one. Call on the loop's thread only.
  void defer(Function<void()> task);
  void stop();

  bool is_current() const noexcept {
    return thread_id.load(std::memory_order_relaxed) == std::this_thread::get_id();
  }

  void run();
  void enqueue(Function<void()> task) GOAKT_REQUIRES(posted_mutex);
  void begin_stop();
  bool run_posted();

  const std::unique_ptr<Reactor> reactor;
  const std::string name;

  // Call or access only on the loop's thread, up to is_stopping.
  // Shared by all connections without unconsumed bytes, for one read and its callback at a time.
  std::array<char, 64 * 1024> read_buffer;
  BlockPool blocks;
  std::unordered_set<LoopResource*> resources;
  bool is_stopping = false;

  Mutex posted_mutex;
  std::vector<Function<void()>> posted GOAKT_GUARDED_BY(posted_mutex);
  bool is_closed_for_users GOAKT_GUARDED_BY(posted_mutex) = false;
  // The thread accesses no resources any more.
  bool is_finished GOAKT_GUARDED_BY(posted_mutex) = false;

  Mutex thread_mutex;
  std::thread thread GOAKT_GUARDED_BY(thread_mutex);
  bool stop_posted GOAKT_GUARDED_BY(thread_mutex) = false;
  std::atomic<std::thread::id> thread_id;
};

}  // namespace goakt::net::internal
