#include "goakt/remote/stream_refs/batch.h"

#include "goakt/actor/message/as_protobuf.h"
#include "goakt/remote/wire/frame.h"
#include "goakt/remote/wire/payload.h"

#include <google/protobuf/message.h>

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>
#include <variant>

namespace goakt::stream_refs {

namespace {

std::string_view view_of(const std::vector<std::uint8_t>& bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

std::size_t size_of(const Message& element, const wire::Serializers* serializers) {
  const MessageType& type = element.type();
  if (type.destroy == nullptr) return type.size;
  if (const auto* const value = goakt::internal::as_protobuf(*element.get()))
    return value->ByteSizeLong();
  if (const auto* const unknown = element.as<UnknownMessage>()) return unknown->bytes.size();
  if (serializers != nullptr)
    if (const auto payload = serializers->encode(element)) return payload->size();
  return Batch::kMaxBytes;
}

}  // namespace

Status Batch::add(Message element) {
  if (!element) return fail(ErrorCode::invalid_message);
  if (serializers_ == nullptr) {
    bytes_ += weight_of(element, nullptr);
    elements_.push_back(std::move(element));
  } else {
    GOAKT_TRY(const wire::OutgoingPayload payload, serializers_->encode(element));
    payloads_.resize(bytes_ + payload.size());
    payload.write(reinterpret_cast<char*>(payloads_.data() + bytes_));
    bytes_ = payloads_.size();
  }
  ++count_;
  return {};
}

void Batch::clear() {
  count_ = 0;
  bytes_ = 0;
  elements_.clear();
  payloads_.clear();
}

Message Batch::for_goaktd(const std::string& stream, std::uint64_t number) {
  wire::StreamBatch batch{stream, number, payloads_};
  if (serializers_ == nullptr) batch.elements = std::make_unique<Elements>(std::move(elements_));
  return Message::of(std::move(batch));
}

Message Batch::for_goakt() const {
  const wire::NamedPayload element = *wire::read_named(view_of(payloads_));
  return Message::make<UnknownMessage>(std::string(element.type_name), std::string(element.body));
}

std::size_t weight_of(const Message& element, const wire::Serializers* serializers) {
  constexpr std::size_t kLeast = Batch::kMaxBytes / Batch::kMaxElements;
  return element ? std::max(size_of(element, serializers), kLeast) : kLeast;
}

Status decode_batch(const wire::Serializers& serializers, const wire::StreamBatch& batch,
                    Elements& elements) {
  for (std::string_view rest = view_of(batch.payloads); !rest.empty();) {
    const auto named = wire::read_named(rest);
    if (!named || elements.size() == Batch::kMaxElements)
      return fail(ErrorCode::invalid_message, "the writer has sent an invalid batch");
    const std::string_view payload =
        rest.substr(0, wire::kPlainHeader + named->type_name.size() + named->body.size());
    rest.remove_prefix(payload.size());
    GOAKT_TRY(wire::Incoming incoming, serializers.decode(payload, wire::UnknownTypes::keep));
    Message* const element = std::get_if<Message>(&incoming);
    if (element == nullptr) return fail(ErrorCode::invalid_message);
    elements.push_back(std::move(*element));
  }
  return {};
}

}  // namespace goakt::stream_refs
