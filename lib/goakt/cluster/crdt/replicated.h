#pragma once

#include "goakt/actor/receive_context.h"
#include "goakt/actor/task.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/crdt/values/types.h"
#include "goakt/cluster/crdt/values/value.h"
#include "goakt/stream/runtime/wakeup.h"
#include "goakt/stream/stream.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

// Handles of replicated data: values of which every member of a cluster has a copy in memory.
namespace goakt::crdt {

// How many members Replicated::sync waits for. Both count this one, and only members that take
// part in replication.
enum class Level : std::uint8_t {
  majority,  // more than half of them
  all,       // every one
};

namespace core {
class Entry;
}

namespace internal {

class Replica;

// A field that is embedded in a message to tell the sender when the message has been consumed: the
// destructor wakes the sender. A copy of a Receipt is empty, and wakes nobody.
struct Receipt {
  Receipt() = default;

  Receipt(const Receipt&) noexcept {}

  Receipt& operator=(const Receipt&) noexcept { return *this; }

  ~Receipt() { sender.wake(); }

  Waker sender;
};

// The type-independent part of Replicated<T>. It reads and updates one key of replicated data.
class GOAKT_API Handle {
 public:
  using MakeMessage = Message (*)(const std::string& key, const std::optional<Value>&, Waker);

  Handle(ActorSystem& system, std::string_view key, Type type);

  const std::string& key() const;
  // Returns nothing if the key has no value of the handle's type.
  std::optional<Value> read() const;
  Status update(const std::function<void(Value&, Writer&)>& change) const;
  Status erase() const;
  Status subscribe(ReceiveContext& ctx, MakeMessage make) const;
  void unsubscribe(ReceiveContext& ctx) const;

  // These take copies, because they start after the call has returned.
  static Task<Status> sync(Handle handle, ReceiveContext& ctx, Level level, Duration timeout);
  static Stream<std::optional<Value>> changes(Handle handle);

 private:
  Replica* replica_;
  std::shared_ptr<core::Entry> entry_;
  Type type_;
};

template <class T>
Stream<std::optional<T>> changes_as(Stream<std::optional<Value>> changes) {
  ReceiveContext& ctx = co_await current_context;
  while (std::optional<Value>* value = co_await changes.next(ctx)) {
    std::optional<T> typed;
    if (*value) typed.emplace(std::move(**value));
    co_yield stream::lend(typed);
  }
  co_return changes.status();
}

}  // namespace internal

// The message that a subscriber receives when a key of replicated data has changed. See
// Replicated::subscribe.
template <class T>
struct Changed {
  // The key of the handle.
  std::string key = {};
  // The latest value. Empty if the key has been deleted.
  std::optional<T> value = {};
  // For the runtime, which sends the next change when this one has been handled.
  internal::Receipt receipt = {};
};

// A handle to one key of replicated data (a CRDT), which reads and updates this node's copy. T is
// one of the types of values/types.h. Updates are sent to the other members in the background, and
// each member merges them into its own copy.
//
//   const crdt::Replicated<crdt::Set<std::string>> online(ctx.system(), "online");
//   Status added = online.update([&](auto& users) { users.add(user); });
//
// A handle is cheap to copy. Creating a handle looks the key up, so keep the handle if you use it
// often. It must not be used after the end of its actor system. Thread-safe.
template <class T>
class Replicated {
 public:
  // The key need not exist. It must have 1 to 255 bytes, or all updates fail.
  Replicated(ActorSystem& system, std::string_view key) : handle_(system, key, T::kType) {}

  // Returns the key that was passed to the constructor.
  const std::string& key() const { return handle_.key(); }

  // Returns a snapshot, in constant time. It is empty if the key is unknown, is deleted or has
  // another type. An update copies the value if a snapshot of it still exists.
  T get() const {
    std::optional<Value> value = handle_.read();
    return value ? T(*std::move(value)) : T();
  }

  // Calls `change(T&)` with the value, or with an empty one. The key is locked meanwhile, so the
  // function must be short and must not use a handle. The update is not part of a durable grain's
  // transaction. Errors: invalid_argument (the key is invalid or has another type), data_deleted,
  // overloaded (too many keys), state_too_large.
  template <class Change>
  Status update(Change&& change) const {
    return handle_.update([&change](Value& value, Writer& writer) {
      static_cast<void>(AnyType::modify<T>(value, writer, change));
    });
  }

  // Deletes the key on all members. Until its tombstone expires, it cannot be updated. Errors:
  // invalid_argument, overloaded.
  Status erase() const { return handle_.erase(); }

  // For coroutine handlers: exchanges the key with the other members, and waits until enough of
  // them have responded. Call it after an update or before a read. After an error, updates are not
  // undone, and still spread. Errors: request_timeout, with the number of members that have
  // responded; cluster_disabled (replication.enabled is false); overloaded; request_canceled.
  Task<Status> sync(ReceiveContext& ctx, Level level, Timespan timeout) const {
    return internal::Handle::sync(handle_, ctx, level, timeout);
  }

  // Yields the value if the key has one, and again whenever it has changed, or nullopt after a
  // deletion. A slow reader skips values and gets the latest. The stream does not end.
  Stream<std::optional<T>> changes() const {
    return internal::changes_as<T>(internal::Handle::changes(handle_));
  }

  // Sends the elements of changes() to the calling actor as Changed<T>, until it stops. A restart
  // keeps the subscription. Has no effect if the actor has subscribed to the key already. Errors:
  // those of ReceiveContext::spawn.
  Status subscribe(ReceiveContext& ctx) const { return handle_.subscribe(ctx, &make_changed); }

  // Ends a subscription. A message that is on its way is still handled.
  void unsubscribe(ReceiveContext& ctx) const { handle_.unsubscribe(ctx); }

 private:
  static Message make_changed(const std::string& key, const std::optional<Value>& value,
                              Waker sender) {
    Message message = Message::make<Changed<T>>();
    auto& changed = *static_cast<Changed<T>*>(message.get()->value());
    changed.key = key;
    if (value) changed.value.emplace(*value);
    changed.receipt.sender = sender;
    return message;
  }

  internal::Handle handle_;
};

}  // namespace goakt::crdt
