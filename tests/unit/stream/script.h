#pragma once

#include "goakt/streams.h"
#include "goakt/testkit/testkit.h"

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <stdexcept>
#include <thread>
#include <utility>
#include <vector>

// What the tests of the streams' core share.
namespace stream_script {

using namespace goakt;

using Ints = std::vector<int>;

// The body of a coroutine handler. It lives as long as its message, and so do its captures.
struct Script {
  std::function<Task<Status>(ReceiveContext&)> body;
};

struct Ping {};

class Host final : public Actor {
  Task<Status> run(const Script& script, ReceiveContext& ctx) { return script.body(ctx); }

  Status ping(const Ping&) { return {}; }

 public:
  static constexpr auto handles = handlers(&Host::run, &Host::ping);
};

// What the sources of a test have done. It must outlive the system.
struct Trace {
  std::atomic<int> frames{0};
  std::atomic<int> yielded{0};
};

// A parameter that counts the frame of its coroutine, whether or not that has started.
class Counted {
 public:
  Counted(Trace& trace) : trace_(&trace) { ++trace.frames; }

  Counted(Counted&& other) noexcept : trace_(std::exchange(other.trace_, nullptr)) {}

  ~Counted() {
    if (trace_ != nullptr) --trace_->frames;
  }

  Trace* operator->() const { return trace_; }

 private:
  Trace* trace_;
};

enum class Ending { success, error, exception };

inline constexpr int kEndless = -1;

// Yields 0, 1, ..., each after a sleep if there is a pause.
inline Stream<int> numbers(Counted trace, int count, Duration pause = {},
                           Ending ending = Ending::success) {
  ReceiveContext& ctx = co_await current_context;
  for (int i = 0; i != count; i = (i + 1) & 0x3fff'ffff) {
    if (pause > Duration()) GOAKT_CO_CHECK(co_await ctx.sleep(pause));
    ++trace->yielded;
    co_yield i;
  }
  if (ending == Ending::exception) throw std::runtime_error("thrown by the source");
  if (ending == Ending::error) co_return fail("test.Broken", "the source is broken");
  co_return Status();
}

// Appends the elements of the stream to `seen`, and replies with its status.
inline Script reading(Stream<int> stream, Ints& seen) {
  const auto kept = std::make_shared<Stream<int>>(std::move(stream));
  return {[kept, &seen](ReceiveContext& ctx) {
    return kept->for_each(ctx, [&seen](int element) { seen.push_back(element); });
  }};
}

inline std::unique_ptr<ActorSystem> threaded_system(std::size_t workers) {
  SystemOptions options;
  options.workers = workers;
  auto system = ActorSystem::create("streams", std::move(options));
  if (!system || !(*system)->start()) throw std::runtime_error("the system does not start");
  return std::move(*system);
}

// Waits until a source has yielded on another thread. Returns false after a generous timeout.
inline bool begins_to_yield(const Trace& trace) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  while (trace.yielded == 0 && std::chrono::steady_clock::now() < deadline)
    std::this_thread::sleep_for(std::chrono::microseconds(200));
  return trace.yielded > 0;
}

}  // namespace stream_script
