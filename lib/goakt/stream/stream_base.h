#pragma once

#include "goakt/actor/actor.h"
#include "goakt/actor/receive_context.h"
#include "goakt/actor/task.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/stream/detail/drain.h"
#include "goakt/stream/runtime/pacer.h"
#include "goakt/stream/runtime/wakeup.h"

#include <coroutine>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <memory>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

// The implementation of Stream that does not depend on the type of the elements.
//
// The reader calls the stream's coroutine, which returns when it yields, ends or waits. Only after
// a wait does the stream call its reader instead. A wait unwinds all these calls, so the stack
// grows with the length of the pipeline, never with the number of elements, and needs no tail
// calls.
namespace goakt {

template <class T>
class Stream;
class StreamBase;

namespace internal {

class Selector;

// The C++ promise object of a coroutine that produces a Stream. It tracks the state of that
// coroutine. In the diagram, "poll" means that the reader asks for an element, and "next" means
// that the reader takes the element:
//
//   idle --poll--> running --co_yield--> yielded --next--> idle
//                     \--co_return or an exception--> ended
struct GOAKT_API StreamFrame : PooledFrame {
  enum class State : std::uint8_t { idle, running, yielded, ended };

  // The awaiter of `co_yield`. It suspends the stream's coroutine, and resumes the reader if that
  // is waiting.
  struct HandOver {
    StreamFrame* frame;

    bool await_ready() const noexcept { return false; }

    void await_suspend(std::coroutine_handle<>) const noexcept {
      if (frame->is_awaited) [[unlikely]]
        frame->continue_reader();
    }

    void await_resume() const noexcept {}
  };

  StreamFrame();
  ~StreamFrame();

  std::suspend_always initial_suspend() const noexcept { return {}; }

  HandOver final_suspend() noexcept {
    state = State::ended;
    return {this};
  }

  void return_value(Status result) { status = std::move(result); }

  void unhandled_exception() noexcept { exception = std::current_exception(); }

  HandOver lend(void* yielded) noexcept {
    element = yielded;
    state = State::yielded;
    return {this};
  }

  bool is_drained() const { return drain != nullptr && drain->has_begun(); }

  // The frame may have been destroyed when this returns.
  void continue_reader() noexcept;

  // Called with each parameter of the coroutine, and with the object of a member function.
  template <class P>
  void inspect(P& parameter) {
    using Object = std::remove_pointer_t<std::remove_cv_t<P>>;
    if constexpr (std::is_convertible_v<P*, StreamBase*>)
      add_input(parameter);
    else if constexpr (std::is_convertible_v<Object*, const Actor*> ||
                       std::is_convertible_v<Object*, const ReceiveContext*>)
      uses_actor = true;
  }

  template <class T>
  void inspect(std::vector<Stream<T>>& streams) {
    for (Stream<T>& stream : streams) add_input(stream);
  }

  template <class D>
  void inspect(std::shared_ptr<D>& object) {
    if constexpr (std::is_convertible_v<D*, Drainable*>) drainable = object;
  }

  void add_input(StreamBase& input);

  // Calls `visit` with each parameter that is a stream, unless the first step has been taken.
  template <class Visit>
  void visit_inputs(const Visit& visit) const;

  std::coroutine_handle<> coroutine;
  void* element = nullptr;
  State state = State::idle;
  bool is_awaited = false;  // `reader` or `waker` is set
  bool uses_actor = false;
  bool is_finite = false;  // It ends without a drain of its own (drain.h).
  // For a stream of streams: how many of them may have to be read at once, because of group_by().
  std::size_t groups = 0;
  Pacer pacer;
  std::coroutine_handle<> reader;
  Waker waker;
  ReceiveContext* context = nullptr;  // of the reading handler; null until the first step
  StreamBase* inputs = nullptr;       // a list of parameters
  std::weak_ptr<Drainable> drainable;
  std::shared_ptr<Drain> drain;      // that ends this source
  std::optional<Wakeup> drain_wait;  // resumes `reader` if the drain comes before the element
  Status status;
  std::exception_ptr exception;
};

// Returns null if the stream has ended.
inline StreamFrame* frame_of(const StreamBase& stream);

// Takes the first step of a task's stream at once, even if the handler's slice is used up.
GOAKT_API void start_stream(StreamBase& stream, ReceiveContext& ctx);

// Call it before a stream is passed to another actor. Errors: those of check_transferable().
GOAKT_API Status prepare_transfer(const StreamBase& stream);

// For the parameter of an operator. Error: invalid_argument if the count is zero.
GOAKT_API Status check_count(std::string_view what, std::size_t count);

// Returns the error that stands for an exception where it cannot be thrown.
GOAKT_API Error error_of(std::exception_ptr exception);

}  // namespace internal

// The non-template base class of Stream. It lets code own and control a stream without knowing the
// type of its elements.
class GOAKT_API StreamBase {
 public:
  // Makes a stream that has ended without elements.
  StreamBase() noexcept;
  StreamBase(StreamBase&& other) noexcept;
  StreamBase& operator=(StreamBase&& other) noexcept;
  ~StreamBase();

  // Returns the error with which the stream has ended, after next() has returned null. If the
  // handler destroys a failed stream without this call, its message is rejected with that error.
  Status status() const;

  // Begins to compute the next element, unless that has begun already, and returns true if next()
  // will not wait. The computation continues while the handler does something else, so one handler
  // can read several streams at once. As next(), it invalidates the previous element.
  [[gnu::always_inline]] bool poll(ReceiveContext& ctx) {
    using State = internal::StreamFrame::State;
    internal::StreamFrame* const frame = frame_;
    if (frame == nullptr || frame->state == State::yielded) return true;
    if (frame->state != State::idle || frame->is_drained() || !frame->pacer.take_free_step(ctx))
        [[unlikely]]
      return poll_with_checks(ctx);
    frame->state = State::running;
    frame->coroutine.resume();
    return frame->state != State::running;
  }

  // After poll() has returned true: returns true for an element, and false at the end of the
  // stream.
  bool has_element() const {
    return frame_ != nullptr && frame_->state == internal::StreamFrame::State::yielded;
  }

  // After poll() has returned false: wakes a Wakeup when next() will no longer wait. It replaces
  // the waker of an earlier call.
  void notify(Waker waker);

  // Succeeds if another actor may read the stream. Error: invalid_argument if the stream or one of
  // its inputs has been started, is a coroutine that is a member function of an actor, or has an
  // actor or a ReceiveContext as a parameter. What a lambda captures cannot be checked.
  Status check_transferable() const;

 protected:
  // Takes ownership of a coroutine that has not started.
  explicit StreamBase(internal::StreamFrame& frame) noexcept;

  // Resumes `reader` when the element is there. Requires that poll() has returned false.
  void await(std::coroutine_handle<> reader);

  // Returns the address of the element, or null at the end. Requires that next() need not wait.
  void* take_element() {
    if (!has_element()) [[unlikely]] {
      end();
      return nullptr;
    }
    frame_->state = internal::StreamFrame::State::idle;
    return frame_->element;
  }

 private:
  friend internal::StreamFrame* internal::frame_of(const StreamBase&);
  friend class internal::Selector;
  friend struct internal::StreamFrame;
  struct Failure;

  bool poll_with_checks(ReceiveContext& ctx);
  void end();

  internal::StreamFrame* frame_ = nullptr;  // null after the end
  std::unique_ptr<Failure> failure_;
  StreamBase* next_input_ = nullptr;  // of the stream whose parameter this is; does not move
};

namespace internal {

inline StreamFrame* frame_of(const StreamBase& stream) {
  return stream.frame_;
}

template <class Visit>
void StreamFrame::visit_inputs(const Visit& visit) const {
  if (pacer.is_bound()) return;
  for (StreamBase* input = inputs; input != nullptr; input = input->next_input_) visit(*input);
}

}  // namespace internal

}  // namespace goakt
