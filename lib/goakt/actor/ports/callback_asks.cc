#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/internal/tracing.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/ports/remote_cell.h"
#include "goakt/actor/system.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/thread_role.h"

#include <functional>
#include <memory>
#include <utility>

// The asks of ActorSystem::ask_async.

namespace goakt {

namespace internal {

namespace {

// Passes the reply or error of an ask to a callback. The object deletes itself when the ask ends.
class CallbackAsk final : public RemoteAskHandler {
 public:
  CallbackAsk(System& system, std::function<void(Result<Message>)> callback,
              std::unique_ptr<Span> span)
      : RemoteAskHandler(&remotes_of(system).callback_asks),
        runtime_(system),
        callback_(std::move(callback)),
        span_(std::move(span)) {}

  void on_reply(Result<Message> reply) override {
    const std::unique_ptr<CallbackAsk> self(this);
    end_span(span_, reply ? nullptr : &reply.error());
    // A control thread can end an ask by making it a dead letter.
    if (thread_role != ThreadRole::control) return callback_(std::move(reply));
    TaskScheduler(*runtime_.facade).posted<Message>(callback_)(std::move(reply));
  }

 private:
  System& runtime_;
  const std::function<void(Result<Message>)> callback_;
  std::unique_ptr<Span> span_;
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
  auto& handler = *new internal::CallbackAsk(system, std::move(callback), std::move(span));
  ask(to, std::move(message), from, time_after(system.clock.now(), timeout), handler);
}

}  // namespace goakt
