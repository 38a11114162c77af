#include "goakt/actor/durability/output_gate.h"

#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/remote/remote_cell.h"

namespace goakt::internal {

namespace {

struct Release {
  Cell& cell;

  void operator()(OutputGate::Reply& reply) const {
    if (origin_kind(reply.origin) != OriginKind::slot) return;
    if (reply.result)
      complete(reply.origin, reply.result->release());
    else
      complete_with_error(reply.origin, std::move(reply.result).error());
  }

  void operator()(OutputGate::Delivery& delivery) const {
    deliver_or_dead_letter(*cell.system, delivery.to, delivery.message.release());
  }

  void operator()(OutputGate::Handled& tell) const {
    if (tell.rejection) dead_letter(cell, tell.message.release(), *tell.rejection);
  }

  void operator()(OutputGate::Action& action) const { action(); }

  void operator()(Span& commit) const { commit.end(); }
};

struct Discard {
  Cell& cell;
  Error error;

  void operator()(OutputGate::Reply& reply) {
    if (origin_kind(reply.origin) == OriginKind::slot)
      complete_with_error(reply.origin, std::move(error));
  }

  void operator()(OutputGate::Delivery& delivery) {
    if (delivery.is_handled_tell)
      dead_letter(cell, delivery.message.release(), error.message());
    else
      fail_ask(*delivery.message.get(), std::move(error));
  }

  void operator()(OutputGate::Handled& tell) {
    dead_letter(cell, tell.message.release(), error.message());
  }

  void operator()(OutputGate::Action&) {}

  void operator()(Span& commit) { commit.set_error(error.message()); }
};

}  // namespace

void OutputGate::hold(const Pid& to, Envelope* message, bool is_handled_tell) {
  hold(Delivery{to, Message(message), remote_actor(to), is_handled_tell});
}

const Result<Message>* OutputGate::staged_reply(std::uint64_t origin) const {
  for (const Output& output : staged_)
    if (const auto* reply = std::get_if<Reply>(&output); reply && reply->origin == origin)
      return &reply->result;
  return nullptr;
}

void OutputGate::seal(std::uint64_t step) {
  for (Output& output : staged_) held_.push_back({step, std::move(output)});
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
