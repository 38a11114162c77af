#pragma once

#include "goakt/actor/pid.h"
#include "goakt/actor/task.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/stream/channel.h"
#include "goakt/stream/detail/drain.h"
#include "goakt/stream/runtime/stream_actor.h"
#include "goakt/stream/stream.h"

#include <atomic>
#include <memory>
#include <utility>

// What the operators with several outputs share. A producer writes their input to channels, and
// each output reads a channel. Either side closes the channel when it goes, so the other never
// waits for ever.
namespace goakt::internal {

// Owns the reading end of a Channel on behalf of the stream that reads it. The destructor closes
// the channel, and discards the elements that are still in it.
template <class T>
struct Outlet final : Drainable {
  explicit Outlet(Channel<T> read, std::shared_ptr<Drain> of_input = nullptr)
      : channel(std::move(read)), input_drain(std::move(of_input)) {}

  Outlet(const Outlet&) = delete;
  Outlet& operator=(const Outlet&) = delete;

  // The elements go at once, because they may be outlets themselves.
  ~Outlet() override {
    channel.close();
    while (channel.try_pop()) {
    }
  }

  void drain() override {
    if (input_drain) return input_drain->drain();
    channel.close();
  }

  void on_transfer() override {
    if (input_drain) input_drain->on_transfer();
  }

  const Channel<T> channel;
  const std::shared_ptr<Drain> input_drain;  // null if a drain ends only this output
};

// Runs the background task (StreamJob) of a stream operator that has several outputs, such as a
// broadcast. The task reads the operator's input and writes the elements to the channels that the
// outputs read. It starts when any output is first read, and stops when the last output is
// destroyed. The outputs share the ownership of this object, and different actors may read them.
class GOAKT_API Producer {
 public:
  // The job will run in the handler that calls start() first.
  Producer() = default;
  // If an output is transferred before the start, the job runs in an actor of its own instead, so
  // that it outlasts any one reader. Call it before the job takes the input.
  explicit Producer(StreamBase& input);
  ~Producer();

  void set_job(std::unique_ptr<StreamJob> job) { job_ = std::move(job); }

  // Only the first call has an effect. Thread-safe.
  Status start(ReceiveContext& ctx);

  // Ends the sources of the input. Null if that is not transferable.
  const std::shared_ptr<Drain>& drain() const { return drain_; }

 private:
  std::unique_ptr<StreamJob> job_;
  std::atomic<bool> has_started_{false};
  std::shared_ptr<Drain> drain_;
  StreamActor actor_;
  Pid host_;  // set if the job runs in a handler, as `task_`
  Stream<Status> task_;
};

template <class T>
Stream<T> output_of(std::shared_ptr<Producer> producer, std::shared_ptr<Outlet<T>> outlet) {
  ReceiveContext& ctx = co_await current_context;
  GOAKT_CO_CHECK(producer->start(ctx));
  Stream<T> elements = outlet->channel.read();
  while (T* element = co_await elements.next(ctx)) co_yield stream::lend(*element);
  co_return elements.status();
}

}  // namespace goakt::internal
