#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <compare>
#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace goakt {

class Actor;
class ActorSystem;
class Dependency;
class Pid;
struct ActorMetric;

namespace internal {
struct Cell;
struct PidAccess;

// Both take ownership of the message. `from` is the sender and may be empty.
GOAKT_API Status send(const Pid& to, Envelope* message, const Pid& from);
GOAKT_API Result<Message> ask(const Pid& to, Envelope* message, std::chrono::nanoseconds timeout,
                              const std::stop_token* canceled = nullptr);

// A type trait that recognises a function that fills in a message, and gives the type of that
// message. Such a function can be passed to tell() in place of the message:
//
//   pid.tell([](bank::Credit& c) { c.set_amount(5); });
template <class F>
struct FillTraits : std::false_type {};

template <class C, class M>
struct FillTraits<void (C::*)(M&) const> : std::true_type {
  using Message = M;
};

template <class C, class M>
struct FillTraits<void (C::*)(M&)> : std::true_type {
  using Message = M;
};

template <class F>
concept HasCallOperator = requires {
  &std::remove_cvref_t<F>::operator();
};

template <class F>
concept FillFunction =
    HasCallOperator<F> && FillTraits<decltype(&std::remove_cvref_t<F>::operator())>::value;

// Converts an argument of tell() to a message: a value, a fill function, or a Message.
template <class M>
Message to_message(M&& message) {
  using Value = std::remove_cvref_t<M>;
  if constexpr (std::derived_from<Value, Message>) {
    return std::forward<M>(message);
  } else if constexpr (FillFunction<Value>) {
    using Filled = typename FillTraits<decltype(&Value::operator())>::Message;
    Message built = Message::make<Filled>();
    message(*static_cast<Filled*>(built.mutable_value()));
    return built;
  } else {
    return Message::of(std::forward<M>(message));
  }
}

// Returns true for an empty Message.
template <class M>
bool is_nothing(const M& message) {
  if constexpr (std::derived_from<M, Message>)
    return !message;
  else
    return false;
}

// True for the references to streams, which have one form in all replies
// (remote/stream_refs/refs.h).
template <class R>
concept HasReplyForm = R::kHasReplyForm;

// Converts the result of a handler to its reply.
template <class M>
Message to_reply(M&& value) {
  if constexpr (HasReplyForm<std::remove_cvref_t<M>>)
    return value.to_reply();
  else
    return to_message(std::forward<M>(value));
}

// Converts a reply to R. Error: invalid_response if it has another type.
template <class R>
Result<R> reply_as(Result<Message> reply) {
  if (!reply) return unexpected(std::move(reply).error());
  if constexpr (std::same_as<R, Message>) {
    return reply;
  } else if constexpr (HasReplyForm<R>) {
    return R::from_reply(*reply);
  } else {
    R* value = reply->template as<R>();
    if (value == nullptr)
      return fail(ErrorCode::invalid_response, "invalid response: got " +
                                                   std::string(reply->type_name()) + ", expected " +
                                                   message_type<R>().name);
    return std::move(*value);
  }
}

}  // namespace internal

// A handle to one actor, on this or another node:
//
//   GOAKT_TRY(const goakt::Pid pid, system.actor_of("greeter"));
//   GOAKT_CHECK(pid.tell(Hello{"Ada"}));
//   GOAKT_TRY(const Greeting greeting, pid.ask<Greeting>(Hello{"Bob"}, 2s));
//
// A handle is safe to use after its actor has stopped: operations then fail with `dead`, and name()
// may eventually be empty. A new actor of the same name has another handle, so keep the name of an
// actor that can be relocated or spawned again.
//
// A handle to a remote actor stays valid however long it is unused, until that actor ends or has
// been unreachable for an hour. It takes about 600 bytes. When such handles fill a quarter of the
// node's memory, new ones are refused with `overloaded`.
//
// Cheap to copy and compare. Thread-safe. Must not be used after its ActorSystem is destroyed.
class GOAKT_API Pid {
 public:
  constexpr Pid() = default;

  // Returns false for an empty handle. A handle to a stopped actor is not empty.
  explicit operator bool() const { return cell_ != nullptr; }

  friend bool operator==(const Pid&, const Pid&) = default;

  // Returns the actor's own name, without that of its parent. Empty for an empty handle.
  std::string name() const;
  // Returns the address `goakt://SYSTEM@HOST:PORT/[PARENT/]NAME`. PARENT has all ancestors, from
  // the top-level actor down.
  std::string path() const;
  // Returns the registered kind, or the name of the C++ class. Empty once the actor has stopped.
  std::string kind() const;
  // A UUID that distinguishes successive actors of one name. Restarts keep it.
  std::string incarnation_id() const;
  // Returns the system that created this handle, or null for an empty handle.
  ActorSystem* system() const;

  // Returns true if the actor accepts messages and is not restarting. An actor on another node
  // counts as running; its node is not asked.
  bool is_running() const;
  // Returns true while the actor handles no messages because it has failed, or because it restarts.
  // Messages are queued during a restart, and refused after a failure.
  bool is_suspended() const;
  // Returns true from the beginning of a stop or a passivation until the actor has stopped.
  bool is_stopping() const;
  // Returns true if the handle refers to an actor of this node, running or not.
  bool is_local() const;
  // Returns true for the runtime's own actors, such as the guardians.
  bool is_system() const;
  // Returns true if the actor may move to another node (SpawnOptions::relocatable).
  bool is_relocatable() const;
  // Returns true for a singleton of the cluster that runs on this node.
  bool is_singleton() const;
  // Number of waiting messages. O(1).
  std::uint64_t mailbox_depth() const;
  // Number of user messages handled since the spawn, without PostStart.
  std::uint64_t processed_count() const;
  // Returns the number of restarts since the spawn, or 0 once the actor has stopped.
  std::uint64_t restart_count() const;
  // Returns the number of failures since the spawn, or 0 once the actor has stopped.
  std::uint64_t failure_count() const;
  // Returns the time since the spawn or the last restart, or zero once the actor has stopped.
  std::chrono::milliseconds uptime() const;
  // Returns the counters of the actor. Error: dead.
  Result<ActorMetric> metric() const;
  // The dependencies of the spawn in their order. Empty when the actor has stopped.
  std::vector<std::shared_ptr<Dependency>> dependencies() const;
  // Returns null if there is none with that id, and the last one if there are several.
  std::shared_ptr<Dependency> dependency(std::string_view id) const;

  // Returns the parent, which is the user guardian for a top-level actor. The result is empty once
  // the actor has stopped.
  Pid parent() const;
  // Returns the direct children, except those that are stopping.
  std::vector<Pid> children() const;
  // Returns the direct child of that name. Errors: dead, actor_not_found.
  Result<Pid> child(std::string_view name) const;
  // Returns the number of direct children, including those that are stopping.
  std::size_t children_count() const;

  // Sends a message without waiting for a reply. The message is a value, a Message, or a function
  // that fills one in place; tell<M>(args...) constructs an M in place. Errors: dead,
  // invalid_message (empty Message), mailbox_full (see Mailbox), and those of remoting
  // for an actor on another node.
  template <class M>
  Status tell(M&& message) const {
    if (internal::is_nothing(message)) return fail(ErrorCode::invalid_message);
    return internal::send(*this, internal::to_message(std::forward<M>(message)).release(), Pid());
  }

  // As above, and constructs an M in place from `args`.
  template <MessageValue M, class... Args>
  Status tell(Args&&... args) const requires(sizeof...(Args) != 1) {
    return internal::send(*this, Message::make<M>(std::forward<Args>(args)...).release(), Pid());
  }

  // As tell(), with another actor as the sender.
  template <class M>
  Status tell_from(const Pid& sender, M&& message) const {
    if (internal::is_nothing(message)) return fail(ErrorCode::invalid_message);
    return internal::send(*this, internal::to_message(std::forward<M>(message)).release(), sender);
  }

  // Sends messages in order and stops at the first error.
  Status batch_tell(std::vector<Message> messages) const;

  // Sends a message and blocks the calling thread until the reply. Inside an actor use ctx.ask
  // instead. Errors: dead, invalid_timeout (not positive), request_timeout, unhandled,
  // invalid_response (a reply of another type), and the error with which the actor rejects the
  // message.
  template <class R = Message, class M>
  Result<R> ask(M&& message, Timespan timeout) const {
    if (internal::is_nothing(message)) return fail(ErrorCode::invalid_message);
    return internal::reply_as<R>(
        internal::ask(*this, internal::to_message(std::forward<M>(message)).release(), timeout));
  }

  // An ask that can be cancelled. If `canceled` is requested, the error is request_timeout with the
  // text "context canceled\nrequest timed out".
  template <class R = Message, class M>
  Result<R> ask(M&& message, Timespan timeout, const std::stop_token& canceled) const {
    if (internal::is_nothing(message)) return fail(ErrorCode::invalid_message);
    return internal::reply_as<R>(internal::ask(
        *this, internal::to_message(std::forward<M>(message)).release(), timeout, &canceled));
  }

  // Asks one message after the other, each with the same timeout. The first error discards all
  // replies.
  Result<std::vector<Message>> batch_ask(std::vector<Message> messages, Timespan timeout) const;

  // Tells the actor to stop and returns at once. Succeeds if the actor has already stopped.
  // Errors: undefined_actor, shutdown_forbidden (system actors).
  Status stop() const;
  // Stops the actor and waits until it has ended. Do not call it inside an actor. Errors: as
  // stop(), request_timeout, and that of post_stop.
  Status stop_blocking(Timespan timeout = std::chrono::minutes(5)) const;
  // Stops the actor and starts it again with the same handle. The children that it has spawned are
  // stopped. Waits until it has started. Do not call it inside an actor. Errors: dead,
  // request_timeout, init_failure.
  Status restart_blocking(Timespan timeout = std::chrono::minutes(1)) const;
  // As restart_blocking(), but returns at once.
  Status restart() const;
  // Lets a suspended actor handle messages again. Has no effect on other actors.
  Status reinstate() const;

 private:
  friend struct internal::PidAccess;

  constexpr Pid(internal::Cell* cell, std::uint32_t generation)
      : cell_(cell), generation_(generation) {}

  internal::Cell* cell_ = nullptr;
  std::uint32_t generation_ = 0;
};

static_assert(std::is_trivially_copyable_v<Pid> && sizeof(Pid) == 16);

namespace internal {
// Gives the runtime access to the private parts of a Pid.
struct PidAccess {
  static Pid make(Cell* cell, std::uint32_t generation) { return Pid(cell, generation); }

  static Cell* cell(const Pid& pid) { return pid.cell_; }

  static std::uint32_t generation(const Pid& pid) { return pid.generation_; }
};

// Returns Pid::name() without a copy. It is valid until the cell of the actor is reused.
GOAKT_API std::string_view name_view(const Pid& pid);
}  // namespace internal

}  // namespace goakt

template <>
struct std::hash<goakt::Pid> {
  std::size_t operator()(const goakt::Pid& pid) const noexcept {
    return std::hash<const void*>()(goakt::internal::PidAccess::cell(pid)) ^
           goakt::internal::PidAccess::generation(pid);
  }
};
