#pragma once

#include "goakt/actor/handlers.h"
#include "goakt/actor/message/type.h"

#include <optional>
#include <utility>

namespace goakt {

template <class State>
class Durable;

// A marker that a handler of a durable grain returns instead of a reply, to say that a later
// handler will answer the ask. Durable::defer_reply creates it.
class [[nodiscard]] ReplyLater {
  template <class>
  friend class Durable;

  explicit ReplyLater() = default;
};

// The return type of a handler of a durable grain that may leave its reply to a later handler. It
// can be wrapped in a Result and in a Task. Callers see only R, a protobuf message.
//
//   goakt::Deferred<shop::Parcel> ship(const shop::Items& m) {
//     if (state().has_parcel()) return state().parcel();
//     start<Ship>(this, "shipping", m);
//     return defer_reply(change().mutable_reply());
//   }
//
//   void shipped(const shop::Parcel& m) { complete_reply(change().mutable_reply(), m); }
template <class R>
struct Deferred {
  static_assert(internal::ProtobufMessage<R>, "a deferred reply must be a protobuf message");

  // Replies now.
  Deferred(R reply) : immediate(std::move(reply)) {}  // NOLINT

  // Does not reply now.
  Deferred(ReplyLater) {}  // NOLINT

  // The reply, unless it is deferred.
  std::optional<R> immediate;
};

}  // namespace goakt
