#include "goakt/actor/backlog_guard.h"

#include "goakt/actor/internal/admission.h"
#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/dispatch/lane.h"
#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/as_protobuf.h"
#include "goakt/actor/message/type.h"
#include "goakt/base/assert.h"
#include "goakt/base/limits.h"

#include <google/protobuf/message.h>

#include <algorithm>

namespace goakt::internal {

namespace {

// A thread checks again after this many bytes or messages. The number is a prime, so that a sender
// that alternates between receivers does not always check the same one.
constexpr std::uint64_t kBytesPerBacklogCheck = std::uint64_t{128} << 10;
constexpr std::uint64_t kMessagesPerBacklogCheck = 127;
// The memory that a C++ value with a destructor is assumed to own.
constexpr std::uint64_t kAssumedOwnedBytes = 4'096;
constexpr std::int64_t kStrictAfterRefusalMs = 60'000;

std::uint64_t estimated_memory_of(const Envelope& message) {
  const MessageType& type = *message.type;
  const std::uint64_t fixed = sizeof(Envelope) + (type.is_inline ? 0 : type.size);
  if (const auto* const protobuf = as_protobuf(message)) return fixed + protobuf->ByteSizeLong();
  if (const auto* const unknown = message.as<UnknownMessage>())
    return fixed + unknown->bytes.size();
  return fixed + (type.destroy != nullptr ? kAssumedOwnedBytes : 0);
}

bool is_always_admitted(const MessageType& type) {
  return type.is_control || is_exempt(type);
}

}  // namespace

BacklogGuard::BacklogGuard(System& system)
    : system_(system), waiting_(std::make_shared<Admission>(std::size_t{0}, Overflow::block)) {}

bool BacklogGuard::admits(const Cell& receiver, const Envelope& message) {
  const std::uint64_t size = estimated_memory_of(message);
  this_thread.until_backlog_check =
      static_cast<std::int32_t>(std::min(kBytesPerBacklogCheck / size, kMessagesPerBacklogCheck));
  const std::uint64_t allowance = system_.evictor.backlog_allowance();
  if (allowance == Evictor::kNoAllowanceNeeded) return true;
  // A bounded mailbox has a policy of its own, and an actor that continues its work by a message to
  // itself would never do so after a refusal.
  if (receiver.has(kAdmission | kSystemActor | kInternal) || this_thread.running == &receiver ||
      is_always_admitted(*message.type))
    return true;
  // The depth of a mailbox lacks the messages that are still in the lane of this thread.
  if (this_thread.worker == nullptr && size * SubmissionLane::kCapacity > allowance)
    system_.dispatcher.normal().flush_lane();
  return fits(static_cast<std::uint64_t>(receiver.depth()) * size, allowance);
}

bool BacklogGuard::admits(std::uint64_t length, const Envelope& message) {
  const std::uint64_t allowance = system_.evictor.backlog_allowance();
  return allowance == Evictor::kNoAllowanceNeeded || is_always_admitted(*message.type) ||
         fits(length * estimated_memory_of(message), allowance);
}

bool BacklogGuard::fits(std::uint64_t bytes, std::uint64_t allowance) {
  if (!at_limit(Limit::backlog_memory, bytes > allowance)) return true;
  last_refusal_ms_ = system_.now_ms();
  is_strict_ = true;
  return false;
}

Error BacklogGuard::refusal() {
  return Error(ErrorCode::mailbox_full)
      .with_hint("the messages that wait for this receiver take too much of the node's memory");
}

void BacklogGuard::prepare_wait(Reservation& place, const Pid& receiver) const {
  const bool has_place = place.take(waiting_, receiver);
  GOAKT_ASSERT(!has_place);
}

void BacklogGuard::on_measured(bool is_exhausted) {
  is_strict_ =
      is_exhausted || (is_strict_ && system_.now_ms() - last_refusal_ms_ < kStrictAfterRefusalMs);
  waiting_->wake_all();
}

}  // namespace goakt::internal
