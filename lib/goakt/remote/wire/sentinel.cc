#include "goakt/remote/wire/sentinel.h"

#include "goakt/actor/message/as_protobuf.h"
#include "goakt/base/formats/big_endian.h"
#include "goakt/remote/wire/internal/delivery_envelope.h"
#include "goakt/remote/wire/internal/protobuf_message.h"

#include <google/protobuf/any.pb.h>

#include <internal/reentrancy.pb.h>
#include <utility>

namespace goakt::wire {

namespace {

using namespace std::string_view_literals;

constexpr std::string_view kPoisonPill = "\xde\xad\xbe\xef\xca\xfe\xba\xbe"sv;
constexpr std::string_view kTerminated = "\xde\xad\xac\x70\x52\xbe\xef\xed"sv;
constexpr std::string_view kAsyncRequest =
    "\xff\xff\xff\xff"
    "AREQ"sv;
constexpr std::string_view kAsyncResponse =
    "\xff\xff\xff\xff"
    "ARSP"sv;
constexpr std::string_view kDelivery =
    "\xff\xff\xff\xff"
    "RDEL"sv;
constexpr std::string_view kTypeUrl = "type.googleapis.com/";
constexpr std::size_t kTerminatedSize = 8 + 4 + 8;  // without the address

tl::unexpected<Error> invalid_sentinel(std::string what) {
  return fail(ErrorCode::invalid_message, "invalid message: " + std::move(what));
}

// -- google.protobuf.Any

std::optional<Message> unpack(const google::protobuf::Any& any) {
  const std::string_view url = any.type_url();
  const auto slash = url.rfind('/');
  const auto name = slash == std::string_view::npos ? url : url.substr(slash + 1);
  return internal::protobuf_message(name, any.value());
}

Status pack(const Message& message, google::protobuf::Any& any) {
  if (!message) return invalid_sentinel("an asynchronous request or reply without a message");
  if (goakt::internal::as_protobuf(*message.get()) == nullptr && !message.is<UnknownMessage>())
    return invalid_sentinel(std::string(message.type_name()) +
                            " is not a protobuf message; asynchronous requests support no others");
  GOAKT_TRY(*any.mutable_value(), message.serialize());
  any.set_type_url(std::string(kTypeUrl).append(message.type_name()));
  return {};
}

// -- validation, the same for sending and receiving

bool is_valid_receiver(ReplyKind kind, std::string_view reply_to) {
  switch (kind) {
    case ReplyKind::actor:
      return Address::parse(reply_to).has_value();
    case ReplyKind::grain: {
      const auto slash = reply_to.find('/');
      return slash != std::string_view::npos && slash != 0 && slash + 1 < reply_to.size();
    }
    case ReplyKind::client:
      return reply_to.empty();
  }
  return false;
}

// -- parsing

template <class Body>
bool parse(Body& body, std::string_view bytes) {
  return body.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
}

std::optional<Sentinel> parse_terminated(std::string_view rest) {
  if (rest.size() < 4) return std::nullopt;
  const std::size_t length = load_big_endian<std::uint32_t>(rest.data());
  if (rest.size() != 4 + length + 8) return std::nullopt;
  Terminated terminated;
  if (length != 0) {
    auto actor = Address::parse(rest.substr(4, length));
    if (!actor) return std::nullopt;
    terminated.actor = *std::move(actor);
  }
  terminated.at +=
      std::chrono::nanoseconds(load_big_endian<std::int64_t>(rest.data() + 4 + length));
  return terminated;
}

std::optional<Sentinel> parse_request(std::string_view bytes) {
  internalpb::AsyncRequest body;
  if (!parse(body, bytes) || !body.has_message()) return std::nullopt;
  if (!internalpb::ReplyKind_IsValid(body.reply_kind())) return std::nullopt;
  const auto kind = static_cast<ReplyKind>(body.reply_kind());
  if (!is_valid_receiver(kind, body.reply_to())) return std::nullopt;
  auto message = unpack(body.message());
  if (!message) return std::nullopt;
  return AsyncRequest{std::move(*body.mutable_correlation_id()), kind,
                      std::move(*body.mutable_reply_to()), *std::move(message)};
}

std::optional<Sentinel> parse_response(std::string_view bytes) {
  internalpb::AsyncResponse body;
  if (!parse(body, bytes)) return std::nullopt;
  AsyncResponse response{
      std::move(*body.mutable_correlation_id()), {}, std::move(*body.mutable_error())};
  if (response.error.empty() && body.has_message()) {
    auto message = unpack(body.message());
    if (!message) return std::nullopt;
    response.message = *std::move(message);
  }
  return response;
}

OutgoingPayload with_prefix(std::string_view prefix, const google::protobuf::MessageLite& body) {
  std::string bytes(prefix);
  static_cast<void>(body.AppendToString(&bytes));
  return OutgoingPayload::raw(std::move(bytes));
}

}  // namespace

std::optional<Sentinel> parse_sentinel(std::string_view payload) {
  if (payload == kPoisonPill) return PoisonPill{};
  const std::string_view prefix = payload.substr(0, kPoisonPill.size());
  const std::string_view rest = payload.substr(prefix.size());
  if (prefix == kTerminated) return parse_terminated(rest);
  if (prefix == kAsyncRequest) return parse_request(rest);
  if (prefix == kAsyncResponse) return parse_response(rest);
  if (prefix == kDelivery) return internal::parse_delivery_command(rest);
  return std::nullopt;
}

OutgoingPayload encode(const PoisonPill&) {
  return OutgoingPayload::raw_view(kPoisonPill);
}

OutgoingPayload encode(const Terminated& terminated) {
  const std::string& actor = terminated.actor.text();
  std::string bytes(kTerminatedSize + actor.size(), '\0');
  char* to = store_bytes(bytes.data(), kTerminated.data(), kTerminated.size());
  to = store_big_endian(to, static_cast<std::uint32_t>(actor.size()));
  to = store_bytes(to, actor.data(), actor.size());
  store_big_endian(to, static_cast<std::int64_t>(terminated.at.time_since_epoch().count()));
  return OutgoingPayload::raw(std::move(bytes));
}

Result<OutgoingPayload> encode(const AsyncRequest& request) {
  if (!is_valid_receiver(request.reply_kind, request.reply_to))
    return invalid_sentinel("\"" + request.reply_to +
                            "\" is not a valid receiver of an asynchronous reply");
  internalpb::AsyncRequest body;
  body.set_correlation_id(request.correlation_id);
  body.set_reply_to(request.reply_to);
  body.set_reply_kind(static_cast<internalpb::ReplyKind>(request.reply_kind));
  GOAKT_CHECK(pack(request.message, *body.mutable_message()));
  return with_prefix(kAsyncRequest, body);
}

Result<OutgoingPayload> encode(const AsyncResponse& response) {
  internalpb::AsyncResponse body;
  body.set_correlation_id(response.correlation_id);
  body.set_error(response.error);
  if (response.error.empty()) GOAKT_CHECK(pack(response.message, *body.mutable_message()));
  return with_prefix(kAsyncResponse, body);
}

Result<OutgoingPayload> encode(const DeliveryCommand& command) {
  std::string bytes(kDelivery);
  if (!internal::append_delivery_command(command, bytes))
    return invalid_sentinel("a command of reliable delivery lacks required fields");
  return OutgoingPayload::raw(std::move(bytes));
}

}  // namespace goakt::wire
