#include "goakt/durable/transactions/output_gate.h"

#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/supervision.h"

namespace goakt::internal {

namespace {

struct Release {
  Cell& cell;

  void operator()(Reply& reply) const {
    if (origin_kind(reply.origin) != OriginKind::slot) return;
    if (reply.result)
      complete(reply.origin, reply.result->release());
    else
      complete_with_error(reply.origin, std::move(reply.result).error());
  }

  void operator()(OutputGate::Parcel& parcel) const {
    deliver_or_dead_letter(*cell.system, parcel.to, parcel.message.release());
  }

  void operator()(OutputGate::Handled& tell) const {
    if (tell.rejection) dead_letter(cell, tell.message.release(), *tell.rejection);
  }

  void operator()(Dispatch& dispatch) const { dispatch.send(std::move(dispatch.message)); }

  void operator()(Action& action) const { action(); }

  void operator()(Span& commit) const { commit.end(); }
};

struct Discard {
  Cell& cell;
  Error error;

  void operator()(Reply& reply) {
    if (origin_kind(reply.origin) == OriginKind::slot)
      complete_with_error(reply.origin, std::move(error));
  }

  void operator()(OutputGate::Parcel& parcel) {
    if (parcel.is_handled_tell)
      dead_letter(cell, parcel.message.release(), error);
    else
      fail_ask(*parcel.message.get(), std::move(error));
  }

  void operator()(OutputGate::Handled& tell) { dead_letter(cell, tell.message.release(), error); }

  void operator()(Dispatch& dispatch) { fail_ask(*dispatch.message.get(), std::move(error)); }

  void operator()(Action&) {}

  void operator()(Span& commit) { commit.set_error(error.message()); }
};

}  // namespace

void OutputGate::hold(Ref to, Message message, bool is_handled_tell) {
  auto pinned = to.handle() != nullptr ? pin(*to.handle()) : nullptr;
  hold(Parcel{std::move(to), std::move(message), std::move(pinned), is_handled_tell});
}

const Result<Message>* OutputGate::staged_reply(std::uint64_t origin) const {
  for (const Entry& output : staged_)
    if (const auto* reply = std::get_if<Reply>(&output); reply && reply->origin == origin)
      return &reply->result;
  return nullptr;
}

void OutputGate::seal(std::uint64_t step) {
  for (Entry& output : staged_) held_.push_back({step, std::move(output)});
  staged_.clear();
}

void OutputGate::release(std::uint64_t confirmed) {
  const GateScope open(nullptr);
  for (; !held_.empty() && held_.front().step <= confirmed; held_.pop_front())
    std::visit(Release{cell_}, held_.front().output);
}

void OutputGate::discard(const std::function<Error(std::uint64_t step)>& error_of) {
  const GateScope open(nullptr);
  for (; !held_.empty(); held_.pop_front())
    std::visit(Discard{cell_, error_of(held_.front().step)}, held_.front().output);
}

}  // namespace goakt::internal
