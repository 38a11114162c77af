#pragma once

#include "goakt/actor/detail/await_checks.h"
#include "goakt/actor/handlers.h"
#include "goakt/actor/mailbox.h"
#include "goakt/actor/receive_context.h"
#include "goakt/actor/ref.h"
#include "goakt/actor/task.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/stream/stream_base.h"

#include <coroutine>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

// The class Stream with the declarations of its operators. Include <goakt/streams.h>, which also
// has their definitions.
namespace goakt {

template <class T>
class Channel;
class OnError;
template <class T>
struct SinkRef;

// The number of elements that wait in a channel or an operator by default.
inline constexpr std::size_t kStreamCapacity = 256;

// What Stream::into does with the channel when the stream ends.
enum class AtEnd : std::uint8_t {
  close,      // its readers get the status of the stream
  keep_open,  // for one of several writers
};

// The order in which Stream::map_async yields its results.
enum class Ordering : std::uint8_t {
  ordered,    // that of the elements
  unordered,  // as the calls end
};

// Where Stream::split cuts, relative to an element that matches.
enum class SplitSide : std::uint8_t {
  before,  // the element begins a piece
  after,   // the element ends a piece
};

namespace internal {

template <class T>
struct LentElement {
  T* address;
};

template <class S>
struct IsStream : std::false_type {};

template <class T>
struct IsStream<Stream<T>> : std::true_type {};

template <class T>
struct StreamPromise : StreamFrame {
  // The awaiter of `co_yield` for a variable. It holds a copy of the element, so that the
  // reader of the stream may modify it or move from it.
  struct Copy : HandOver {
    Copy(StreamFrame* of, const T& original) : HandOver{of}, value(original) {}

    void await_suspend(std::coroutine_handle<> self) noexcept {
      frame->lend(std::addressof(value)).await_suspend(self);
    }

    T value;
  };

  template <class... Parameters>
  explicit StreamPromise(Parameters&&... parameters) {
    (inspect(parameters), ...);
    if constexpr (!IsStream<T>::value) groups = 0;
  }

  Stream<T> get_return_object() {
    coroutine = checked_handle(*this);
    return Stream<T>(*this);
  }

  HandOver yield_value(LentElement<T> lent) noexcept { return lend(lent.address); }

  HandOver yield_value(T& value) noexcept requires(!std::is_copy_constructible_v<T>) {
    return lend(std::addressof(value));
  }

  Copy yield_value(const T& value) { return Copy(this, value); }

  HandOver yield_value(T&& value) noexcept {
    static_assert(kSafeInAwait<T>,
                  "store this element in a variable, and yield the variable: g++ 12 destroys such "
                  "a temporary twice in a co_yield expression");
    return lend(std::addressof(value));
  }
};

struct CurrentContext {
  struct Awaiter {
    ReceiveContext* context = nullptr;

    bool await_ready() const noexcept { return false; }

    template <class T>
    bool await_suspend(std::coroutine_handle<StreamPromise<T>> stream) noexcept {
      context = stream.promise().context;
      return false;
    }

    ReceiveContext& await_resume() const noexcept { return *context; }
  };

  Awaiter operator co_await() const noexcept { return {}; }
};

// Calls a function of an operator, which may take the context as a second parameter.
template <class F, class T>
decltype(auto) call_with(F& function, T& element, ReceiveContext& ctx) {
  if constexpr (std::is_invocable_v<F&, T, ReceiveContext&>)
    return function(std::move(element), ctx);
  else
    return function(std::move(element));
}

template <class F, class T>
using CallResult = std::remove_cvref_t<decltype(internal::call_with(
    std::declval<F&>(), std::declval<T&>(), std::declval<ReceiveContext&>()))>;

template <class R>
struct WithoutResult {
  using type = R;
};

template <class T>
struct WithoutResult<tl::expected<T, Error>> {
  using type = T;
};

template <class R>
using ValueOf = typename WithoutResult<R>::type;

}  // namespace internal

namespace stream {

// `co_yield stream::lend(variable)` yields the variable without a copy. The reader may move from
// it, so assign it a new value before you use it again.
template <class T>
internal::LentElement<T> lend(T& variable) noexcept {
  return {std::addressof(variable)};
}

}  // namespace stream

// In the coroutine of a stream, `ReceiveContext& ctx = co_await current_context` returns the
// context of the handler that reads the stream.
inline constexpr internal::CurrentContext current_context;

// An asynchronous sequence of elements with back-pressure, which ends with a status. Read it in a
// coroutine handler:
//
//   auto squares = goakt::stream::from({1, 2, 3}).map([](int n) { return n * n; });
//   while (const int* square = co_await squares.next(ctx)) sum += *square;
//   co_return squares.status();
//
// A stream is lazy: it computes an element only on demand, in the actor that reads it. Destroying a
// Stream cancels it and all its inputs. Not thread-safe: a stream belongs to the handler invocation
// that first reads it, and next() throws an Error if it is called from any other invocation.
//
// An operator, such as map, consumes its stream and returns a new one. A sink, such as for_each,
// consumes its stream too, but you must store that stream in a variable first. If the pipeline were
// built inside the `co_await` expression, g++ 12 would destroy its lambdas twice. The functions
// that you pass to map, flat_map, map_async and for_each may take a ReceiveContext as a second
// parameter. An operator fails with invalid_argument if its argument `count`, `capacity` or
// `breadth` is zero. The exceptions are take() and the operators with several outputs, such as
// broadcast(), which accept a count of zero.
//
// To write a source, write a coroutine that returns a Stream. It may await whatever a handler may,
// and ends with `co_return Status()` or an error. It must take its parameters by value, because it
// starts after the call has returned. `co_yield variable` yields a copy, if the type allows that;
// see stream::lend.
template <class T>
class [[nodiscard]] Stream : public StreamBase {
 public:
  // The compiler requires this name to treat a function that returns a Stream as a coroutine.
  using promise_type = internal::StreamPromise<T>;
  // The type of the elements.
  using value_type = T;

  // Makes a stream without elements.
  Stream() = default;

  // The awaitable that Stream::next() returns. It resumes the reader when the stream has produced
  // an element or has ended. Only the compiler calls its functions.
  struct [[nodiscard]] Next {
    Stream* stream;           // the stream that is read
    ReceiveContext* context;  // of the reader

    // Runs the stream until it yields, ends or waits.
    bool await_ready() const { return stream->poll(*context); }

    // Suspends the reader while the stream waits.
    void await_suspend(std::coroutine_handle<> reader) const { stream->await(reader); }

    // Returns the element or null, or rethrows the exception of the stream.
    T* await_resume() const { return static_cast<T*>(stream->take_element()); }
  };

  // `T* element = co_await stream.next(ctx)`. The reader may use the element, and move from it,
  // until it calls next() again. Returns null at the end; status() then tells success from failure,
  // and is request_canceled if the actor stops.
  Next next(ReceiveContext& ctx) { return {this, &ctx}; }

  // -- Operators that handle one element at a time (transforms.h)

  // Yields `function(element)`. If that is a Result, yields its value or fails with its error.
  template <class F>
  Stream<internal::ValueOf<internal::CallResult<F, T>>> map(F function) &&;

  // Yields the elements for which `predicate(element)` is true.
  template <class P>
  Stream filter(P predicate) &&;

  // Sets `state = function(state, element)` for each element, and yields a copy of the state.
  template <class S, class F>
  Stream<S> scan(S state, F function) &&;

  // Yields the first `count` elements, and cancels the input when it has read them.
  Stream take(std::size_t count) &&;

  // If the input fails, continues with the stream that `function(const Error&)` returns. It does
  // not handle exceptions, or the stop of the actor.
  template <class F>
  Stream recover(F function) &&;

  // Limits the rate: yields at most `count` elements, and then waits until `period` has passed
  // since the first of them.
  Stream throttle(std::size_t count, Timespan period) &&;

  // -- Operators whose function waits or returns many elements (map_async.h, flat_map.h)

  // As map(), with a strategy for errors. The function gets the element as a constant, because it
  // may be needed again.
  template <class F>
  auto map(F function, OnError on_error) &&;

  // As map(), for a function that returns a Task, an ask or an offload. At most `limit` calls are
  // running or have a result that waits. A call without a value yields Ack.
  template <class F>
  auto map_async(std::size_t limit, F function, Ordering ordering = Ordering::ordered) &&;

  // As above, with a strategy for errors. The function gets the element as a constant.
  template <class F>
  auto map_async(std::size_t limit, F function, Ordering ordering, OnError on_error) &&;

  // Sends each element to an actor as an ask, in order, and yields the replies. At most `in_flight`
  // asks are open. R is the type of the replies, as for ReceiveContext::ask.
  template <class R = internal::AsListed, Addressable To>
  auto ask_each(const To& to, std::size_t in_flight, Timespan timeout) &&;

  // Yields the elements of the range or stream that `function(element)` returns. It merges up to
  // `breadth` of them at a time: by default one, and after group_by() its `max_groups`. A smaller
  // breadth than that could deadlock, and fails with invalid_argument.
  template <class F>
  auto flat_map(F function, std::optional<std::size_t> breadth = {}) &&;

  // -- Operators in which elements wait (buffers.h)

  // Yields `size` elements together, or fewer when the first of them has waited for `max_wait` or
  // the input ends.
  Stream<std::vector<T>> batch(std::size_t size, Timespan max_wait) &&;

  // Yields the elements that the input has without waiting: at least one, and at most `limit`.
  Stream<std::vector<T>> chunks(std::size_t limit) &&;

  // Reads up to `capacity` elements ahead, in the same handler. The policy applies when that many
  // wait. Dropped elements become dead letters.
  Stream buffer(std::size_t capacity = kStreamCapacity, Overflow overflow = Overflow::block) &&;

  // Reads up to kStreamCapacity elements ahead in a child actor, in parallel with the reader. Fails
  // with the error of check_transferable().
  Stream async() &&;

  // -- Operators with several outputs (fan_out.h)

  // Returns `count` streams that each yield all elements. The input runs at most kStreamCapacity
  // elements ahead of the slowest, and is cancelled when the last has gone. It runs in the handler
  // that reads first, and fails with request_canceled if that ends. If an output has been passed to
  // run(), async() or offer() by then, the input gets an actor of its own, and must own its data.
  std::vector<Stream> broadcast(std::size_t count) &&;

  // As broadcast(), but each element goes to one output: the first that demands it.
  std::vector<Stream> balance(std::size_t count) &&;

  // As broadcast(), but each element goes to the output with the index `function(element)`, and is
  // discarded if that has gone. Any other index fails all outputs with invalid_argument.
  template <class F>
  std::vector<Stream> partition(std::size_t count, F function) &&;

  // -- Operators that yield streams (substreams.h)

  // Yields a stream for each value of `key(element)`, which must have operator<. The input waits
  // until its element is taken, so read all groups at once, as flat_map() does, or destroy them.
  // With more than `max_groups` keys, all streams fail with invalid_argument.
  template <class K>
  Stream<Stream> group_by(K key, std::size_t max_groups) &&;

  // Cuts the stream into pieces at the elements for which `predicate(element)` is true. No piece is
  // empty, and the next comes when the previous one has been read or destroyed.
  template <class P>
  Stream<Stream> split(P predicate, SplitSide side) &&;

  // -- Sinks (sinks.h)

  // Calls `function(element)` for each element. It may return a Status, whose error ends the loop,
  // or a Task, which is awaited.
  template <class F>
  Task<Status> for_each(ReceiveContext& ctx, F&& function) &;

  // Sets `state = function(state, element)` for each element, and returns the last state.
  template <class S, class F>
  Task<Result<std::decay_t<S>>> fold(ReceiveContext& ctx, S&& state, F&& function) &;

  // Returns all elements. Error: invalid_argument if there are more than `limit`.
  Task<Result<std::vector<T>>> collect(ReceiveContext& ctx, std::size_t limit) &;

  // Returns the first element, or nothing if the stream is empty, and cancels the stream.
  Task<Result<std::optional<T>>> first(ReceiveContext& ctx) &;

  // Writes all elements to a channel. Errors: those of the stream and of Channel::write.
  Task<Status> into(ReceiveContext& ctx, Channel<T> channel, AtEnd at_end = AtEnd::close) &;

  // Passes each element to ReceiveContext::produce, so the stream runs as fast as the flow of this
  // producer has demand. Errors: those of the stream and of that function.
  Task<Status> produce(ReceiveContext& ctx) &;

  // -- Other actors and nodes (remote/stream_refs/refs.h)

  // Moves the stream to an actor of its own, and returns a reference with which one actor of any
  // node can read it. Errors: those of check_transferable(), overloaded, actor_system_not_started.
  Result<SourceRef<T>> offer(ActorSystem& system) &&;

  // Writes all elements to a reference. Succeeds when the reader's node has them; with GoAkt (Go),
  // when they are sent. Errors: those of the stream and of references, and request_canceled if the
  // reader cancels.
  Task<Status> into(ReceiveContext& ctx, const SinkRef<T>& sink) &;

 private:
  friend promise_type;

  explicit Stream(internal::StreamFrame& frame) : StreamBase(frame) {}
};

}  // namespace goakt
