// Decodes payloads of all layouts. Every decoded message can be encoded, and the result decodes to
// the same message.

#include "goakt/remote/wire/protobuf_compat.h"
#include "goakt/remote/wire/serializers.h"
#include "tests/fuzz/driver.h"

#include <google/protobuf/wrappers.pb.h>

#include <cstdint>
#include <string>
#include <string_view>

namespace payload_fuzz {

using namespace goakt;
using namespace goakt::wire;

namespace {

using fuzz::require;

struct Item {
  std::string sku;
  std::int64_t qty = 0;

  static constexpr auto fields = describe(field("sku", &Item::sku), field("qty", &Item::qty));
};

struct Order {
  std::string id;
  double price = 0;
  bool paid = false;
  std::vector<std::string> tags;
  std::map<std::string, std::string> attrs;
  std::vector<std::uint8_t> raw;
  std::optional<Item> item;
  Time at;

  static constexpr auto fields =
      describe(field("id", &Order::id), field("price", &Order::price), field("paid", &Order::paid),
               field("tags", &Order::tags), field("attrs", &Order::attrs),
               field("raw", &Order::raw), field("item", &Order::item), field("at", &Order::at));
};

Serializers all() {
  Serializers serializers;
  require(serializers.add<Order>(Format::cbor, "main.order").has_value());
  require(serializers.add<Item>(Format::json, "main.jorder").has_value());
  require(serializers.add<std::string>(Format::cbor).has_value());
  require(serializers.add<std::uint64_t>(Format::json).has_value());
  return serializers;
}

Result<OutgoingPayload> encode_again(const Serializers& serializers, const Incoming& incoming) {
  if (const auto* message = std::get_if<Message>(&incoming)) return serializers.encode(*message);
  return std::visit([](const auto& s) -> Result<OutgoingPayload> { return encode(s); },
                    std::get<Sentinel>(incoming));
}

bool is_empty_answer(const Incoming& incoming) {
  const auto* sentinel = std::get_if<Sentinel>(&incoming);
  if (sentinel == nullptr) return false;
  const auto* response = std::get_if<AsyncResponse>(sentinel);
  return response != nullptr && !response->message && response->error.empty();
}

}  // namespace

int test_input(const std::uint8_t* data, std::size_t size) {
  goakt::protobuf_compat::silence_log();
  static const Serializers serializers = all();
  static const auto& known = message_type<google::protobuf::StringValue>();
  static_cast<void>(known);

  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  for (const Format format : {Format::cbor, Format::json})
    static_cast<void>(parse_value(format, bytes));
  static_cast<void>(parse_time(bytes));

  const auto incoming = serializers.decode(bytes, UnknownTypes::keep);
  if (!incoming) {
    require(incoming.error().code() == ErrorCode::invalid_message);
    return 0;
  }
  const auto payload = encode_again(serializers, *incoming);
  if (is_empty_answer(*incoming)) return 0;  // can be decoded, but is never sent
  require(payload.has_value());
  const std::string first = payload->to_string();
  const auto again = serializers.decode(first, UnknownTypes::keep);
  require(again.has_value());
  const auto second = encode_again(serializers, *again);
  require(second.has_value() && second->to_string() == first);
  return 0;
}

const fuzz::Registration registration("payload", test_input);

}  // namespace payload_fuzz
