#pragma once

#include "goakt/actor/actor.h"
#include "goakt/actor/handlers.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/message/envelope.h"
#include "goakt/message/type.h"

#include <cstdint>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>

namespace goakt {

// Whether the output of a message that changes nothing waits for the database.
enum class Reads : std::uint8_t {
  verified,  // it does, so that it never shows outdated state
  cached,    // it waits only for earlier changes, and may be outdated while a name has two owners
};

template <class State>
class Durable;

namespace internal {

class Durability;

// What the runtime knows about a durable class.
struct DurableKind {
  std::string_view name;
  Reads reads;
  const MessageType* state;
  Duration key_retention;
};

// The part of Durable that does not depend on the type of the state.
class GOAKT_API DurableActor : public Actor {
 private:
  friend class Durability;
  template <class>
  friend class goakt::Durable;

  virtual void* state_value() = 0;
  virtual Status convert_state(std::string_view type, std::string_view bytes) = 0;
  virtual Result<Message> convert_message(std::string_view type, std::string_view bytes) = 0;

  void mark_changed();
  void mark_erased();
  void add_send(std::string_view kind, std::string_view name, const Message& message);
  void add_reminder(std::string_view name, Duration delay, const Message& message);
  void remove_reminder(std::string_view name);
  void add_event(const Message& event);

  Durability* durability_ = nullptr;
};

template <class A>
std::optional<DurableKind> durable_kind_of() {
  if constexpr (std::is_base_of_v<DurableActor, A>) {
    static_assert(
        requires { std::string_view(A::kind); },
        "a durable actor declares a public member `static constexpr std::string_view kind`");
    return DurableKind{A::kind, A::reads, &message_type<typename A::DurableState>(),
                       A::key_retention};
  } else {
    return std::nullopt;
  }
}

}  // namespace internal

// Base class of grains whose state, a protobuf message, is kept in a database under their id
// KIND/NAME. The class cannot be spawned. It is registered with Plugin::grain or
// ActorSystem::register_grain, and declares its kind:
//
//   static constexpr std::string_view kind = "account";
//
// Each start loads the state before pre_start. The changes of one message are stored together or
// not at all, and whatever the actor sends leaves after their commit. If a handler rejects its
// message or fails after a change, its changes and what it has sent are discarded. Other members of
// the class are neither stored nor rolled back.
//
// All protected functions but state() and the upgrades are changes. They throw an Error outside a
// handler, and so does a co_await after a change. A durable actor has neither reentrancy nor a
// stash. docs/actors/durable-state.md has the guarantees.
template <class State>
class Durable : public internal::DurableActor {
  static_assert(internal::ProtobufMessage<State>, "durable state is a protobuf message");

 public:
  // The type of the state.
  using DurableState = State;
  // A class may declare this member again, with another value.
  static constexpr Reads reads = Reads::verified;
  // How long an idempotency key (with_key) is kept. Zero stands for the node's setting. A class may
  // declare this member again, too.
  static constexpr Duration key_retention{};

 protected:
  // Returns the state. It is empty for a new actor.
  const State& state() const { return state_; }

  // Returns the state for writing, until the handler ends. A later handler that writes through a
  // kept reference without calling change() fails with invalid_argument. For a state above 4 KiB,
  // the write may be found only in a following handler.
  State& change() {
    mark_changed();
    return state_;
  }

  // Sends a durable message to the grain of class A with that name, which it activates. It takes
  // effect exactly once: when the handler accepts the message.
  template <class A, internal::ProtobufMessage M>
  void send(std::string_view name, const M& message) {
    static_assert(std::is_base_of_v<internal::DurableActor, A>, "the receiver must be durable");
    internal::check_listed<A, M>();
    add_send(A::kind, name, Message::of(message));
  }

  // Sends a durable message to this actor after `delay`, by the clock of the database. Replaces the
  // reminder of that name, which must not be empty. The first argument is `this`, from which the
  // compiler learns the class and checks that it handles the message.
  template <class A, internal::ProtobufMessage M>
  void remind(A* /*self*/, const M& message, Duration delay, std::string_view name) {
    static_assert(std::is_base_of_v<Durable, A>, "the first argument of remind() is `this`");
    internal::check_listed<A, M>();
    add_reminder(name, delay, Message::of(message));
  }

  // Removes a reminder, if it exists. It has no effect afterwards, even if it was due.
  void cancel_reminder(std::string_view name) { remove_reminder(name); }

  // Appends an event to the feed that all durable actors share.
  template <internal::ProtobufMessage M>
  void record(const M& event) {
    add_event(Message::of(event));
  }

  // Empties the state and cancels all reminders.
  void erase() {
    mark_erased();
    state_.Clear();
  }

  // Converts a state that was stored as another protobuf type. The result is stored with the next
  // change. After an error, the actor does not start.
  virtual Result<State> upgrade(std::string_view /*type*/, std::string_view /*bytes*/) {
    return fail(ErrorCode::state_unreadable, "the class has no upgrade() for it");
  }

  // Converts a durable message or a reminder of a type that the class no longer handles, or cannot
  // parse, to one that it handles: `return Message::of(converted)`. It may be called again for the
  // same message. An error counts as a failed attempt.
  virtual Result<Message> upgrade_message(std::string_view /*type*/, std::string_view /*bytes*/) {
    return fail(ErrorCode::unhandled);
  }

 private:
  void* state_value() final { return &state_; }

  Status convert_state(std::string_view type, std::string_view bytes) final {
    GOAKT_TRY(state_, upgrade(type, bytes));
    return {};
  }

  Result<Message> convert_message(std::string_view type, std::string_view bytes) final {
    return upgrade_message(type, bytes);
  }

  State state_;
};

}  // namespace goakt
