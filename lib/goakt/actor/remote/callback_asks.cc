#include "goakt/actor/remote/callback_asks.h"

#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/internal/tracing.h"
#include "goakt/actor/remote/remote.h"
#include "goakt/actor/remote/remote_cell.h"
#include "goakt/actor/system.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/thread_role.h"

#include <functional>
#include <memory>
#include <utility>

namespace goakt {

namespace internal {

void CallbackAsks::add(std::uint64_t origin) {
  MutexLock lock(mutex_);
  origins_.insert(origin);
}

void CallbackAsks::remove(std::uint64_t origin) {
  MutexLock lock(mutex_);
  origins_.erase(origin);
}

bool CallbackAsks::is_closed() {
  MutexLock lock(mutex_);
  return is_closed_;
}

void CallbackAsks::close() {
  MutexLock lock(mutex_);
  is_closed_ = true;
  const auto open = std::exchange(origins_, {});
  lock.unlock();
  for (const std::uint64_t origin : open)
    complete_with_error(origin, Error(ErrorCode::system_shutting_down));
}

namespace {

// Passes the result of an ask, which owns it, to the callback.
class CallbackAsk final : public RemoteAskHandler {
 public:
  // `origin` is set before the ask is sent, and stays 0 if too many asks are open.
  CallbackAsk(System& system, std::function<void(Result<Message>)> callback,
              std::unique_ptr<Span> span, std::uint64_t& origin)
      : runtime_(system),
        callback_(std::move(callback)),
        span_(std::move(span)),
        started_(origin) {}

  void on_started(std::uint64_t origin) override {
    remotes_of(runtime_).callback_asks.add(started_ = origin_ = origin);
  }

  void on_reply(Result<Message> reply) override {
    const std::unique_ptr<CallbackAsk> self(this);
    remotes_of(runtime_).callback_asks.remove(origin_);
    end_span(span_, reply ? nullptr : &reply.error());
    // A control thread can end an ask by making it a dead letter.
    if (thread_role != ThreadRole::control) return callback_(std::move(reply));
    RemoteAccess(*runtime_.facade).posted<Message>(callback_)(std::move(reply));
  }

 private:
  System& runtime_;
  const std::function<void(Result<Message>)> callback_;
  std::unique_ptr<Span> span_;
  std::uint64_t& started_;
  std::uint64_t origin_ = 0;
};

}  // namespace

}  // namespace internal

void ActorSystem::ask_with_callback(RefView to, Message message, std::chrono::nanoseconds timeout,
                                    std::function<void(Result<Message>)> callback) const {
  RemoteAccess(*system_->facade)
      .ask_async(to, std::move(message), {}, timeout, std::move(callback));
}

void RemoteAccess::ask_async(RefView to, Message message, const Pid& from, Duration timeout,
                             std::function<void(Result<Message>)> on_reply) const {
  internal::System& system = system_;  // The callback may destroy this object.
  auto callback = [&log = system.options.logger,
                   unguarded = std::move(on_reply)](Result<Message> reply) {
    try {
      unguarded(std::move(reply));
    } catch (...) {
      // This may be the turn of the actor that has replied, which is not at fault.
      log.log(LogLevel::error, "the callback of an ask threw an exception",
              internal::current_exception_error());
    }
  };
  if (!message) return callback(fail(ErrorCode::invalid_message));
  if (timeout.count() <= 0) return callback(fail(ErrorCode::invalid_timeout));
  if (system.state < internal::System::State::running)
    return callback(fail(ErrorCode::actor_system_not_started));
  if (remotes_of(system).callback_asks.is_closed())
    return callback(fail(ErrorCode::system_shutting_down));
  std::unique_ptr<Span> span;
  if (message.get()->context != nullptr) span = internal::begin_ask_span(facade_, *message.get());
  std::uint64_t origin = 0;
  auto& handler = *new internal::CallbackAsk(system, std::move(callback), std::move(span), origin);
  ask(to, std::move(message), from, time_after(system.clock.now(), timeout), handler);
  // The system may have stopped before the ask was open.
  if (origin != 0 && remotes_of(system).callback_asks.is_closed())
    internal::complete_with_error(origin, Error(ErrorCode::system_shutting_down));
}

}  // namespace goakt
