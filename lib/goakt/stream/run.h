#pragma once

#include "goakt/actor/system.h"
#include "goakt/actor/task.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/stream/stream.h"

#include <memory>
#include <string_view>
#include <utility>

namespace goakt {

// A handle to a stream that ActorSystem::run has started, with which to wait for the stream or
// cancel it. Copies refer to the same stream. Destroying all handles does not stop the stream.
// Thread-safe.
class GOAKT_API StreamHandle {
 public:
  // Blocks until the stream has ended, and returns its status. Further errors: request_timeout, and
  // request_canceled after cancel() or the stop of the system.
  Status wait(Timespan timeout) const;
  // The same for coroutine handlers, without a timeout.
  Task<Status> wait(ReceiveContext& ctx) const;

  // Ends the sources of the stream. The elements that they have yielded still pass through the
  // pipeline, and the stream ends without an error. It also ends the sources that the functions of
  // flat_map and recover return, except for finite ranges. Returns at once.
  void drain() const;
  // Ends the stream, and discards the elements that are on their way. Returns at once.
  void cancel() const;

 private:
  friend class ActorSystem;
  struct State;

  static Result<StreamHandle> run(ActorSystem& system, std::string_view name, StreamBase stream);

  explicit StreamHandle(std::shared_ptr<const State> state) : state_(std::move(state)) {}

  std::shared_ptr<const State> state_;
};

template <class T>
Result<StreamHandle> ActorSystem::run(std::string_view name, Stream<T> stream) {
  return StreamHandle::run(*this, name, std::move(stream));
}

}  // namespace goakt
