#include "goakt/remote/stream_refs/reader.h"

#include "goakt/base/limits.h"
#include "goakt/remote/peer_client.h"
#include "goakt/stream/stream.h"

#include <algorithm>
#include <string>
#include <utility>

namespace goakt::stream_refs {

namespace {

// How many messages the writer may be ahead of the consumer.
constexpr std::uint64_t kBatchWindow = 4;
constexpr std::uint64_t kGoWriterWindow = 1'024;
// A source of GoAkt runs regardless of demand, and fails when 1,024 elements wait for it.
constexpr std::uint64_t kGoSourceWindow = 65'536;
// GoAkt is asked for elements before their size is known, so demand alone does not bound the bytes.
constexpr std::size_t kMaxGoBytes = 64 * 1024 * 1024;

// Takes the value of the message that is being handled.
Message take_message(ReceiveContext& ctx) {
  const MessageType& type = ctx.message_type();
  if (type.move_construct == nullptr) return {};
  Envelope* const envelope = internal::new_envelope();
  type.move_construct(internal::reserve_value(*envelope, type),
                      const_cast<void*>(ctx.message_value()));
  return Message(envelope);
}

}  // namespace

// The second window is the head start of on_open().
Reader::Buffer::Buffer() : batches(2 * kGoSourceWindow), bell(1) {}

Reader::Reader(std::optional<StreamRef> source, const MessageType* type, Buffer buffer)
    : StreamEnd(std::move(source)), type_(type), buffer_(std::move(buffer)) {}

Task<void> Reader::run(ReceiveContext& ctx) {
  Stream<Ack> rings = buffer_.bell.read();
  while (co_await rings.next(ctx)) request_more();
  // A subscriber that has not found its source yet cancels it then.
  if (phase() == Phase::open || !is_subscriber()) cancel();
}

void Reader::cancel() {
  close(fail(ErrorCode::request_canceled, "the reader has canceled the stream"));
}

void Reader::on_open() {
  if (!is_subscriber()) return request_more();
  // A source of GoAkt starts with the subscription, and may fail before a request behind it
  // arrives. Until then its id is empty, so this demand is a head start. Others ignore it.
  constexpr auto kElements = static_cast<std::int64_t>(kGoSourceWindow);
  if (!is_peer_goaktd_) send(Message::make<wire::StreamRequest>("", kElements));
  send(Message::make<wire::StreamSubscribe>(stream(), true));
  if (buffer_.bell.is_closed()) return cancel();
  // This request suits both kinds of endpoints.
  send(Message::make<wire::StreamRequest>(stream(), kElements, kBatchWindow));
  demanded_ = is_peer_goaktd_ ? kBatchWindow : kGoSourceWindow;
}

std::uint64_t Reader::window() const {
  if (is_peer_goaktd_) return kBatchWindow;
  if (is_subscriber()) return kGoSourceWindow;
  if (largest_ == 0) return kBatchWindow;
  return std::clamp<std::uint64_t>(kMaxGoBytes / 4 / largest_, kBatchWindow, kGoWriterWindow);
}

void Reader::request_more() {
  if (phase() != Phase::open) return;
  const std::uint64_t wanted = received_ - buffer_.batches.size() + window();
  if (wanted < demanded_ + window() / 2) return;
  const auto more = static_cast<std::int64_t>(wanted - std::exchange(demanded_, wanted));
  if (is_peer_goaktd_) return send_heartbeat();
  send(Message::make<wire::StreamRequest>(stream(), more));
}

void Reader::send_heartbeat() {
  send(Message::of(wire::StreamRequest{.stream = stream(), .batches = demanded_}));
}

bool Reader::on_message(ReceiveContext& ctx) {
  Status received;
  if (const auto* batch = ctx.message<wire::StreamBatch>()) {
    if (is_from_peer(batch->stream)) received = on_batch(ctx.take<wire::StreamBatch>());
  } else if (const auto* complete = ctx.message<wire::StreamComplete>()) {
    if (is_from_peer(complete->stream)) on_complete(*complete);
  } else if (is_peer_goaktd_ || !is_from_peer(ctx.sender())) {
    return false;
  } else if (const auto* element = ctx.message<wire::UndecodableElement>()) {
    received = fail(ErrorCode::invalid_message, element->reason);
  } else if (Message value = take_message(ctx); value && phase() == Phase::open) {
    received = on_element(std::move(value));
  }
  if (received) return true;
  if (received.error().is(ErrorCode::channel_closed))
    cancel();  // The consumer is being drained.
  else
    break_off(std::move(received).error());
  return true;
}

Status Reader::on_batch(wire::StreamBatch batch) {
  if (!std::exchange(is_peer_goaktd_, true)) demanded_ = kBatchWindow;
  if (phase() != Phase::open) return {};
  GOAKT_CHECK(check_position(batch.number));
  if (!batch.elements && batch.payloads.empty()) return {};
  if (batch.elements) return deliver(std::move(*batch.elements));
  if (client() == nullptr) return fail(ErrorCode::invalid_message);
  Elements elements;
  Status decoded = decode_batch(client()->serializers(), batch, elements);
  GOAKT_CHECK(deliver(std::move(elements)));
  return decoded;
}

Status Reader::on_element(Message element) {
  for (const auto waiting = buffer_.batches.size(); weights_.size() > waiting; weights_.pop_front())
    waiting_bytes_ -= weights_.front();
  if (at_limit(Limit::go_stream_backlog, waiting_bytes_ >= kMaxGoBytes))
    return fail(ErrorCode::overloaded,
                "64 MiB of a stream from GoAkt wait for its reader; slow the source down");
  const std::size_t weight = weight_of(element, &client()->serializers());
  weights_.push_back(weight);
  waiting_bytes_ += weight;
  largest_ = std::max(largest_, weight);
  Elements elements;
  elements.push_back(std::move(element));
  return deliver(std::move(elements));
}

void Reader::on_complete(const wire::StreamComplete& complete) {
  if (is_peer_goaktd_ || complete.batches != 0)
    if (Status whole = check_position(complete.batches); !whole)
      break_off(std::move(whole).error());
  on_last_word(Status());
}

Status Reader::check_position(std::uint64_t sent) const {
  if (sent == received_) return {};
  return fail(ErrorCode::connection_lost, "the stream is broken: " + std::to_string(received_) +
                                              " of " + std::to_string(sent) +
                                              " batches have arrived");
}

// Passes the elements on, up to the first one of another type.
Status Reader::deliver(Elements elements) {
  const std::uint64_t head_start = is_subscriber() && !is_peer_goaktd_ ? kGoSourceWindow : 0;
  if (received_ >= demanded_ + head_start)
    return fail(ErrorCode::invalid_message, "the writer has exceeded the demand");
  const auto wrong = std::ranges::find_if(
      elements, [&](const Message& element) { return type_ && &element.type() != type_; });
  Status checked;
  if (wrong != elements.end())
    checked = fail(ErrorCode::invalid_message, "the stream has an element of type " +
                                                   std::string(wrong->type_name()) + ", expected " +
                                                   type_->name);
  elements.erase(wrong, elements.end());
  GOAKT_CHECK(buffer_.batches.try_push(elements));  // The demand leaves room.
  ++received_;
  return checked;
}

// GoAkt's sources understand only Cancel, and its writers only Error.
Message Reader::last_word(const Status& outcome) const {
  if (outcome || (is_subscriber() && !is_peer_goaktd_))
    return Message::make<wire::StreamCancel>(stream());
  return Message::of(wire::StreamError::of(stream(), outcome.error()));
}

void Reader::on_outcome(Status outcome) {
  buffer_.batches.close(std::move(outcome));
}

}  // namespace goakt::stream_refs
