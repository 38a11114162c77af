#include "goakt/remote/internal/handlers/incoming_ask.h"

#include "goakt/actor/message/flush_grain.h"
#include "goakt/actor/messages.h"
#include "goakt/base/address.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/remote/internal/payloads.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::remote {

namespace {

constexpr std::string_view kTimedOut = "request timed out";
constexpr std::string_view kPastDeadline = "context deadline exceeded\nrequest timed out";

wire::RemoteError remote_send_failure(RemoteCode code, std::string_view text) {
  return {code, "remote send failed\n" + std::string(text)};
}

wire::RemoteError invalid_ask(const Error& why) {
  return remote_send_failure(RemoteCode::internal_error,
                             "invalid remote message\n" + why.message());
}

}  // namespace

void IncomingAsk::start(const duplex::Message& ask, const Terms& terms, ConnectionHandles& known) {
  is_from_goaktd_ = terms.is_from_goaktd;
  const auto receiver = find_receiver(ask, known.receivers);
  auto grain = receiver || ask.serializer == duplex::Serializer::returnable
                   ? std::nullopt
                   : node_.forget_grain_at(ask.receiver);
  if (!receiver && !grain) return on_failure(receiver.error());
  if (!is_from_goaktd_ && !grain && !receiver->accepts_messages())
    return on_failure(remote_send_failure(RemoteCode::internal_error, error_text(ErrorCode::dead)));
  auto message = decode(node_.serializers(), ask.payload, unknown_types(is_from_goaktd_));
  if (!message)
    return on_failure(is_from_goaktd_ ? wire::to_remote_whole(message.error())
                                      : invalid_ask(message.error()));
  const Result<Pid> sender = find_sender(ask, known.senders);
  if (!sender) return on_failure(invalid_ask(sender.error()));
  if (terms.context) message = std::move(*message).with_whole_context(terms.context);

  const Duration timeout = terms.timeout.value_or(node_.runtime.options().ask_timeout);
  const TimePoint due =
      time_after(node_.runtime.clock().now(), std::max(timeout, Duration::zero()));
  is_deadline_ = terms.deadline && *terms.deadline < due;
  limit_ = is_deadline_ ? *terms.deadline : due;
  if (!grain)
    grain = message->is<goakt::internal::FlushGrain>() ? GrainId::from_text(ask.receiver)
                                                       : RemoteAccess::held_grain(receiver->pid);
  receiver_ = grain ? Pid() : receiver->pid;
  if (grain) return node_.runtime.ask(*grain, *std::move(message), *sender, limit_, *this);
  node_.runtime.ask(receiver->pid, *std::move(message), *sender, limit_, *this);
}

RequestResult<HandlerContext::Receiver> IncomingAsk::find_receiver(const duplex::Message& ask,
                                                                   HandlesByEntry& known) const {
  if (const Pid kept = known.find(ask.receiver_entry)) return HandlerContext::Receiver{kept};
  if (const auto found = node_.find_receiver(ask.receiver, is_from_goaktd_); found.pid) {
    known.keep(ask.receiver_entry, found.pid);
    return found;
  }
  const auto address = Address::parse(ask.receiver);
  if (!address) return reject(RemoteCode::invalid_argument, address.error());
  if (auto ours = node_.check_host(address->host(), address->port()); !ours)
    return tl::unexpected<wire::RemoteError>(ours.error());
  if (const auto found = node_.find_receiver(address->text(), is_from_goaktd_); found.pid)
    return found;
  return reject(RemoteCode::not_found, errors::address_not_found(ask.receiver));
}

Result<Pid> IncomingAsk::find_sender(const duplex::Message& ask, HandlesByEntry& known) const {
  if (ask.sender.empty()) return Pid();
  if (const Pid kept = known.find(ask.sender_entry)) return kept;
  const Pid sender = node_.sender(ask.sender);
  if (!sender) return Address::parse(ask.sender).map([](const Address&) { return Pid(); });
  known.keep(ask.sender_entry, sender);
  return sender;
}

void IncomingAsk::on_reply(Result<Message> reply) {
  if (reply) return on_success(*std::move(reply));
  const Error& error = reply.error();
  // If this node is stopping, that is the cause. To the caller, it is a failure of the connection.
  if (is_from_goaktd_ && node_.check_enabled()) return on_failure(wire::to_remote_whole(error));
  // In GoAkt, an actor that fails does not reply, so the sender waits until its timeout.
  const bool has_failed = error.code() == ErrorCode::panic || receiver_.is_suspended();
  if (has_failed && error.code() != ErrorCode::mailbox_full &&
      node_.runtime.clock().now() < limit_) {
    receiver_ = Pid();  // The wait is an ask too, whose own error must not lead to another one.
    return node_.runtime.ask(Pid(), Message(), {}, limit_, *this);
  }
  // If the actor has handled the message without a reply, there is no reason to wait.
  if (has_failed || error.code() == ErrorCode::request_timeout ||
      error.code() == ErrorCode::no_reply)
    return on_failure(remote_send_failure(RemoteCode::deadline_exceeded,
                                          is_deadline_ ? kPastDeadline : kTimedOut));
  on_failure(remote_send_failure(RemoteCode::internal_error, error.message()));
}

void IncomingAsk::fail_to_reply(const Error& why) {
  on_failure(is_from_goaktd_ ? wire::to_remote_whole(why)
                             : wire::to_remote(RemoteCode::internal_error, why));
}

}  // namespace goakt::remote
