#include "goakt/remote/wire/nats_message.h"

#include "goakt/base/host_port.h"

#include <internal/nats.pb.h>

namespace goakt::wire {

std::string NatsMessage::encode() const {
  internalpb::NatsMessage message;
  if (const auto parts = parse_host_port(address)) {
    message.set_host(parts->host);
    message.set_port(parts->port);
  }
  message.set_name(address);
  message.set_message_type(static_cast<internalpb::NatsMessageType>(kind));
  return message.SerializeAsString();
}

std::optional<NatsMessage> NatsMessage::decode(std::string_view bytes) {
  internalpb::NatsMessage message;
  if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return std::nullopt;
  if (!internalpb::NatsMessageType_IsValid(message.message_type())) return std::nullopt;
  std::string address = join_host_port(message.host(), message.port());
  const auto parts = parse_host_port(address);
  if (!parts || parts->port == 0) return std::nullopt;
  return NatsMessage{static_cast<Kind>(message.message_type()), std::move(address)};
}

}  // namespace goakt::wire
