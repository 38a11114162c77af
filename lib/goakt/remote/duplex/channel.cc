#include "goakt/remote/duplex/channel.h"

#include "goakt/base/limits.h"
#include "goakt/remote/duplex/internal/cursor.h"

#include <algorithm>
#include <string>
#include <utility>

namespace goakt::duplex {

using wire::RemoteCode;

Channel::Channel(Role role, const Hello& agreed, std::size_t chunk_size)
    : role_(role),
      agreed_(agreed),
      outbound_(agreed.lane, agreed.revision >= kTablesRevision),
      reassembler_(agreed),
      queue_(agreed, chunk_size) {}

Result<std::size_t> Channel::receive(std::string_view bytes, Receiver& receiver) {
  silent_ticks_ = 0;
  for (std::size_t consumed = 0;;) {
    // After an invalid header, the peer may not speak this protocol at all and gets no reason.
    GOAKT_TRY(const auto frame, next_frame(bytes.substr(consumed), agreed_.max_frame_size));
    if (!frame) return consumed;
    consumed += frame->size();
    if (Status handled = handle(*frame, receiver); !handled) {
      if (handled.error().code() == ErrorCode::invalid_remote_message)
        send_error(0, {RemoteCode::failed_precondition, handled.error().message()});
      return unexpected(std::move(handled).error());
    }
  }
}

Status Channel::handle(const Frame& frame, Receiver& receiver) {
  if (frame.lane != agreed_.lane) return malformed("a frame belongs to another lane");
  switch (frame.type) {
    case FrameType::data:
      return handle_message(frame, frame.size(), receiver);
    case FrameType::reply:
      return handle_message(frame, 0, receiver);
    case FrameType::error:
      return handle_error(frame, receiver);
    case FrameType::chunk:
      if (agreed_.revision < kChunksRevision) break;
      return handle_chunk(frame, receiver);
    case FrameType::table:
      if (agreed_.revision < kTablesRevision) break;
      return inbound_.add(frame.body);
    case FrameType::credit: {
      Cursor cursor(frame.body);
      const std::uint64_t bytes = cursor.varint();
      if (cursor.is_complete()) queue_.add_credit(bytes);
      return {};
    }
    case FrameType::ping:
      append_frame(output_, {FrameType::pong, 0, agreed_.lane, frame.correlation}, {});
      return {};
    case FrameType::pong:
      return {};
    case FrameType::hello:
    case FrameType::hello_ack:
      break;
  }
  return malformed("unexpected frame type");
}

Status Channel::handle_message(const Frame& frame, std::size_t cost, Receiver& receiver) {
  if ((frame.type == FrameType::data) != (role_ == Role::acceptor)) {
    grant(cost);  // only dialers send DATA, and only acceptors reply
    return {};
  }
  const auto message = parse_message(frame, inbound_);
  const bool is_batch = message && frame.type == FrameType::data && message->correlation == 0 &&
                        message->serializer == Serializer::internal &&
                        message->type == kTellBatchType && agreed_.revision >= kBatchesRevision;
  if (message && !is_batch) {
    receiver.on_message(*message, cost);
    return {};
  }
  const auto batch = is_batch ? parse_tell_batch(message->payload, inbound_, tells_)
                              : tl::unexpected<MessageError>(message.error());
  if (batch) {
    receiver.on_tells(tells_, *message, cost);
    return {};
  }
  if (batch.error() == MessageError::unknown_reference) return malformed("unknown table entry");
  grant(cost);
  if (!is_batch)
    reject(frame.correlation, {RemoteCode::invalid_argument, "invalid envelope"}, receiver);
  return {};
}

Status Channel::handle_chunk(const Frame& frame, Receiver& receiver) {
  grant(frame.size());
  GOAKT_TRY(const Reassembler::Outcome outcome, reassembler_.add(frame));
  if (!outcome.refusal.empty())
    reject(frame.correlation, {RemoteCode::failed_precondition, std::string(outcome.refusal)},
           receiver);
  if (outcome.frame.empty()) return {};
  GOAKT_TRY(const auto whole, next_frame(outcome.frame.view(), outcome.frame.size()));
  if (!whole || whole->size() != outcome.frame.size() ||
      (whole->type != FrameType::data && whole->type != FrameType::reply))
    return malformed("chunks do not form a message");
  return handle_message(*whole, 0, receiver);
}

Status Channel::handle_error(const Frame& frame, Receiver& receiver) {
  const auto error = wire::parse_error(frame.body)
                         .value_or(wire::RemoteError{RemoteCode::unknown, "invalid error frame"});
  if (frame.correlation != 0) {
    if (role_ == Role::dialer) receiver.on_error(frame.correlation, error);
    return {};
  }
  if (role_ == Role::acceptor) return malformed("unexpected frame type");
  return fail(ErrorCode::connection_lost, "the peer has closed the connection: " + error.message);
}

void Channel::reject(std::uint64_t correlation, const wire::RemoteError& error,
                     Receiver& receiver) {
  if (role_ == Role::dialer)
    receiver.on_error(correlation, error);
  else
    send_error(correlation, error);
}

Status Channel::send(const Message& message, net::Bytes owner, Order order) {
  head_.clear();
  append_head(head_, message, agreed_.lane, outbound_, output_);
  const std::size_t size = head_.size() + message.payload.size();
  std::uint64_t limit = agreed_.max_message_size;
  if (agreed_.revision < kChunksRevision)
    limit = std::min<std::uint64_t>(limit, kHeaderSize + agreed_.max_frame_size);
  if (size > limit)
    return fail(ErrorCode::invalid_message, "invalid message: it has " + std::to_string(size) +
                                                " bytes, more than the peer's limit of " +
                                                std::to_string(limit));
  if (at_limit(Limit::unwritten_messages, queue_.bytes() + size > kMaxQueuedBytes))
    return fail(ErrorCode::remote_send_backpressure);
  if (queue_.try_copy(message.kind, head_.view(), message.payload)) return {};
  SendQueue::Item item{.kind = message.kind,
                       .expects_reply = message.kind == FrameType::data && message.correlation != 0,
                       .group = message.correlation != 0 ? message.correlation : next_correlation(),
                       .head = std::move(head_),
                       .payload = message.payload,
                       .owner = std::move(owner)};
  if (item.owner.size() == 0) item.head.append(std::exchange(item.payload, {}));
  queue_.push(std::move(item), order);
  return {};
}

void Channel::send_error(std::uint64_t correlation, const wire::RemoteError& error) {
  append_error(output_, agreed_.lane, correlation, error);
}

void Channel::grant(std::size_t cost) {
  ungranted_ += cost;
  if (agreed_.revision < kCreditsRevision || cost == 0 || ungranted_ < agreed_.window / 4) return;
  wire::Buffer body;
  append_varint(body, std::exchange(ungranted_, 0));
  append_frame(output_, {.type = FrameType::credit, .lane = agreed_.lane}, body.view());
}

void Channel::ping() {
  append_frame(output_, {FrameType::ping, 0, agreed_.lane, next_correlation()}, {});
}

// Ticks are counted instead of time, so that a process that was frozen first reads what has
// arrived.
bool Channel::tick() {
  if (++silent_ticks_ > kMaxSilentTicks) return false;
  queue_.trim();
  ping();
  return true;
}

wire::Buffer Channel::take_output(std::size_t budget, wire::Buffer reused) {
  reused.clear();
  reused.append(std::exchange(output_, {}).view());
  queue_.write(reused, reused.size() + budget);
  return reused;
}

}  // namespace goakt::duplex
