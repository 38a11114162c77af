#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstddef>
#include <new>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

namespace goakt {

class ReceiveContext;

// The options of ReceiveContext::request, which is an ask whose reply is passed to a callback.
struct RequestOptions {
  std::optional<ReentrancyMode> mode{};  // the actor's mode by default
  Timespan timeout{};                    // none if zero or negative
};

namespace internal {

struct RequestRecord;

// Holds the callback that gets the reply to a ReceiveContext::request. A small function is stored
// without an allocation.
class RequestCallback {
 public:
  RequestCallback() = default;
  RequestCallback(const RequestCallback&) = delete;
  RequestCallback& operator=(const RequestCallback&) = delete;

  ~RequestCallback() { reset(); }

  template <class F>
  void set(F&& function) {
    using Function = std::remove_cvref_t<F>;
    void* memory = storage_;
    if constexpr (sizeof(Function) > sizeof storage_) {
      memory = pool::allocate_block(sizeof(Function));
      *reinterpret_cast<void**>(storage_) = memory;
    }
    ::new (memory) Function(std::forward<F>(function));
    call_ = [](RequestCallback& self, ReceiveContext& ctx, Result<Message> reply) {
      (*self.template function<Function>())(ctx, std::move(reply));
    };
    destroy_ = [](RequestCallback& self) {
      Function* kept = self.template function<Function>();
      kept->~Function();
      if constexpr (sizeof(Function) > sizeof storage_) pool::free_block(kept, sizeof(Function));
    };
  }

  explicit operator bool() const { return call_ != nullptr; }

  void operator()(ReceiveContext& ctx, Result<Message> reply) {
    call_(*this, ctx, std::move(reply));
  }

  void reset() {
    if (destroy_ != nullptr) destroy_(*this);
    destroy_ = nullptr;
    call_ = nullptr;
  }

 private:
  template <class Function>
  Function* function() {
    void* memory =
        sizeof(Function) > sizeof storage_ ? *reinterpret_cast<void**>(storage_) : storage_;
    return std::launder(static_cast<Function*>(memory));
  }

  void (*call_)(RequestCallback&, ReceiveContext&, Result<Message>) = nullptr;
  void (*destroy_)(RequestCallback&) = nullptr;
  alignas(std::max_align_t) std::byte storage_[48];
};

// A type trait for the callback of a request. From the callback's signature, it derives the type of
// the reply, and whether the callback also takes a context.
template <class F>
struct CallbackReply : CallbackReply<decltype(&F::operator())> {};

template <class C, class V, class R, class... Rest>
struct CallbackReply<V (C::*)(R, Rest...) const> {
  using type = typename std::remove_cvref_t<R>::value_type;
  static constexpr bool takes_context = sizeof...(Rest) == 1;
};

template <class C, class V, class R, class... Rest>
struct CallbackReply<V (C::*)(R, Rest...)> {
  using type = typename std::remove_cvref_t<R>::value_type;
  static constexpr bool takes_context = sizeof...(Rest) == 1;
};

}  // namespace internal

// A handle to an ask that an actor has made with ReceiveContext::request. The reply is delivered to
// the same actor later, and the actor may handle other messages meanwhile. Copies refer to the same
// request. If the request could not be made, for example because reentrancy is disabled, the handle
// converts to false, and the actor fails as if the handler had called ctx.err(). Use the handle
// only in the actor's own handlers, except for cancel(), which is thread-safe.
class GOAKT_API RequestCall {
 public:
  RequestCall() = default;
  RequestCall(const RequestCall& other) noexcept;

  RequestCall(RequestCall&& other) noexcept : record_(std::exchange(other.record_, nullptr)) {}

  RequestCall& operator=(RequestCall other) noexcept {
    std::swap(record_, other.record_);
    return *this;
  }

  ~RequestCall();

  // Returns false if the request could not be sent.
  explicit operator bool() const { return record_ != nullptr; }

  // Sets the function that handles the reply or the error: callback(Result<R>) or
  // callback(Result<R>, ReceiveContext&). It is called in the actor's turn, or at once if the reply
  // has already arrived. Only the first callback counts. It is not called if the actor stops or
  // restarts before the reply.
  template <class F>
  const RequestCall& then(F&& callback) const {
    using Shape = internal::CallbackReply<std::remove_cvref_t<F>>;
    using R = typename Shape::type;
    internal::RequestCallback* place = callback_place();
    if (place == nullptr) return *this;
    place->set(
        [kept = std::forward<F>(callback)](ReceiveContext& ctx, Result<Message> reply) mutable {
          if constexpr (Shape::takes_context)
            kept(internal::reply_as<R>(std::move(reply)), ctx);
          else
            kept(internal::reply_as<R>(std::move(reply)));
        });
    callback_set();
    return *this;
  }

  // Ends the request with the error request_canceled. Has no effect if it has already ended.
  void cancel() const;

  // Identifies the request. Its receiver sees the same text as ctx.correlation_id().
  std::string correlation_id() const;

 private:
  friend struct internal::RequestRecord;

  explicit RequestCall(internal::RequestRecord* owned) : record_(owned) {}

  // Returns null if no callback can be set any more.
  internal::RequestCallback* callback_place() const;
  void callback_set() const;

  internal::RequestRecord* record_ = nullptr;
};

}  // namespace goakt
