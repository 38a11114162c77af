#pragma once

#include "goakt/actor/message/pool.h"
#include "goakt/actor/message/type.h"
#include "goakt/base/export.h"

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <new>
#include <string>
#include <string_view>
#include <utility>

namespace goakt {

class Caller;
class ContextRef;
struct MessageAttributes;
struct MessageContext;

// A message in a mailbox, with its type and metadata. Applications need it only to write a priority
// function or a MailboxQueue (mailbox.h). A value of up to 32 bytes is stored inline. Only the
// runtime uses `origin`.
struct alignas(64) Envelope {
  Envelope* next = nullptr;                 // Used by the queue that contains the envelope.
  const MessageType* type = nullptr;        // Describes the value in `payload`.
  std::uint64_t origin = 0;                 // Encodes the receiver of a reply.
  const MessageContext* context = nullptr;  // An owned reference, or null.
  // The value itself if MessageType::is_inline is set, otherwise a pointer to it.
  alignas(kInlineMessageAlign) std::byte payload[kInlineMessageSize];

  // Returns the address of the value, wherever it is stored.
  void* value() {
    return type->is_inline ? static_cast<void*>(payload) : *reinterpret_cast<void**>(payload);
  }

  // As above, for reading.
  const void* value() const { return const_cast<Envelope*>(this)->value(); }

  // Returns null if the message has another type.
  template <class M>
  const M* as() const {
    return type == &message_type<M>() ? static_cast<const M*>(value()) : nullptr;
  }
};

static_assert(sizeof(Envelope) == 64);

namespace internal {

// Resets the value and returns the envelope with it to the pool, for the next message of that type.
// Returns false if the pool has enough of them; the caller must then destroy both.
GOAKT_API bool recycle_envelope(Envelope& envelope) noexcept;
void destroy_recycled(void* envelope);

// Gives `to` the values of a context, unless it has values of its own.
GOAKT_API void inherit_context(const MessageContext& context, Envelope& to);
GOAKT_API void release_context(const MessageContext* context) noexcept;

// Reserves memory for a value of that type in a new envelope. The caller constructs the value
// there.
inline void* reserve_value(Envelope& envelope, const MessageType& type) {
  envelope.type = &type;
  if (type.is_inline) return envelope.payload;
  void* block = pool::allocate_block(type.size);
  *reinterpret_cast<void**>(envelope.payload) = block;
  return block;
}

// Destroys the value and frees its block, but not the envelope.
inline void destroy_value(Envelope& envelope) noexcept {
  const MessageType& type = *envelope.type;
  void* value = envelope.value();
  if (type.destroy != nullptr) type.destroy(value);
  if (!type.is_inline) pool::free_block(value, type.size);
}

template <class M, class... Args>
void construct_value(Envelope& envelope, Args&&... args) {
  const MessageType& type = message_type<M>();
  envelope.type = &type;
  if constexpr (kFitsInline<M>) {
    if constexpr (requires { M(std::forward<Args>(args)...); })
      ::new (static_cast<void*>(envelope.payload)) M(std::forward<Args>(args)...);
    else
      ::new (static_cast<void*>(envelope.payload)) M{std::forward<Args>(args)...};
  } else {
    void* block = pool::allocate_block(sizeof(M));
    try {
      if constexpr (requires { M(std::forward<Args>(args)...); })
        ::new (block) M(std::forward<Args>(args)...);
      else
        ::new (block) M{std::forward<Args>(args)...};
    } catch (...) {
      pool::free_block(block, sizeof(M));
      throw;
    }
    *reinterpret_cast<void**>(envelope.payload) = block;
  }
}

inline Envelope* new_envelope() {
  auto* envelope = static_cast<Envelope*>(pool::allocate_envelope_memory());
  envelope->next = nullptr;
  envelope->type = nullptr;
  envelope->origin = 0;
  envelope->context = nullptr;
  return envelope;
}

// Returns a recycled envelope that contains a default value of the type, or null if there is none.
inline Envelope* take_recycled(const MessageType& type) {
  if (type.recycled_index == MessageType::kNotRecycled) return nullptr;
  return static_cast<Envelope*>(pool::take_recycled(type.recycled_index));
}

inline void delete_envelope(Envelope* envelope) noexcept {
  if (GOAKT_UNLIKELY(envelope->context != nullptr)) release_context(envelope->context);
  if (envelope->type->recycled_index != MessageType::kNotRecycled && recycle_envelope(*envelope))
    return;
  destroy_value(*envelope);
  pool::free_envelope_memory(envelope);
}

}  // namespace internal

// Owns a message of any type. Use it where the type is known only at run time:
//
//   goakt::Message message = goakt::Message::of(Hello{"Ada"});
//   if (const Hello* hello = message.as<Hello>()) std::cout << hello->name;
//
// Move-only. Not thread-safe.
class Message {
 public:
  Message() = default;

  // Takes ownership of an envelope, which may be null.
  explicit Message(Envelope* envelope) noexcept : envelope_(envelope) {}

  Message(Message&& other) noexcept : envelope_(std::exchange(other.envelope_, nullptr)) {}

  Message& operator=(Message&& other) noexcept {
    if (this != &other) {
      reset();
      envelope_ = std::exchange(other.envelope_, nullptr);
    }
    return *this;
  }

  Message(const Message&) = delete;
  Message& operator=(const Message&) = delete;

  ~Message() { reset(); }

  // Constructs an M in a new envelope.
  template <MessageValue M, class... Args>
  static Message make(Args&&... args) {
    if constexpr (internal::kIsRecyclable<M> && sizeof...(Args) == 0)
      if (Envelope* recycled = internal::take_recycled(message_type<M>())) return Message(recycled);
    Envelope* envelope = internal::new_envelope();
    try {
      internal::construct_value<M>(*envelope, std::forward<Args>(args)...);
    } catch (...) {
      pool::free_envelope_memory(envelope);
      throw;
    }
    return Message(envelope);
  }

  // Copies or moves a value into a new envelope.
  template <class M>
  static Message of(M&& value) requires(!std::derived_from<std::remove_cvref_t<M>, Message> &&
                                        MessageValue<std::remove_cvref_t<M>>) {
    return make<std::remove_cvref_t<M>>(std::forward<M>(value));
  }

  // Decodes a message of a registered protobuf type. For other names, returns an UnknownMessage
  // with the bytes. Error: invalid_message if the bytes cannot be parsed.
  GOAKT_API static Result<Message> parse(std::string_view type_name, std::string_view bytes);
  // Default-constructs a message. Error: invalid_message if the type has no default constructor.
  GOAKT_API static Result<Message> of_type(const MessageType& type);

  // Returns false if the message is empty: default-constructed, moved from or released.
  explicit operator bool() const noexcept { return envelope_ != nullptr; }

  // Returns the description of the value's type. Requires: the message is not empty.
  const MessageType& type() const { return *envelope_->type; }

  // Returns the name of the type; for an UnknownMessage, the name that it had on the wire.
  // Requires: the message is not empty.
  GOAKT_API const std::string& type_name() const;

  // Returns the address of the value. Requires: the message is not empty.
  const void* value() const { return envelope_->value(); }

  // As value(), for changing the value or moving it out.
  void* mutable_value() { return envelope_->value(); }

  // Returns true if the value has exactly the type M, and false for an empty message.
  template <class M>
  bool is() const {
    return envelope_ != nullptr && envelope_->type == &message_type<M>();
  }

  // Returns the value, or null if the message is empty or has another type.
  template <class M>
  const M* as() const {
    return is<M>() ? static_cast<const M*>(envelope_->value()) : nullptr;
  }

  // As above, for changing the value or moving it out.
  template <class M>
  M* as() {
    return is<M>() ? static_cast<M*>(envelope_->value()) : nullptr;
  }

  // Replaces the values of the context. The message keeps its attributes, except that a
  // value named kIdempotencyKeyHeader becomes its key.
  GOAKT_API Message with_context(ContextRef context) &&;
  // Replaces the values and the attributes, for a message that stands for another one.
  GOAKT_API Message with_whole_context(ContextRef context) &&;
  // Replaces the attributes, and keeps the values of the context.
  GOAKT_API Message with_attributes(MessageAttributes attributes) &&;
  // Returns the key, the caller and the other attributes (context.h).
  GOAKT_API const MessageAttributes& attributes() const;
  // Sets what ReceiveContext::caller() returns, and to whom the idempotency key belongs.
  GOAKT_API Message with_caller(const Caller& caller) &&;
  // Sets the idempotency key, by which a durable grain recognizes a retry of this message: at most
  // 128 printable ASCII characters. An empty key removes it. See with_key().
  GOAKT_API Message with_idempotency_key(std::string key) &&;
  // Returns an empty string if the message has no key.
  GOAKT_API const std::string& idempotency_key() const;
  // Returns a copy. Error: invalid_message if the type is not copyable.
  GOAKT_API Result<Message> copy() const;
  // Returns the encoded message. Error: invalid_message if the type is not a protobuf type.
  GOAKT_API Result<std::string> serialize() const;

  // Passes the ownership of the envelope to the caller, and leaves the message empty.
  Envelope* release() noexcept { return std::exchange(envelope_, nullptr); }

  // Returns the envelope, which the message still owns, or null.
  Envelope* get() const noexcept { return envelope_; }

 private:
  void reset() noexcept {
    if (envelope_ != nullptr) internal::delete_envelope(std::exchange(envelope_, nullptr));
  }

  Envelope* envelope_ = nullptr;
};

// A Message that still carries the static type M of its value, so that typed handles can check it
// at compile time. with_key() and with_caller() return it.
template <class M>
class Keyed : public Message {
 public:
  // Requires: the value of the message is an M.
  explicit Keyed(Message message) : Message(std::move(message)) {}
};

// Adds an idempotency key to a protobuf message, so that a tell or an ask is safe to retry. A
// durable grain applies the message once, and answers duplicates with the first reply for as long
// as it keeps the key (Durable::key_retention). The duplicate of a read reads again. Other actors
// handle every duplicate, and the key only determines their ReceiveContext::request_id(). A
// goakt::Client cannot send them a key.
//
//   auto reply = system.ask(cart, goakt::with_key(request_id, add), 2s);
template <class M>
Keyed<std::remove_cvref_t<M>> with_key(std::string_view key, M&& message) {
  static_assert(internal::ProtobufMessage<std::remove_cvref_t<M>>,
                "only protobuf messages have idempotency keys");
  return Keyed<std::remove_cvref_t<M>>(
      Message::of(std::forward<M>(message)).with_idempotency_key(std::string(key)));
}

// Wraps a message, or the result of with_key(), so that it is sent on behalf of a caller:
//
//   ctx.tell(archive, goakt::with_caller(ctx.caller(), line));
template <class M>
auto with_caller(const Caller& caller, M&& message) {
  using Value = std::remove_cvref_t<M>;
  if constexpr (std::derived_from<Value, Message>)
    return Value(std::forward<M>(message).with_caller(caller));
  else
    return Keyed<Value>(Message::of(std::forward<M>(message)).with_caller(caller));
}

// Creates a message and calls `fill` with it. Useful for protobuf classes, which have no
// constructors for their fields.
template <MessageValue M, class Fill>
M make(Fill&& fill) {
  M message;
  std::forward<Fill>(fill)(message);
  return message;
}

}  // namespace goakt
