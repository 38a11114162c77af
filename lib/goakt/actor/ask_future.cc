#include "goakt/actor/ask_future.h"

#include "goakt/actor/internal/ask.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/system.h"
#include "goakt/base/checked_time.h"

#include <utility>

namespace goakt {

using internal::ReplySlot;

namespace {

// An empty handle has no system. Its ask fails when the message is delivered.
TimePoint time_of_system(const Pid& pid) {
  return pid ? internal::System::of(*pid.system()).clock.now() : SystemClock::instance().now();
}

}  // namespace

Result<AskFuture> AskFuture::open(const Pid& to, Message& message,
                                  std::chrono::nanoseconds timeout) {
  if (timeout.count() <= 0) return fail(ErrorCode::invalid_timeout);
  if (internal::is_gated())
    return fail(ErrorCode::invalid_argument, "a durable actor must ask with co_await ctx.ask");
  std::string type(message.type_name());
  ReplySlot* const slot = internal::acquire_slot();
  if (slot == nullptr) return unexpected(internal::too_many_asks());
  AskFuture pending(*slot, to, std::move(type), timeout);
  message.get()->origin = internal::origin_of(*slot);
  internal::set_ask_deadline(*slot, pending.deadline_);
  return pending;
}

Result<AskFuture> AskFuture::ask(const Pid& to, Message message, std::chrono::nanoseconds timeout) {
  GOAKT_TRY(AskFuture pending, open(to, message, timeout));
  GOAKT_CHECK(internal::deliver(to, message.release()));
  return pending;
}

Result<AskFuture> AskFuture::ask(const ActorSystem& system, const GrainId& to, Message message,
                                 std::chrono::nanoseconds timeout) {
  if (!message) return fail(ErrorCode::invalid_message);
  if (internal::System::of(system).state < internal::System::State::running)
    return fail(ErrorCode::actor_system_not_started);
  // As a reply, this error would leave open whether a handler has begun.
  if (!internal::System::of(system).running()) return fail(ErrorCode::system_shutting_down);
  GOAKT_TRY(AskFuture pending, open(system.no_sender(), message, timeout));
  pending.grain_ = to.path();
  static_cast<void>(internal::System::of(system).hooks.grains->send(
      to, std::move(message)));  // An error is the reply.
  return pending;
}

AskFuture::AskFuture(ReplySlot& slot, const Pid& to, std::string type,
                     std::chrono::nanoseconds timeout)
    : slot_(&slot),
      to_(to),
      type_(std::move(type)),
      timeout_(timeout),
      deadline_(time_after(time_of_system(to), timeout)) {}

AskFuture::AskFuture(AskFuture&& other) noexcept
    : slot_(std::exchange(other.slot_, nullptr)),
      to_(other.to_),
      grain_(std::move(other.grain_)),
      type_(std::move(other.type_)),
      timeout_(other.timeout_),
      deadline_(other.deadline_) {}

AskFuture& AskFuture::operator=(AskFuture&& other) noexcept {
  if (this != &other) {
    drop();
    slot_ = std::exchange(other.slot_, nullptr);
    to_ = other.to_;
    grain_ = std::move(other.grain_);
    type_ = std::move(other.type_);
    timeout_ = other.timeout_;
    deadline_ = other.deadline_;
  }
  return *this;
}

AskFuture::~AskFuture() {
  drop();
}

void AskFuture::drop() noexcept {
  if (slot_ == nullptr) return;
  // If a reply is being stored right now, wait for it, because the slot is about to be reused.
  if (!internal::abandon(*slot_))
    static_cast<void>(internal::wait_for_reply(*slot_, std::chrono::seconds(1)));
  internal::release_slot(*std::exchange(slot_, nullptr));
}

bool AskFuture::ready() const {
  return slot_ == nullptr ||
         ReplySlot::state_of(slot_->word.load(std::memory_order_acquire)) == ReplySlot::done;
}

Result<Message> AskFuture::get() {
  if (slot_ == nullptr)
    return fail(ErrorCode::invalid_argument, "the reply has already been fetched");
  internal::System& system = internal::System::of(*to_.system());
  const Duration left = std::max(deadline_ - system.clock.now(), Duration::zero());
  ReplySlot& slot = *std::exchange(slot_, nullptr);
  if (!internal::await_reply(system, slot, left)) {
    internal::release_slot(slot);
    const std::string receiver = grain_.empty() ? to_.path() : system.address_prefix() + grain_;
    internal::dead_letter(system, internal::path_of(*system.no_sender), receiver, type_,
                          internal::kNoReplyInTime);
    if (!grain_.empty()) return fail(ErrorCode::request_timeout);
    return unexpected(internal::ask_timeout_error(to_, type_, timeout_));
  }
  Envelope* reply = std::exchange(slot.reply, nullptr);
  std::unique_ptr<Error> error = std::move(slot.error);
  internal::release_slot(slot);
  if (reply == nullptr) return unexpected(std::move(*error));
  return Message(reply);
}

}  // namespace goakt
