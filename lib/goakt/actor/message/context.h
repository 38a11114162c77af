#pragma once

#include "goakt/actor/message/caller.h"
#include "goakt/actor/message/pool.h"
#include "goakt/base/result.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

namespace goakt {

// The header that carries Message::idempotency_key() between nodes.
inline constexpr std::string_view kIdempotencyKeyHeader = "goaktd-idempotency-key";

// The id of an HTTP request, as in the header X-Request-Id. Every HTTP call to a durable grain
// carries one, so the text is stored inline, without an allocation.
class HttpRequestId {
 public:
  // In bytes. The rest of a longer id is dropped.
  static constexpr std::size_t kMaxSize = 63;

  HttpRequestId() = default;

  // Copies the text.
  explicit HttpRequestId(std::string_view text)
      : size_(static_cast<std::uint8_t>(text.copy(bytes_.data(), kMaxSize))) {}

  // Returns an empty text if there is no id.
  std::string_view text() const { return {bytes_.data(), size_}; }

 private:
  std::array<char, kMaxSize> bytes_ = {};
  std::uint8_t size_ = 0;
};

// The metadata that applies to a single message only, such as its idempotency key. It is stored in
// the message's MessageContext (see below), and stays with the message when that is stashed,
// forwarded or copied. The messages that a handler sends inherit the key-value pairs of the
// context, such as trace ids, but do not inherit these attributes.
struct MessageAttributes {
  std::string idempotency_key = {};  // set by Message::with_idempotency_key
  Caller caller = {};                // set by an HTTP port, or by Message::with_caller
  // An ask from the API for applications, whose node could not be sure of the receiver's kind. The
  // runtime applies `exposes` and `authorize` before the handler.
  bool is_access_unchecked = false;
  // The message came in with a key at a node that does not have the receiver's kind. The receiver's
  // runtime refuses it unless that kind is durable.
  bool is_key_unchecked = false;
  // The ask came in over HTTP, and the response reports whether it replays a stored reply.
  bool reports_replay = false;
  // The key is stored even if the handler only reads, because a duplicate may arrive after later
  // messages of the same sender, and must not take effect then.
  bool always_stores_key = false;
  // Of the call that has led to a message for a durable grain, which stores it with its failures,
  // and passes it on to its durable messages, reminders and activities.
  HttpRequestId http_request_id = {};
  // The ask stands for a tell whose sender waits for the commit, so it does not wait for a reply
  // that a durable grain defers.
  bool skips_deferred_reply = false;

  // Returns true if a member differs from its default.
  bool has_attributes() const {
    return !idempotency_key.empty() || caller || is_access_unchecked || is_key_unchecked ||
           reports_replay || always_stores_key || skips_deferred_reply ||
           !http_request_id.text().empty();
  }
};

// Values that accompany a message, such as trace ids and baggage (GoAkt's propagated context
// values). Messages that an actor sends while it handles a message inherit its values. Immutable
// and reference-counted; most messages have none.
struct MessageContext : MessageAttributes {
  // The type of `values`.
  using Values = std::map<std::string, std::string, std::less<>>;

  // The values by key. Do not change them after make_context().
  Values values;

  // A note of the runtime about the time by which one envelope had reached one mailbox.
  struct Arrival {
    const void* mailbox = nullptr;   // the actor's control block
    const void* envelope = nullptr;  // the message that the note is about
    std::int64_t time_ms = 0;        // since the start of the actor system
  };

  // Only the runtime uses it.
  Arrival arrival;

  // Returns the value of a key, or null if there is none.
  const std::string* find(std::string_view key) const {
    const auto it = values.find(key);
    return it == values.end() ? nullptr : &it->second;
  }

  // Contexts come from the pool of messages.
  static void* operator new(std::size_t size) { return pool::allocate_block(size); }

  // Returns the memory to that pool.
  static void operator delete(void* block, std::size_t size) noexcept {
    pool::free_block(block, size);
  }

  // Adds a reference. Thread-safe. ContextRef calls it for you.
  void retain() const noexcept { references_.fetch_add(1, std::memory_order_relaxed); }

  // Removes a reference, and deletes the context with the last one. Thread-safe.
  void release() const noexcept {
    if (references_.fetch_sub(1, std::memory_order_acq_rel) == 1) delete this;
  }

 private:
  mutable std::atomic<std::uint32_t> references_{1};
};

// A reference to a MessageContext, or null. Attach a context to a message like this:
//
//   auto trace = goakt::make_context({{"traceparent", "00-…"}});
//   pid.tell(Message::of(Credit{5}).with_context(trace));
class ContextRef {
 public:
  ContextRef() = default;

  // Adopts a reference that the caller owns.
  explicit ContextRef(const MessageContext* owned) noexcept : context_(owned) {}

  // Adds a reference.
  static ContextRef share(const MessageContext* context) noexcept {
    if (context != nullptr) context->retain();
    return ContextRef(context);
  }

  ContextRef(const ContextRef& other) noexcept : ContextRef(share(other.context_)) {}

  ContextRef(ContextRef&& other) noexcept : context_(std::exchange(other.context_, nullptr)) {}

  ContextRef& operator=(ContextRef other) noexcept {
    std::swap(context_, other.context_);
    return *this;
  }

  ~ContextRef() {
    if (context_ != nullptr) context_->release();
  }

  // Returns false if there is no context.
  explicit operator bool() const noexcept { return context_ != nullptr; }

  // Returns the context or null, without adding a reference.
  const MessageContext* get() const noexcept { return context_; }

  // Requires: there is a context.
  const MessageContext* operator->() const noexcept { return context_; }

  // Returns the context and leaves its reference to the caller.
  const MessageContext* release() noexcept { return std::exchange(context_, nullptr); }

 private:
  const MessageContext* context_ = nullptr;
};

// Creates a context for Message::with_context.
inline ContextRef make_context(MessageContext::Values values, MessageAttributes attributes = {}) {
  auto* context = new MessageContext;
  static_cast<MessageAttributes&>(*context) = std::move(attributes);
  context->values = std::move(values);
  return ContextRef(context);
}

// Error: invalid_argument if the text is not allowed as an idempotency key.
inline Status check_idempotency_key(std::string_view key) {
  constexpr std::size_t kMaxLength = 128;
  if (key.size() <= kMaxLength &&
      std::ranges::all_of(key, [](char c) { return c >= ' ' && c <= '~'; }))
    return {};
  return fail(ErrorCode::invalid_argument,
              "an idempotency key must have at most 128 printable ASCII characters");
}

}  // namespace goakt
