#include "goakt/remote/internal/legacy_connection.h"

#include "goakt/base/address.h"
#include "goakt/remote/internal/call_at.h"
#include "goakt/remote/internal/response.h"
#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/frame.h"
#include "goakt/remote/wire/metadata.h"
#include "goakt/remote/wire/payload.h"

#include <utility>
#include <vector>

namespace goakt::remote {

namespace {

Status append_batch_of(wire::Buffer& out, const duplex::Message& ask) {
  GOAKT_TRY(const wire::Metadata metadata, wire::Metadata::parse(ask.metadata));
  wire::BatchWriter writer(out, wire::OpenFrame(out, wire::kAskType, ask.metadata),
                           wire::kLargestMaxFrameSize);
  GOAKT_CHECK(writer.add(short_address(ask.sender), ask.receiver,
                         wire::OutgoingPayload::raw_view(ask.payload)));
  return writer.finish(metadata.remaining);
}

// Returns the first reply in the response to a batch. Any other response is returned as it is.
duplex::Message first_reply(const duplex::Message& response) {
  std::vector<std::string_view> payloads;
  if (!has_type(response, wire::kAskResponseType) ||
      !wire::parse_ask_response(response.payload, payloads) || payloads.empty())
    return response;
  return {.kind = duplex::FrameType::reply,
          .serializer = duplex::Serializer::custom,
          .payload = payloads.front()};
}

}  // namespace

std::shared_ptr<LegacyConnection> LegacyConnection::start(
    const RemoteAccess& runtime, std::unique_ptr<Transport> transport, Traffic traffic,
    std::shared_ptr<const wire::Serializers> serializers) {
  Transport& started = *transport;
  auto connection = std::make_shared<LegacyConnection>(runtime, std::move(transport), traffic,
                                                       std::move(serializers));
  started.start_compression(started.compression());
  started.start(connection);
  return connection;
}

LegacyConnection::LegacyConnection(const RemoteAccess& runtime,
                                   std::unique_ptr<Transport> transport, Traffic traffic,
                                   std::shared_ptr<const wire::Serializers> serializers)
    : runtime_(runtime),
      transport_(std::move(transport)),
      traffic_(traffic),
      serializers_(std::move(serializers)) {}

void LegacyConnection::send(net::Bytes frame, TimePoint deadline, ResponseHandler on_response) {
  if (!is_open_) return respond(on_response, fail(ErrorCode::connection_lost));
  if (Status sent = transport_->send(std::move(frame)); !sent) {
    const Error why = std::move(sent).error();
    // The transport calls on_close() only in a later task of its thread. Until then, callers that
    // keep sending, possibly in an endless loop within this task, must find the connection closed.
    if (why.code() != ErrorCode::remote_send_backpressure) end(why);
    report_answered();
    return respond(on_response, unexpected(why.clone()));
  }
  in_flight_.push_back({deadline, std::move(on_response)});
  schedule_timeout();
}

void LegacyConnection::ask(OutgoingAsk ask, TimePoint deadline) {
  wire::Buffer frame;
  if (Status written = append_batch_of(frame, ask.message()); !written) {
    report_answered();
    return ask.fail(std::move(written).error());
  }
  ask.release_payload();
  // The connection calls its handlers, so it exists then.
  send(net::Bytes::own(std::move(frame)), deadline,
       [this, open = std::move(ask)](Result<duplex::Message> response) mutable {
         if (!response) return open.fail(std::move(response).error());
         open.finish(runtime_, *serializers_, first_reply(*response));
       });
}

void LegacyConnection::respond(ResponseHandler& on_response, Result<duplex::Message> response) {
  if (!response) report_failure(response.error());
  on_response(std::move(response));
}

void LegacyConnection::schedule_timeout() {
  if (in_flight_.empty()) return;
  const TimePoint time = in_flight_.front().deadline;
  if (!alarm_.set(time)) return;
  call_at(runtime_, time, *this, [time](LegacyConnection& self) {
    if (self.alarm_.ring(time)) self.check_deadline();
  });
}

void LegacyConnection::check_deadline() {
  if (!is_open_ || in_flight_.empty()) return;
  if (in_flight_.front().deadline > runtime_.clock().now()) return schedule_timeout();
  end(Error(ErrorCode::request_timeout));
}

std::size_t LegacyConnection::on_data(std::string_view bytes) {
  const auto self = shared_from_this();
  std::size_t consumed = 0;
  while (is_open_ && consumed < bytes.size()) {
    const auto frame = wire::next_frame(bytes.substr(consumed));
    if (!frame || in_flight_.empty()) {
      end(Error(ErrorCode::invalid_response));
      break;
    }
    if (frame->empty()) break;
    consumed += frame->size();
    InFlightRequest request = std::move(in_flight_.front());
    in_flight_.pop_front();
    report_answered();
    respond(request.on_response, response_in_frame(*frame));
    if (is_retired_ && in_flight_.empty()) close();
  }
  return is_open_ ? consumed : bytes.size();
}

void LegacyConnection::on_close(Status why) {
  end(why ? Error(ErrorCode::connection_lost) : std::move(why).error());
}

void LegacyConnection::close() {
  on_closed({});
  end(Error(ErrorCode::connection_lost));
}

void LegacyConnection::retire() {
  is_retired_ = true;
  if (traffic_ == Traffic::tells || in_flight_.empty()) close();
}

void LegacyConnection::end(const Error& why) {
  const auto self = shared_from_this();
  // A request that is reported as failed must not be sent later by the kernel.
  if (std::exchange(is_open_, false))
    in_flight_.empty() ? transport_->close() : transport_->reset();
  report_closed();
  for (InFlightRequest& request : std::exchange(in_flight_, {}))
    respond(request.on_response, unexpected(why.clone()));
}

}  // namespace goakt::remote
