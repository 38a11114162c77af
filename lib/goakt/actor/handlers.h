#pragma once

#include "goakt/actor/actor.h"
#include "goakt/actor/message/type.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ref.h"
#include "goakt/actor/task.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"

#include <concepts>
#include <cstddef>
#include <memory>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

// Handler lists. An actor declares which of its functions handle messages:
//
//   static constexpr auto handles = goakt::handlers(&Account::credit, &Account::balance);
//
// The runtime uses the list to dispatch messages and to register their types. Typed addresses
// (PidOf, GrainOf) use it to check messages at compile time.

namespace goakt {

class ReceiveContext;
struct ActivateGrain;
template <class T>
class Stream;
template <class T>
struct SourceRef;
template <class R>
struct Deferred;

namespace internal {

template <class F>
struct HandlerTraits;

template <class R, class A, class M, bool kTakesContext, bool kIsConst>
struct HandlerShape {
  using Reply = R;
  using ActorType = A;
  using Message = M;
  static constexpr bool takes_context = kTakesContext;
  static constexpr bool is_const = kIsConst;
};

#define GOAKT_HANDLER_TRAITS(is_const, qualifiers)                                                 \
  template <class R, class A, class M>                                                             \
  struct HandlerTraits<R (A::*)(const M&) qualifiers> : HandlerShape<R, A, M, false, is_const> {}; \
  template <class R, class A, class M>                                                             \
  struct HandlerTraits<R (A::*)(const M&, ReceiveContext&) qualifiers>                             \
      : HandlerShape<R, A, M, true, is_const> {};
GOAKT_HANDLER_TRAITS(false, )
GOAKT_HANDLER_TRAITS(true, const)
GOAKT_HANDLER_TRAITS(false, noexcept)
GOAKT_HANDLER_TRAITS(true, const noexcept)
#undef GOAKT_HANDLER_TRAITS

template <class T>
struct IsTask : std::false_type {};

template <class T>
struct IsTask<Task<T>> : std::true_type {
  using Value = T;
};

template <class T>
struct IsResult : std::false_type {};

template <class T>
struct IsResult<tl::expected<T, Error>> : std::true_type {
  using Value = T;
};

// A type trait that gives the reply type of a handler from its return type. Result<R>, Task<R> and
// Task<Result<R>> become R, and Status becomes void.
template <class R>
struct ReplyOf {
  using type = R;
};

template <class T>
struct ReplyOf<Task<T>> : ReplyOf<T> {};

template <class T>
struct ReplyOf<tl::expected<T, Error>> : ReplyOf<T> {};

template <class T>
struct ReplyOf<Deferred<T>> : ReplyOf<T> {};

template <class T>
struct ReplyOf<Stream<T>> {
  using type = SourceRef<T>;
};

template <class T>
inline constexpr bool kIsStreamReply = false;
template <class T>
inline constexpr bool kIsStreamReply<Stream<T>> = true;

template <class T>
inline constexpr bool kIsDeferredReply = false;
template <class T>
inline constexpr bool kIsDeferredReply<Deferred<T>> = true;

// A type trait that is true if the reply type R of a handler is a stream (SourceRef). For a stream,
// `Value` is the type of the elements. For any other reply, `Value` is R itself.
template <class R>
struct ReplyContent : std::false_type {
  using Value = R;
};

template <class T>
struct ReplyContent<SourceRef<T>> : std::true_type {
  using Value = T;
};

// Completes the message with a reply or an error (receive_context.cc). `answer` takes ownership.
GOAKT_API void answer(ReceiveContext& ctx, Envelope* reply);
GOAKT_API void reject(ReceiveContext& ctx, Error error);

// Replies with a reference to the stream. <goakt/streams.h> has the definition.
template <class T>
void answer_with_stream(ReceiveContext& ctx, Stream<T> stream);

template <class R>
void answer_with(ReceiveContext& ctx, R&& result) {
  using Value = std::remove_cvref_t<R>;
  if constexpr (IsResult<Value>::value) {
    if (!result) return reject(ctx, std::move(result).error());
    if constexpr (std::is_void_v<typename IsResult<Value>::Value>) {
      answer(ctx, Message::make<Ack>().release());
    } else {
      answer_with(ctx, *std::forward<R>(result));
    }
  } else if constexpr (kIsDeferredReply<Value>) {
    if (result.immediate) answer_with(ctx, *std::forward<R>(result).immediate);
  } else if constexpr (kIsStreamReply<Value>) {
    internal::answer_with_stream(ctx, std::forward<R>(result));
  } else if constexpr (HasReplyForm<Value>) {
    answer(ctx, result.to_reply().release());
  } else {
    answer(ctx, Message::of(std::forward<R>(result)).release());
  }
}

// A running coroutine handler. Owns the context, and with it the message, until the coroutine ends.
struct AsyncReceive;
// Creates `receive` and moves the context into it. Returns the moved context.
GOAKT_API ReceiveContext& detach_context(ReceiveContext& ctx, AsyncReceive*& receive);
// Runs a coroutine to its first suspension. `complete` sends its result as the reply and rethrows
// its exception; `destroy` deletes the Task.
GOAKT_API void start_async(AsyncReceive* receive, void* task, std::coroutine_handle<> root,
                           void (*complete)(void* task, ReceiveContext&),
                           void (*destroy)(void* task));

template <class T>
void complete_task(void* memory, ReceiveContext& ctx) {
  auto& promise = static_cast<Task<T>*>(memory)->handle().promise();
  if (promise.exception) std::rethrow_exception(promise.exception);
  if constexpr (!std::is_void_v<T>) answer_with(ctx, std::move(*promise.value));
}

template <class T>
void start_task(AsyncReceive* receive, Task<T> task) {
  auto* kept = new Task<T>(std::move(task));
  start_async(receive, kept, kept->handle(), &complete_task<T>,
              [](void* memory) { delete static_cast<Task<T>*>(memory); });
}

template <class A, class F>
void call_handler(A& actor, F function, ReceiveContext& ctx, const void* value) {
  using Traits = HandlerTraits<F>;
  using R = typename Traits::Reply;
  const auto& message = *static_cast<const typename Traits::Message*>(value);
  auto invoke = [&](ReceiveContext& c) -> R {
    if constexpr (Traits::takes_context)
      return (actor.*function)(message, c);
    else
      return (actor.*function)(message);
  };
  if constexpr (std::is_void_v<R>) {
    invoke(ctx);
  } else if constexpr (IsTask<R>::value) {
    AsyncReceive* receive = nullptr;
    ReceiveContext& kept = detach_context(ctx, receive);
    start_task(receive, invoke(kept));
  } else {
    answer_with(ctx, invoke(ctx));
  }
}

}  // namespace internal

// The behaviour of an actor: a table that maps message types to handlers. All actors with the same
// list of handlers share one table. Actors that have no such list share a table that passes every
// message to receive().
struct Behaviour {
  // Calls one function of `list` with the message `value`, and sends its result as the reply.
  using Handler = void (*)(Actor&, ReceiveContext&, const void* value, const void* list);

  // One row of a Behaviour: a message type, its handler, and the type of the reply.
  struct Entry {
    const MessageType* type;   // the type that selects this entry
    Handler handler;           // called with each message of that type
    const MessageType* reply;  // type of the reply; null if there is none
    bool is_streamed = false;  // the reply is a stream, and `reply` is the type of its elements
    bool is_const = false;     // the handler is a const member function
  };

  const void* list = nullptr;       // passed to the handlers: the HandlerList
  std::vector<Entry> entries;       // short, so a linear search is fastest
  bool takes_anything = false;      // receive() handles messages without an entry
  bool handles_post_start = false;  // one of the entries takes PostStart

  // Returns the entry for a message type, or null if there is none.
  const Entry* find(const MessageType* type) const {
    for (const Entry& entry : entries)
      if (entry.type == type) return &entry;
    return nullptr;
  }
};

// The list of an actor's message handlers, as goakt::handlers() returns it.
template <class... F>
struct HandlerList {
  // The pointers to member functions, in the order of the list.
  std::tuple<F...> functions;

  // The message and reply types of the handler at index I.
  template <std::size_t I>
  using Traits = internal::HandlerTraits<std::tuple_element_t<I, std::tuple<F...>>>;
  // The number of handlers.
  static constexpr std::size_t size = sizeof...(F);

  // Returns the table of this list. Lists must be static constexpr members, because the table
  // refers to them.
  const Behaviour& behaviour() const {
    static const Behaviour table = make_behaviour(std::index_sequence_for<F...>());
    if (table.list == this) return table;
    return *other_table(this);
  }

 private:
  template <std::size_t I>
  static void invoke(Actor& actor, ReceiveContext& ctx, const void* value, const void* list) {
    using A = typename Traits<I>::ActorType;
    internal::call_handler(static_cast<A&>(actor),
                           std::get<I>(static_cast<const HandlerList*>(list)->functions), ctx,
                           value);
  }

  template <std::size_t... I>
  Behaviour make_behaviour(std::index_sequence<I...>) const {
    Behaviour made;
    made.list = this;
    (made.entries.push_back(entry<I>()), ...);
    made.handles_post_start = (std::same_as<typename Traits<I>::Message, PostStart> || ...);
    return made;
  }

  template <std::size_t I>
  static Behaviour::Entry entry() {
    using Content =
        internal::ReplyContent<typename internal::ReplyOf<typename Traits<I>::Reply>::type>;
    using Reply = typename Content::Value;
    const MessageType* reply = nullptr;
    if constexpr (!std::is_void_v<Reply>) reply = &message_type<Reply>();
    return {&message_type<typename Traits<I>::Message>(), &HandlerList::template invoke<I>, reply,
            Content::value, Traits<I>::is_const};
  }

  // Lists with the same signatures but other functions have the same C++ type. The first one uses
  // the static table of behaviour(), the others are stored here.
  static const Behaviour* other_table(const HandlerList* list) {
    static std::vector<std::unique_ptr<Behaviour>>* const others =
        new std::vector<std::unique_ptr<Behaviour>>;
    static Mutex* const mutex = new Mutex;
    MutexLock lock(*mutex);
    for (const auto& other : *others)
      if (other->list == list) return other.get();
    others->push_back(
        std::make_unique<Behaviour>(list->make_behaviour(std::index_sequence_for<F...>())));
    return others->back().get();
  }
};

namespace internal {

template <class F>
concept IsHandler = requires {
  typename HandlerTraits<F>::Message;
};

template <class M, class... All>
inline constexpr int kOccurrences = (static_cast<int>(std::same_as<M, All>) + ... + 0);

template <class... F>
constexpr bool takes_each_message_once() {
  return (
      (kOccurrences<typename HandlerTraits<F>::Message, typename HandlerTraits<F>::Message...> ==
       1) &&
      ...);
}

}  // namespace internal

// Makes the handler list of an actor from pointers to member functions of the form `R f(const M&)`
// or `R f(const M&, ReceiveContext&)`. The return value of a handler is its reply. A handler may
// return a Result or a Status to reject the message with an error, and a Task to be a coroutine. An
// invalid list is a compile-time error.
template <class... F>
constexpr auto handlers(F... functions) {
  if constexpr (!(internal::IsHandler<F> && ...)) {
    static_assert((internal::IsHandler<F> && ...),
                  "a handler must have the form R f(const M&) or R f(const M&, ReceiveContext&)");
    return HandlerList<>{};
  } else if constexpr (!internal::takes_each_message_once<F...>()) {
    static_assert(internal::takes_each_message_once<F...>(),
                  "two handlers of this list take the same message");
    return HandlerList<>{};
  } else {
    return HandlerList<F...>{{functions...}};
  }
}

namespace internal {

template <class A>
concept HasHandles = requires {
  A::handles.behaviour();
};

// False if A inherits receive() from Actor. If A does not let others see its function, it has one.
template <class A>
constexpr bool overrides_receive() {
  if constexpr (requires { &A::receive; })
    return !std::same_as<decltype(&A::receive), void (Actor::*)(ReceiveContext&)>;
  else
    return true;
}

// The same for pre_start_async().
template <class A>
constexpr bool overrides_pre_start_async() {
  if constexpr (requires { &A::pre_start_async; })
    return !std::same_as<decltype(&A::pre_start_async), decltype(&Actor::pre_start_async)>;
  else
    return true;
}

GOAKT_API const Behaviour& receive_behaviour();  // calls Actor::receive with every message

template <class A>
const Behaviour& behaviour_of() {
  if constexpr (HasHandles<A>)
    return A::handles.behaviour();
  else
    return receive_behaviour();
}

// A type trait that gives the reply type of the handler that the actor class A lists for the
// message type M. It is void if A has no handler for M.
template <class A, class M, class List = std::remove_cvref_t<decltype(A::handles)>>
struct ListedReply {
  template <std::size_t... I>
  static constexpr std::size_t index(std::index_sequence<I...>) {
    std::size_t found = List::size;
    ((std::same_as<typename List::template Traits<I>::Message, M> ? (found = I, 0) : 0), ...);
    return found;
  }

  static constexpr std::size_t position = index(std::make_index_sequence<List::size>());
  static constexpr bool listed = position < List::size;

  template <std::size_t P, bool kListed>
  struct Pick {
    using type = typename ReplyOf<typename List::template Traits<P>::Reply>::type;
  };

  template <std::size_t P>
  struct Pick<P, false> {
    using type = void;
  };

  using type = typename Pick<position, listed>::type;
};

// A type trait that gives the message type for an argument of tell(). The argument can be the
// message itself, a function that fills in a message, or a type-erased Message.
template <class M, bool kFill = FillFunction<std::remove_cvref_t<M>>>
struct SentMessage {
  using type = std::remove_cvref_t<M>;
};

template <class M>
struct SentMessage<Keyed<M>, false> {
  using type = M;
};

template <class M>
struct SentMessage<M, true> {
  using type = typename FillTraits<decltype(&std::remove_cvref_t<M>::operator())>::Message;
};

// Returns false if A certainly does not handle M. All actors take control messages. For an untyped
// Message, and for actors with receive(), this is known only at run time.
template <class A, class M>
constexpr bool takes() {
  using Sent = typename SentMessage<M>::type;
  if constexpr (!HasHandles<A> || std::same_as<Sent, Message> ||
                std::same_as<Sent, ActivateGrain> || kIsControl<Sent>)
    return true;
  else
    return ListedReply<A, Sent>::listed;
}

template <class A, class M>
constexpr void check_listed() {
  static_assert(takes<A, M>(), "this actor does not list that message in its `handles`");
}

// A type trait that gives the type of the reply when a message of type M is sent as an ask to an
// actor of class A. If A declares no reply type for M, the trait gives the type-erased Message.
template <class A, class M, bool kListed = HasHandles<A>>
struct TypedReplyOf {
  using Listed = typename ListedReply<A, typename SentMessage<M>::type>::type;
  using type = std::conditional_t<std::is_void_v<Listed>, Message, Listed>;
};

template <class A, class M>
struct TypedReplyOf<A, M, false> {
  using type = Message;
};

template <class A, class M>
using TypedReply = typename TypedReplyOf<A, M>::type;

struct AsListed;  // stands for the reply type of the list

// The class of the actor at an address of type To. For an untyped address it is Actor, which lists
// no handlers.
template <class A>
A* class_at(const PidOf<A>*);
template <class A>
A* class_at(const GrainOf<A>*);
template <class A>
A* class_at(const RefOf<A>*);
Actor* class_at(const void*);

template <class To>
using ClassAt =
    std::remove_pointer_t<decltype(internal::class_at(static_cast<const To*>(nullptr)))>;

template <class To, class M>
constexpr void check_receiver() {
  check_listed<ClassAt<To>, M>();
}

// The type of the reply to an ask of M: R if the caller names it, else what the receiver lists.
template <class To, class M, class R = AsListed>
using ReplyFrom = std::conditional_t<std::same_as<R, AsListed>, TypedReply<ClassAt<To>, M>, R>;

}  // namespace internal

// A typed handle to an actor of class A. A message that A does not handle is a compile-time error,
// and ask() returns the type of A's reply. Converts to Pid.
template <class A>
class PidOf : public Pid {
 public:
  PidOf() = default;

  // It is not checked that the actor is of class A.
  explicit PidOf(Pid pid) : Pid(pid) {}

  // As Pid::tell, but compiles only if A handles the message.
  template <class M>
  Status tell(M&& message) const {
    internal::check_listed<A, M>();
    return Pid::tell(std::forward<M>(message));
  }

  // As above, and constructs an M in place.
  template <MessageValue M, class... Args>
  Status tell(Args&&... args) const requires(sizeof...(Args) != 1) {
    internal::check_listed<A, M>();
    return Pid::template tell<M>(std::forward<Args>(args)...);
  }

  // Returns a Result of the reply type of A's handler, unless the caller names another type.
  template <class R = internal::AsListed, class M>
  auto ask(M&& message, Timespan timeout) const {
    internal::check_listed<A, M>();
    using Reply = internal::ReplyFrom<PidOf, M, R>;
    return Pid::template ask<Reply>(std::forward<M>(message), timeout);
  }

  // As above, for an ask that can be cancelled; see Pid::ask.
  template <class R = internal::AsListed, class M>
  auto ask(M&& message, Timespan timeout, const std::stop_token& canceled) const {
    internal::check_listed<A, M>();
    using Reply = internal::ReplyFrom<PidOf, M, R>;
    return Pid::template ask<Reply>(std::forward<M>(message), timeout, canceled);
  }
};

}  // namespace goakt
