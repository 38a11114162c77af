#include "goakt/remote/stream_refs/writer.h"

#include "goakt/remote/peer_client.h"

#include <algorithm>
#include <chrono>
#include <exception>
#include <utility>

namespace goakt::stream_refs {

namespace {

// Before a batch is offered again to a connection whose queue was full.
constexpr std::chrono::milliseconds kCongestionPause{10};

}  // namespace

Writer::Writer(Stream<Message> source) : StreamEnd(std::nullopt), source_(std::move(source)) {}

Writer::Writer(Stream<Message> source, StreamRef sink, Channel<Ack> ended)
    : StreamEnd(std::move(sink)), source_(std::move(source)), ended_(std::move(ended)) {}

void Writer::on_open() {
  if (is_subscriber())
    send(Message::make<wire::StreamSubscribe>(stream(), true));
  else if (is_peer_goaktd_)
    send_heartbeat();  // It tells the subscriber that this is a goaktd.
}

bool Writer::on_message(ReceiveContext& ctx) {
  if (const auto* request = ctx.message<wire::StreamRequest>()) {
    if (is_from_peer(request->stream)) on_request(*request);
    return true;
  }
  const auto* const cancel = ctx.message<wire::StreamCancel>();
  if (cancel == nullptr) return false;
  if (!is_from_peer(cancel->stream)) return true;
  // As the answer to Complete, it confirms the stream.
  Status outcome;
  if (phase() == Phase::open)
    outcome = fail(ErrorCode::request_canceled, "the reader has canceled the stream");
  on_last_word(std::move(outcome));
  return true;
}

void Writer::on_request(const wire::StreamRequest& request) {
  // The form of the batches is fixed from the first demand on.
  if (is_subscriber() && demanded_ == 0 && request.batches != 0) is_peer_goaktd_ = true;
  if (is_peer_goaktd_)
    demanded_ = std::max(demanded_, request.batches);
  else if (request.elements > 0)
    demanded_ += std::min(static_cast<std::uint64_t>(request.elements), UINT64_MAX - demanded_);
  waker_.wake();
}

Task<void> Writer::run(ReceiveContext& ctx) {
  Status outcome = co_await send_all(ctx);
  close(std::move(outcome));
}

// Returns the status of the source. It is ignored if the stream has ended otherwise.
Task<Status> Writer::send_all(ReceiveContext& ctx) {
  Stream<Message> source = std::move(source_);
  while (demanded_ == 0 && phase() <= Phase::open) {
    Wakeup wakeup(ctx);
    waker_ = wakeup.waker();
    GOAKT_CO_CHECK(co_await wakeup);
  }
  Batch batch = make_batch();
  std::optional<Status> end;  // It follows the elements in the batch.
  while (phase() == Phase::open && !(end && batch.is_empty())) {
    const bool wants_element = !end && !batch.is_full();
    if (wants_element && source.poll(ctx)) {
      try {
        Message* const element = co_await source.next(ctx);
        Status added = element != nullptr ? batch.add(std::move(*element)) : source.status();
        if (element == nullptr || !added) end = std::move(added);
      } catch (...) {
        Error error = internal::error_of(std::current_exception());
        ctx.log().log(LogLevel::error, "the source of a stream has thrown", error);
        end = unexpected(std::move(error));
      }
    } else if (!batch.is_empty() && sent_ < demanded_) {
      Status sent = send_batch(batch);
      if (sent) continue;
      if (!sent.error().is(ErrorCode::remote_send_backpressure)) co_return sent;
      GOAKT_CO_CHECK(co_await ctx.sleep(kCongestionPause));
    } else {
      Wakeup wakeup(ctx);
      waker_ = wakeup.waker();
      if (wants_element) source.notify(waker_);
      GOAKT_CO_CHECK(co_await wakeup);
    }
  }
  if (!end) co_return Status();
  co_return *std::move(end);
}

Batch Writer::make_batch() const {
  if (client() == nullptr) return {nullptr, Batch::kMaxElements, Batch::kMaxBytes};
  return {&client()->serializers(), is_peer_goaktd_ ? Batch::kMaxElements : 1,
          std::min(Batch::kMaxBytes, client()->max_batch_bytes())};
}

Status Writer::send_batch(Batch& batch) {
  GOAKT_CHECK(peer().tell_from(
      self(), is_peer_goaktd_ ? batch.for_goaktd(stream(), sent_) : batch.for_goakt()));
  ++sent_;
  batch.clear();
  return {};
}

void Writer::send_heartbeat() {
  send(Message::of(wire::StreamBatch{stream(), sent_}));
}

Message Writer::last_word(const Status& outcome) const {
  if (outcome) return Message::make<wire::StreamComplete>(stream(), sent_);
  return Message::of(wire::StreamError::of(stream(), outcome.error()));
}

void Writer::on_outcome(Status outcome) {
  if (ended_) ended_->close(std::move(outcome));
  waker_.wake();
}

}  // namespace goakt::stream_refs
